// Who may ask for anything about delegation tokens: whoever has logged in, and not by one (`KafkaApis.allowTokenRequests`).

import type { Principal } from "../../../security/principal.ts";
import { ANONYMOUS } from "../../../security/principal.ts";

export function mayAskForTokens({ principal }: { readonly principal: Principal }): boolean {
  return principal !== ANONYMOUS && principal.isByToken !== true;
}
