// Metrics of mirrors, computed when they are read.
//
// - The active controller exports what needs the reports of all brokers. A leader that is gone then shows as a problem or an unknown lag. If
//   each leader exported its own lag, that lag would vanish with the leader, and a sum would look better than before.
// - Each broker exports what the metadata tells. So an alert can notice a mirror for which no controller reports.

import type { MetricDefinition, MetricRegistry, MetricSample } from '../../../common/base/metrics.ts';
import type { DescribeMirrorsResponseMirror } from '../../../common/protocol/generated/describe-mirrors.ts';
import { mirrorStates } from '../../../common/protocol/mirror/mirror-state.ts';
import { mirrorPhases } from '../../../common/protocol/mirror/topic-mirror.ts';
import type { MetadataImage } from '../../core/metadata/image.ts';
import { mirrorsIn } from '../../core/metadata/feature-records/mirrors.ts';
import { describeMirror } from './rules/control/mirror-description.ts';
import { lostOffsetsOf } from './rules/control/mirror-remarks.ts';
import { type MirrorReports, type TopicOfMirror, topicsOfMirror } from './rules/control/mirror-reports.ts';
import type { CopyTally } from './rules/copy/copy-tally.ts';
import type { MirrorDriver } from './driver/mirror-driver.ts';
import type { WriteForwarder } from './forward/write-forwarder.ts';
import { mirrorMetrics as metrics } from './metrics.ts';

export interface ObservedMirrors {
  readonly image: () => MetadataImage;
  readonly driver: Pick<MirrorDriver, 'lastReports'>;
  readonly copied: Pick<CopyTally, 'of'>;
  readonly forwarder: Pick<WriteForwarder, 'forwarded'>;
}

export function observeMirrors(mirrors: ObservedMirrors, registry: MetricRegistry): void {
  observeMetadata(mirrors, registry);
  observeDescriptions(mirrors, registry);
  const { image, copied, forwarder } = mirrors;
  const count = (metric: MetricDefinition, valueOf: (mirror: string) => number | undefined): unknown =>
    registry.observe(metric, () => mirrorsIn(image()).map(({ name }) => [[name], valueOf(name) ?? 0]));
  count(metrics.copiedRecords, (name) => copied.of(name)?.records);
  count(metrics.copiedBytes, (name) => copied.of(name)?.bytes);
  count(metrics.forwardedRecords, (name) => forwarder.forwarded(name)?.records);
  count(metrics.forwardedBytes, (name) => forwarder.forwarded(name)?.bytes);
  count(metrics.forwardErrors, (name) => forwarder.forwarded(name)?.errors);
}

function observeMetadata({ image }: ObservedMirrors, registry: MetricRegistry): void {
  const each = (samplesOf: (mirror: string, topics: readonly TopicOfMirror[]) => MetricSample[]) =>
    function* (): Generator<MetricSample> {
      for (const { name } of mirrorsIn(image()))
        yield* samplesOf(name, topicsOfMirror(image().topics.visibleByName.values(), name));
    };
  registry.observe(
    metrics.topics,
    each((name, topics) =>
      mirrorPhases.map((phase) => [
        [name, phase],
        topics.filter(({ mirror }) => mirror.phase === phase).length,
      ]),
    ),
  );
  registry.observe(
    metrics.lostOffsets,
    each((name, topics) => [[[name], topics.reduce((sum, topic) => sum + lostOffsetsOf(topic), 0)]]),
  );
}

const countsOf = (mirror: string, labels: readonly string[]): MetricSample[] =>
  Array.from(
    Map.groupBy(labels, (label) => label),
    ([label, same]) => [[mirror, label], same.length],
  );

function observeDescriptions({ image, driver }: ObservedMirrors, registry: MetricRegistry): void {
  // A description reads all partitions, so the metrics share one for each survey.
  const descriptions = new WeakMap<MirrorReports, DescribeMirrorsResponseMirror>();
  const observe = (
    metric: MetricDefinition,
    samplesOf: (mirror: DescribeMirrorsResponseMirror) => MetricSample[],
  ): unknown =>
    registry.observe(metric, function* () {
      for (const mirror of mirrorsIn(image())) {
        const reports = driver.lastReports(mirror.name);
        if (reports === undefined) continue;
        const description = descriptions.get(reports) ?? describeMirror(image(), mirror, reports, false);
        descriptions.set(reports, description);
        yield* samplesOf(description);
      }
    });
  observe(metrics.state, ({ name, state }) =>
    mirrorStates.map((one) => [[name, one], Number(one === state)]),
  );
  observe(metrics.problems, ({ name, problems }) =>
    countsOf(
      name,
      problems.map(({ cause }) => cause),
    ),
  );
  observe(metrics.groups, ({ name, groups }) =>
    countsOf(
      name,
      groups.map(({ state }) => state),
    ),
  );
  observe(metrics.lagRecords, ({ name, topics }) =>
    topics.filter(({ lagRecords }) => lagRecords >= 0).map((topic) => [[name, topic.name], topic.lagRecords]),
  );
  observe(metrics.lagSeconds, ({ name, topics }) =>
    topics.filter(({ lagMs }) => lagMs >= 0).map((topic) => [[name, topic.name], topic.lagMs / 1000]),
  );
  observe(metrics.unknownLagTopics, ({ name, topics }) => [
    [[name], topics.filter(({ phase, lagRecords }) => phase === 'copying' && lagRecords < 0).length],
  ]);
}
