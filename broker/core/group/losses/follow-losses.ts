// Makes a group follow the possible losses of its partitions. New records get the lost offsets, so the group would skip them.
//
// - An offset beyond the *cut*, the first lost offset, goes back to the cut. So does the pending offset of a transaction.
// - If a transaction is open at the cut, offsets go back to its first record. It may have lost an abort marker, and commit now.
// - Members are fenced as in a reset, also if the committed offset is before the cut: their positions may be beyond it.
// - The offset, its mark (`history-mark.ts`) and the fence are one decision. If `__consumer_offsets` loses that, it is made again.
// - The time of the commit stays, so that retention and mirrors still see the age of the offset.

import type { TopicId, WallMs } from '../../../../common/base/brand.ts';
import { agreementOf, type EpochEnd } from '../../../../common/base/history/position.ts';
import type { OffsetCommitKey } from '../../../../common/protocol/generated/record/offset-commit-key.ts';
import type { OffsetCommitValue } from '../../../../common/protocol/generated/record/offset-commit-value.ts';
import type { PossibleLoss } from '../../../../common/protocol/history/possible-losses.ts';
import { reopensTransactions } from '../../metadata/feature-records/topic-mirror.ts';
import { answered, type GroupDecision } from '../group-decision.ts';
import type { OffsetCommitRecord, PendingOffsetRecord } from '../group-records.ts';
import type { GroupView } from '../group-view.ts';
import { hasReader } from '../member-topics.ts';
import { withFencedMembers } from '../offsets/offset-reset.ts';
import type { CatalogTopic } from '../topic-catalog.ts';
import {
  dueLosses,
  firstDoubtedEpoch,
  historyMarkIn,
  isUnchecked,
  type LossCut,
  type LossyPartition,
  lossyPartition,
  withHistoryMark,
} from './history-mark.ts';

/** Asks the leader of `leaderEpoch` for the end of `epoch` in its log. */
export interface EpochQuestion {
  readonly topicId: TopicId;
  readonly partition: number;
  readonly leaderEpoch: number;
  readonly epoch: number;
  /** With it, the question asks for the first offset of the transactions that are open at this cut, or else for the cut. A deleted cut gives the log start. */
  readonly cut?: number;
}

export interface FollowLossesCommand {
  readonly groupId: string;
  /** Returns undefined if the leader has not answered this question. */
  readonly endOf: (question: EpochQuestion) => EpochEnd | undefined;
  /** The values that the group had before the leaders were asked. A later one may rightly be beyond the end that a leader has named. */
  readonly asked: ReadonlySet<OffsetCommitValue>;
}

export interface LoweredOffset extends OffsetCommitKey {
  readonly from: number;
  readonly to: number;
}

type StoredOffset = (OffsetCommitRecord & { readonly value: OffsetCommitValue }) | PendingOffsetRecord;

/** The offsets of a group for one partition: the committed one, and then the pending ones in their order. */
export interface UncheckedPartition {
  readonly topicId: TopicId;
  readonly image: LossyPartition;
  readonly mirror: CatalogTopic['mirror'];
  readonly offsets: readonly StoredOffset[];
}

/** Limits the size of a batch. */
const partitionsPerDecision = 1_000;

export function uncheckedPartitions(view: GroupView, group: string): UncheckedPartition[] {
  const all: StoredOffset[] = [];
  for (const [topic, values] of view.offsets.topics(group))
    for (const [partition, value] of values)
      all.push({ type: 'OffsetCommit', key: { group, topic, partition }, value });
  if (view.pending.hasGroup(group))
    for (const record of view.pending.recordsInOrder()) if (record.key.group === group) all.push(record);
  const found: UncheckedPartition[] = [];
  for (const [name, ofTopic] of Map.groupBy(all, ({ key }) => key.topic)) {
    const topic = view.catalog.visibleByName(name);
    for (const [index, offsets] of Map.groupBy(ofTopic, ({ key }) => key.partition)) {
      const image = lossyPartition(view.catalog, topic, index, offsets.at(-1)!.value.topicId);
      if (image !== undefined && offsets.some(({ value }) => isUnchecked(image, value)))
        found.push({ topicId: topic!.topicId, image, mirror: topic!.mirror, offsets });
    }
  }
  return found;
}

type EndOfEpoch = (epoch: number, cut?: number) => EpochEnd | undefined;

/** The losses of a partition, and the cuts that a group has noted for them. */
interface GroupHistory {
  readonly losses: readonly PossibleLoss[];
  readonly cuts: readonly LossCut[];
}

/** Returns an offset up to which the leader's records from before `lossEpoch` are those of the group. Undefined without its answers. */
function commonEnd(lossEpoch: number, history: GroupHistory, endOf: EndOfEpoch): number | undefined {
  const { losses, cuts } = history;
  const end = endOf(lossEpoch - 1);
  if (end === undefined) return undefined;
  // A replica that has missed earlier losses may lead again. It has none of the records since their cuts.
  const missed = cuts.filter(({ leaderEpoch }) => leaderEpoch > end.epoch).map(({ offset }) => offset);
  const offset = Math.min(end.endOffset, ...missed);
  // The log of the group may in turn have missed the loss after which this replica got its last records.
  const own = losses.findLast(({ leaderEpoch }) => leaderEpoch <= end.epoch)?.leaderEpoch;
  if (missed.length === 0 || own === undefined || own >= lossEpoch) return offset;
  const hasHadIt = cuts.some((cut) => cut.leaderEpoch === own && cut.offset < missed[0]!);
  const earlier = hasHadIt ? offset : commonEnd(own, history, endOf);
  return earlier === undefined ? undefined : Math.min(offset, earlier);
}

/** Returns the first offset that the due losses have removed. Undefined without the answers of the leader. */
function cutOf(due: readonly PossibleLoss[], history: GroupHistory, endOf: EndOfEpoch): number | undefined {
  const known = due.filter(({ offset }) => offset >= 0).map(({ offset }) => offset);
  const first = due.find(({ offset }) => offset < 0);
  const end = first === undefined ? Infinity : commonEnd(first.leaderEpoch, history, endOf);
  return end === undefined ? undefined : Math.min(...known, end);
}

/** Adds the cuts that a mark lacks, as after the first commit of a group. Undefined without the answers of the leader. */
function allCuts(image: LossyPartition, known: readonly LossCut[], endOf: EndOfEpoch): LossCut[] | undefined {
  const added = image.losses
    .filter(({ leaderEpoch }) => leaderEpoch > (known.at(-1)?.leaderEpoch ?? -1))
    .map((loss) => ({
      leaderEpoch: loss.leaderEpoch,
      offset: cutOf([loss], { losses: [], cuts: [] }, endOf) ?? -1,
    }));
  return added.some(({ offset }) => offset < 0) ? undefined : [...known, ...added];
}

/** Without an epoch, only an offset beyond the end of the log is surely from before a loss. Undefined without the answer of the leader. */
function isBeyondEpoch(
  image: LossyPartition,
  value: OffsetCommitValue,
  endOf: EndOfEpoch,
): boolean | undefined {
  const leaderEpoch = value.leaderEpoch >= 0 ? value.leaderEpoch : image.leaderEpoch;
  const epochEnd = endOf(leaderEpoch);
  const position = { offset: Number(value.offset), leaderEpoch };
  return epochEnd && agreementOf(position, { startOffset: 0, epochEnd }).kind === 'cut';
}

/**
 * Returns the lowest cut that a doubted offset has missed, or Infinity. Undefined without the answers of the leader. Some clients commit a
 * constant epoch, so only the doubted losses count. `laterCut` is from a loss after the commit.
 */
function missedCut(
  image: LossyPartition,
  value: OffsetCommitValue,
  endOf: EndOfEpoch,
  laterCut = Infinity,
): number | undefined {
  const mark = historyMarkIn(value);
  const firstEpoch = firstDoubtedEpoch(image, mark);
  if (firstEpoch === Infinity) return Infinity;
  const cuts = allCuts(image, mark!.cuts, endOf);
  // The later loss has removed the end of the log that could have confirmed an offset without an epoch.
  const isLost = (value.leaderEpoch < 0 && value.offset > laterCut) || isBeyondEpoch(image, value, endOf);
  if (cuts === undefined || isLost === undefined) return undefined;
  const missed = cuts.filter(({ leaderEpoch }) => isLost && leaderEpoch >= firstEpoch);
  return Math.min(...missed.map(({ offset }) => offset));
}

/** Returns the value in the present history of its partition. Undefined if it cannot be decided yet. */
function followed(
  { topicId, image, mirror }: UncheckedPartition,
  { key: { partition }, value }: StoredOffset,
  command: Omit<FollowLossesCommand, 'groupId'>,
): OffsetCommitValue | undefined {
  if (!isUnchecked(image, value)) return value;
  const { leaderEpoch } = image;
  const endOf: EndOfEpoch = (epoch, cut) =>
    command.endOf({ topicId, partition, leaderEpoch, epoch, ...(cut !== undefined && { cut }) });
  const lossEpoch = image.losses.at(-1)!.leaderEpoch;
  const earlier = historyMarkIn(value)?.cuts ?? [];
  const due = dueLosses(image, value);
  if (due.length > 0) {
    const dueCut = cutOf(due, { losses: image.losses, cuts: earlier }, endOf);
    const missed = missedCut(image, value, endOf, dueCut);
    const losses = image.losses.filter((loss) => loss.leaderEpoch < due[0]!.leaderEpoch);
    const passed = allCuts({ ...image, losses }, earlier, endOf);
    if (dueCut === undefined || missed === undefined || passed === undefined) return undefined;
    const cut = Math.min(dueCut, missed);
    const mayReopen = missed < Infinity || due.some((loss) => reopensTransactions(loss, mirror, partition));
    // Retention may have passed an old cut. A consumer below the log start would jump to the end, with `auto.offset.reset=latest`.
    const named = mayReopen || value.offset > cut ? endOf(leaderEpoch, cut)?.endOffset : cut;
    if (named === undefined) return undefined;
    const cutOffset = mayReopen ? named : Math.max(named, cut);
    const cuts = [...passed, { leaderEpoch: lossEpoch, offset: cut }];
    // Some clients repeat the epoch that they have fetched in all their commits, so it is dropped.
    const offset = value.offset > cutOffset ? cutOffset : value.offset;
    return withHistoryMark({ ...value, offset, leaderEpoch: -1 }, { lossEpoch, doubts: 0, cuts });
  }
  const cuts = allCuts(image, earlier, endOf);
  const cut = missedCut(image, value, endOf);
  if (cuts === undefined || cut === undefined) return undefined;
  const mark = { lossEpoch: cuts.at(-1)!.leaderEpoch, doubts: 0, cuts };
  const offset = cut === Infinity ? cut : endOf(leaderEpoch, cut)?.endOffset;
  if (offset === undefined) return undefined;
  if (value.offset <= offset) return withHistoryMark(value, mark);
  return command.asked.has(value) ? withHistoryMark({ ...value, offset, leaderEpoch: -1 }, mark) : undefined;
}

/** Returns the next questions whose answers `decideFollowLosses` needs for a partition. `known` has the answers so far. */
export function questionsOf(
  unchecked: UncheckedPartition,
  known: FollowLossesCommand['endOf'],
): EpochQuestion[] {
  const questions: EpochQuestion[] = [];
  const endOf = (question: EpochQuestion): EpochEnd | undefined =>
    known(question) ?? void questions.push(question);
  for (const offset of unchecked.offsets) followed(unchecked, offset, { endOf, asked: new Set() });
  return questions;
}

export function decideFollowLosses(
  view: GroupView,
  command: FollowLossesCommand,
  now: WallMs,
): GroupDecision<readonly LoweredOffset[]> {
  const group = view.consumers.get(command.groupId) ?? view.groups.get(command.groupId);
  const records: StoredOffset[] = [];
  const lowered: LoweredOffset[] = [];
  const cutTopics = new Set<string>();
  for (const unchecked of uncheckedPartitions(view, command.groupId)) {
    const { image, offsets } = unchecked;
    const values = offsets.map((offset) => followed(unchecked, offset, command));
    if (values.includes(undefined)) continue;
    // A committed offset replaces the pending ones of its key, so all are written again.
    for (const [at, offset] of offsets.entries()) {
      const { key, value: before } = offset;
      const value = values[at]!;
      records.push({ ...offset, value });
      const isLowered = value.offset !== before.offset;
      if (isLowered) lowered.push({ ...key, from: Number(before.offset), to: Number(value.offset) });
      if (isLowered || dueLosses(image, before).length > 0) cutTopics.add(key.topic);
    }
    if (records.length >= partitionsPerDecision) break;
  }
  return group !== undefined && cutTopics.values().some((topic) => hasReader(view, group, topic))
    ? { ...withFencedMembers(view, group, records, now), response: lowered }
    : answered(lowered, records);
}
