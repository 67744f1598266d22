// A problem of a broker that still runs. The brokers write its sentences, so all programs show the same words.

export interface BrokerProblem {
  readonly broker: number;
  readonly cause: string;
  readonly isDemoted: boolean;
  readonly forMs: number;
  /** It has no measurement, so it stays the same while the problem lasts. */
  readonly message: string;
  readonly detail: string;
}

/** The descriptions of the fields in the admin API and in the API of the console. */
export const brokerProblemHelp = {
  cause:
    'slow-disk, stalled-disk, full-disk, failed-disk, unreachable, cannot-reach, bad-link, wrong-clock or manual. Later releases may add more.',
  isDemoted: 'Other brokers lead its partitions where they can, and writes do not wait for it.',
  forMs: 'The time since the active controller found the problem.',
  message: 'Sentences for people, with the broker and the cause. Their words may change.',
  detail: 'The measurement as a sentence. Empty if there is none.',
} as const;

export const brokerProblemText = ({ message, detail }: BrokerProblem): string =>
  `${message} ${detail}`.trimEnd();

/** A full or failed disk has its own check of readiness, and its own section of the runbook. */
export const refusesWrites = ({ cause }: Pick<BrokerProblem, 'cause'>): boolean =>
  cause === 'full-disk' || cause === 'failed-disk';
