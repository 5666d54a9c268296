// `gofka secure`: creates certificate authorities for clients and nodes, node certificates, and an
// admin user. It never overwrites files; a run for another node reuses the same authorities.
//
//   DIR/authorities/   signing keys, which must not be copied to nodes
//   DIR/node-1/        files for node 1
//   DIR/client-*       files for clients

import { createPrivateKey, randomBytes } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { hostname } from "node:os";
import { join, resolve } from "node:path";
import { base64Of } from "../../../protocol/src/base/base64.ts";
import { nodeUri } from "../../../protocol/src/base/node-certificate.ts";
import { StartRefused } from "../../base/start-refused.ts";
import type { InitialUser } from "../../config/login-config.ts";
import { machineName } from "../../net/addresses.ts";
import { credentialOf, saltedPassword } from "../../../protocol/src/sasl/scram-keys.ts";
import { wantsHelp } from "../options.ts";
import { parseSecureArguments, secureUsage } from "./arguments.ts";
import type { SecureArguments } from "./arguments.ts";
import type { Identity, NamePart } from "./certificates.ts";
import { keyPem, makeIdentity } from "./certificates.ts";
import { clientFiles, MECHANISM, nodeProperties } from "./settings-files.ts";

const AUTHORITY_DAYS = 3650;
/** Apple platforms reject certificates that are valid for longer. */
const NODE_DAYS = 825;
const ADMIN = "admin";
const PASSWORD_BYTES = 24;
const ITERATIONS = 8192;
const ADMIN_FILE = "admin.json";

export async function runSecure(words: readonly string[]): Promise<number> {
  if (words.length === 0 || wantsHelp(words)) {
    process.stdout.write(secureUsage);
    return 0;
  }
  const args = parseSecureArguments(words);
  if (typeof args === "string") return reportError(args);
  const { name: ownName } = await new Promise(machineName);
  const hosts = ["localhost", "127.0.0.1", "::1", hostname(), ownName, ...args.hosts];
  try {
    process.stdout.write(await secure(args, [...new Set(hosts)]));
    return 0;
  } catch (error) {
    if (error instanceof StartRefused) return reportError(error.message);
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === undefined) throw error;
    return reportError(message);
  }
}

function reportError(line: string): number {
  process.stderr.write(`gofka: ${line}\n`);
  return 1;
}

/** Writes the files and returns instructions for the user. */
async function secure(
  { folder, nodeId, port, voters }: SecureArguments,
  hosts: readonly string[],
): Promise<string> {
  const root = resolve(folder);
  const own = join(root, `node-${nodeId}`);
  if (existsSync(own)) {
    throw new StartRefused(
      `${own} already exists; use another --dir, or --node to add a node to the cluster`,
    );
  }
  const secrets = new Secrets(root);
  const clients = await secrets.authority("clients");
  const nodes = await secrets.authority("nodes");
  const admin = await secrets.admin();
  const name: readonly NamePart[] = [["CN", `node-${nodeId}`]];
  const options = { name, days: NODE_DAYS, hosts };
  const places = {
    node: secrets.write(`node-${nodeId}/listener.pem`, both(await makeIdentity(options, clients))),
    peer: secrets.write(
      `node-${nodeId}/peer.pem`,
      both(await makeIdentity({ ...options, uri: nodeUri(nodeId) }, nodes)),
    ),
    clientsAuthority: secrets.write(`node-${nodeId}/clients-authority.pem`, clients.certificate),
    nodesAuthority: secrets.write(`node-${nodeId}/nodes-authority.pem`, nodes.certificate),
  };
  const settings = secrets.write(
    `node-${nodeId}/server.properties`,
    nodeProperties({ nodeId, port, voters }, places, admin),
  );
  const at = `localhost:${port}`;
  return `Created ${settings}. Start the node and test it:

  gofka start ${quoted(settings)}
  kcat -F ${quoted(join(root, "client-librdkafka.properties"))} -b ${at} -L

Clients log in as ${ADMIN}. Settings for Java, librdkafka, kafkajs and Python are in ${root}/client-*.
${root}/authorities holds the signing keys. Move it to a machine that doesn't run a node.
`;
}

/** Quotes a path for the shell if it contains spaces. */
function quoted(path: string): string {
  return /\s/.test(path) ? `"${path}"` : path;
}

function both(identity: Identity): string {
  return keyPem(identity) + identity.certificate;
}

/** Files that only their owner can read. */
class Secrets {
  readonly #root: string;

  constructor(root: string) {
    this.#root = root;
  }

  write(name: string, text: string): string {
    const path = join(this.#root, name);
    mkdirSync(join(path, ".."), { recursive: true, mode: 0o700 });
    writeFileSync(path, text, { mode: 0o600, flag: "wx" });
    return path;
  }

  /** Loads the authority, creating it on first use. */
  async authority(purpose: "clients" | "nodes"): Promise<Identity> {
    const name: readonly NamePart[] = [
      ["O", "Gofka"],
      ["CN", `authority for ${purpose} ${base64Of(randomBytes(6))}`],
    ];
    const file = join(this.#root, "authorities", `${purpose}.pem`);
    if (!existsSync(file)) {
      const made = await makeIdentity({ name, days: AUTHORITY_DAYS, isAuthority: true });
      this.write(`authorities/${purpose}.pem`, `${both(made)}`);
      this.write(`authorities/${purpose}.json`, JSON.stringify(name));
      return made;
    }
    const text = readFileSync(file, "utf8");
    const stored = JSON.parse(
      readFileSync(join(this.#root, "authorities", `${purpose}.json`), "utf8"),
    );
    const certificate = text.slice(text.indexOf("-----BEGIN CERTIFICATE"));
    return { key: createPrivateKey(text), name: stored as readonly NamePart[], certificate };
  }

  /** Loads the admin user that all nodes share, creating it on first use. */
  async admin(): Promise<InitialUser> {
    const file = join(this.#root, "authorities", ADMIN_FILE);
    if (existsSync(file)) return JSON.parse(readFileSync(file, "utf8")) as InitialUser;
    const password = randomBytes(PASSWORD_BYTES).toString("base64url");
    const salt = randomBytes(18);
    const salted = saltedPassword("sha512", password, salt, ITERATIONS);
    const { storedKey, serverKey } = credentialOf("sha512", salted, salt, ITERATIONS);
    const user: InitialUser = {
      mechanism: MECHANISM,
      name: ADMIN,
      iterations: ITERATIONS,
      salt: base64Of(salt),
      stored: base64Of(storedKey),
      server: base64Of(serverKey),
    };
    const authority = (await this.authority("clients")).certificate;
    const path = this.write("client-authority.pem", authority);
    for (const [name, text] of Object.entries(
      clientFiles({ name: ADMIN, password }, path, authority),
    )) {
      this.write(name, text);
    }
    this.write(`authorities/${ADMIN_FILE}`, JSON.stringify(user));
    return user;
  }
}
