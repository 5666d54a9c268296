// Bounds on the memory and time that clients of the API can take.

const MiB = 1024 * 1024;

export const defaultLimits = {
  /** Concurrent requests, including streams. */
  requests: 512,
  /** Concurrent streams. Lower than `requests`, so streams can't block all other requests. */
  streams: 128,
  /** Size of a JSON body. */
  bodyBytes: 4 * MiB,
  /** Total size of the JSON bodies that are being received. */
  uploadBytes: 64 * MiB,
  /** Time for which an upload or a reader may make no progress. */
  stallMs: 60_000,
  /** Interval of the comments that keep proxies from closing a quiet event stream. */
  heartbeatMs: 15_000,
  /** Callers with open connections to a cluster. */
  callers: 256,
  /** Time after which an unused caller's connections close. */
  idleMs: 300_000,
  /** Maximum time between two checks of a caller's credentials. */
  recheckMs: 60_000,
  /** Browser sessions. A new one replaces the oldest. */
  sessions: 10_000,
  /** Lifetime of a browser session. */
  sessionMs: 12 * 3_600_000,
};

export type Limits = Readonly<typeof defaultLimits>;
