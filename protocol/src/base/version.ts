// The release version, which the client reports to brokers.

export const gofkaVersion = "0.1.0";
