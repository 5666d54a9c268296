// A node's own REST API acts for its caller: logins, ACLs, the audit log and the history treat it
// like a Kafka client of the same user and address.

import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, it } from "node:test";
import { apiPaths } from "../../src/http/api-relay.ts";
import { routes } from "../../src/rest/routes/index.ts";
import { Authority } from "../support/authority.ts";
import { until } from "../support/kafka-client.ts";
import { scratchDirectory } from "../support/scratch.ts";
import { TokenIssuer } from "../support/token-issuer.ts";
import { allow, as, authorizer, CLUSTER, plainUsers, startWithApi } from "./node-api.ts";

describe("a node's REST API", () => {
  it("gets the requests for all of its routes", () => {
    const missed = routes.map(({ path }) => path).filter((path) => !apiPaths.test(path));
    assert.deepEqual(missed, []);
  });

  it("serves the console from the sources, and redirects to it", async () => {
    await using api = await startWithApi();
    assert.equal((await api.get("/")).headers.location, "/console/");
    assert.match((await api.get(api.node.consoleUrl!)).text, /<title>Gofka<\/title>/);
  });

  it("says how to turn it on if it's off, and leaves health checks on", async () => {
    await using api = await startWithApi({ "gofka.http.api": false });
    assert.equal(api.node.consoleUrl, null);
    for (const path of ["/", "/console/", "/v3/clusters"]) {
      const { status, body } = await api.get(path);
      assert.equal(status, 404);
      assert.match(body.error, /gofka\.http\.api=true/);
    }
    assert.equal((await api.get("/health/ready")).status, 200);
  });

  it("checks passwords and tokens, and applies ACLs to the caller's name and address", async (t) => {
    const [folder, issuer] = [scratchDirectory(t), new TokenIssuer()];
    writeFileSync(join(folder, "jwks.json"), issuer.jwks);
    await using api = await startWithApi({
      listeners: "SASL_PLAINTEXT://127.0.0.1:0,PLAINTEXT://127.0.0.1:0",
      "advertised.listeners": "SASL_PLAINTEXT://unreachable.invalid:1,PLAINTEXT://127.0.0.1:0",
      ...{ ...plainUsers("admin", "ann"), ...authorizer },
      "sasl.enabled.mechanisms": "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER",
      "sasl.oauthbearer.jwks.endpoint.url": `file://${folder}/jwks.json`,
      "super.users": "User:admin;User:ANONYMOUS",
      "max.connections": 1,
      "log.dirs": join(folder, "data"),
      "gofka.audit.dir": folder,
    });
    const admin = (path: string, body: unknown) =>
      api.call("POST", CLUSTER + path, body, as("admin"));
    const bearer = (token: string) => ({ headers: { authorization: `Bearer ${token}` } });
    const carol = { user_name: "carol", password: "carol-secret" };
    assert.equal((await admin("/users", carol)).text.includes("error_code"), false);
    const callers = [
      [{}, 401],
      [as("ann"), "User:ann"],
      [as("carol"), "User:carol"],
      [{ auth: "carol:wrong" }, 401],
      [as("unknown"), 401],
      [bearer(issuer.token({ sub: "dave" })), "User:dave"],
      [bearer(issuer.token({ exp: Date.now() / 1000 - 1 })), 401],
      [bearer(new TokenIssuer().token()), 401],
    ] as const;
    for (const [options, expected] of callers) assert.equal(await api.principal(options), expected);

    const create = async (topic_name: string) =>
      (await api.call("POST", `${CLUSTER}/topics`, { topic_name }, as("ann"))).status;
    await admin("/acls", allow("ann", "elsewhere", "10.0.0.1"));
    await admin("/acls", allow("ann", "here", "127.0.0.1"));
    assert.deepEqual([await create("elsewhere"), await create("here")], [403, 201]);

    const { events } = await api.node["node"].query("history", { topic: "here" });
    assert.ok(events.some(({ by }) => by === "User:ann, client gofka-rest, from 127.0.0.1"));
    const audit = () => readFileSync(join(folder, "audit-0.log"), "utf8");
    await until("the denial is audited", () =>
      /"denied","user":"User:ann".*"127\.0\.0\.1:0".*elsewhere/.test(audit()),
    );
    assert.match(audit(), /"login refused".*carol: the password is wrong/);
    assert.doesNotMatch(audit(), /"login refused".*(ann|admin):/);
  });

  it("identifies callers by their certificates over HTTPS", async (t) => {
    const authority = await Authority.create(scratchDirectory(t));
    await using api = await startWithApi({
      listeners: "SSL://127.0.0.1:0",
      "ssl.keystore.location": await authority.sign("node"),
      "ssl.truststore.location": authority.file,
      "ssl.client.auth": "required",
      "ssl.principal.mapping.rules": "RULE:^CN=([a-z]+)$/$1/",
      "gofka.http.tls.listener": "SSL",
      ...{ ...authorizer, "super.users": "User:alice" },
    });
    const ca = readFileSync(authority.file);
    const holder = async (name: string, signer = authority) => {
      const pem = readFileSync(await signer.sign(name));
      return { ca, key: pem, cert: pem };
    };
    const create = async (name: string) =>
      (await api.call("POST", `${CLUSTER}/topics`, { topic_name: name }, await holder(name)))
        .status;
    assert.equal((await api.get("/health/ready", { ca })).status, 200);
    assert.equal(await api.principal({ ca }), 401);
    assert.equal(await api.principal(await holder("Unmapped")), 401);
    assert.equal(await api.principal(await holder("bob")), "User:bob");
    assert.deepEqual([await create("alice"), await create("bob")], [201, 403]);
    const forged = await holder("alice", await Authority.create(scratchDirectory(t), "other"));
    await assert.rejects(api.get(CLUSTER, forged));
  });
});
