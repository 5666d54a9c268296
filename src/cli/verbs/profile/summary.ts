// The fields that `gofka profile` prints. Only these are shown, so no secret can slip through.

import { parseJaas } from "../../../../protocol/src/properties/jaas.ts";
import type { Fields, RowOf } from "../../frame/verb.ts";
import type { ProfileFolder } from "../../profiles/profile-folder.ts";

export const summaryFields = {
  profile: "profile name",
  current: "whether commands use it by default",
  brokers: "bootstrap brokers",
  tls: "whether it connects with TLS",
  login: "SASL mechanism, or certificate; null if none",
  user: { description: "user name; null if none", isRare: true },
  readOnly: "whether changes are rejected",
  schemaRegistry: { description: "schema registry's URL, without its login", isRare: true },
  connect: { description: "Kafka Connect's URL, without its login", isRare: true },
  file: { description: "file that holds the profile", isWide: true },
} as const satisfies Fields;

export function summaryOf(folder: ProfileFolder, name: string): RowOf<typeof summaryFields> {
  const { properties, brokers, file, isReadOnly, schemaRegistryUrl, connectUrl } =
    folder.read(name);
  const protocol = (properties["security.protocol"] ?? "").trim().toUpperCase();
  const tls = protocol.endsWith("SSL");
  const hasCertificate =
    tls && Object.keys(properties).some((key) => /^ssl\.keystore\.(?:location|key)$/.test(key));
  const mechanism = protocol.startsWith("SASL_") ? properties["sasl.mechanism"]?.trim() : undefined;
  const jaas = mechanism && parseJaas(properties["sasl.jaas.config"] ?? "");
  return {
    profile: name,
    current: folder.current() === name,
    brokers,
    tls,
    login: mechanism ?? (hasCertificate ? "certificate" : null),
    user: typeof jaas === "object" ? (jaas.options.get("username") ?? null) : null,
    readOnly: isReadOnly,
    schemaRegistry: withoutLogin(schemaRegistryUrl),
    connect: withoutLogin(connectUrl),
    file,
  };
}

function withoutLogin(text: string | null): string | null {
  if (text === null) return null;
  const { origin, pathname } = new URL(text);
  return origin + pathname.replace(/\/$/, "");
}
