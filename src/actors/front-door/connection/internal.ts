// The front door's part in internal connections (ADR 0032): finding a broker by its address,
// choosing how to check a password, and replacing the socket with the internal link.

import { bootstrapAddress } from "../../../../protocol/src/base/bootstrap-address.ts";
import type { Outcome } from "../../../../protocol/src/base/outcome.ts";
import { failure, success } from "../../../../protocol/src/base/outcome.ts";
import { hasInternalConnections } from "../../../metadata/features.ts";
import { ScramCode } from "../../../metadata/security-images.ts";
import { internalLinkRef } from "../../internal-link/messages.ts";
import type { FrontDoorProtocol, PasswordLogin } from "../messages.ts";
import type { FrontDoorServices } from "../services.ts";
import type { ConnectionOwner } from "./kafka-channel.ts";

/** Returns the id of the broker that advertises the address. */
export function findBroker(
  { nodeId, image, config }: FrontDoorServices,
  { listener, address }: FrontDoorProtocol["findBroker"]["args"],
): Outcome<number> {
  if (address === null) return success(nodeId);
  const brokers = [...image.brokers().values()].filter(({ endPoints }) =>
    endPoints.some(
      ({ name, host, port }) =>
        name === listener &&
        port === address.port &&
        (host === address.host || config.advertisesReachedHost),
    ),
  );
  // A node that is gone may still be registered with its successor's address.
  const broker = brokers.find(({ fenced }) => !fenced) ?? brokers[0];
  if (broker === undefined) {
    return failure("refused", `no node has the address ${bootstrapAddress(address)}`);
  }
  if (hasInternalConnections(broker)) return success(broker.brokerId);
  const why = `node ${broker.brokerId} runs an older Gofka, which the REST API can't reach; upgrade it, or use gofka console`;
  return failure("refused", why);
}

/**
 * Returns the logins that know the user. For an unknown user it returns a single one, so that the
 * attempt is refused, delayed and audited like a wrong password.
 */
export function passwordLogins(
  { image, config }: FrontDoorServices,
  { user, listeners }: FrontDoorProtocol["passwordLogins"]["args"],
): readonly PasswordLogin[] {
  const all = config.listeners.flatMap(({ name: listener, security }) => {
    const login = listeners.includes(listener) ? security?.login : undefined;
    return (login?.mechanisms ?? []).flatMap((mechanism) => {
      if (mechanism === "OAUTHBEARER") return [];
      const isKnown =
        mechanism === "PLAIN"
          ? login!.users.some(([name]) => name === user)
          : image.scram.get(user, ScramCode[mechanism]) !== undefined;
      return [{ listener, mechanism, isKnown }];
    });
  });
  const known = all.filter(({ isKnown }) => isKnown);
  return known.length > 0 ? known : all.slice(0, 1);
}

/** Returns the door as an internal connection sees it: socket commands go to the internal link. */
export function internalOwner(door: ConnectionOwner, { out }: FrontDoorServices): ConnectionOwner {
  const { pool, frameBuffers, bounds, memory, nowMs } = door;
  const link = internalLinkRef(out.workerIndex);
  return {
    ...{ pool, frameBuffers, bounds, memory, nowMs },
    socket: (command) => out.tell(link, "socket", { command }),
    isBulky: (frame) => door.isBulky(frame),
    dispatch: (connection, request) => door.dispatch(connection, request),
    loggedIn: (connection) => door.loggedIn(connection),
    loginFailed: (connection, why) => door.loginFailed(connection, why),
    muted: (connection, forMs) => door.muted(connection, forMs),
    sentGarbage: (connection, problem) => door.sentGarbage(connection, problem),
  };
}
