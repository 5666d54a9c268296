// DescribeDelegationToken: v1-3. Tokens that the client has to do with, and those that it may see; without a list of owners
// all of them, with an empty one none.
//
// Version notes:
// - v2: flexible
// - v3: who has asked for a token, beside its owner

import type { Token } from "../../../metadata/token-book.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  DescribeDelegationTokenRequest,
  DescribeDelegationTokenResponse,
} from "../../../../protocol/src/kafka/messages/41-describe-delegation-token.ts";
import { anyOf, noNeed, onToken, onUser } from "../../../security/need.ts";
import { principalIn, textOf } from "../../../security/principal.ts";
import { mayAskForTokens } from "../login/may-ask-for-tokens.ts";
import { handler } from "./handler.ts";

const REQUESTER_FROM_VERSION = 3;

type Party = { readonly principalType: string; readonly principalName: string };

const textOfParty = ({ principalType: type, principalName: name }: Party): string =>
  textOf({ type, name });

function partyOf(principal: string): Party {
  const { type, name } = principalIn(principal);
  return { principalType: type, principalName: name };
}

const partiesOf = ({ owner, requester, renewers }: Token): readonly string[] => [
  owner,
  requester,
  ...renewers,
];

export const describeDelegationToken = handler({
  request: DescribeDelegationTokenRequest,
  response: DescribeDelegationTokenResponse,
  versions: [1, 3],
  access: ({ shown }) => [
    shown({
      in: "tokens",
      needs(token, { principal, image }) {
        const known = image.tokens.get(token.tokenId);
        if (known !== undefined && partiesOf(known).includes(textOf(principal))) return noNeed;
        const owner = textOfParty(token);
        return anyOf(onToken("DESCRIBE", token.tokenId), onUser("DESCRIBE_TOKENS", owner));
      },
    }),
  ],

  *handle(context, { owners }) {
    const { desk, image } = context;
    if (!mayAskForTokens(context)) {
      return { errorCode: ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED, tokens: [] };
    }
    if (!desk.tokens.isOpen) {
      return { errorCode: ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED, tokens: [] };
    }
    const asked = owners?.map(textOfParty);
    const tokens = [...image.tokens.values()]
      .filter((token) => asked === undefined || asked.some((one) => partiesOf(token).includes(one)))
      .map((token) => {
        const { type, name } = principalIn(token.requester);
        return {
          ...partyOf(token.owner),
          ...(context.apiVersion >= REQUESTER_FROM_VERSION && {
            tokenRequesterPrincipalType: type,
            tokenRequesterPrincipalName: name,
          }),
          issueTimestamp: token.issueTimestamp,
          expiryTimestamp: token.expirationTimestamp,
          maxTimestamp: token.maxTimestamp,
          tokenId: token.tokenId,
          hmac: desk.tokens.codeOf(token.tokenId),
          renewers: token.renewers.map(partyOf),
        };
      });
    return { errorCode: ErrorCode.NONE, tokens };
  },
});
