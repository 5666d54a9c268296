// Handlers for the requests that set up a connection: ApiVersions, SaslHandshake and
// SaslAuthenticate.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  SaslHandshakeRequest,
  SaslHandshakeResponse,
} from "../../../../protocol/src/kafka/messages/17-sasl-handshake.ts";
import {
  ApiVersionsRequest,
  ApiVersionsResponse,
} from "../../../../protocol/src/kafka/messages/18-api-versions.ts";
import {
  SaslAuthenticateRequest,
  SaslAuthenticateResponse,
} from "../../../../protocol/src/kafka/messages/36-sasl-authenticate.ts";
import { finalizedLevels, supportedFeatures } from "../../../metadata/features.ts";
import { nothingNeeded } from "../access.ts";
import { takeToken } from "../login/login.ts";
import type { RequestContext } from "../request-context.ts";
import { handler } from "./handler.ts";

// ------------------------------------------------------------ ApiVersions
//
// Returns the supported APIs and the cluster's features. An unknown version gets a v0 response with
// UNSUPPORTED_VERSION and our version range (KIP-511). The response header is always v0.
// - v1: throttle time
// - v3: flexible; client name and version; features in tagged fields
// - v4: a supported feature can have a minimum level of 0

const VERSIONS = [0, 4] as const;
const SOFTWARE_FROM_VERSION = 3;
const ZERO_LEVELS_FROM_VERSION = 4;
const softwareName = /^[a-zA-Z0-9](?:[a-zA-Z0-9\-.]*[a-zA-Z0-9])?$/;
/** Long enough for any real client name, and short enough for a log line. */
const SOFTWARE_CHARACTERS_MAX = 64;

export const apiVersions = handler({
  request: ApiVersionsRequest,
  response: ApiVersionsResponse,
  versions: VERSIONS,
  access: nothingNeeded,

  *handle(context, request) {
    if (context.apiVersion >= SOFTWARE_FROM_VERSION) {
      const { clientSoftwareName, clientSoftwareVersion } = request;
      if (!softwareName.test(clientSoftwareName) || !softwareName.test(clientSoftwareVersion)) {
        return { errorCode: ErrorCode.INVALID_REQUEST, apiKeys: [] };
      }
      const software = `${clientSoftwareName} ${clientSoftwareVersion}`;
      context.connection.noteClientSoftware(software.slice(0, SOFTWARE_CHARACTERS_MAX));
    }
    return {
      errorCode: ErrorCode.NONE,
      apiKeys: context.services.supportedApis,
      // Clients before v4 reject a minimum level of 0 (KAFKA-17011).
      supportedFeatures: supportedFeatures.filter(
        ({ minVersion }) => minVersion > 0 || context.apiVersion >= ZERO_LEVELS_FROM_VERSION,
      ),
      finalizedFeaturesEpoch: context.image.lastOffset,
      finalizedFeatures: finalizedFeatures(context),
    };
  },

  answerUnsupported: () => ({
    errorCode: ErrorCode.UNSUPPORTED_VERSION,
    apiKeys: [{ apiKey: 18, minVersion: VERSIONS[0], maxVersion: VERSIONS[1] }],
  }),
});

function finalizedFeatures({ image }: RequestContext) {
  return [...finalizedLevels(image)].map(([name, level]) => ({
    name,
    maxVersionLevel: level,
    minVersionLevel: level,
  }));
}

// ------------------------------------------------------------ SaslHandshake
//
// Selects a mechanism. For an unsupported one, returns the supported list and closes the
// connection.
// - v0: raw tokens follow, without request headers (login/login.ts)
// - v1: SaslAuthenticate requests follow

export const saslHandshake = handler({
  request: SaslHandshakeRequest,
  response: SaslHandshakeResponse,
  versions: [0, 1],
  access: nothingNeeded,

  *handle({ connection, apiVersion }, { mechanism }) {
    const { login } = connection;
    if (login === undefined) return { errorCode: ErrorCode.ILLEGAL_SASL_STATE, mechanisms: [] };
    const errorCode = login.choose(mechanism, apiVersion);
    if (errorCode === ErrorCode.UNSUPPORTED_SASL_MECHANISM) connection.endAfterAnswers();
    const isChoice = errorCode !== ErrorCode.ILLEGAL_SASL_STATE;
    return { errorCode, mechanisms: isChoice ? login.settings.mechanisms : [] };
  },
});

// ------------------------------------------------------------ SaslAuthenticate
//
// One step of a login. A failure is reported after a delay, and then the connection is closed.
// - v1: session lifetime (KIP-368)
// - v2: flexible

const noBytes = new Uint8Array(0);

export const saslAuthenticate = handler({
  request: SaslAuthenticateRequest,
  response: SaslAuthenticateResponse,
  versions: [0, 2],
  access: nothingNeeded,

  *handle({ connection, services }, { authBytes }) {
    const { login } = connection;
    if (login?.isInProgress !== true) {
      return {
        errorCode: ErrorCode.ILLEGAL_SASL_STATE,
        errorMessage: "SaslAuthenticate request received after successful authentication",
        authBytes: noBytes,
      };
    }
    const step = yield* takeToken(connection, login, authBytes, services);
    if (step.is === "refused") {
      connection.endAfterAnswers();
      const errorCode = ErrorCode.SASL_AUTHENTICATION_FAILED;
      return { errorCode, errorMessage: step.errorMessage, authBytes: noBytes };
    }
    return {
      errorCode: ErrorCode.NONE,
      errorMessage: "",
      authBytes: step.bytes,
      sessionLifetimeMs: login.lifetimeMs,
    };
  },
});
