// Runs every cell of the permission matrix against real Kafka and writes the verdicts to kafka.tsv.
// Needs Java and Kafka's jars (bench/peer). Each set of ACLs gets its own user, so all ACLs can be
// created before the first request.
//
//   node test/security/matrix/record.ts [--api NAME,...]     keeps the verdicts of other APIs

import { writeFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { freePort } from "../../../bench/broker.ts";
import { startKafka } from "../../../bench/peer/kafka.ts";
import { apiOf } from "../../../protocol/src/kafka/api-keys.ts";
import {
  InitProducerIdRequest,
  InitProducerIdResponse,
} from "../../../protocol/src/kafka/messages/22-init-producer-id.ts";
import {
  FindCoordinatorRequest,
  FindCoordinatorResponse,
} from "../../../protocol/src/kafka/messages/10-find-coordinator.ts";
import {
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse,
} from "../../../protocol/src/kafka/messages/68-consumer-group-heartbeat.ts";
import {
  SaslHandshakeRequest,
  SaslHandshakeResponse,
} from "../../../protocol/src/kafka/messages/17-sasl-handshake.ts";
import {
  SaslAuthenticateRequest,
  SaslAuthenticateResponse,
} from "../../../protocol/src/kafka/messages/36-sasl-authenticate.ts";
import {
  CreateAclsRequest,
  CreateAclsResponse,
} from "../../../protocol/src/kafka/messages/30-create-acls.ts";
import { RawConnection } from "../../foreign/raw-connection.ts";
import { TestClient, until } from "../../support/kafka-client.ts";
import { RecordedVerdicts, verdictsFile } from "./verdicts.ts";
import type { Cell } from "./cells.ts";
import { Matrix, NAME, verdictOf } from "./cells.ts";

const { values: given } = parseArgs({ options: { api: { type: "string" } } });

const [port, controllerPort, securedPort] = [await freePort(), await freePort(), await freePort()];
const USERS = 400;
const userOf = (number: number): string => `u${number}`;
const users = Array.from({ length: USERS }, (_, number) => `user_${userOf(number)}="p"`);
const broker = await startKafka({
  port,
  settings: {
    listeners: `PLAINTEXT://127.0.0.1:${port},SASL_PLAINTEXT://127.0.0.1:${securedPort},CONTROLLER://127.0.0.1:${controllerPort}`,
    "advertised.listeners": `PLAINTEXT://127.0.0.1:${port},SASL_PLAINTEXT://127.0.0.1:${securedPort}`,
    "controller.quorum.bootstrap.servers": `127.0.0.1:${controllerPort}`,
    "listener.security.protocol.map":
      "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT",
    "sasl.enabled.mechanisms": "PLAIN",
    "listener.name.sasl_plaintext.plain.sasl.jaas.config": `org.apache.kafka.common.security.plain.PlainLoginModule required ${users.join(" ")};`,
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users": "User:ANONYMOUS",
    "auto.create.topics.enable": "false",
    "delegation.token.secret.key": "shared",
    "group.consumer.session.timeout.ms": "600000",
    "group.consumer.max.session.timeout.ms": "600000",
  },
});

const acls = { request: CreateAclsRequest, response: CreateAclsResponse };

/** Creates a topic, a group and a transactional id named `NAME`. Returns the topic id. */
async function setUp(client: TestClient): Promise<string> {
  await client.createTopic(NAME);
  const connection = await RawConnection.open(broker.bootstrap);
  const coordinator = { request: FindCoordinatorRequest, response: FindCoordinatorResponse };
  const groups = {
    request: ConsumerGroupHeartbeatRequest,
    response: ConsumerGroupHeartbeatResponse,
  };
  const producer = { request: InitProducerIdRequest, response: InitProducerIdResponse };
  for (const keyType of [0, 1]) {
    await connection.ask(coordinator, 4, { keyType, coordinatorKeys: [NAME] });
  }
  // The group needs a member that subscribes to the topic.
  const member = { groupId: NAME, memberId: "member", memberEpoch: 0, rebalanceTimeoutMs: 300_000 };
  await until("the group exists", async () => {
    const body = { ...member, subscribedTopicNames: [NAME], topicPartitions: [] };
    return (await connection.ask(groups, 1, body)).errorCode === 0;
  });
  await until("the transactional id exists", async () => {
    const body = { transactionalId: NAME, transactionTimeoutMs: 60_000 };
    return (await connection.ask(producer, 4, body)).errorCode === 0;
  });
  connection.end();
  const { topics } = await client.metadata([NAME]);
  return topics[0]!.topicId;
}

async function logIn(user: string): Promise<RawConnection> {
  const connection = await RawConnection.open(`127.0.0.1:${securedPort}`);
  const handshake = { request: SaslHandshakeRequest, response: SaslHandshakeResponse };
  const authenticate = { request: SaslAuthenticateRequest, response: SaslAuthenticateResponse };
  await connection.ask(handshake, 1, { mechanism: "PLAIN" });
  const authBytes = new TextEncoder().encode(`\0${user}\0p`);
  const { errorCode, errorMessage } = await connection.ask(authenticate, 2, { authBytes });
  if (errorCode !== 0) throw new Error(errorMessage ?? String(errorCode));
  return connection;
}

async function ask(matrix: Matrix, cell: Cell, user: string): Promise<string> {
  const { handler, version, values } = cell;
  const { request, response } = apiOf(handler.apiKey)!;
  const connection = await logIn(user);
  try {
    const body = matrix.sample.draft(request, version, values);
    return verdictOf(cell, await connection.ask({ request, response }, version, body as never));
  } catch (error) {
    return error instanceof Error && /closed|silence/.test(error.message)
      ? error.message.replace(/^.*: /, "")
      : "no answer that can be read";
  } finally {
    connection.end();
  }
}

try {
  using client = new TestClient(broker.bootstrap);
  const topicId = await setUp(client);
  const matrix = new Matrix(() => topicId);
  const chosen = given.api?.split(",");
  const cells = [...matrix.cells()].filter(({ handler }) => chosen?.includes(handler.name) ?? true);
  const userByAcls = new Map<string, string>();
  for (const cell of cells) {
    const text = JSON.stringify(cell.acls);
    if (userByAcls.has(text)) continue;
    const user = userOf(userByAcls.size);
    userByAcls.set(text, user);
    const creations = cell.acls.map(({ patternType, ...acl }) => ({
      ...acl,
      resourcePatternType: patternType,
      principal: `User:${user}`,
    }));
    const { results } = await client.ask(acls, { creations });
    const refused = results.find(({ errorCode }) => errorCode !== 0);
    if (refused !== undefined) throw new Error(`${text}: ${refused.errorMessage}`);
  }
  if (userByAcls.size > USERS) throw new Error(`too few users for ${userByAcls.size} sets of ACLs`);
  const answers = given.api === undefined ? new RecordedVerdicts() : RecordedVerdicts.recorded();
  for (const cell of cells) {
    answers.add(cell, await ask(matrix, cell, userByAcls.get(JSON.stringify(cell.acls))!));
  }
  writeFileSync(verdictsFile, answers.toString());
  console.log(`${cells.length} cells, ${userByAcls.size} sets of ACLs`);
} finally {
  await broker.stop();
}
