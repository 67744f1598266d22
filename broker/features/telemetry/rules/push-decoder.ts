// Decodes the payload of PushTelemetry: the message MetricsData of OpenTelemetry, version 1.
//
// The decoder keeps gauges and sums, which is all that Java and librdkafka send. It drops other kinds of metrics, values that are not
// finite, and points beyond the limits. It is a generator that pauses after a fixed amount of work, whatever the payload contains.
//
// The messages are nested: MetricsData > ResourceMetrics > ScopeMetrics > Metric > Gauge or Sum > NumberDataPoint. A data point is
// one value with its labels.

import type { PushedMetric, PushedPoint } from '../../../../common/port/client-metrics.ts';
import { ProtoCursor, tagOf } from './proto-cursor.ts';
import { summarizedMetrics } from './summary.ts';

export const pushLimits = {
  /** Points that are kept of one push. */
  pointsMax: 5_000,
  /** Further points that are kept for the summary, whose metrics may come last in a large push. */
  summaryPointsMax: 100,
  /** Labels of one point, and of one resource. */
  labelsMax: 12,
  /** Length of a name or of a label's value. */
  textBytesMax: 255,
} as const;

/** Fields between two pauses: less than a millisecond. */
const fieldsPerStep = 2_000;

const tags = {
  resourceMetrics: tagOf(1, 'sized'),
  resource: tagOf(1, 'sized'),
  resourceAttribute: tagOf(1, 'sized'),
  scopeMetrics: tagOf(2, 'sized'),
  metric: tagOf(2, 'sized'),
  name: tagOf(1, 'sized'),
  gauge: tagOf(5, 'sized'),
  sum: tagOf(7, 'sized'),
  point: tagOf(1, 'sized'),
  temporality: tagOf(2, 'varint'),
  isMonotonic: tagOf(3, 'varint'),
  asDouble: tagOf(4, 'fixed64'),
  asInt: tagOf(6, 'fixed64'),
  pointAttribute: tagOf(7, 'sized'),
  key: tagOf(1, 'sized'),
  value: tagOf(2, 'sized'),
  stringValue: tagOf(1, 'sized'),
  intValue: tagOf(3, 'varint'),
} as const;
const deltaTemporality = 1;

/** KIP-714 begins each name with a reversed domain. So a client cannot push a metric that has the name of one of the broker's. */
const metricName = /^(org|io|com|net|dev)\.[\w.-]+$/;
const labelName = /^[a-z][\w.-]{0,63}$/i;
/** Only the broker says who a client is. Collectors turn dots and hyphens into underscores, so these count as one character. */
const reservedLabel =
  /^(client[._-]*(id|instance|software|source|address)|principal|user|enduser|service[._-]|otel[._-]|messaging[._-]|job$|instance$)/i;

type Labels = Record<string, string>;
type Decoding<Result = void> = Generator<void, Result>;

export interface DecodedPush {
  readonly metrics: readonly PushedMetric[];
  readonly pointCount: number;
  /** Points that were wanted, but are beyond the limit. */
  readonly droppedPoints: number;
  /** Estimated memory of the metrics. */
  readonly bytes: number;
}

/** Throws DamagedProtobufError. Metrics that are not wanted are skipped, and so are not checked. */
export function decodePush(payload: Uint8Array, isWanted: (name: string) => boolean): Decoding<DecodedPush> {
  const view = new DataView(payload.buffer, payload.byteOffset, payload.length);
  return new PushDecoder(isWanted).decode(new ProtoCursor(view));
}

class PushDecoder {
  readonly #isWanted: (name: string) => boolean;
  readonly #metrics: PushedMetric[] = [];
  #pointCount = 0;
  #droppedPoints = 0;
  #bytes = 0;
  #fields = 0;

  constructor(isWanted: (name: string) => boolean) {
    this.#isWanted = isWanted;
  }

  *decode(data: ProtoCursor): Decoding<DecodedPush> {
    while (data.next()) {
      if (this.#mustPause()) yield;
      if (data.tag !== tags.resourceMetrics) continue;
      // Protobuf allows the resource to follow its metrics, so it needs a pass of its own.
      const labels = yield* this.#resourceLabels(data.message());
      yield* this.#scopes(data.message(), labels);
    }
    return {
      metrics: this.#metrics,
      pointCount: this.#pointCount,
      droppedPoints: this.#droppedPoints,
      bytes: this.#bytes,
    };
  }

  #mustPause(): boolean {
    return ++this.#fields % fieldsPerStep === 0;
  }

  *#resourceLabels(resourceMetrics: ProtoCursor): Decoding<Labels> {
    const labels: Labels = {};
    while (resourceMetrics.next()) {
      if (this.#mustPause()) yield;
      if (resourceMetrics.tag !== tags.resource) continue;
      const resource = resourceMetrics.message();
      while (resource.next()) {
        if (this.#mustPause()) yield;
        if (resource.tag === tags.resourceAttribute) yield* this.#addLabel(resource.message(), labels);
      }
    }
    return labels;
  }

  *#scopes(resourceMetrics: ProtoCursor, labels: Labels): Decoding {
    while (resourceMetrics.next()) {
      if (this.#mustPause()) yield;
      if (resourceMetrics.tag !== tags.scopeMetrics) continue;
      const scope = resourceMetrics.message();
      while (scope.next()) {
        if (this.#mustPause()) yield;
        if (scope.tag === tags.metric) yield* this.#metric(scope.message(), labels);
      }
    }
  }

  *#metric(metric: ProtoCursor, labels: Labels): Decoding {
    let name: string | undefined;
    let data: ProtoCursor | undefined;
    let isSum = false;
    while (metric.next()) {
      if (this.#mustPause()) yield;
      if (metric.tag === tags.name) name = metric.text(pushLimits.textBytesMax);
      if (metric.tag !== tags.gauge && metric.tag !== tags.sum) continue;
      data = metric.message();
      isSum = metric.tag === tags.sum;
    }
    if (name === undefined || data === undefined || !metricName.test(name) || !this.#isWanted(name)) return;
    const pointsMax = pushLimits.pointsMax + (summarizedMetrics.has(name) ? pushLimits.summaryPointsMax : 0);
    const points: PushedPoint[] = [];
    let isDelta = false;
    let isMonotonic = false;
    while (data.next()) {
      if (this.#mustPause()) yield;
      if (data.tag === tags.temporality) isDelta = isSum && data.int64() === deltaTemporality;
      if (data.tag === tags.isMonotonic) isMonotonic = data.int64() !== 0;
      if (data.tag !== tags.point) continue;
      if (this.#pointCount >= pointsMax) this.#droppedPoints++;
      else yield* this.#addPoint(data.message(), labels, points);
    }
    if (points.length === 0) return;
    const sumKind = isMonotonic ? 'counter' : 'sum';
    this.#metrics.push({ name, kind: isSum ? sumKind : 'gauge', isDelta, points });
    this.#bytes += 150 + name.length;
  }

  *#addPoint(point: ProtoCursor, resourceLabels: Labels, points: PushedPoint[]): Decoding {
    const own: Labels = {};
    let value = Number.NaN;
    while (point.next()) {
      if (this.#mustPause()) yield;
      if (point.tag === tags.asDouble) value = point.double();
      else if (point.tag === tags.asInt) value = point.sfixed64();
      else if (point.tag === tags.pointAttribute) yield* this.#addLabel(point.message(), own);
    }
    if (!Number.isFinite(value)) return;
    const labels = { ...resourceLabels, ...own };
    points.push({ labels, value });
    this.#pointCount++;
    this.#bytes += 100;
    for (const [name, text] of Object.entries(labels)) this.#bytes += 40 + name.length + text.length;
  }

  /** Keeps texts and integers. A list or a map as a value is skipped, so the depth of the payload does not matter. */
  *#addLabel(keyValue: ProtoCursor, labels: Labels): Decoding {
    let name: string | undefined;
    let text: string | undefined;
    while (keyValue.next()) {
      if (this.#mustPause()) yield;
      if (keyValue.tag === tags.key) name = keyValue.text(pushLimits.textBytesMax);
      if (keyValue.tag !== tags.value) continue;
      const value = keyValue.message();
      while (value.next()) {
        if (this.#mustPause()) yield;
        if (value.tag === tags.stringValue) text = value.text(pushLimits.textBytesMax);
        else if (value.tag === tags.intValue) text = String(value.int64());
      }
    }
    if (name === undefined || text === undefined || !labelName.test(name) || reservedLabel.test(name)) return;
    if (Object.keys(labels).length < pushLimits.labelsMax) labels[name] = text;
  }
}
