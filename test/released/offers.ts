// Compares two versions by what they offer: a line of JSON for each command, HTTP route or name of the Python client.

/** A name of the Python client, a command or a route. */
export type Offer = {
  readonly name: string;
  readonly kind: string;
  /** Parameters of a function, such as `topic`, `key=None`, `*topics` and `*`. */
  readonly parameters?: readonly string[];
  readonly [other: string]: unknown;
};

/** Lists what is missing or different in `now`. */
export function lossesBetween(then: string, now: string): readonly string[] {
  const today = offersIn(now);
  return [...offersIn(then).values()].flatMap((offer) => {
    const loss = lossOf(offer, today.get(offer.name));
    return loss === undefined ? [] : [`${offer.name} ${loss}`];
  });
}

function offersIn(lines: string): ReadonlyMap<string, Offer> {
  const offers = lines.trimEnd().split("\n");
  return new Map(offers.map((line) => JSON.parse(line) as Offer).map((each) => [each.name, each]));
}

/** Undefined if everything that worked with `then` works with `now`. */
function lossOf(then: Offer, now: Offer | undefined): string | undefined {
  if (now === undefined) return "is gone";
  for (const [what, value] of Object.entries(then)) {
    if (what === "name" || what === "parameters") continue;
    // A class may have moved: what it has is looked at where it is described.
    if (what === "of" || (what === "kind" && value === "alias")) continue;
    const today = now[what];
    if (Array.isArray(value) && Array.isArray(today)) {
      const lost = value.filter((each) => !today.includes(each));
      if (lost.length > 0) return `${what}: ${lost.join(", ")} is gone`;
    } else if (value !== today && now.kind !== "alias") {
      return `${what} was ${String(value)} and is ${String(today)}`;
    }
  }
  return lostCall(then.parameters ?? [], now.parameters ?? then.parameters ?? []);
}

type Parameter = { readonly at: number; readonly byName: boolean; readonly text: string };

function read(parameters: readonly string[]): ReadonlyMap<string, Parameter> {
  let hasStar = false;
  const named = parameters.map((text, at): [string, Parameter] => {
    const [name = ""] = text.split("=", 1);
    // `**options` is always last, so new parameters may come before it.
    const byName = hasStar || name.startsWith("**");
    hasStar ||= name.startsWith("*");
    return [name, { at, byName, text }];
  });
  return new Map(named);
}

/** A call that was right and is wrong. */
function lostCall(then: readonly string[], now: readonly string[]): string | undefined {
  const [before, after] = [read(then), read(now)];
  for (const [name, parameter] of before) {
    if (name === "*") continue;
    const today = after.get(name);
    if (today === undefined) return `takes no ${name}`;
    if (today.text !== parameter.text && !isNowOptional(parameter, today)) {
      return `took ${parameter.text} and takes ${today.text}`;
    }
    if (!parameter.byName && (today.byName || today.at !== parameter.at)) {
      return `has ${name} at another place`;
    }
  }
  const needed = [...after].find(
    ([name, { text }]) => !before.has(name) && !text.includes("=") && !name.startsWith("*"),
  );
  return needed && `cannot be called without ${needed[0]}`;
}

function isNowOptional(before: Parameter, today: Parameter): boolean {
  return !before.text.includes("=") && today.text.includes("=");
}
