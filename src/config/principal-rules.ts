// `ssl.principal.mapping.rules`: from the name in a client's certificate to a user (`SslPrincipalMapper`). The first
// rule whose pattern fits the whole name counts; DEFAULT takes the name as it is.

type Rule = (name: string) => string | undefined;

const DEFAULT = "DEFAULT";
/** A part may have any character but a slash, and that too behind a backslash. */
const RULE =
  /^RULE:(?<pattern>(?:\\.|[^\\/])*)\/(?<replacement>(?:\\.|[^\\/])*)\/(?<letters>[LU]?)$/;
/** Commas stand inside of rules as well: one that ends a rule has its beginning behind it. */
const BETWEEN = /\s*,\s*(?=RULE:|DEFAULT\s*(?:,|$))/;

export class PrincipalRules {
  readonly #rules: readonly Rule[];

  private constructor(rules: readonly Rule[]) {
    this.#rules = rules;
  }

  /** The rules, or what is wrong with them. */
  static parse(text: string): PrincipalRules | string {
    const rules: Rule[] = [];
    for (const each of text.trim().split(BETWEEN)) {
      const rule = parseRule(each.trim());
      if (typeof rule === "string") return rule;
      rules.push(rule);
    }
    return new PrincipalRules(rules);
  }

  /** Undefined: no rule fits, and nobody comes in by that name. */
  userOf(name: string): string | undefined {
    for (const rule of this.#rules) {
      const user = rule(name);
      if (user !== undefined) return user;
    }
    return undefined;
  }
}

function parseRule(text: string): Rule | string {
  if (text === DEFAULT || text === "") return (name) => name;
  const groups = RULE.exec(text)?.groups;
  if (groups === undefined) return `${text} is neither ${DEFAULT} nor RULE:pattern/replacement/`;
  const { pattern = "", replacement = "", letters = "" } = groups;
  let expression: RegExp;
  try {
    expression = new RegExp(`^(?:${pattern.replaceAll("\\/", "/")})$`);
  } catch {
    return `${pattern} is no regular expression`;
  }
  return (name) => {
    const match = expression.exec(name);
    if (match === null) return undefined;
    const user = replaced(replacement, match);
    if (letters === "L") return user.toLowerCase();
    return letters === "U" ? user.toUpperCase() : user;
  };
}

/** As Java replaces: `$1` is a group, a backslash takes the next character as it is. */
function replaced(replacement: string, match: RegExpExecArray): string {
  return replacement.replaceAll(/\\(.)|\$(\d)/g, (_, plain?: string, group?: string) =>
    plain === undefined ? (match[Number(group)] ?? "") : plain,
  );
}
