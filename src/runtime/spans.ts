// ---------------------------------------------------------------- Tracing

export type SpanPlace = {
  /** 32 hexadecimal digits. The span ID has 16. */
  readonly traceId: string;
  readonly spanId: string;
};

export type Span = SpanPlace & {
  /** The parent span's ID, or null for the root of a trace. */
  readonly parentId: string | null;
  readonly name: string;
  /** Fractional milliseconds since the Unix epoch. */
  readonly startMs: number;
  readonly durationMs: number;
  readonly attributes: Readonly<Record<string, string | number | boolean>>;
  /** Related spans other than the parent. */
  readonly links: readonly SpanPlace[];
  /** The error, or null on success. */
  readonly error: string | null;
};

/** Never blocks or fails. Drops the spans that it can't handle. */
export interface Spans {
  take(span: Span): void;
}
