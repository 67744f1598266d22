/** After a promotion without a warning, `caudal compare --all` must find no difference. The source cluster must be quiet. */
import type { MirrorAlterationResult } from '../../../../client/admin/mirrors.ts';
import { compareClusters } from '../../../../client/compare/compare.ts';
import { areas, type Finding } from '../../../../client/compare/report.ts';
import { crc32c } from '../../../../common/base/hash/crc32c.ts';
import { Violation } from '../../../support/violation.ts';
import { noCompression } from '../../world/no-compression.ts';
import type { PartitionHistory } from '../model/partition-history.ts';
import type { MirrorFixture } from './mirror-fixture.ts';

/**
 * True if the copy still has a record that the source compacted away under an earlier `cleanup.policy`. The command knows only the present
 * one. It lists only the first differences of a partition, so the histories must show that no other one is behind them.
 */
export function isFormerCompaction(
  { message, offset }: Pick<Finding, 'message' | 'offset'>,
  source: PartitionHistory,
  copy: PartitionHistory,
): boolean {
  if (offset === undefined || !message.endsWith('only NEW has a record')) return false;
  const original = source.records[offset];
  if (original === undefined || !source.isRemovable(original)) return false;
  return source.records.every((record) => {
    const copied = copy.records[record.offset];
    if (record.offset < offset) return true;
    // A missed tombstone would leave its value in the copy.
    if (copied === undefined) return record.value !== null && source.isRemovable(record);
    return copied.key === record.key && copied.value === record.value;
  });
}

export async function comparePromoted(
  { source, target }: MirrorFixture,
  { topics, warnings }: MirrorAlterationResult,
): Promise<void> {
  // A setting that differs says nothing about records.
  const doubts = warnings.filter(({ cause }) => cause !== 'setting-not-copied');
  const include = topics.filter(
    (name) =>
      target.topicNamed(name)?.mirror?.phase === 'promoted' && !doubts.some(({ topic }) => topic === name),
  );
  if (include.length === 0) return;
  const { findings } = await compareClusters(
    { OLD: source.desk.cluster, NEW: target.desk.cluster },
    {
      crc32c,
      compression: noCompression,
      all: true,
      topics: { include, exclude: [] },
      skip: areas.filter((area) => area !== 'topics' && area !== 'records'),
      acceptsCleanup: true,
    },
  );
  const wrong = findings.find((finding) => {
    const { kind, topic, partition } = finding;
    if (kind !== 'difference' && kind !== 'lag') return false;
    if (topic === undefined || partition === undefined) return true;
    const [original, copy] = [source, target].map((one) =>
      one.ledger.of(one.topicNamed(topic)!.id, partition),
    );
    return !isFormerCompaction(finding, original!, copy!);
  });
  if (wrong !== undefined)
    throw new Violation(
      `after a promotion without a warning, compare finds in ${wrong.subject}: ${wrong.message}`,
    );
  if (findings.every(({ kind }) => kind === 'note'))
    target.count('promoted topic that equals its source', include.length);
}
