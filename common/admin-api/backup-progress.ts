// The progress of a restore point that is being written, or of a restore that runs.

import { sizeText } from '../base/text/size-text.ts';

export interface BackupProgress {
  /** `point` is a restore point, and `topic` and `cluster` are restores. */
  readonly kind: 'point' | 'topic' | 'cluster';
  /** The number of the point, or the name of the topic. Empty for a cluster. */
  readonly name: string;
  /** Offsets for a topic, and otherwise bytes. The total of a point is an estimate, and can grow. */
  readonly done: number;
  readonly total: number;
  /** The mean of the last minute. These two are missing if the work has not advanced in that time. */
  readonly perSecond?: number;
  readonly remainingMs?: number;
}

export function remainingText(ms: number): string {
  const minutes = Math.ceil(ms / 60_000);
  if (ms < 60_000) return `${Math.ceil(ms / 1_000)} s`;
  return minutes < 60 ? `${minutes} min` : `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
}

const offsetsText = (count: number): string => count.toLocaleString('en-US');

/** For example `1.5 GiB of 4.0 GiB, 20.0 MiB/s, 3 min left`. */
export function figuresText(progress: Omit<BackupProgress, 'name'>): string {
  const { kind, done, total, perSecond, remainingMs = 0 } = progress;
  const amount = kind === 'topic' ? offsetsText : sizeText;
  const share = `${amount(done)} of ${amount(total)}${kind === 'topic' ? ' offsets' : ''}`;
  return perSecond === undefined
    ? share
    : `${share}, ${amount(perSecond)}/s, ${remainingText(remainingMs)} left`;
}

const titles = { point: 'Writing restore point', topic: 'Restoring topic', cluster: 'Restoring the cluster' };

export const progressTitle = ({ kind, name }: Pick<BackupProgress, 'kind' | 'name'>): string =>
  `${titles[kind]} ${name}`.trimEnd();

export const backupProgressText = (progress: BackupProgress): string =>
  `${progressTitle(progress)}: ${figuresText(progress)}`;
