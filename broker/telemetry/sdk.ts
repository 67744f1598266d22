// Starts OpenTelemetry if the environment has an endpoint for metrics or for traces. The SDK reads the standard variables. Without an
// endpoint, no OpenTelemetry package is loaded: that saves half a second and 30 MB.

import { noTracer } from '../../common/port/tracer.ts';
import type { Telemetry, TelemetryOptions } from './telemetry.ts';

export async function startTelemetry(options: TelemetryOptions): Promise<Telemetry> {
  const { env } = process;
  const hasEndpoint = (signal: string): boolean =>
    ['', `${signal}_`].some((part) => (env[`OTEL_EXPORTER_OTLP_${part}ENDPOINT`] ?? '').trim() !== '');
  const signals = { metrics: hasEndpoint('METRICS'), traces: hasEndpoint('TRACES') };
  if (!(signals.metrics || signals.traces) || env['OTEL_SDK_DISABLED']?.toLowerCase() === 'true') {
    return { tracer: noTracer, stop: () => Promise.resolve() };
  }
  const { startOtlp } = await import('./otlp.ts');
  return startOtlp(options, signals);
}
