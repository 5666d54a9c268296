// Parses a filter into a condition. docs/FILTERS.md describes the language.
//
//   any        = all { "or" all }
//   all        = term { ["and"] term }
//   term       = "not" term | "(" any ")" | field ["not"] comparison | word | string
//   comparison = "exists" | "in" list | operator literal

import { errorText } from "../../../protocol/src/base/error-text.ts";
import { dateOf } from "../../../protocol/src/base/iso-date.ts";
import { nearestName } from "../../../protocol/src/base/nearest-name.ts";
import type { Condition, Field, Literal, Pattern, Step, Test } from "./conditions.ts";
import * as is from "./conditions.ts";
import type { Token } from "./tokens.ts";
import { FilterError, Tokens } from "./tokens.ts";

const DEPTH_MAX = 32;
/** Instructions of a compiled regular expression. Matching takes time in proportion. */
const PROGRAM_SIZE_MAX = 2_000;

const fieldNames = ["key", "value", "headers", ...is.numberFields] as const;
const orders = new Map<string, (sign: number) => boolean>([
  ["<", (sign) => sign < 0],
  ["<=", (sign) => sign <= 0],
  [">", (sign) => sign > 0],
  [">=", (sign) => sign >= 0],
]);
const equalities = ["==", "=", "==="];
const inequalities = ["!=", "!=="];
const wordOperators = ["contains", "startsWith", "endsWith", "matches", "in", "exists"];
const operators = [...equalities, ...inequalities, ...orders.keys(), ...wordOperators].map((each) =>
  each.toLowerCase(),
);
const constants = new Map<string, Literal>([
  ["true", true],
  ["false", false],
  ["null", null],
]);

export class Parser {
  readonly #tokens: Tokens;
  readonly #compile: (source: string) => Pattern;

  constructor(source: string, compile: (source: string) => Pattern) {
    this.#tokens = new Tokens(source);
    this.#compile = compile;
  }

  /** Throws a `FilterError`. */
  parse(): Condition {
    const condition = this.#any(0);
    if (this.#tokens.next.kind !== "end") this.#tokens.expected('"and" or "or"');
    return condition;
  }

  #any(depth: number): Condition {
    const parts = [this.#all(depth)];
    while (this.#tokens.skip("or", "||")) parts.push(this.#all(depth));
    return is.joined("or", parts);
  }

  #all(depth: number): Condition {
    const tokens = this.#tokens;
    const parts = [this.#term(depth)];
    while (tokens.next.kind !== "end" && !["or", "||", ")"].includes(tokens.keyword)) {
      tokens.skip("and", "&&");
      parts.push(this.#term(depth));
    }
    return is.joined("and", parts);
  }

  #term(depth: number): Condition {
    const tokens = this.#tokens;
    const first = tokens.next;
    if (depth > DEPTH_MAX) {
      throw new FilterError(first.start, `a filter can be nested at most ${DEPTH_MAX} levels deep`);
    }
    if (tokens.skip("not", "!")) return is.not(this.#term(depth + 1));
    if (tokens.skip("(")) {
      const inner = this.#any(depth + 1);
      return tokens.skip(")") ? inner : tokens.expected('")"');
    }
    if (first.kind === "symbol" || first.kind === "end" || /^(?:and|or)$/.test(tokens.keyword)) {
      tokens.expected("a condition such as value.total > 100, or text to search for");
    }
    tokens.take();
    const [start = "", ...steps] = first.text.split(".");
    const name = fieldNames.find((each) => each === start);
    if (first.kind === "word" && name !== undefined) {
      return this.#comparison(this.#field(first, name, steps));
    }
    if (operators.includes(tokens.keyword) || tokens.keyword === "[") throw unknownField(first);
    return is.search(first.text);
  }

  #field(first: Token, name: Field["name"], dotted: readonly string[]): Field {
    const tokens = this.#tokens;
    const stepsOf = (names: readonly string[], { start }: Token): Step[] => {
      if (names.includes("")) throw new FilterError(start, "expected a name after the dot");
      return names.map((each) => (each === "*" ? is.ANY : each));
    };
    // Header names often contain dots.
    const isHeader = name === "headers";
    const steps = stepsOf(isHeader && dotted.length > 0 ? [dotted.join(".")] : dotted, first);
    while (tokens.isAttached) {
      if (tokens.keyword.startsWith(".")) {
        const token = tokens.take();
        steps.push(...stepsOf(token.text.split(".").slice(1), token));
      } else if (tokens.skip("[")) steps.push(this.#index());
      else break;
    }
    const stepsMax = isHeader ? 1 : name === "key" || name === "value" ? Infinity : 0;
    if (steps.length > stepsMax) {
      throw new FilterError(first.start, `${isHeader ? "a header" : name} has no fields`);
    }
    return { name, steps };
  }

  #index(): Step {
    const tokens = this.#tokens;
    if (tokens.next.kind !== "string" && !/^(?:\*|-?\d+)$/.test(tokens.keyword)) {
      tokens.expected("an index, * or a name in quotes");
    }
    const step = tokens.skip("*") ? is.ANY : tokens.take().text;
    return tokens.skip("]") ? step : tokens.expected('"]"');
  }

  #comparison(field: Field): Condition {
    const tokens = this.#tokens;
    if (tokens.skip("not")) return is.not(this.#operation(field));
    return this.#operation(field);
  }

  #operation(field: Field): Condition {
    const tokens = this.#tokens;
    const operator = tokens.keyword;
    if (!operators.includes(operator)) {
      const nearest = operator.length > 2 ? nearestName(operator, wordOperators) : undefined;
      tokens.expected(nearest ?? `==, !=, <, <=, >, >=, ${wordOperators.join(", ")}`);
    }
    tokens.take();
    if (operator === "exists") return is.exists(field);
    const condition = is.some(field, this.#test(operator, field));
    return inequalities.includes(operator) ? is.not(condition) : condition;
  }

  #test(operator: string, field: Field): Test {
    if (operator === "in") return is.oneOf(this.#list(field));
    if (operator === "startswith") return is.affix("startsWith", this.#string());
    if (operator === "endswith") return is.affix("endsWith", this.#string());
    if (operator === "matches") return is.matches(this.#pattern());
    const { start } = this.#tokens.next;
    const literal = this.#literal(field);
    if (operator === "contains") return is.contains(literal);
    const accepts = orders.get(operator);
    if (accepts === undefined) return is.equals(literal);
    if (literal === null || typeof literal === "boolean") {
      throw new FilterError(start, `${operator} needs a number or a string; use == for ${literal}`);
    }
    return is.ordered(literal, accepts);
  }

  #list(field: Field): readonly Literal[] {
    const tokens = this.#tokens;
    const close = tokens.keyword === "(" ? ")" : "]";
    if (!tokens.skip("[", "(")) tokens.expected('a list such as ["a", "b"]');
    const literals = [this.#literal(field)];
    while (tokens.skip(",")) literals.push(this.#literal(field));
    return tokens.skip(close) ? literals : tokens.expected(`"," or "${close}"`);
  }

  #literal({ name }: Field): Literal {
    const tokens = this.#tokens;
    const { kind, text } = tokens.next;
    if (kind === "word" && is.jsonNumber.test(text)) return { number: tokens.take().text };
    if (name === "partition" || name === "offset") tokens.expected("a number");
    if (name === "timestamp") {
      const timeMs = dateOf(text) ?? tokens.expected('a time such as "2027-01-31T12:00"');
      tokens.take();
      return { number: String(timeMs) };
    }
    if (kind === "string") return tokens.take().text;
    const constant = constants.get(tokens.keyword);
    if (constant === undefined)
      tokens.expected("a string in quotes, a number, true, false or null");
    tokens.take();
    return constant as Literal;
  }

  #string(): string {
    if (this.#tokens.next.kind !== "string") this.#tokens.expected("a string in quotes");
    return this.#tokens.take().text;
  }

  #pattern(): Pattern {
    const { start } = this.#tokens.next;
    const source = this.#string();
    let pattern: Pattern;
    try {
      pattern = this.#compile(source);
    } catch (error) {
      const advice = "the syntax is RE2's, which has no backreferences or lookarounds";
      throw new FilterError(start, `${errorText(error)}; ${advice}`);
    }
    if (pattern.programSize() <= PROGRAM_SIZE_MAX) return pattern;
    throw new FilterError(start, "this regular expression is too large; use smaller repeat counts");
  }
}

function unknownField({ kind, text, start }: Token): FilterError {
  const [first = ""] = text.split(".");
  const nearest = nearestName(first, fieldNames);
  const meant =
    kind === "string"
      ? `value[${JSON.stringify(text)}]`
      : nearest === undefined
        ? `value.${text.replace(/^\$?\./, "")}`
        : nearest + text.slice(first.length);
  const advice = `did you mean ${meant}? To search for text, put all of it in quotes`;
  return new FilterError(start, `unknown field ${JSON.stringify(text)}; ${advice}`);
}
