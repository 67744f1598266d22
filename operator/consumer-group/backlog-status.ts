/** The backlog of a share group in the status. Pure. It is written with the lag, by the rules of `lag-status.ts`. */
import { type BacklogStatus, deadLetterErrorLengthMax } from '../api/v1alpha1/group-share.ts';
import type { GroupFacts } from './admin.ts';

type Count = Exclude<keyof BacklogStatus, 'deadLetterError'>;

const counts: readonly Count[] = [
  'ready',
  'locked',
  'waitingForBackoff',
  'waitingForKey',
  'waitingForDeadLetter',
];

/** Returns the sum of all partitions, or undefined if the backlog of one is unknown. */
export function shownBacklog(
  { partitions }: GroupFacts,
  round: (value: number) => number,
): BacklogStatus | undefined {
  const known = partitions.flatMap(({ backlog }) => backlog ?? []);
  if (known.length === 0 || known.length < partitions.length) return undefined;
  const total = (name: Count): number => round(known.reduce((sum, one) => sum + one[name], 0));
  const error = known.find(({ deadLetterError }) => deadLetterError !== undefined)?.deadLetterError;
  return {
    ready: total('ready'),
    locked: total('locked'),
    waitingForBackoff: total('waitingForBackoff'),
    waitingForKey: total('waitingForKey'),
    waitingForDeadLetter: total('waitingForDeadLetter'),
    ...(error !== undefined && { deadLetterError: error.slice(0, deadLetterErrorLengthMax) }),
  };
}

/** Records move between the states all the time. So a count must double or halve, or change from or to zero. */
export function backlogDiffers(shown: BacklogStatus | undefined, now: BacklogStatus | undefined): boolean {
  if (shown === undefined || now === undefined) return shown !== now;
  return (
    shown.deadLetterError !== now.deadLetterError ||
    counts.some((name) => now[name] > 2 * shown[name] || shown[name] > 2 * now[name])
  );
}
