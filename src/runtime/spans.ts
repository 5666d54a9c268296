// A span, as tracing has it: one piece of work, when it was done and what there is to say about it. The port that takes them is
// there only where somebody wants them.

export type SpanPlace = {
  /** 32 and 16 hexadecimal digits. */
  readonly traceId: string;
  readonly spanId: string;
};

export type Span = SpanPlace & {
  /** Whose part it is; null: it begins a trace. */
  readonly parentId: string | null;
  readonly name: string;
  /** Milliseconds since 1970, with a fraction. */
  readonly startMs: number;
  readonly durationMs: number;
  readonly attributes: Readonly<Record<string, string | number | boolean>>;
  /** Work that it belongs to as well. */
  readonly links: readonly SpanPlace[];
  /** What went wrong; null: nothing. */
  readonly error: string | null;
};

/** Never waits and never fails: what it cannot take is lost. */
export interface Spans {
  take(span: Span): void;
}
