// The actions of AlterMirror that remove records: a failback and a recovery. Each is one decision for all its topics.
//
//   failback   plan-failback -> fence -> plan-failback -> (the client exports the records) -> fail-back
//   recovery   plan-recovery ->                           (the client exports the records) -> recover
//
// `fence` ends the writes of clients, so the second plan is final. A failed partition takes no records anyway. The last step removes only
// offsets that its request lists.
//
// See `docs/internals/mirror-log.md#the-cut`.

import { zeroUuid } from '../../../../../../common/base/uuid.ts';
import { errorCode } from '../../../../../../common/protocol/error-codes.ts';
import type {
  AlterMirrorRequestAgreedCut,
  AlterMirrorResponseCut,
} from '../../../../../../common/protocol/generated/alter-mirror.ts';
import {
  topicMirrorRecord,
  type TopicMirrorRecordCut,
  topicMirrorRecordPartition,
} from '../../../../../../common/protocol/generated/record/topic-mirror-record.ts';
import type { TopicMirror } from '../../../../../../common/protocol/mirror/topic-mirror.ts';
import { startOffsetOf } from '../../../../../core/metadata/feature-records/fold.ts';
import type { MetadataRecord } from '../../../../../core/metadata/metadata-record.ts';
import {
  haltNote,
  type MirrorImage,
  mirrorNoteRecord,
  releasedTopicNote,
} from '../../../../../core/metadata/feature-records/mirrors.ts';
import { replacedTopicRecords } from '../../../../../core/removal/replaced-topics.ts';
import { recordOfTopic, type TopicImage, topicsWith } from '../../../../../core/metadata/topics.ts';
import { firstMirroredEpoch } from '../../sync/first-epoch.ts';
import { decideTopicDeletion } from '../../../../../core/controller/topics/topic-deletion.ts';
import {
  accepted,
  haltRecords,
  inPhase,
  type MirrorDecision,
  type MirrorOrder,
  refused,
} from '../mirror-decision.ts';
import { decideStart } from '../mirror-setup.ts';
import { epochRecord } from './epoch-record.ts';
import { planCuts, type TopicCuts } from './cut-plan.ts';
import { isFenced } from './cut-selection.ts';
import { withoutOwnFold } from '../sync/followed-layout.ts';
import { adoptionNote, adoptsAclsNote } from '../../sync/acl-adoption.ts';
import { noFailure } from '../../outcomes.ts';

/** A replica that was away for more cuts than this, and is then elected uncleanly, may keep records of the oldest. */
const cutsMax = 16;

export function decideCutPlan(order: MirrorOrder, mirror: MirrorImage): MirrorDecision {
  const plan = planCuts(order, mirror);
  return 'response' in plan ? plan : accepted([], plan.fields);
}

/** Returns undefined if too few leader epochs would be left. */
function fencedState(
  order: MirrorOrder,
  { topic, sourceTopicId, sourceLeaderEpochs }: TopicCuts,
): TopicMirror | undefined {
  const partitions = [];
  for (const [index, { leaderEpoch: localEpoch }] of topic.partitions.entries()) {
    const sourceEpoch = sourceLeaderEpochs[index] ?? -1;
    const before = topic.mirror?.partitions[index];
    // Clients come from both clusters, and none may see a lower epoch than it knows.
    const firstLeaderEpoch = firstMirroredEpoch(order.image, Math.max(localEpoch, sourceEpoch));
    if (firstLeaderEpoch === undefined) return undefined;
    // The epochs up to this one end at the cut, so it must be below those that consumers of the source cluster know.
    const formerLeaderEpoch =
      [localEpoch, before?.formerLeaderEpoch ?? -1].find((epoch) => epoch < sourceEpoch) ?? -1;
    // A replica that is away may not have applied the earlier cuts yet.
    const cuts = before?.cuts ?? [];
    partitions.push(topicMirrorRecordPartition({ firstLeaderEpoch, formerLeaderEpoch, cuts }));
  }
  const state = topicMirrorRecord({ mirror: order.request.name, sourceTopicId, partitions });
  return inPhase({ ...state, phase: 'cutting' }, 'cutting', order);
}

/** Makes existing topics refuse writes, and does what `start` does. It removes no record, so `stop` can still undo it. */
export function decideFence(order: MirrorOrder, mirror: MirrorImage): MirrorDecision {
  const plan = planCuts(order, mirror);
  if ('response' in plan) return plan;
  const records: MetadataRecord[] = [];
  let { topics } = order.image;
  for (const planned of plan.topics.filter(({ topic }) => !isFenced(topic))) {
    const { topic } = planned;
    const state = fencedState(order, planned);
    if (state === undefined)
      return refused(
        'POLICY_VIOLATION',
        `The leader epochs of ${topic.name} are too close to the highest possible one.`,
      );
    const fenced = { ...topic, mirror: state };
    topics = topicsWith(topics, fenced);
    records.push(recordOfTopic(fenced, topic.partitions.length));
    for (const [index, { firstLeaderEpoch }] of state.partitions.entries())
      records.push(epochRecord(topic, index, firstLeaderEpoch));
  }
  if (order.request.topics.length === 0) {
    const reopens = plan.topics.length > 0 && mirror.notes.get(haltNote) === 'ended';
    return accepted([...records, ...(reopens ? haltRecords(mirror, null) : [])], plan.fields);
  }
  const start = decideStart({ ...order, image: { ...order.image, topics } }, mirror);
  if (start.response.errorCode !== errorCode.NONE) return start;
  return accepted([...records, ...start.records], plan.fields);
}

/** A later cut at a lower offset includes the earlier ones. */
const withCut = (cuts: readonly TopicMirrorRecordCut[], cut: TopicMirrorRecordCut): TopicMirrorRecordCut[] =>
  [...cuts.filter(({ offset }) => offset < cut.offset), cut].slice(-cutsMax);

/** Stores each cut with a new leader epoch, and clears the failure of its partition. The replicas then cut their logs themselves. */
function cutRecords(
  order: MirrorOrder,
  { topic, cuts, cutAtFirstOffset, returnOffsets, sourceLeaderEpochs }: TopicCuts,
): MetadataRecord[] {
  const before = topic.mirror!;
  const partitions = [...before.partitions];
  const epochs = cuts.map(({ index, offset: commonEnd, endOffset }) => {
    const first = startOffsetOf(topic, index);
    const offset = cutAtFirstOffset.has(index) ? first : commonEnd;
    const epoch = topic.partitions[index]!.leaderEpoch + 1;
    const stored = partitions[index]!;
    const all = withCut(stored.cuts, { offset, leaderEpoch: epoch });
    partitions[index] = {
      ...stored,
      failure: noFailure,
      failureMessage: '',
      cuts: all,
      // A person has agreed to the start of the source's log in this epoch.
      checkedLeaderEpoch: sourceLeaderEpochs[index] ?? -1,
      sourceEpochs: stored.sourceEpochs.filter(({ startOffset }) => startOffset < offset),
      unmarkedTransactions: stored.unmarkedTransactions.filter(({ firstOffset }) => firstOffset < offset),
      lostEndOffset: Math.min(stored.lostEndOffset, offset),
    };
    const returnOffset = returnOffsets[index]!;
    const loss = { offset, atMs: order.now, ...(returnOffset >= 0 && { returnOffset }) };
    // A cut within the log may empty any replica (`cutEmptiesLog`). The settings cannot rule that out, because they may have changed.
    return epochRecord(topic, index, epoch, { loss, dropsFollowers: first < offset && offset < endOffset });
  });
  const now = Math.floor(order.now);
  const keepsNothing = cuts.length === partitions.length && cuts.every(({ kind }) => kind === 'copy-again');
  const state = { ...before, partitions, copyBeganAtMs: keepsNothing ? now : before.copyBeganAtMs };
  // The offsets that groups have committed here so far must give way to those of the source cluster.
  const mirror = isFenced(topic) ? inPhase({ ...state, startedAtMs: now }, 'copying', order) : state;
  return [recordOfTopic(withoutOwnFold({ ...topic, mirror }), partitions.length), ...epochs];
}

/** Deletes the topics, so that the mirror creates them again. After an undelete, their leaders write the reset marker as in a failover. */
function replacement(order: MirrorOrder, replaced: readonly TopicImage[]): MirrorDecision {
  const { image, configs, rules, voterIds, now, request } = order;
  const topics = replaced.reduce(
    (all, topic) => topicsWith(all, { ...topic, mirror: inPhase(topic.mirror!, 'stopping', order) }),
    image.topics,
  );
  const references = replaced.map(({ name }) => ({ name, topicId: zeroUuid as TopicImage['id'] }));
  const { records, response } = decideTopicDeletion(
    { image: { ...image, topics }, configs, rules },
    { topics: references, voterIds, isReplacement: true },
    now,
  );
  const failed = response.find((result) => result.errorCode !== errorCode.NONE);
  if (failed !== undefined)
    return refused('POLICY_VIOLATION', `The topic ${failed.name} cannot be replaced. ${failed.errorMessage}`);
  // A deletion notes that the mirror must not create the topic again.
  const notes = replaced.map(({ name }) => mirrorNoteRecord(request.name, releasedTopicNote(name), null));
  return accepted([...replacedTopicRecords(image, replaced), ...records, ...notes]);
}

/** Returns what the cut would do beyond the plan that a person has agreed to. Undefined if the plan covers it. */
function excessOf(
  { kind, offset, endOffset }: AlterMirrorResponseCut,
  agreed: AlterMirrorRequestAgreedCut | undefined,
): string | undefined {
  // A partition that lacks records is still copied, so its end moves. The source cluster has all records below `offset`.
  if (
    agreed === undefined ||
    (offset < endOffset && (offset < agreed.offset || endOffset > agreed.endOffset))
  )
    return `would be cut at offset ${offset} and ends at ${endOffset}`;
  // The partition may have another leader, whose compaction or local start has passed the cut.
  return agreed.keepsLog && kind !== 'cut' ? 'would be emptied and copied again' : undefined;
}

export function decideCuts(order: MirrorOrder, mirror: MirrorImage): MirrorDecision {
  const plan = planCuts(order, mirror);
  if ('response' in plan) return plan;
  const agreed = new Map(order.request.agreedCuts.map((cut) => [`${cut.topic}-${cut.index}`, cut]));
  for (const cut of plan.topics.flatMap(({ cuts }) => cuts)) {
    const name = `${cut.topic}-${cut.index}`;
    const excess = excessOf(cut, agreed.get(name));
    if (excess !== undefined) {
      const message = `${name} ${excess}, which nobody has agreed to.`;
      return refused('POLICY_VIOLATION', `Nothing was removed. ${message} Run the command again.`);
    }
  }
  const replaced = plan.topics.filter(({ isReplaced }) => isReplaced).map(({ topic }) => topic);
  const deletion = replacement(order, replaced);
  if (deletion.response.errorCode !== errorCode.NONE) return deletion;
  const records = plan.topics.flatMap((topic) => (topic.isReplaced ? [] : cutRecords(order, topic)));
  const isFailback = plan.topics.some(({ topic }) => isFenced(topic));
  // After a failback, the ACLs of this cluster follow the source too (`../../sync/acl-adoption.ts`).
  const note = adoptionNote(order.nextOffset, order.request.deletesRevokedAcls);
  const adoption = isFailback ? [mirrorNoteRecord(mirror.name, adoptsAclsNote, note)] : [];
  return accepted([...records, ...deletion.records, ...adoption], plan.fields);
}
