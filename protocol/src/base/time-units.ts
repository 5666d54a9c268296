// Units of durations such as `30s` or `7d`.

export const unitsMs = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 } as const;

export type TimeUnit = keyof typeof unitsMs;
