// Lists, creates and deletes ACLs.

import Type from "typebox";
import type { Static } from "typebox";
import type { AclEntry, AclFilter } from "../../../../clients/node/src/index.ts";
import {
  AclOperationTypes,
  AclPermissionTypes,
  AclResourceTypes,
  ResourcePatternTypes,
} from "../../../../clients/node/src/index.ts";
import type { ListOptions } from "../../lists.ts";
import { listOf, listQuery } from "../../lists.ts";
import { clusterRoute } from "../../route.ts";
import { Name, oneOf, strict } from "../../schemas.ts";
import type { Scope } from "./resources.ts";
import { listed, resource } from "./resources.ts";

type Codes = Readonly<Record<string, number>>;

const nameIn = (codes: Codes, code: number): string =>
  Object.keys(codes).find((name) => codes[name] === code) ?? "UNKNOWN";

export const operationName = (code: number): string => nameIn(AclOperationTypes, code);

/** Returns the schemas of an ACL's fields, without the words in `left`. */
function fieldsWithout(left: readonly string[], text = Name) {
  const words = (codes: Codes) => oneOf(Object.keys(codes).filter((name) => !left.includes(name)));
  return {
    resource_type: words(AclResourceTypes),
    resource_name: text,
    pattern_type: words(ResourcePatternTypes),
    principal: text,
    host: text,
    operation: words(AclOperationTypes),
    permission: words(AclPermissionTypes),
  };
}

const KafkaAcl = resource("KafkaAcl", fieldsWithout(["ANY", "MATCH"], Type.String()));
const CreateAclRequest = strict(fieldsWithout(["UNKNOWN", "ANY", "MATCH"]), "CreateAclRequest");
type Acl = Static<typeof CreateAclRequest>;

const required = fieldsWithout(["UNKNOWN"]);
const optional = Type.Partial(Type.Object(required)).properties;

function filterOf(acl: Partial<Acl>): AclFilter {
  const codeIn = (codes: Codes, name = "ANY") => codes[name];
  return {
    resourceType: codeIn(AclResourceTypes, acl.resource_type),
    resourceName: acl.resource_name,
    resourcePatternType: codeIn(ResourcePatternTypes, acl.pattern_type),
    principal: acl.principal,
    host: acl.host,
    operation: codeIn(AclOperationTypes, acl.operation),
    permissionType: codeIn(AclPermissionTypes, acl.permission),
  };
}

const entryOf = (acl: Acl): AclEntry => filterOf(acl) as AclEntry;

function fieldsOf(entry: AclEntry): Acl {
  return {
    resource_type: nameIn(AclResourceTypes, entry.resourceType),
    resource_name: entry.resourceName,
    pattern_type: nameIn(ResourcePatternTypes, entry.resourcePatternType),
    principal: entry.principal,
    host: entry.host,
    operation: operationName(entry.operation),
    permission: nameIn(AclPermissionTypes, entry.permissionType),
  };
}

function aclOf({ caller, link }: Scope, acl: Acl) {
  const self = `${link("acls")}?${new URLSearchParams(acl).toString()}`;
  return { kind: "KafkaAcl" as const, metadata: { self }, cluster_id: caller.clusterId, ...acl };
}

const aclList: ListOptions<Acl> = {
  text: (acl) => Object.values(acl).join(" "),
  sorts: {
    principal: (acl) => `${acl.principal} ${Object.values(acl).join(" ")}`,
    resource_type: (acl) => acl.resource_type,
    resource_name: (acl) => acl.resource_name,
    operation: (acl) => acl.operation,
    permission: (acl) => acl.permission,
  },
};

const acls = { tag: "ACLs", path: "/acls" };

export const aclRoutes = [
  clusterRoute(
    {
      ...acls,
      id: "getKafkaAcls",
      method: "GET",
      summary: "List the ACLs that match a filter",
      query: { ...optional, ...listQuery(aclList) },
      response: listOf("KafkaAclList", KafkaAcl),
    },
    async (request) => {
      const entries = await request.caller.admin.describeAcls(filterOf(request.query));
      const item = (acl: Acl) => aclOf(request, acl);
      return listed(request, "KafkaAclList", entries.map(fieldsOf), { ...aclList, item });
    },
  ),
  clusterRoute(
    {
      ...acls,
      id: "createKafkaAcls",
      method: "POST",
      summary: "Create an ACL",
      body: CreateAclRequest,
      status: 201,
    },
    async (request) => {
      await request.caller.admin.createAcls({ acl: [entryOf(request.body)] });
      void request.reply.header("location", aclOf(request, request.body).metadata.self);
    },
  ),
  clusterRoute(
    {
      ...acls,
      id: "batchCreateKafkaAcls",
      method: "POST",
      path: "/acls:batch",
      summary: "Create several ACLs",
      body: strict(
        { data: Type.Array(CreateAclRequest, { maxItems: 10_000 }) },
        "CreateAclsRequest",
      ),
      status: 201,
    },
    async ({ caller, body }) => {
      await caller.admin.createAcls({ acl: body.data.map(entryOf) });
    },
  ),
  clusterRoute(
    {
      ...acls,
      id: "deleteKafkaAcls",
      method: "DELETE",
      summary: "Delete the ACLs that match a filter",
      query: {
        ...required,
        resource_name: optional.resource_name,
        principal: optional.principal,
        host: optional.host,
      },
      response: Type.Object({ data: Type.Array(KafkaAcl) }, { title: "KafkaDeletedAcls" }),
    },
    async (request) => {
      const deleted = await request.caller.admin.deleteAcls({ filters: [filterOf(request.query)] });
      return { data: deleted.map((entry) => aclOf(request, fieldsOf(entry))) };
    },
  ),
];
