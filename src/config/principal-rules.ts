// `ssl.principal.mapping.rules` maps the name in a client's certificate to a user
// (`SslPrincipalMapper`). The first rule that matches the whole name applies. DEFAULT keeps the
// name unchanged.

type Rule = (name: string) => string | undefined;

const DEFAULT = "DEFAULT";
/** A slash inside the pattern or replacement must be escaped with a backslash. */
const RULE =
  /^RULE:(?<pattern>(?:\\.|[^\\/])*)\/(?<replacement>(?:\\.|[^\\/])*)\/(?<letters>[LU]?)$/;
/** Rules may contain commas, so split only at commas that are followed by the start of a rule. */
const BETWEEN = /\s*,\s*(?=RULE:|DEFAULT\s*(?:,|$))/;

export class PrincipalRules {
  readonly #rules: readonly Rule[];

  private constructor(rules: readonly Rule[]) {
    this.#rules = rules;
  }

  /** Returns the rules or an error message. */
  static parse(text: string): PrincipalRules | string {
    const rules: Rule[] = [];
    for (const each of text.trim().split(BETWEEN)) {
      const rule = parseRule(each.trim());
      if (typeof rule === "string") return rule;
      rules.push(rule);
    }
    return new PrincipalRules(rules);
  }

  /** Returns undefined if no rule matches, in which case the client is rejected. */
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
    return `${pattern} is not a valid regular expression`;
  }
  return (name) => {
    const match = expression.exec(name);
    if (match === null) return undefined;
    const user = replaced(replacement, match);
    if (letters === "L") return user.toLowerCase();
    return letters === "U" ? user.toUpperCase() : user;
  };
}

/** Java's replacement syntax: `$1` is a group, and a backslash escapes the next character. */
function replaced(replacement: string, match: RegExpExecArray): string {
  return replacement.replaceAll(/\\(.)|\$(\d)/g, (_, plain?: string, group?: string) =>
    plain === undefined ? (match[Number(group)] ?? "") : plain,
  );
}
