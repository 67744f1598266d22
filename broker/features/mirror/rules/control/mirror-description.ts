// Builds the answer of DescribeMirrors for one mirror. It never contains the value of a secret, and a lag is -1 until the source cluster has
// answered for all partitions of the topic.

import type {
  DescribeMirrorsResponseAbortedTransaction,
  DescribeMirrorsResponseMirror,
  DescribeMirrorsResponseTopic,
} from '../../../../../common/protocol/generated/describe-mirrors.ts';
import { isMirrorFailure } from '../../../../../common/protocol/mirror/mirror-problem.ts';
import type { MirrorState } from '../../../../../common/protocol/mirror/mirror-state.ts';
import type { MirrorPhase } from '../../../../../common/protocol/mirror/topic-mirror.ts';
import type { MetadataImage } from '../../../../core/metadata/image.ts';
import {
  haltNote,
  type MirrorImage,
  sourceClusterIdNote,
} from '../../../../core/metadata/feature-records/mirrors.ts';
import { isMirrored } from '../../../../core/metadata/feature-records/topic-mirror.ts';
import { isSecretMirrorSetting } from '../../../../core/config/tables/mirror-settings-table.ts';
import { mirrorSettingsOf } from '../mirror-settings.ts';
import { leftOutTopics } from '../sync/left-out-topics.ts';
import { interruptsCopy, lagRecordsOf, lostOffsetsOf, MirrorRemarks, type Remark } from './mirror-remarks.ts';
import { type MirrorReports, type TopicOfMirror, topicsOfMirror } from './mirror-reports.ts';

export function describeMirror(
  image: MetadataImage,
  mirror: MirrorImage,
  reports: MirrorReports,
  includesPartitions: boolean,
): DescribeMirrorsResponseMirror {
  const topics = topicsOfMirror(image.topics.visibleByName.values(), mirror.name);
  const remarks = new MirrorRemarks(mirror, reports);
  const reported = remarks.problems(topics);
  const problems = [...reported, ...conflictsAfterEnd(mirror, topics, reported)];
  const partitions = topics.flatMap((topic) => topic.mirror.partitions);
  return {
    name: mirror.name,
    state: stateOf(mirror, topics, problems),
    sourceClusterId: mirror.notes.get(sourceClusterIdNote) ?? '',
    forwardedRecords: reports.total('forwardedRecords'),
    forwardErrors: reports.total('forwardErrors'),
    configs: Array.from(mirror.settings, ([name, value]) => ({
      name,
      value: isSecretMirrorSetting(name) ? null : value,
    })),
    problems,
    topics: topics.map((topic) => ({
      ...describeTopic(topic, reports, includesPartitions),
      blockers: remarks.blockers(topic).map(({ cause, message }) => ({ cause, message })),
    })),
    groups: [...reports.groups],
    abortedTransactionCount: partitions.reduce((sum, one) => sum + one.abortedTransactionCount, 0),
    abortedTransactions: topics.flatMap(abortedTransactionsOf),
  };
}

/** The last pass may be older than a failback of the topic, and its problems are still reported for a moment after the end. */
function conflictsAfterEnd(
  mirror: MirrorImage,
  topics: readonly TopicOfMirror[],
  reported: readonly Remark[],
): Remark[] {
  if (mirror.notes.get(haltNote) !== 'ended') return [];
  const known = new Set([...topics.map(({ name }) => name), ...reported.map(({ topic }) => topic)]);
  const { topicSelection } = mirrorSettingsOf(mirror.settings);
  return leftOutTopics(mirror)
    .filter((topic) => !known.has(topic) && topicSelection(topic) !== false)
    .map((topic) => ({
      cause: 'topic-conflict',
      message: `The mirror has ended, and has never copied the topic ${topic} of the source cluster. To copy it, name it in \`caudal mirror start --replace-unrelated\`. That removes the records of a topic with that name here, and its plan counts them first.`,
      topic,
      partitionIndex: -1,
    }));
}

function stateOf(
  mirror: MirrorImage,
  topics: readonly TopicOfMirror[],
  problems: readonly Remark[],
): MirrorState {
  const phases = new Set<MirrorPhase>(topics.map((topic) => topic.mirror.phase));
  const halt = mirror.notes.get(haltNote);
  if (phases.has('stopping')) return 'stopping';
  if (phases.has('holding') || phases.has('promoting')) return 'promoting';
  if (halt === 'ended') return phases.has('stopped') || topics.length === 0 ? 'stopped' : 'promoted';
  if (problems.some(({ cause }) => isMirrorFailure(cause))) return 'failed';
  if (halt === 'paused' || (phases.has('paused') && !phases.has('copying'))) return 'paused';
  if (problems.some(interruptsCopy)) return 'interrupted';
  if (problems.some(({ cause }) => cause === 'topic-conflict')) return 'incomplete';
  return mirror.notes.has(sourceClusterIdNote) ? 'copying' : 'connecting';
}

function describeTopic(
  topic: TopicOfMirror,
  reports: MirrorReports,
  includesPartitions: boolean,
): Omit<DescribeMirrorsResponseTopic, 'blockers'> {
  const { phase, changedAtMs, promotionProblem, partitions } = topic.mirror;
  const own = isMirrored(topic) ? reports.of(topic) : topic.partitions.map(() => undefined);
  const lagsMs = own.map((report) =>
    report === undefined || report.sourceEndOffset < 0 ? -1 : report.lagMs,
  );
  return {
    name: topic.name,
    phase,
    changedAtMs,
    sourceTopicId: topic.mirror.sourceTopicId,
    partitionCount: topic.partitions.length,
    lagRecords: lagRecordsOf(own),
    lagMs: lagsMs.some((lagMs) => lagMs < 0) ? -1 : lagsMs.reduce((most, lagMs) => Math.max(most, lagMs), 0),
    lostOffsets: lostOffsetsOf(topic),
    promotionProblem,
    failbackAtMs: phase === 'cutting' ? changedAtMs : topic.mirror.startedAtMs,
    partitions: (includesPartitions ? own : []).map((report, index) => ({
      index,
      endOffset: report?.endOffset ?? -1,
      sourceEndOffset: report?.sourceEndOffset ?? -1,
      lagMs: lagsMs[index]!,
      resetOffset: partitions[index]?.resetOffset ?? -1,
    })),
  };
}

const abortedTransactionsOf = ({
  name,
  mirror,
}: TopicOfMirror): DescribeMirrorsResponseAbortedTransaction[] =>
  mirror.partitions.flatMap(({ abortedTransactions }, partitionIndex) =>
    abortedTransactions.map(({ producerId, firstOffset }) => ({
      topic: name,
      partitionIndex,
      producerId,
      firstOffset,
    })),
  );
