// The times by which the active controller drives one mirror: the pause between two surveys, how long a promotion has held writes, and
// when new epochs of the source may be written again. None of them is stored, so a new controller starts them again.

import { isWritable } from '../../../../core/metadata/feature-records/topic-mirror.ts';
import { noLeader } from '../../../../core/metadata/partition-image.ts';
import type { TopicOfMirror } from './mirror-reports.ts';
import { hasReset, holdingTopics, type MirrorStep, nextMirrorStep, type StepInput } from './next-step.ts';

const surveyMs = 1_000;
/** The interval while producers wait for a promotion or a failover. */
const quickSurveyMs = 25;
/** An answer has a report for each partition, so a large mirror is surveyed less often: 10,000 partitions each 100 ms. */
const partitionsPerMs = 100;
/** A new epoch of one source partition writes the state of its whole topic. The next ones wait this long for each partition of that write. */
const epochsPauseMs = 5;

/** A partition without a leader needs no quick survey, because its election changes the metadata. */
export const isUrgent = (topic: TopicOfMirror): boolean =>
  topic.mirror.phase === 'holding' ||
  (hasReset(topic) &&
    topic.partitions.some(({ leader }, index) => leader !== noLeader && !isWritable(topic, index)));

const partitionCount = (topics: readonly TopicOfMirror[]): number =>
  topics.reduce((sum, { partitions }) => sum + partitions.length, 0);

export interface SurveyPause {
  readonly pace: 'slow' | 'quick';
  readonly pauseMs: number;
}

export function pauseBeforeSurvey(topics: readonly TopicOfMirror[]): SurveyPause {
  const pace = topics.some(isUrgent) ? 'quick' : 'slow';
  const shortestMs = pace === 'quick' ? quickSurveyMs : surveyMs;
  return { pace, pauseMs: Math.max(shortestMs, partitionCount(topics) / partitionsPerMs) };
}

type SeenPromotion =
  | { readonly kind: 'none' }
  | { readonly kind: 'holding'; readonly attempt: number; readonly sinceMs: number };

export class StepTiming {
  #promotion: SeenPromotion = { kind: 'none' };
  #epochsDueMs = 0;

  /** Like `nextMirrorStep`, with the times that this controller has seen. */
  nextStep(input: Omit<StepInput, 'heldMs' | 'defersEpochs'>, now: number): MirrorStep | undefined {
    const defersEpochs = now < this.#epochsDueMs;
    const step = nextMirrorStep({ ...input, heldMs: this.#heldMs(input.topics, now), defersEpochs });
    if (step !== undefined && !defersEpochs) {
      const ids = new Set(step.news.map(({ topicId }) => topicId));
      const written = input.topics.filter(({ id }) => ids.has(id));
      this.#epochsDueMs = now + partitionCount(written) * epochsPauseMs;
    }
    return step;
  }

  forgetPromotion(): void {
    this.#promotion = { kind: 'none' };
  }

  #heldMs(topics: readonly TopicOfMirror[], now: number): number {
    const attempt = holdingTopics(topics)[0]?.mirror.attempt;
    if (this.#promotion.kind === 'holding' && this.#promotion.attempt === attempt)
      return now - this.#promotion.sinceMs;
    this.#promotion = attempt === undefined ? { kind: 'none' } : { kind: 'holding', attempt, sinceMs: now };
    return 0;
  }
}
