// A sample of each kind of forwarded request, ordered so that most of them succeed.

import { ZERO_UUID } from "../../../protocol/src/base/uuid.ts";
import { directoryId, idOf } from "./plan-context.ts";

const topic = { partitionCount: 1, replicationFactor: 1, assignments: [] };
const configs = [{ name: "retention.ms", value: "1000" }];
const resource = { type: 2, name: "a" };
const endpoints = [{ name: "CONTROLLER", host: "three", port: 9093 }];

export const samples: readonly (readonly [name: string, args: unknown])[] = [
  [
    "registerBroker",
    {
      broker: {
        brokerId: 2,
        incarnationId: idOf(77),
        brokerEpoch: -1,
        endPoints: [{ name: "PLAINTEXT", host: "two", port: 9092, securityProtocol: 0 }],
        features: [{ name: "group.version", minSupportedVersion: 0, maxSupportedVersion: 1 }],
        rack: null,
        fenced: true,
        inControlledShutdown: false,
        logDirs: [directoryId],
        cordonedLogDirs: null,
      },
      cleanStart: true,
    },
  ],
  [
    "createTopics",
    {
      topics: [
        { name: "a", ...topic, configs },
        { name: "b", ...topic, partitionCount: -1, configs: [] },
        {
          name: "c",
          partitionCount: -1,
          replicationFactor: -1,
          assignments: [{ index: 0, brokerIds: [1] }],
          configs: [],
        },
      ],
      validateOnly: false,
    },
  ],
  ["createTopics", { topics: [], validateOnly: true, unlessChangedSince: 1_000 }],
  ["deleteTopics", { topics: [{ name: "b", topicId: ZERO_UUID }] }],
  ["deleteTopics", { topics: [{ name: null, topicId: idOf(5) }], unlessChangedSince: 1_000 }],
  [
    "createPartitions",
    {
      topics: [
        { name: "a", count: 2, assignments: null },
        { name: "c", count: 2, assignments: [[1]] },
      ],
      validateOnly: false,
    },
  ],
  ["replaceConfigs", { resources: [{ resource, configs }], validateOnly: false }],
  [
    "changeConfigs",
    {
      resources: [
        { resource, changes: [{ name: "retention.ms", operation: 1, value: null }] },
        { resource: { type: 4, name: "9" }, changes: [] },
      ],
      validateOnly: true,
    },
  ],
  ["allocateProducerIds", { brokerId: 2, brokerEpoch: 4 }],
  [
    "updateFeatures",
    {
      updates: [{ feature: "metadata.version", level: 999, upgradeType: 1 }],
      validateOnly: false,
    },
  ],
  ["electLeaders", { electionType: 0, topics: [{ name: "a", partitionIds: [0, 9] }] }],
  ["electLeaders", { electionType: 1, topics: null }],
  ["describeQuorum", {}],
  ["changeVoters", { kind: "add", voter: { nodeId: 3, directoryId, endpoints } }],
  ["stopBroker", { brokerId: 2, brokerEpoch: 4 }],
  ["unregisterBroker", { brokerId: 2 }],
  ["unregisterBroker", { brokerId: 7 }],
];
