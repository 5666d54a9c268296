// Intentional differences in the SASL, SCRAM credential and delegation token APIs.

import type { Exception } from "./exceptions.ts";

export const logins: readonly Exception[] = [
  {
    name: "unknown SCRAM users",
    reason: "the exchange runs to the end, as for a wrong password; Kafka rejects them immediately",
    api: /^SaslAuthenticate$/,
    scenario: /^SCRAM$/,
    path: /^(errorCode|errorMessage|authBytes|)$/,
    kafka: /^(58|"\(words\)"|""|"\(closed\)")$/,
    gofka: /^(0|""|"r=\(nonce\),s=\(salt\),i=4096"|"\(answer\)")$/,
  },
  {
    name: "a token owner without a principal type",
    reason: "INVALID_PRINCIPAL_TYPE; Kafka returns UNKNOWN_SERVER_ERROR",
    api: /^CreateDelegationToken$/,
    scenario: /^other owners$/,
    path: /^(errorCode|principalType|principalName|tokenRequesterPrincipalName)$/,
    kafka: /^(-1|"User"|"ANONYMOUS")$/,
  },
  {
    name: "a SCRAM credential with an empty password",
    reason: "UNACCEPTABLE_CREDENTIAL; Kafka returns UNKNOWN_SERVER_ERROR",
    api: /^AlterUserScramCredentials$/,
    scenario: /^invalid credentials$/,
    path: /\.error(Code|Message)$/,
    kafka: /^(-1|null)$/,
    gofka: /^(93|"\(words\)")$/,
  },
];
