// Metrics of connections, fetch sessions and certificates, computed when they are read.

import type { MetricRegistry, MetricSample } from '../../common/base/metrics.ts';
import type { CertificateInUse } from '../../common/port/network.ts';
import type { FetchSessionCache } from '../server/api/fetch/fetch-session-cache.ts';
import type { KafkaEndpoint } from '../server/kafka-endpoint.ts';
import { endpointMetrics } from './tables/broker-metrics.ts';

export interface CertificateSource {
  certificates(): Iterable<readonly [listener: string, certificate: CertificateInUse]>;
}

/** A store may have an old and a renewed certificate with the same subject. The later end counts. */
function certificateExpiries(source: CertificateSource): MetricSample[] {
  const byExpiry = [...source.certificates()].sort(([, one], [, other]) => one.expiresAt - other.expiresAt);
  const samples = byExpiry.map(
    ([listener, { store, subject, expiresAt }]): MetricSample => [
      [listener, store, subject],
      expiresAt / 1000,
    ],
  );
  return [...new Map(samples.map((sample) => [sample[0].join(), sample])).values()];
}

export function observeCertificates(source: CertificateSource, registry: MetricRegistry): void {
  registry.observe(endpointMetrics.certificateExpiry, () => certificateExpiries(source));
}

export function observeEndpoint(endpoint: KafkaEndpoint, registry: MetricRegistry): void {
  registry.observe(endpointMetrics.requestsWaiting, () => [[[], endpoint.waitingRequests]]);
  registry.observe(endpointMetrics.delayedConnections, () => [[[], endpoint.delayedConnections]]);
  registry.observe(endpointMetrics.bytesInFlight, () => [[[], endpoint.receivedBytes]]);
  registry.observe(endpointMetrics.connections, function* (): Generator<MetricSample> {
    for (const [listener, count] of endpoint.connectionCounts()) yield [[listener], count];
  });
}

export function observeFetchSessions(sessions: FetchSessionCache, registry: MetricRegistry): void {
  registry.observe(endpointMetrics.fetchSessions, () => [[[], sessions.size]]);
  registry.observe(endpointMetrics.fetchSessionPartitions, () => [[[], sessions.partitions]]);
}
