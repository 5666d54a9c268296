// Checks the options of `gofka console`, and turns them into what it serves and where.

import { createSecureContext } from "node:tls";
import { addressesOf } from "../../../clients/node/src/api/client-settings.ts";
import { bootstrapAddress, withoutBrackets } from "../../../protocol/src/base/bootstrap-address.ts";
import { errorText } from "../../../protocol/src/base/error-text.ts";
import { isLoopback } from "../../base/loopback.ts";
import type { Call } from "../frame/call.ts";
import { kafkaOptionsOf, understood } from "../frame/connect.ts";
import { usageError } from "../frame/errors.ts";
import type { Args } from "../frame/given.ts";
import { readTextFile } from "../frame/text-files.ts";
import { PORT_MAX } from "../options.ts";
import { chosenProfiles } from "../profiles/choice.ts";
import type { Profile } from "../profiles/profile.ts";
import { checkedUrl } from "../profiles/profile.ts";
import { secretIn } from "../verbs/password.ts";
import type { OpenIdSettings } from "./open-id.ts";
import type { RemoteSettings } from "./remote-cluster.ts";
import type { ServerPlan } from "./server.ts";

export type ClusterPlan = Omit<RemoteSettings, "startToken" | "openId" | "onOpen">;

export type ConsolePlan = ServerPlan & {
  readonly basePath: string;
  readonly clusters: readonly ClusterPlan[];
  readonly openId: Omit<OpenIdSettings, "warn"> | undefined;
};

export async function planOf(call: Pick<Call, "args" | "terminal">): Promise<ConsolePlan> {
  const { args } = call;
  return {
    host: withoutBrackets(args.text("--host") || "127.0.0.1"),
    port: args.number("--port", { max: PORT_MAX }),
    names: args.all("--allow-host").map(hostNameOf),
    tls: tlsOf(args),
    basePath: basePathOf(args.text("--base-path") ?? ""),
    clusters: await clustersOf(args),
    openId: await openIdOf(call),
  };
}

function hostNameOf(text: string): string {
  if (/^[\w.-]+$/.test(text)) return text;
  throw usageError(`--allow-host must be a name without a scheme or a port, got "${text}"`);
}

function basePathOf(text: string): string {
  const segments = text.split("/").filter((segment) => segment !== "");
  if (!segments.every((segment) => /^[\w~-][\w.~-]*$/.test(segment))) {
    throw usageError(`--base-path must be a path like /kafka, got "${text}"`);
  }
  return segments.map((segment) => `/${segment}`).join("");
}

function tlsOf(args: Args): ServerPlan["tls"] {
  const certFile = args.text("--tls-cert");
  if (certFile === undefined) {
    if (args.has("--tls-key")) throw usageError("--tls-key requires --tls-cert");
    return undefined;
  }
  const keyFile = args.text("--tls-key") ?? certFile;
  const tls = { cert: readTextFile(certFile), key: readTextFile(keyFile) };
  try {
    createSecureContext(tls);
    return tls;
  } catch (error) {
    throw usageError(
      `cannot use the certificate in ${certFile} with the key in ${keyFile}: ${errorText(error)}`,
    );
  }
}

async function clustersOf(args: Args): Promise<readonly ClusterPlan[]> {
  const profiles = chosenProfiles(args);
  const forOne = ["--bootstrap-server", "--schema-registry", "--connect"] as const;
  const ambiguous = profiles.length > 1 && forOne.find((name) => args.isTyped(name));
  if (ambiguous) {
    throw usageError(`${ambiguous} can't be used with several profiles; set it in each profile`);
  }
  if (profiles.length === 0) return [await clusterOf(args, undefined)];
  return await Promise.all(profiles.map((profile) => clusterOf(args, profile)));
}

async function clusterOf(args: Args, profile: Profile | undefined): Promise<ClusterPlan> {
  // Unlike other commands, the console outlasts a failover, so its clients retry.
  const { retry: _retry, ...options } = await kafkaOptionsOf(args, profile);
  const [first] = understood("--bootstrap-server", () => addressesOf(options.brokers as string));
  const urlOf = (name: "--schema-registry" | "--connect") => checkedUrl(name, args.text(name));
  return {
    name: profile?.name ?? bootstrapAddress(first!),
    options,
    isReadOnly: args.has("--read-only") || profile?.isReadOnly === true,
    schemaRegistryUrl: urlOf("--schema-registry") ?? profile?.schemaRegistryUrl ?? null,
    connectUrl: urlOf("--connect") ?? profile?.connectUrl ?? null,
  };
}

async function openIdOf({ args, terminal }: Pick<Call, "args" | "terminal">) {
  const text = checkedUrl("--oidc-issuer", args.text("--oidc-issuer"));
  if (text === null) {
    const details = ["--oidc-client-id", "--oidc-secret-file", "--oidc-scope"] as const;
    const stray = details.find((name) => args.has(name));
    if (stray !== undefined) throw usageError(`${stray} requires --oidc-issuer`);
    return undefined;
  }
  const issuer = new URL(text);
  if (issuer.protocol === "http:" && !isLoopback(withoutBrackets(issuer.hostname))) {
    throw usageError("--oidc-issuer must start with https://, unless it's on this machine");
  }
  const clientId = args.text("--oidc-client-id");
  if (!clientId) throw usageError("--oidc-issuer requires --oidc-client-id");
  const file = args.text("--oidc-secret-file");
  const scopes = new Set(["openid", ...(args.text("--oidc-scope")?.match(/[^\s,]+/g) ?? [])]);
  const clientSecret = file === undefined ? undefined : await secretIn(file, terminal);
  return { issuer, clientId, clientSecret, scope: [...scopes].join(" ") };
}
