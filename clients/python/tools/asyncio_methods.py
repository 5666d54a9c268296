"""Generates the gofka.aio Producer and Consumer methods that differ from the blocking ones only by `await`.

    python tools/asyncio_methods.py            writes them
    python tools/asyncio_methods.py --check    fails if they're stale

The methods go below MARK, at the end of each class. They include every public method of the blocking
class that isn't handwritten above, plus any helpers that either part uses. A method becomes async if it
calls one that is.
"""

import ast
import sys
from pathlib import Path

SOURCE = Path(__file__).resolve().parents[1] / "src" / "gofka"
MARK = "    # Generated from gofka/{name} by tools/asyncio_methods.py. Do not edit below this line.\n"
#: Calls that must be awaited, in addition to calls of async methods.
WAITING = {"self._shell.run"}
ASYNC_NAMES = {"Iterator": "AsyncIterator", "contextmanager": "asynccontextmanager"}


def see_blocking_method(method, is_async):
    end = "." if is_async else ". Not a coroutine."
    return f"See :meth:`gofka.Consumer.{method.name}`{end}"


def first_paragraph(method, _is_async):
    return ast.get_docstring(method).split("\n\n")[0]


CLASSES = {"Consumer": see_blocking_method, "Producer": first_paragraph}


def methods_of(text, name):
    """Return a class's methods by name."""
    kind = next(each for each in ast.parse(text).body if getattr(each, "name", None) == name)
    return {each.name: each for each in kind.body if isinstance(each, (ast.FunctionDef, ast.AsyncFunctionDef))}


def own_nodes(method):
    """Yield a method's AST nodes, excluding the bodies of its lambdas."""
    waiting = [method]
    while waiting:
        node = waiting.pop()
        yield node
        if not isinstance(node, ast.Lambda):
            waiting.extend(ast.iter_child_nodes(node))


def used(method):
    """Yield the names of the attributes of `self` that a method uses."""
    for node in ast.walk(method):
        if isinstance(node, ast.Attribute) and getattr(node.value, "id", None) == "self":
            yield node.attr


def to_generate(blocking, by_hand):
    """Return the names of the methods to generate, in the blocking class's order."""
    found = set()
    waiting = [name for name in blocking if name[0] != "_"]
    waiting.extend(name for method in by_hand.values() for name in used(method))
    while waiting:
        name = waiting.pop()
        if name in blocking and name not in by_hand and name not in found:
            found.add(name)
            waiting.extend(used(blocking[name]))
    return [name for name in blocking if name in found]


def waits(node, waiting):
    return isinstance(node, ast.Call) and ast.unparse(node.func) in waiting


def awaited_calls(methods, by_hand):
    """Return the source text of every callee that must be awaited."""
    waiting = WAITING | {f"self.{name}" for name, method in by_hand.items() if isinstance(method, ast.AsyncFunctionDef)}
    while True:
        more = {
            f"self.{method.name}"
            for method in methods
            if any(waits(node, waiting) for node in own_nodes(method))
        }
        if more <= waiting:
            return waiting
        waiting |= more


def written(method, lines, waiting, docstring):
    """Return the asyncio version of a blocking method. Edits are applied from last to first."""
    is_async = f"self.{method.name}" in waiting
    edits = []  # Line, column, number of characters to remove, and text to insert.
    if is_async:
        edits.append((method.lineno, method.col_offset, 0, "async "))
    for node in own_nodes(method):
        if waits(node, waiting):
            edits.append((node.lineno, node.col_offset, 0, "await "))
        elif isinstance(node, ast.Attribute) and waits(node.value, waiting):
            edits.append((node.lineno, node.col_offset, 0, "("))
            edits.append((node.value.end_lineno, node.value.end_col_offset, 0, ")"))
        elif is_async and isinstance(node, ast.Name) and node.id in ASYNC_NAMES:
            edits.append((node.lineno, node.col_offset, len(node.id), ASYNC_NAMES[node.id]))
    first = min([method.lineno, *(each.lineno for each in method.decorator_list)])
    text = lines[first - 1 : method.end_lineno]
    # When two edits share a position, the outer one was found first and must be applied last.
    for line, column, removed, inserted in sorted(edits[::-1], key=lambda edit: edit[:2], reverse=True):
        old = text[line - first]
        text[line - first] = old[:column] + inserted + old[column + removed :]
    if method.name[0] != "_":
        original = method.body[0]
        text[original.lineno - first : original.end_lineno - first + 1] = [f'        """{docstring(method, is_async)}"""']
    return "\n".join(text) + "\n"


def modules():
    for name, docstring in CLASSES.items():
        path = SOURCE / "aio" / f"{name.lower()}.py"
        mark = MARK.format(name=path.name)
        by_hand = path.read_text().split(mark)[0].rstrip("\n") + "\n\n"
        source = (SOURCE / path.name).read_text()
        blocking, own = methods_of(source, name), methods_of(by_hand, name)
        methods = [blocking[each] for each in to_generate(blocking, own)]
        waiting = awaited_calls(methods, own)
        lines = source.split("\n")
        yield path, "\n".join([by_hand + mark, *(written(each, lines, waiting, docstring) for each in methods)])


def main():
    stale = []
    for path, text in modules():
        if path.read_text() != text:
            stale.append(f"aio/{path.name}")
            if "--check" not in sys.argv:
                path.write_text(text)
    if stale and "--check" in sys.argv:
        sys.exit(f"stale: {', '.join(stale)}; run python tools/asyncio_methods.py")


if __name__ == "__main__":
    main()
