// Apache tool invocations for what web consoles and mirroring tools query at start-up, on a broker
// where none of it is configured: ACLs, quotas, users, transactions and reassignments.
// apache-tools.ts runs them.

import { server, tools } from "./apache-steps.ts";
import type { Step } from "./side-by-side.ts";

function step(name: string, main: string, words: readonly string[], expect?: RegExp): Step {
  return {
    name: `unconfigured, ${main.replace(/.*\./, "")}: ${name}`,
    main,
    words: (broker) => [...server(broker), ...words],
    ...(expect && { expect }),
  };
}

const acls = `${tools}.AclCommand`;
const configs = "kafka.admin.ConfigCommand";
const acl = ["--topic", "a", "--allow-principal", "User:a", "--operation", "Read"];

export const consoleSteps: readonly Step[] = [
  step("list", acls, ["--list"], /No Authorizer is configured/),
  step("add", acls, ["--add", ...acl], /No Authorizer is configured/),
  step("remove", acls, ["--remove", "--force", ...acl], /No Authorizer is configured/),
  step("user quotas", configs, ["--describe", "--entity-type", "users"]),
  step("client quotas", configs, ["--describe", "--entity-type", "clients"]),
  step("IP quotas", configs, ["--describe", "--entity-type", "ips"]),
  step("one user", configs, ["--describe", "--entity-type", "users", "--entity-name", "a"]),
  step("list", `${tools}.TransactionsCommand`, ["list"], /TransactionalId/),
  step("list", `${tools}.reassign.ReassignPartitionsCommand`, ["--list"], /No partition/),
];
