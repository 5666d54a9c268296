// `gofka console`. The server loads only when the command runs, so help and completion stay fast.

import { clusterOptions } from "../frame/given.ts";
import { verb } from "../frame/verb.ts";

const file = { value: "FILE", names: "files" } as const;

export const command = verb({
  description: "serve the web console and the REST API for any cluster",
  options: {
    "--profile": {
      ...clusterOptions["--profile"],
      description: "serve this profile's cluster",
      isMany: true,
    },
    "--port": { description: "port (default: 8080 or the next free port)", value: "PORT" },
    "--host": {
      description: "address to listen on; :: for all (default 127.0.0.1)",
      value: "ADDRESS",
    },
    "--allow-host": {
      description: "accept this name in the Host header",
      value: "NAME",
      isMany: true,
    },
    "--base-path": { description: "serve below this path, such as /kafka", value: "PATH" },
    "--read-only": { description: "reject every change" },
    "--schema-registry": { description: "schema registry for decoding records", value: "URL" },
    "--connect": { description: "Kafka Connect's REST API, to show its connectors", value: "URL" },
    "--tls-cert": { description: "serve HTTPS with this PEM certificate", ...file },
    "--tls-key": { description: "the certificate's key (default: in the same file)", ...file },
    "--oidc-issuer": { description: "sign in with this OpenID Connect provider", value: "URL" },
    "--oidc-client-id": { description: "the console's client id at the provider", value: "ID" },
    "--oidc-secret-file": {
      description: "read the client secret from this file (default: a public client)",
      ...file,
    },
    "--oidc-scope": { description: "space-separated scopes (default openid)", value: "SCOPES" },
  },
  details: `People sign in with their own password or token. The cluster checks it, and its ACLs decide what they
can do. A password, token or client certificate in --command-config or a profile is used only for you: the
command prints a secret address that signs you in with it.`,
  examples: [
    "console --bootstrap-server kafka:9092",
    "console --profile staging --profile prod --read-only",
    "console --host :: --allow-host tools.example.com --base-path /kafka",
  ],
  async run(call) {
    const { planOf } = await import("../console/plan.ts");
    const plan = await planOf(call);
    const { serveConsole } = await import("../console/serve.ts");
    await serveConsole(plan, call);
  },
});
