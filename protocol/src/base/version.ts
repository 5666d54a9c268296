// The version of this release, as brokers are told it by its client.

export const gofkaVersion = "0.1.0";
