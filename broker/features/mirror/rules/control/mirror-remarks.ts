// Turns the metadata and the reports of brokers into sentences for people: the problems of a mirror, the blockers of a promotion, and the
// warnings before a promotion or a failover.
//
// A topic has at most one remark for each cause, and a problem of the connection is stated once for the whole mirror. So the number of
// remarks does not grow with the number of partitions.

import { zeroUuid } from '../../../../../common/base/uuid.ts';
import type { Fold } from '../../../../../common/protocol/fold.ts';
import type { SurveyMirrorResponsePartition } from '../../../../../common/protocol/generated/survey-mirror.ts';
import { isMirrorFailure } from '../../../../../common/protocol/mirror/mirror-problem.ts';
import type { MirrorFinding } from '../../../../../common/protocol/mirror/mirror-state.ts';
import { type MirrorImage, missingSecretsOf } from '../../../../core/metadata/feature-records/mirrors.ts';
import { noLeader } from '../../../../core/metadata/partition-image.ts';
import { isMirrored, isWritable } from '../../../../core/metadata/feature-records/topic-mirror.ts';
import { hasOtherHistory } from '../groups/offset-history.ts';
import { type MirrorSettings, mirrorSettingsOf } from '../mirror-settings.ts';
import type { MirrorReports, TopicOfMirror } from './mirror-reports.ts';
import { noFailure, noProblem, wholeMirror } from '../outcomes.ts';

export interface Remark {
  /** A `MirrorFinding`, or a cause that a broker of a later release has reported. */
  readonly cause: string;
  readonly message: string;
  /** Empty if the remark concerns the whole mirror. */
  readonly topic: string;
  /** The first partition that it concerns, or -1. */
  readonly partitionIndex: number;
}

type Report = SurveyMirrorResponsePartition | undefined;
type Finding = Pick<Remark, 'cause' | 'message'>;

/** A promotion holds writes until the copy has caught up, so it does not begin with more lag than this. */
const promotionLagMsMax = 5_000;

const connectionCauses: ReadonlySet<string> = new Set<MirrorFinding>([
  'source-unreachable',
  'tls-failed',
  'login-failed',
  'other-cluster',
  'secrets-missing',
]);

/** The records of the mirrored topics are copied in spite of these problems. */
const sideCauses: ReadonlySet<string> = new Set<MirrorFinding>([
  'topic-conflict',
  'setting-not-copied',
  'acls-not-copied',
  'source-still-written',
]);

export const interruptsCopy = ({ cause }: Remark): boolean => !sideCauses.has(cause);

const finding = (cause: MirrorFinding, message: string): Finding => ({ cause, message });

const remarkOn = (topic: string, found: Finding): Remark => ({ ...found, topic, partitionIndex: -1 });

const firstOfEach = (remarks: readonly Remark[], keyOf: (remark: Remark) => string): Remark[] =>
  Array.from(Map.groupBy(remarks, keyOf).values(), (same) => same[0]!);

/** `findings` has a list for each partition. The result names the first partition with each cause, and counts the others. */
function byCause(topic: string, findings: readonly (readonly Finding[])[]): Remark[] {
  const all = findings.flatMap((found, partitionIndex) => found.map((one) => ({ ...one, partitionIndex })));
  return Array.from(Map.groupBy(all, ({ cause }) => cause).values(), (same) => {
    const { cause, message, partitionIndex } = same[0]!;
    if (connectionCauses.has(cause)) return remarkOn(wholeMirror, { cause, message });
    const others = same.length > 1 ? ` and ${same.length - 1} more` : '';
    return { cause, message: `Partition ${partitionIndex}${others}: ${message}`, topic, partitionIndex };
  });
}

function partitionProblems(topic: TopicOfMirror, index: number, report: Report): Finding[] {
  if (isWritable(topic, index)) return [];
  const { phase, partitions } = topic.mirror;
  const isLeaving = phase === 'promoting' || phase === 'stopping';
  const stored = partitions[index];
  if (!isLeaving && stored !== undefined && stored.failure !== noFailure)
    return [{ cause: stored.failure, message: stored.failureMessage }];
  if (phase === 'cutting') {
    const advice =
      'Run `caudal mirror start` again to finish it, or `caudal mirror stop` to take writes again.';
    return [finding('awaits-cut', `A failback has begun, so it refuses writes. ${advice}`)];
  }
  if (topic.partitions[index]!.leader === noLeader) return [finding('no-leader', 'It has no leader.')];
  return report === undefined || report.cause === noProblem
    ? []
    : [{ cause: report.cause, message: report.message }];
}

const stillWrittenAdvice = ({ forwardsWrites }: MirrorSettings): string =>
  forwardsWrites
    ? 'Forwarded writes count only in the message formats 0 and 1. Move the producers that still write there, and stop those with transactions.'
    : 'Stop its producers, or move them here with caudal.forward.writes=true.';

function partitionBlockers(
  topic: TopicOfMirror,
  index: number,
  report: Report,
  settings: MirrorSettings,
): Finding[] {
  const quietMs = settings.promoteQuietMs;
  const problems = partitionProblems(topic, index, report);
  if (problems.length > 0 || topic.mirror.phase === 'paused') return problems;
  if (report === undefined || report.sourceEndOffset < 0)
    return [finding('lag-unknown', 'Its leader has not reported an answer of the source cluster.')];
  const blockers: Finding[] = [];
  if (report.sourceEndOffset > report.endOffset && report.lagMs > promotionLagMsMax)
    blockers.push(finding('lagging', `The copy is ${Math.round(report.lagMs / 1000)} s behind.`));
  if (report.openTransactions > 0)
    blockers.push(finding('open-transaction', 'A transaction is open. Stop its producer first.'));
  if (quietMs > 0 && report.quietMs < 0)
    blockers.push(finding('lag-unknown', 'The time of its last record is not known yet.'));
  else if (report.quietMs >= 0 && report.quietMs < quietMs) {
    // The quiet time also begins with the copy, so a topic without any producer is blocked at first.
    const advice = `${stillWrittenAdvice(settings)} If it has none, wait: that time also begins with the copy.`;
    const since = `in the last ${quietMs / 1000} s (caudal.promote.quiet.ms)`;
    blockers.push(
      finding('source-still-written', `The source cluster may have got a record ${since}. ${advice}`),
    );
  }
  return blockers;
}

export const lostOffsetsOf = ({ mirror }: TopicOfMirror): number =>
  mirror.partitions.reduce((sum, { lostOffsets }) => sum + lostOffsets, mirror.layout.lostOffsets);

/** Returns -1 if the source cluster has not answered for some partition. */
export function lagRecordsOf(reports: readonly Report[]): number {
  let lag = 0;
  for (const report of reports) {
    if (report === undefined || report.sourceEndOffset < 0) return -1;
    lag += Math.max(0, report.sourceEndOffset - report.endOffset) + report.missingOffsets;
  }
  return lag;
}

/**
 * A source without topic ids cannot prove the offsets of its groups (`../groups/offset-history.ts`). They are copied until the partition
 * fails, so they may belong to other records while its leader has not checked the source.
 */
const mayHaveForeignOffsets = ({ mirror }: TopicOfMirror, reports: readonly Report[]): boolean =>
  mirror.sourceTopicId === zeroUuid && reports.some((report) => report?.isChecked !== true);

const skipWarning = finding(
  'groups-may-skip',
  'The source cluster is older than Kafka 2.8, and cannot prove the copied offsets. If it has lost records, groups may skip records here.',
);

const joinedFinding = (firstOffset: number): Finding =>
  finding(
    'open-transaction',
    `The committed transaction at offset ${firstOffset} has lost its marker, and the next one of its producer is not copied to its end. ` +
      'If the source cluster works, let the mirror copy the rest. Otherwise run `caudal mirror stop` with --abort-committed, which aborts both.',
  );

export class MirrorRemarks {
  readonly #reports: MirrorReports;
  readonly #settings: MirrorSettings;
  /** The problems that belong to no partition, by topic. Those of the whole mirror have the empty name. */
  readonly #general: ReadonlyMap<string, readonly Remark[]>;

  constructor(mirror: MirrorImage, reports: MirrorReports) {
    this.#reports = reports;
    this.#settings = mirrorSettingsOf(mirror.settings);
    const general = reports.problems.map(({ topic, cause, message }) => remarkOn(topic, { cause, message }));
    const missing = missingSecretsOf(mirror);
    if (missing.length > 0)
      general.push(remarkOn(wholeMirror, finding('secrets-missing', missingSecretsMessage(missing))));
    // Each broker reports the same problem of the connection.
    const distinct = firstOfEach(general, ({ topic, cause, message }) => `${topic} ${cause} ${message}`);
    this.#general = Map.groupBy(distinct, ({ topic }) => topic);
  }

  problems(topics: readonly TopicOfMirror[]): Remark[] {
    const ofPartitions = topics.filter(isMirrored).flatMap((topic) => {
      const found = this.#reports.of(topic).map((report, index) => partitionProblems(topic, index, report));
      return byCause(topic.name, found);
    });
    return firstOfEach(
      [...[...this.#general.values()].flat(), ...ofPartitions],
      ({ topic, cause, message }) => (connectionCauses.has(cause) ? cause : `${topic} ${cause} ${message}`),
    );
  }

  /** Returns the reasons why the topic cannot be promoted now. A topic whose promotion or failover is decided has none. */
  blockers(topic: TopicOfMirror): Remark[] {
    const { name, mirror } = topic;
    if (mirror.phase !== 'copying' && mirror.phase !== 'paused' && mirror.phase !== 'holding') return [];
    const found = this.#reports
      .of(topic)
      .map((report, index) => partitionBlockers(topic, index, report, this.#settings));
    const all = [
      ...(this.#general.get(wholeMirror) ?? []).filter(({ cause }) => connectionCauses.has(cause)),
      ...(this.#general.get(name) ?? []).filter(interruptsCopy),
      ...(mirror.phase === 'paused'
        ? [remarkOn(name, finding('paused', 'The topic is paused. Resume it first.'))]
        : []),
      ...byCause(name, found),
      ...foldBlockers(topic),
    ];
    return firstOfEach(all, ({ cause }) => cause);
  }

  /** Returns the blockers of all topics. A problem of the whole mirror is listed once. */
  allBlockers(topics: readonly TopicOfMirror[]): Remark[] {
    const all = topics.flatMap((topic) => this.blockers(topic));
    return firstOfEach(all, ({ topic, cause }) => `${topic} ${cause}`);
  }

  /** Returns the problems of the selected topics that the mirror has not created. `all` are the topics that it has. */
  #absentTopics(all: readonly TopicOfMirror[]): Remark[] {
    const present = new Set(all.map(({ name }) => name));
    return [...this.#general].flatMap(([topic, found]) =>
      topic === wholeMirror || present.has(topic) ? [] : found,
    );
  }

  /** `topics` are those of the promotion, and `all` those of the mirror. */
  promotionWarnings(topics: readonly TopicOfMirror[], all: readonly TopicOfMirror[]): Remark[] {
    const names = new Set(topics.map(({ name }) => name));
    const groups = this.#reports.groups
      .filter((group) => group.sourceMembers > 0 && group.topics.some((name) => names.has(name)))
      .map(({ groupId, sourceMembers }) => {
        const message = `The group ${groupId} has ${sourceMembers} member(s) at the source cluster. They will not get the records that are written here.`;
        return remarkOn(wholeMirror, finding('group-at-source', message));
      });
    // These will stay as they are: missing ACLs, missing partitions, and settings that differ.
    const notCopied = [...this.#general.values()]
      .flat()
      .filter(({ cause, topic }) =>
        topic === wholeMirror ? !connectionCauses.has(cause) : names.has(topic) && sideCauses.has(cause),
      );
    return [...groups, ...this.#absentTopics(all), ...notCopied, ...topics.flatMap(topicWarnings)];
  }

  /** Returns the partitions in which a failover would abort a committed transaction (`../copy/hanging-transactions.ts`). */
  failoverBlockers(topics: readonly TopicOfMirror[]): Remark[] {
    return topics.flatMap((topic) => {
      const found = this.#reports.of(topic).map((report, index) => {
        const stored = topic.mirror.partitions[index]?.unmarkedTransactions ?? [];
        // The leader may have copied the marker since.
        const open = new Set(
          (report?.history[0]?.unmarkedTransactions ?? stored).map((one) => one.firstOffset),
        );
        const joined = stored.find(({ isJoined, firstOffset }) => isJoined && open.has(firstOffset));
        return joined === undefined ? [] : [joinedFinding(joined.firstOffset)];
      });
      return byCause(topic.name, found);
    });
  }

  /** Returns what a failover would lose, as far as the last answers of the source cluster tell. */
  failoverWarnings(topics: readonly TopicOfMirror[], all: readonly TopicOfMirror[]): Remark[] {
    const ofTopics = topics.flatMap((topic) => {
      const reports = this.#reports.of(topic);
      const lag = lagRecordsOf(reports);
      const open = reports.reduce((sum, report) => sum + (report?.openTransactions ?? 0), 0);
      const found: Finding[] = [];
      if (lag < 0)
        found.push(finding('lag-unknown', 'The source cluster may have records that are not copied.'));
      if (lag > 0)
        found.push(finding('lagging', `At least ${lag} offset(s) of the source cluster are not copied.`));
      if (open > 0) found.push(finding('open-transaction', `${open} open transaction(s) will be aborted.`));
      if (mayHaveForeignOffsets(topic, reports)) found.push(skipWarning);
      return [...found.map((one) => remarkOn(topic.name, one)), ...topicWarnings(topic)];
    });
    return topics.length === 0 ? [] : [...this.#absentTopics(all), ...ofTopics, ...this.#endedCopies(topics)];
  }

  /** Names the partitions that no longer follow the source cluster, and the groups whose offsets in them are not copied. */
  #endedCopies(topics: readonly TopicOfMirror[]): Remark[] {
    const chosen = new Set(topics.map(({ name }) => name));
    const ended = this.problems(topics).filter(
      ({ cause, topic }) => (isMirrorFailure(cause) || cause === 'topic-missing') && chosen.has(topic),
    );
    const names = new Set(ended.filter(({ cause }) => hasOtherHistory(cause)).map(({ topic }) => topic));
    const groups = this.#reports.groups.flatMap(({ groupId, topics: read }) => {
      const affected = read.filter((name) => names.has(name));
      const message = `The group ${groupId} has offsets of ${affected.join(', ')} in the source cluster that are no longer copied.`;
      return affected.length === 0 ? [] : [remarkOn(wholeMirror, finding('group-not-copied', message))];
    });
    return [...ended, ...groups];
  }
}

/** After a promotion, the source would go on to copy old values into its targets, where they would look like late writes. */
function foldBlockers({ name, mirror: { fold, layout } }: TopicOfMirror): Remark[] {
  if (fold === undefined || fold.phase === 'gone' || (!fold.copies && layout.endedFrom < 0)) return [];
  const message = `The source cluster folds it from ${fold.from} to ${fold.to} partitions. Wait until the closed partitions are empty in both clusters.`;
  return [remarkOn(name, finding('source-folding', message))];
}

function foldWarning({ from, to, copies, drainUntilMs }: Fold): Finding {
  const deadline = drainUntilMs >= 0 ? ', and all of them at the deadline of the fold' : '';
  const effect = copies
    ? 'copies the keys of the closed partitions into the others'
    : `deletes the records of the closed partitions when they expire${deadline}`;
  return finding(
    'source-folding',
    `This cluster will finish the fold from ${from} to ${to} partitions. It ${effect}.`,
  );
}

/** Returns the warnings that a promotion and a failover share. */
function topicWarnings(topic: TopicOfMirror): Remark[] {
  const found: Finding[] = [];
  const lost = lostOffsetsOf(topic);
  if (lost > 0)
    found.push(
      finding('offsets-lost', `The source cluster deleted ${lost} offset(s) before they were copied.`),
    );
  const { sourceTopicId, fold } = topic.mirror;
  if (fold !== undefined && fold.phase !== 'gone') found.push(foldWarning(fold));
  if (sourceTopicId !== zeroUuid && sourceTopicId !== topic.id) {
    const message = 'The topic has another id than its source, so running franz-go clients need a restart.';
    found.push(finding('other-topic-id', message));
  }
  return found.map((one) => remarkOn(topic.name, one));
}

export const missingSecretsMessage = (names: readonly string[]): string =>
  `The mirror was restored without its secrets. Set or remove these with \`caudal mirror alter\`: ${names.join(', ')}.`;

/** Returns the first remarks as one text, for an error message or a log line. */
export function summaryOf(remarks: readonly Remark[]): string {
  const shown = remarks
    .slice(0, 3)
    .map(({ topic, message }) => (topic === wholeMirror ? message : `${topic}: ${message}`));
  const more = remarks.length - shown.length;
  return more > 0 ? `${shown.join(' ')} There are ${more} more.` : shown.join(' ');
}
