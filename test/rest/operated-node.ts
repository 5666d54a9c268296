// A node with logins and ACLs, and the topics `orders` and `private`. Its users are `root`, a super
// user; `viewer`, who may describe everything but transactions, and read `orders`; and `guest`.

import {
  AclOperationTypes,
  AclPermissionTypes,
  AclResourceTypes,
  Kafka,
  ResourcePatternTypes,
} from "../../clients/node/src/index.ts";
import { Gofka } from "../../src/library/index.ts";
import type { Cluster } from "../../src/rest/cluster.ts";
import { openCluster } from "./served-api.ts";

const PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required";
const config = {
  listeners: "SASL_PLAINTEXT://127.0.0.1:0",
  "sasl.enabled.mechanisms": "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512",
  "listener.name.sasl_plaintext.plain.sasl.jaas.config": `${PLAIN} user_root="x" user_viewer="x" user_guest="x";`,
  "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
  "super.users": "User:root",
  "broker.rack": "east",
  "transaction.state.log.num.partitions": 1,
};

export async function startOperatedNode() {
  const node = await Gofka.start({ logLevel: "silent", config });
  const brokers = node.bootstrapServers;
  const optionsOf = (username: string) =>
    ({ brokers, sasl: { mechanism: "plain", username, password: "x" } }) as const;
  const kafka = new Kafka(optionsOf("root"));
  const admin = kafka.admin();
  await admin.createTopics({
    topics: [{ topic: "orders", numPartitions: 2 }, { topic: "private" }],
  });
  const allowViewer = (
    type: "CLUSTER" | "TOPIC",
    resourceName: string,
    operation: keyof typeof AclOperationTypes,
  ) =>
    admin.createAcls({
      acl: [
        {
          ...{ principal: "User:viewer", host: "*", permissionType: AclPermissionTypes.ALLOW },
          ...{
            resourceType: AclResourceTypes[type],
            resourceName,
            operation: AclOperationTypes[operation],
          },
          resourcePatternType: ResourcePatternTypes.LITERAL,
        },
      ],
    });
  await allowViewer("CLUSTER", "kafka-cluster", "DESCRIBE");
  await allowViewer("TOPIC", "orders", "READ");
  await allowViewer("TOPIC", "private", "DESCRIBE");
  return {
    ...{ brokers, kafka, admin, allowViewer },
    /** Returns a cluster that is named after the user, and acts as that user. */
    clusterFor: (user: string, overrides: Partial<Cluster>): Cluster =>
      openCluster(brokers, {
        name: user,
        logIn: async () => ({
          principal: `User:${user}`,
          options: optionsOf(user),
          expiresMs: Infinity,
        }),
        ...overrides,
      }),
    async stop() {
      await admin.disconnect();
      await node.stop();
    },
  };
}
