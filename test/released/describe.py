"""Prints a line of JSON for each public name, method, option and flag of the Python client.

    python3 describe.py /path/to/clients/python/src
"""

import argparse
import ast
import enum
import importlib
import inspect
import json
import pkgutil
import sys

sys.path.insert(0, sys.argv[1])

import gofka  # noqa: E402
from gofka import _cli  # noqa: E402
from gofka._core import consumer_options, options, producer_options  # noqa: E402

OPTIONS = {
    "Producer": producer_options.ProducerOptions,
    "Consumer": consumer_options.ConsumerOptions,
    "Admin": options.CommonOptions,
}


def is_public(name):
    return not any(part.startswith("_") for part in name.split("."))


def tell(name, **what):
    print(json.dumps({"name": name, **what}))


def re_exported(module):
    """Returns the names that the module re-exports with `X as X`."""
    tree = ast.parse(inspect.getsource(module))
    imports = [node for node in ast.walk(tree) if isinstance(node, ast.ImportFrom)]
    return {each.asname for node in imports for each in node.names if each.asname == each.name}


def names_of(module):
    """Returns the names that the module defines, re-exports, or imports from a public module."""
    listed = set(getattr(module, "__all__", ())) | re_exported(module)
    for name in sorted({*dir(module), *listed}):
        value = getattr(module, name, None)
        home = getattr(value, "__module__", None) or ""
        if not is_public(name) or inspect.ismodule(value):
            continue
        is_error = inspect.isclass(value) and issubclass(value, gofka.GofkaError)
        has_public_home = home.startswith("gofka") and (is_public(home) or is_error)
        if name in listed or (has_public_home and callable(value)):
            yield name, value


def parameters_of(function):
    """Returns the parameters as written: `topic`, `key=None`, `*topics`, and `*` before
    keyword-only ones.
    """
    shown = []
    for each in inspect.signature(function).parameters.values():
        if each.name == "self":
            continue
        if each.kind is each.KEYWORD_ONLY and not any(word.startswith("*") for word in shown):
            shown.append("*")
        text = str(each.replace(annotation=each.empty))
        # An object's repr varies between Python versions.
        shown.append(text if "<" not in text else f"{each.name}=...")
    return shown


def is_ours(kind):
    return kind.__module__.startswith("gofka")


def members_of(kind):
    """Omits members inherited from built-in types such as tuple and int."""
    ours = [each for each in kind.__mro__ if is_ours(each)]
    names = {name for each in ours for name in {*vars(each), *getattr(each, "__annotations__", ())}}
    slots = {name for each in ours for name in vars(each).get("__slots__", ())}
    return sorted(name for name in names | slots if is_public(name))


def describe_class(name, kind):
    above = [each for each in kind.__mro__[1:] if is_ours(each) or each.__module__ == "builtins"]
    bases = [each.__name__ for each in above if is_public(each.__name__) and each is not object]
    if issubclass(kind, gofka.GofkaError):
        known = {each: getattr(kind, each) for each in ("code", "retriable", "fatal") if hasattr(kind, each)}
        tell(name, kind="error", bases=bases, parameters=parameters_of(kind), **known)
        return
    given = OPTIONS.get(kind.__name__)
    if given:
        tell(name, kind="class", bases=bases)
        for option in given.__annotations__:
            tell(f"{name}({option}=)", kind="option")
    elif not issubclass(kind, enum.Enum):
        tell(name, kind="class", bases=bases, parameters=parameters_of(kind))
    else:
        tell(name, kind="class", bases=bases)
    for member in members_of(kind):
        value = inspect.getattr_static(kind, member, None)
        if isinstance(value, enum.Enum):
            tell(f"{name}.{member}", kind="value", value=repr(value.value))
        elif isinstance(value, (staticmethod, classmethod)) or inspect.isfunction(value):
            method = getattr(kind, member)
            awaited = {"isAsync": True} if inspect.iscoroutinefunction(method) else {}
            tell(f"{name}.{member}", kind="method", parameters=parameters_of(method), **awaited)
        else:
            tell(f"{name}.{member}", kind="attribute")


def describe_flags(name, parser):
    for action in parser._actions:
        if isinstance(action, argparse._SubParsersAction):
            for command, inner in action.choices.items():
                describe_flags(f"{name} {command}", inner)
        elif not isinstance(action, argparse._HelpAction):
            words = sorted(action.option_strings)
            what = {"nargs": repr(action.nargs), "default": repr(action.default)}
            tell(f"{name} {max(words, key=len, default=action.dest)}", kind="flag", words=words, **what)


described = {}
modules = [each.name for each in pkgutil.walk_packages(gofka.__path__, "gofka.") if is_public(each.name)]
for path in ["gofka", *modules]:
    module = importlib.import_module(path)
    for name, value in names_of(module):
        if inspect.isclass(value) and value in described:
            tell(f"{path}.{name}", kind="alias", of=described[value])
        elif inspect.isclass(value):
            described[value] = f"{path}.{name}"
            describe_class(f"{path}.{name}", value)
        elif inspect.isfunction(value):
            tell(f"{path}.{name}", kind="function", parameters=parameters_of(value))
        else:
            tell(f"{path}.{name}", kind="attribute")
describe_flags("gofka-py", _cli._parser())
