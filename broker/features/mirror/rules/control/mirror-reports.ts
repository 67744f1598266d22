// The answers of all brokers to SurveyMirror, indexed for the decisions of the active controller.
//
// A report counts only if it is from the present leader epoch and the present attempt of its topic. Any other one was written by a deposed
// leader, or for an earlier phase.

import type {
  SurveyMirrorResponse,
  SurveyMirrorResponseCut,
  SurveyMirrorResponseGroup,
  SurveyMirrorResponsePartition,
  SurveyMirrorResponseProblem,
} from '../../../../../common/protocol/generated/survey-mirror.ts';
import type { TopicMirror } from '../../../../../common/protocol/mirror/topic-mirror.ts';
import type { TopicImage } from '../../../../core/metadata/topics.ts';

/** A topic that a mirror copies, or has copied. */
export type TopicOfMirror = TopicImage & { readonly mirror: TopicMirror };

export const topicsOfMirror = (topics: Iterable<TopicImage>, name: string): TopicOfMirror[] =>
  Array.from(topics).filter((topic): topic is TopicOfMirror => topic.mirror?.mirror === name);

export interface SurveyAnswer extends SurveyMirrorResponse {
  /** The value in the request. */
  readonly finalOffsetsAttempt: number;
}

export const isCurrentReport = (
  { mirror, partitions }: TopicOfMirror,
  { attempt, index, leaderEpoch }: Pick<SurveyMirrorResponsePartition, 'attempt' | 'index' | 'leaderEpoch'>,
): boolean => attempt === mirror.attempt && leaderEpoch === partitions[index]?.leaderEpoch;

export class MirrorReports {
  readonly problems: readonly SurveyMirrorResponseProblem[];
  readonly groups: readonly SurveyMirrorResponseGroup[];
  /** The mirror has all topics and partitions that the source cluster had when the metadata had this offset. */
  readonly syncedOffset: number;
  readonly #answers: readonly SurveyAnswer[];
  readonly #byTopic: ReadonlyMap<string, readonly SurveyMirrorResponsePartition[]>;

  constructor(answers: readonly SurveyAnswer[]) {
    this.#answers = answers;
    this.problems = answers.flatMap(({ problems }) => problems);
    // A former coordinator may still report a group.
    const groups = new Map(
      answers.flatMap((answer) => answer.groups.map((one) => [one.groupId, one] as const)),
    );
    this.groups = [...groups.values()];
    this.syncedOffset = Math.max(-1, ...answers.map(({ syncedOffset }) => syncedOffset));
    this.#byTopic = Map.groupBy(
      answers.flatMap(({ partitions }) => partitions),
      ({ topicId }) => topicId,
    );
  }

  /** Returns these reports together with those of another survey. */
  with(other: MirrorReports): MirrorReports {
    return new MirrorReports([...this.#answers, ...other.#answers]);
  }

  /** True if the copy of some partition waits until the metadata has a fold or a barrier of its source. */
  get awaitsLayout(): boolean {
    return this.#answers.some(({ partitions }) => partitions.some(({ awaitsLayout }) => awaitsLayout));
  }

  /** Returns the sum of a counter over all brokers. */
  total(counter: 'forwardedRecords' | 'forwardErrors'): number {
    return this.#answers.reduce((sum, answer) => sum + answer[counter], 0);
  }

  /** Returns one entry for each partition of the topic: its current report, or undefined. */
  of(topic: TopicOfMirror): (SurveyMirrorResponsePartition | undefined)[] {
    const reports: (SurveyMirrorResponsePartition | undefined)[] = topic.partitions.map(() => undefined);
    for (const report of this.#byTopic.get(topic.id) ?? [])
      if (isCurrentReport(topic, report)) reports[report.index] = report;
    return reports;
  }

  /** Returns the cuts that the leaders have found, by the id of their topic. */
  cuts(): ReadonlyMap<string, readonly SurveyMirrorResponseCut[]> {
    return Map.groupBy(
      this.#answers.flatMap(({ cuts }) => cuts),
      ({ topicId }) => topicId,
    );
  }

  /** Returns the partitions of the offsets topic whose groups have their final offsets for this attempt. */
  finalOffsetsPartitions(attempt: number): Set<number> {
    const answers = this.#answers.filter(({ finalOffsetsAttempt }) => finalOffsetsAttempt === attempt);
    return new Set(answers.flatMap(({ finalOffsetsPartitions }) => finalOffsetsPartitions));
  }
}
