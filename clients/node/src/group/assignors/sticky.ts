// The sticky assignor (Kafka's StickyAssignor): balanced, with as few moves as possible. Members
// revoke all partitions for a rebalance, and report their previous assignment in the user data.

import type { ClientAssignor } from "./assignor.ts";
import { unknownRacks } from "./racks.ts";
import { shareOut } from "./sticky-sharing.ts";
import { readStickyUserData, stickyUserData } from "./sticky-user-data.ts";

export const stickyAssignor: ClientAssignor = {
  name: "sticky",
  isCooperative: false,

  userDataFor(last) {
    return last === undefined ? null : stickyUserData(last);
  },

  assign(members, partitionCounts, racks = unknownRacks) {
    const claims = members.map((member) => ({ member, ...readStickyUserData(member.userData) }));
    return shareOut(claims, partitionCounts, racks);
  },
};
