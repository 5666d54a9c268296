// The permission matrix: every API and version must be denied exactly as in real Kafka
// (matrix/kafka.tsv).

import assert from "node:assert/strict";
import { test } from "node:test";
import { apiOf } from "../../protocol/src/kafka/api-keys.ts";
import {
  SaslHandshakeRequest,
  SaslHandshakeResponse,
} from "../../protocol/src/kafka/messages/17-sasl-handshake.ts";
import {
  SaslAuthenticateRequest,
  SaslAuthenticateResponse,
} from "../../protocol/src/kafka/messages/36-sasl-authenticate.ts";
import type { MetadataRecord } from "../../protocol/src/kafka/records/metadata-record.ts";
import { StandardAuthorizer } from "../../src/security/standard-authorizer.ts";
import { replyToAll } from "../actors/front-door/successful-replies.ts";
import type { TestClient } from "../actors/front-door/test-door.ts";
import { TestDoor, topicId, topicRecords } from "../actors/front-door/test-door.ts";
import { RecordedVerdicts } from "./matrix/verdicts.ts";
import type { Cell } from "./matrix/cells.ts";
import { Matrix, NAME, verdictOf, WHO } from "./matrix/cells.ts";

const matrix = new Matrix(topicId);

const PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required";
const properties = {
  "listener.security.protocol.map": "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
  "sasl.enabled.mechanisms": "PLAIN",
  "listener.name.plaintext.plain.sasl.jaas.config": `${PLAIN} user_${WHO}="p";`,
  "auto.create.topics.enable": "false",
  "delegation.token.secret.key": "shared",
};
const records: readonly MetadataRecord[] = [
  { kind: "FeatureLevelRecord", value: { name: "group.version", featureLevel: 1 } },
  { kind: "FeatureLevelRecord", value: { name: "gofka.version", featureLevel: 2 } },
  ...[NAME, "__consumer_offsets", "__transaction_state"].flatMap((name) => topicRecords(name, 1)),
];

function logIn(client: TestClient): void {
  client.send(SaslHandshakeRequest, 1, { mechanism: "PLAIN" });
  client.take(SaslHandshakeResponse, 1);
  client.send(SaslAuthenticateRequest, 2, { authBytes: Buffer.from(`\0${WHO}\0p`) });
  assert.equal(client.take(SaslAuthenticateResponse, 2).errorCode, 0);
}

/** Our verdict for a client with only these ACLs, on a node where everything else succeeds. */
function ours(cell: Cell): string {
  const { handler, version, values, acls } = cell;
  const authorizer = new StandardAuthorizer({ superUsers: [], allowEveryoneIfNoAclFound: false });
  for (const acl of acls) authorizer.add(acl);
  const door = new TestDoor({ authorizer, properties, records });
  const { request, response } = apiOf(handler.apiKey)!;
  const client = door.connect();
  logIn(client);
  client.send(request, version, matrix.sample.draft(request, version, values) as never);
  replyToAll(door, [NAME, NAME]);
  return client.ended === undefined ? verdictOf(cell, client.take(response, version)) : "closed";
}

test("denies the same requests as Kafka", () => {
  const answers = RecordedVerdicts.recorded();
  const different: string[] = [];
  for (const cell of matrix.cells()) {
    const kafka = answers.of(cell);
    const gofka = ours(cell);
    if (kafka === gofka) continue;
    const { request, version, given } = cell;
    different.push(`${request} v${version}, ${given}: Kafka ${kafka}, Gofka ${gofka}`);
  }
  const how =
    "for a new API, record Kafka's verdicts with: node test/security/matrix/record.ts --api NAME";
  assert.deepEqual(different, [], how);
});
