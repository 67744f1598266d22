// Accounts for records that expire before a group has committed them. Leaders announce an expiry before they delete anything. So the loss
// is stored before a consumer can jump over it by `auto.offset.reset`. An expiry that is announced twice counts once.

import type { WallMs } from '../../../../common/base/brand.ts';
import type { AnnounceChangesRequestExpiry as Expiry } from '../../../../common/protocol/generated/announce-changes.ts';
import type { DescribeGroupRetentionResponseLoss as Loss } from '../../../../common/protocol/generated/describe-group-retention.ts';
import type { OffsetCommitValue } from '../../../../common/protocol/generated/record/offset-commit-value.ts';
import { isOfTopic } from './committed-offsets.ts';
import type { OffsetCommitRecord } from '../group-records.ts';
import type { GroupView } from '../group-view.ts';
import { countedOffsets } from './initial-offsets.ts';
import { lossEndOf, type LossMark, lossMarkOf, lossRecord } from './loss-mark.ts';
import { type OffsetGaps, offsetsBetween } from '../../../../common/protocol/history/offset-gaps.ts';

/** Losses that a mark lists, with about 130 bytes each. */
const lossesMax = 16;

/** Joins losses without a gap between them. */
export function joinedLosses(losses: readonly Loss[]): Loss[] {
  const joined: Loss[] = [];
  for (const loss of losses) {
    const { fromOffset, firstTimestamp } =
      joined.at(-1)?.endOffset === loss.fromOffset ? joined.pop()! : loss;
    joined.push({ ...loss, fromOffset, firstTimestamp });
  }
  return joined;
}

export function afterExpiry(
  mark: LossMark,
  committed: number,
  expiry: Expiry & { readonly gaps?: OffsetGaps | undefined },
  now: WallMs,
): LossMark {
  const { startOffset, dataEndOffset: endOffset, firstTimestamp, lastTimestamp } = expiry;
  const fromOffset = Math.max(committed, startOffset, mark.losses.at(-1)?.endOffset ?? 0);
  const count = offsetsBetween(expiry.gaps, fromOffset, endOffset);
  if (count <= 0) return mark;
  const earlier =
    mark.losses.length < lossesMax ? mark.losses : joinedLosses(mark.losses).slice(1 - lossesMax);
  const losses = [...earlier, { fromOffset, endOffset, firstTimestamp, lastTimestamp, expiredAt: now }];
  return { ...mark, records: mark.records + count, losses };
}

export function lossRecords(view: GroupView, expiries: readonly Expiry[], now: WallMs): OffsetCommitRecord[] {
  const byTopic = Map.groupBy(expiries, ({ topicId }) => view.catalog.visibleById(topicId)?.name);
  const records: OffsetCommitRecord[] = [];
  const isMemoryShort = view.config.isMemoryShort?.() === true;
  for (const group of view.offsets.groupIds()) {
    // Each leaked group falls behind, and its marks would take many times the memory of its offsets.
    const mayBeLeaked =
      isMemoryShort && (view.consumers.get(group) ?? view.groups.get(group))?.members.size === 0;
    for (const name of view.offsets.topics(group).keys()) {
      if (!byTopic.has(name) || (mayBeLeaked && !view.config.holdsRetention(group, name))) continue;
      const offsets = countedOffsets(view, group);
      const changed = new Map<number, LossMark>();
      for (const expiry of byTopic.get(name)!) {
        const { topicId, partition } = expiry;
        const committed = offsets.get(name)?.get(partition);
        if (committed === undefined || committed.offset < 0 || !isOfTopic(committed.topicId, topicId))
          continue;
        const none = { topicId, records: 0, losses: [] };
        const before = changed.get(partition) ?? lossMarkOf(offsets, { name, topicId }, partition) ?? none;
        const gaps = view.catalog.visibleById(topicId)?.partitions?.[partition]?.gaps;
        const after = afterExpiry(before, Number(committed.offset), { ...expiry, gaps }, now);
        if (after !== before) changed.set(partition, after);
      }
      for (const [partition, mark] of changed)
        records.push(lossRecord({ group, topic: name, partition }, mark, now));
    }
  }
  return records;
}

/** A commit in the middle of a loss shows that the consumer had fetched the records before it in time. Returns the corrected mark. */
export function smallerLoss(
  view: GroupView,
  key: OffsetCommitRecord['key'],
  { offset: committed, topicId }: OffsetCommitValue,
  now: WallMs,
): OffsetCommitRecord | undefined {
  const offset = Number(committed);
  const offsets = view.offsets.topics(key.group);
  if (offsets.size < 2 || offset >= lossEndOf(offsets, key.topic, key.partition)) return undefined;
  const mark = lossMarkOf(offsets, { name: key.topic, topicId }, key.partition);
  const hit = mark?.losses.find(({ fromOffset, endOffset }) => fromOffset < offset && offset < endOffset);
  if (mark === undefined || hit === undefined) return undefined;
  const losses = mark.losses.map((loss) => (loss === hit ? { ...loss, fromOffset: offset } : loss));
  const gaps = view.catalog.visibleById(topicId)?.partitions?.[key.partition]?.gaps;
  const records = mark.records - offsetsBetween(gaps, hit.fromOffset, offset);
  return lossRecord(key, { ...mark, records, losses }, now);
}
