// ExpireDelegationToken: v1-2, flexible from v2 on.

import {
  ExpireDelegationTokenRequest,
  ExpireDelegationTokenResponse,
} from "../../../../protocol/src/kafka/messages/40-expire-delegation-token.ts";
import { nothingNeeded } from "../access.ts";
import { changeToken } from "../login/change-token.ts";
import { handler } from "./handler.ts";

export const expireDelegationToken = handler({
  request: ExpireDelegationTokenRequest,
  response: ExpireDelegationTokenResponse,
  versions: [1, 2],
  // Its owner may, and those whom the token names.
  access: nothingNeeded,
  handle: (context, { hmac, expiryTimePeriodMs }) =>
    changeToken(context, "expireToken", hmac, expiryTimePeriodMs),
});
