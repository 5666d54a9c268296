// Which requests change something for others, and what they name. Values are left out: configs and credentials may be
// secrets.

type Fields = Readonly<Record<string, unknown>>;
type Named = (request: Fields) => readonly unknown[];

const listIn = (fields: Fields, name: string): readonly Fields[] =>
  (fields[name] ?? []) as readonly Fields[];

const each =
  (list: string, field = "name"): Named =>
  (request) =>
    listIn(request, list).map((one) => one[field]);

const configs: Named = (request) =>
  listIn(request, "resources").map((resource) => ({
    type: resource["resourceType"],
    name: resource["resourceName"],
    keys: listIn(resource, "configs").map((config) => config["name"]),
  }));

const aclFields = ["principal", "resourceName", "host", "operation", "permissionType"];
const filterFields = ["principalFilter", "resourceNameFilter", "hostFilter", "operation"];

const picked =
  (list: string, fields: readonly string[]): Named =>
  (request) =>
    listIn(request, list).map((one) =>
      Object.fromEntries(fields.map((field) => [field, one[field]])),
    );

/** By the key of the API. */
export const changes: ReadonlyMap<number, Named> = new Map([
  [19, each("topics")],
  [20, (request) => [...listIn(request, "topicNames"), ...each("topics")(request)]],
  [21, each("topics")],
  [30, picked("creations", aclFields)],
  [31, picked("filters", filterFields)],
  [33, configs],
  [37, each("topics")],
  [38, (request) => [request["ownerPrincipalName"] ?? ""]],
  [39, () => []],
  [40, () => []],
  [42, (request) => listIn(request, "groupsNames")],
  [43, each("topicPartitions", "topic")],
  [44, configs],
  [45, each("topics")],
  [47, (request) => [request["groupId"]]],
  [49, (request) => listIn(request, "entries").map(({ entity }) => entity)],
  [51, (request) => [...each("deletions")(request), ...each("upsertions")(request)]],
  [57, each("featureUpdates", "feature")],
  [64, (request) => [request["brokerId"]]],
  [80, (request) => [request["voterId"]]],
  [81, (request) => [request["voterId"]]],
]);
