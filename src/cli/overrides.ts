// ---------------------------------------------------------------- --port and --data-dir

export type Overrides = { readonly port: number | null; readonly dataDirectory: string | null };

type Properties = Readonly<Record<string, string>>;

const DEFAULT_LISTENER = "PLAINTEXT://127.0.0.1:9092";

export function withOverrides(
  properties: Properties,
  { port, dataDirectory }: Overrides,
): Properties {
  const changed: Record<string, string> = { ...properties };
  if (dataDirectory !== null) {
    delete changed["log.dir"];
    changed["log.dirs"] = dataDirectory;
  }
  return port === null ? changed : { ...changed, ...withPort(changed, port) };
}

/**
 * Changes the port of the first client listener, skipping controller listeners. An advertised port
 * follows if it matched the old one; a different one implies port forwarding and is kept.
 */
function withPort(properties: Properties, port: number): Properties {
  const listeners = entriesOf(properties["listeners"] ?? DEFAULT_LISTENER);
  const controllers = entriesOf(properties["controller.listener.names"] ?? "").map(upper);
  const at = listeners.findIndex((listener) => !controllers.includes(nameOf(listener)));
  const ours = listeners[at];
  // There is no client listener to override. Validation rejects the configuration later.
  if (ours === undefined) return {};
  const changed = { listeners: listeners.with(at, replacePort(ours, port)).join(",") };
  const advertised = properties["advertised.listeners"];
  if (advertised === undefined) return changed;
  const told = entriesOf(advertised).map((listener) =>
    nameOf(listener) === nameOf(ours) && portOf(listener) === portOf(ours)
      ? replacePort(listener, port)
      : listener,
  );
  return { ...changed, "advertised.listeners": told.join(",") };
}

function entriesOf(list: string): string[] {
  return list
    .split(",")
    .map((entry) => entry.trim())
    .filter((entry) => entry !== "");
}

/**
 * Returns `NAME` of `NAME://host:port` in upper case, since listener names are case-insensitive.
 */
function nameOf(listener: string): string {
  return upper(listener.split("://", 1)[0] ?? "");
}

function upper(name: string): string {
  return name.toUpperCase();
}

/** Can't match inside an IPv6 address, which ends with a bracket. */
const PORT = /:(\d+)$/;

function portOf(listener: string): string | undefined {
  return PORT.exec(listener)?.[1];
}

function replacePort(listener: string, port: number): string {
  return `${listener.replace(PORT, "")}:${port}`;
}
