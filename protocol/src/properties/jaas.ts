// Parses a JAAS entry, the format of `sasl.jaas.config`:
//   org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="secret";

export type JaasEntry = {
  readonly module: string;
  readonly options: ReadonlyMap<string, string>;
};

const flags: readonly string[] = ["required", "requisite", "sufficient", "optional"];
const TOKEN = /\s*(?:"((?:[^"\\]|\\.)*)"|'((?:[^'\\]|\\.)*)'|([=;])|([^\s"'=;]+))/y;

/**
 * Returns the entry or an error message. The message never quotes the text, which holds passwords.
 */
export function parseJaas(text: string): JaasEntry | string {
  const tokens: string[] = [];
  const isSign: boolean[] = [];
  TOKEN.lastIndex = 0;
  const whole = text.trimEnd();
  while (TOKEN.lastIndex < whole.length) {
    const found = TOKEN.exec(whole);
    if (found === null) return "a quotation mark is missing";
    const [, double, single, sign, word] = found;
    tokens.push(unescaped(double ?? single) ?? sign ?? word ?? "");
    isSign.push(sign !== undefined);
  }
  if (tokens.at(-1) !== ";" || isSign.at(-1) !== true) return "it must end with a semicolon";
  const [module = "", flag = ""] = tokens;
  if (!flags.includes(flag.toLowerCase())) return "the module name must be followed by `required`";
  const options = new Map<string, string>();
  for (let at = 2; at < tokens.length - 1; at += 3) {
    const hasValue = isSign[at + 1] === true && tokens[at + 1] === "=" && isSign[at + 2] === false;
    if (isSign[at] === true || !hasValue) return 'options must be written as name="value"';
    options.set(tokens[at]!, tokens[at + 2]!);
  }
  return { module, options };
}

const letters: Readonly<Record<string, string>> = { n: "\n", t: "\t", r: "\r" };

function unescaped(text: string | undefined): string | undefined {
  return text?.replaceAll(/\\(.)/gs, (_, letter: string) => letters[letter] ?? letter);
}
