// Compares the interfaces of two versions, given as a line of JSON per command, HTTP route or
// Python name.

/** A Python name, a command or a route. */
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

/** Returns undefined if `now` is backward compatible with `then`. */
function lossOf(then: Offer, now: Offer | undefined): string | undefined {
  if (now === undefined) return "is gone";
  for (const [what, value] of Object.entries(then)) {
    if (what === "name" || what === "parameters") continue;
    // A class may have moved. Its members are compared where it's described.
    if (what === "of" || (what === "kind" && value === "alias")) continue;
    const today = now[what];
    if (Array.isArray(value) && Array.isArray(today)) {
      const lost = value.filter((each) => !today.includes(each));
      if (lost.length > 0) return `${what}: ${lost.join(", ")} is gone`;
    } else if (value !== today && now.kind !== "alias") {
      return `${what} was ${String(value)} and is now ${String(today)}`;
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

/** Describes a call that used to be valid and no longer is. */
function lostCall(then: readonly string[], now: readonly string[]): string | undefined {
  const [before, after] = [read(then), read(now)];
  for (const [name, parameter] of before) {
    if (name === "*") continue;
    const today = after.get(name);
    if (today === undefined) return `no longer accepts ${name}`;
    if (today.text !== parameter.text && !isNowOptional(parameter, today)) {
      return `changed ${parameter.text} to ${today.text}`;
    }
    if (!parameter.byName && (today.byName || today.at !== parameter.at)) {
      return `has ${name} at a different position`;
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
