// Joins the cuts that the leaders have found to a plan, and refuses the topics that a mirror must not take.
//
// Each partition of the plan has one of three kinds:
//
//   cut          Loses its records from the cut on.
//   copy-again   Loses all records, and is copied from the start of its source.
//   replace      Its topic is deleted, and the mirror creates it again.

import type { TopicId } from '../../../../../../common/base/brand.ts';
import { zeroUuid } from '../../../../../../common/base/uuid.ts';
import type {
  AlterMirrorResponse,
  AlterMirrorResponseCut,
  AlterMirrorResponseWarning,
} from '../../../../../../common/protocol/generated/alter-mirror.ts';
import type { SurveyMirrorResponseCut } from '../../../../../../common/protocol/generated/survey-mirror.ts';
import { isForwarding, startOffsetOf } from '../../../../../core/metadata/feature-records/fold.ts';
import type { MirrorImage } from '../../../../../core/metadata/feature-records/mirrors.ts';
import type { TopicImage } from '../../../../../core/metadata/topics.ts';
import { summaryOf } from '../../control/mirror-remarks.ts';
import { accepted, type MirrorDecision, type MirrorOrder, refused } from '../mirror-decision.ts';
import { isFenced, isRecovery, topicsToCut } from './cut-selection.ts';
import { noFailure, noProblem } from '../../outcomes.ts';

export interface TopicCuts {
  readonly topic: TopicImage;
  readonly sourceTopicId: TopicId;
  readonly sourceLeaderEpochs: readonly number[];
  /** A new local topic replaces this one, because its source was created again, or has other partitions. */
  readonly isReplaced: boolean;
  /** A recovery has only the partitions that have failed, and those of `cutAtFirstOffset`. */
  readonly cuts: readonly AlterMirrorResponseCut[];
  /** The indexes of the partitions that lack records of their source, or might keep a transaction open. */
  readonly cutAtFirstOffset: ReadonlySet<number>;
  /** By index. See `PossibleLoss.returnOffset`; -1 without one. */
  readonly returnOffsets: readonly number[];
}

export interface CutPlan {
  readonly topics: readonly TopicCuts[];
  /** The plan as a response has it. */
  readonly fields: Partial<AlterMirrorResponse>;
}

type Obstacle = Omit<AlterMirrorResponseWarning, 'topic'>;

const conflict = (message: string): Obstacle => ({ cause: 'topic-conflict', message });

/** Returns why the topic is no earlier copy of its source. A person then most likely does not mean it. */
function foreignness(topic: TopicImage, found: readonly SurveyMirrorResponseCut[]): Obstacle | undefined {
  const { name, id, mirror } = topic;
  const missing = found.find(({ cause }) => cause === 'topic-missing');
  if (missing !== undefined) return missing;
  if (found.some(({ cause }) => cause !== noProblem)) return undefined;
  const { sourceTopicId } = found[0]!;
  const hasSameId =
    sourceTopicId !== zeroUuid && (sourceTopicId === id || sourceTopicId === mirror?.sourceTopicId);
  const isRelated = hasSameId || found.some((one) => one.hasCommonRecord || one.isCopiedAtSource);
  if (isRelated || found.every(({ endOffset }) => endOffset === 0)) return undefined;
  return conflict(
    `${name} has only its name in common with the topic of the source cluster. To copy that one, name it with --topic, and add --replace-unrelated. That removes all its records here.`,
  );
}

/** A move promotes one application after the other, and adds the next topics with `start`. Its pattern must not undo those promotions. */
function movedHere(
  { name, mirror }: TopicImage,
  found: readonly SurveyMirrorResponseCut[],
  mirrorName: string,
): Obstacle | undefined {
  const isMoved =
    mirror?.mirror === mirrorName && found.every((one) => one.cause === noProblem && !one.isCopiedAtSource);
  return isMoved
    ? conflict(
        `${name} has left this mirror, and the source cluster has not copied it since. To keep its new records, fail back in the source cluster instead. To give them up, name the topic.`,
      )
    : undefined;
}

/** True if cuts cannot give the topic the partitions of its source. */
function hasOtherLayout(topic: TopicImage, found: readonly SurveyMirrorResponseCut[]): boolean {
  const { fold, partitions } = topic;
  // A closed partition may be empty already, while the cut removes the copies of its keys.
  const hasMovedKeys = fold?.phase === 'gone' || (isForwarding(fold) && fold!.copies);
  const count = found[0]!.sourceLeaderEpochs.length;
  const growsAfterFold = fold !== undefined && count > partitions.length;
  return count < partitions.length || hasMovedKeys || growsAfterFold;
}

function cutsOf(topic: TopicImage, found: readonly SurveyMirrorResponseCut[], recovers: boolean): TopicCuts {
  const { sourceTopicId, sourceLeaderEpochs } = found[0]!;
  const known = topic.mirror?.sourceTopicId;
  const isRecreated = known !== zeroUuid && known !== sourceTopicId;
  // A partition that a fold has emptied continues at its old end offset, and could not take the records below it.
  const lacksOffsets = found.some(
    ({ index, sourceStartOffset }) =>
      index < sourceLeaderEpochs.length && sourceStartOffset < startOffsetOf(topic, index),
  );
  const isReplaced =
    lacksOffsets || (recovers ? isRecreated || topic.mirror!.layout.isLost : hasOtherLayout(topic, found));
  const cutAtFirstOffset = new Set(found.filter((one) => one.cutsAtFirstOffset).map(({ index }) => index));
  const cuts = found
    .filter(
      ({ index }) =>
        !recovers ||
        isReplaced ||
        cutAtFirstOffset.has(index) ||
        topic.mirror?.partitions[index]?.failure !== noFailure,
    )
    .map(
      ({
        index,
        offset,
        startOffset,
        endOffset,
        sourceStartOffset,
        tornTransactions,
        copiesAgain,
        retainedOffset,
      }) => {
        const keptKind =
          copiesAgain || cutAtFirstOffset.has(index) || (offset <= startOffset && startOffset < endOffset)
            ? 'copy-again'
            : 'cut';
        const kind = isReplaced ? 'replace' : keptKind;
        return {
          topic: topic.name,
          index,
          kind,
          offset,
          startOffset,
          endOffset,
          sourceStartOffset,
          tornTransactions,
          retainedOffset,
        };
      },
    );
  const returnOffsets = found.map(({ returnOffset }) => returnOffset);
  return {
    topic,
    sourceTopicId: sourceTopicId as TopicId,
    sourceLeaderEpochs,
    isReplaced,
    cuts,
    cutAtFirstOffset,
    returnOffsets,
  };
}

/** Returns a decision without records if the plan is not complete yet, or if a topic cannot be cut. */
export function planCuts(order: MirrorOrder, mirror: MirrorImage): CutPlan | MirrorDecision {
  const { image, request, reports } = order;
  const selected = topicsToCut(image, mirror, request, reports);
  if (!Array.isArray(selected)) return selected;
  const recovers = isRecovery(request);
  const reported = reports.cuts();
  const topics: TopicCuts[] = [];
  const pending: string[] = [];
  const blockers: AlterMirrorResponseWarning[] = [];
  const warnings: AlterMirrorResponseWarning[] = [];
  for (const topic of selected) {
    const { name, id, partitions } = topic;
    const found = (reported.get(id) ?? [])
      .filter(({ index, leaderEpoch }) => leaderEpoch === partitions[index]?.leaderEpoch)
      .filter(({ index, failure }) => failure === (topic.mirror?.partitions[index]?.failure ?? noFailure))
      .sort((left, right) => left.index - right.index);
    if (found.length < partitions.length) {
      pending.push(name);
      continue;
    }
    // A topic that only a pattern selects is not meant. If it is unrelated or has moved here, it gets a warning and blocks nothing.
    const isMeant = recovers || request.topics.includes(name) || isFenced(topic);
    const moved = isMeant ? undefined : movedHere(topic, found, mirror.name);
    const foreign = recovers ? undefined : (foreignness(topic, found) ?? moved);
    const failed = found.find(({ cause }) => cause !== noProblem);
    // A name alone is no consent, because `start --topic` also adds topics, and the person may not know of the local one.
    const takesForeign = isFenced(topic) || (isMeant && request.replacesUnrelated);
    const obstacle = takesForeign ? failed : (foreign ?? failed);
    const isSkipped = foreign !== undefined && !isMeant;
    if (obstacle === undefined) {
      const planned = cutsOf(topic, found, recovers);
      if (planned.cuts.length > 0) topics.push(planned);
    } else
      (isSkipped ? warnings : blockers).push({
        topic: name,
        cause: obstacle.cause,
        message: obstacle.message,
      });
  }
  if (blockers.length > 0) {
    const summary = summaryOf(blockers.map((blocker) => ({ ...blocker, partitionIndex: -1 })));
    return refused('POLICY_VIOLATION', `Nothing was changed. ${summary}`, { blockers });
  }
  if (pending.length > 0) return accepted([], { isPending: true, topics: pending });
  const names = topics.map(({ topic }) => topic.name);
  return { topics, fields: { topics: names, warnings, cuts: topics.flatMap(({ cuts }) => cuts) } };
}
