// Implements the Tracer port with OpenTelemetry. The sampling decision is made here, before a span is created; the SDK then keeps
// all spans. Span names are `broker.<name>`, because the semantic conventions for messaging define names only for producers and
// consumers.

import type { Span as OtelSpan, Tracer as OtelTracer } from '@opentelemetry/api';
import { ROOT_CONTEXT, SpanKind, SpanStatusCode, trace } from '@opentelemetry/api';

import type { Span, SpanAttributes, Tracer } from '../../common/port/tracer.ts';

/** Default sampling ratio: one request in a thousand. */
const defaultRatio = 0.001;

/** Returns the ratio of requests to sample, from OTEL_TRACES_SAMPLER and OTEL_TRACES_SAMPLER_ARG. */
export function samplingRatio(environment: Readonly<Record<string, string | undefined>>): number {
  const argument = environment['OTEL_TRACES_SAMPLER_ARG'];
  switch ((environment['OTEL_TRACES_SAMPLER'] ?? '').replace(/^parentbased_/, '')) {
    case 'always_on':
      return 1;
    case 'always_off':
      return 0;
    case 'traceidratio': {
      const ratio = argument === undefined || argument === '' ? 1 : Number(argument);
      return ratio >= 0 && ratio <= 1 ? ratio : defaultRatio;
    }
    default:
      return defaultRatio;
  }
}

class OtlpSpan implements Span {
  readonly #tracer: OtelTracer;
  readonly #span: OtelSpan;

  constructor(tracer: OtelTracer, span: OtelSpan) {
    this.#tracer = tracer;
    this.#span = span;
  }

  set(name: string, value: string | number | boolean): void {
    this.#span.setAttribute(name, value);
  }

  child(name: string): Span {
    const context = trace.setSpan(ROOT_CONTEXT, this.#span);
    const span = this.#tracer.startSpan(`broker.${name}`, { kind: SpanKind.INTERNAL }, context);
    return new OtlpSpan(this.#tracer, span);
  }

  end(error?: string): void {
    if (error !== undefined) {
      this.#span.setAttribute('error.type', error);
      this.#span.setStatus({ code: SpanStatusCode.ERROR });
    }
    this.#span.end();
  }
}

export class OtlpTracer implements Tracer {
  readonly #tracer: OtelTracer;
  readonly #ratio: number;

  constructor(tracer: OtelTracer, ratio: number) {
    this.#tracer = tracer;
    this.#ratio = ratio;
  }

  startRequest(name: string, attributes: SpanAttributes): Span | undefined {
    if (Math.random() >= this.#ratio) return undefined;
    const options = {
      kind: SpanKind.SERVER,
      attributes: { 'messaging.system': 'kafka', ...attributes },
    };
    return new OtlpSpan(this.#tracer, this.#tracer.startSpan(`broker.${name}`, options, ROOT_CONTEXT));
  }
}
