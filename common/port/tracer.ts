// Tracing spans of sampled requests. Most requests are not sampled: `startRequest` then returns undefined, and nothing is
// allocated.

export type SpanAttributes = Readonly<Record<string, string | number | boolean>>;

export interface Span {
  set(name: string, value: string | number | boolean): void;
  /** Starts a child span. It must end before this span. */
  child(name: string): Span;
  /** Called once. `error` is the name of an error code in the Kafka protocol. */
  end(error?: string): void;
}

export interface Tracer {
  /** Returns a span if this request is sampled. */
  startRequest(name: string, attributes: SpanAttributes): Span | undefined;
}

export const noTracer: Tracer = {
  startRequest: () => undefined,
};
