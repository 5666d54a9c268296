// RenewDelegationToken: v1-2, flexible from v2 on.

import {
  RenewDelegationTokenRequest,
  RenewDelegationTokenResponse,
} from "../../../../protocol/src/kafka/messages/39-renew-delegation-token.ts";
import { nothingNeeded } from "../access.ts";
import { changeToken } from "../login/change-token.ts";
import { handler } from "./handler.ts";

export const renewDelegationToken = handler({
  request: RenewDelegationTokenRequest,
  response: RenewDelegationTokenResponse,
  versions: [1, 2],
  // Its owner may, and those whom the token names.
  access: nothingNeeded,
  handle: (context, { hmac, renewPeriodMs }) =>
    changeToken(context, "renewToken", hmac, renewPeriodMs),
});
