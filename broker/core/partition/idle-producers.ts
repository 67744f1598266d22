// Expires idle producers early: those of all logs that are idle longest, and only as many as needed. They leave no note of an eviction.

import { unlessSpared } from './producer-eviction.ts';
import type { IdleProducer } from './producer-entry.ts';
import { resetProducerId } from './producer-id-ranges.ts';
import type { ProducerState } from './producer-state.ts';

const producersPerStep = 256;

const minuteOf = ({ idleSince }: IdleProducer): number => Math.floor(idleSince / 60_000);

const mayExpire = ({ producerId, currentTxnFirstOffset }: IdleProducer): boolean =>
  producerId >= 0 && producerId !== resetProducerId && currentTxnFirstOffset < 0;

/**
 * Frees about `bytes`, among the producers that are idle since `idleBefore` or longer. Yields where the work may pause, with the number of
 * producers that have expired since the last pause.
 */
export function* expireLongestIdle(
  states: readonly ProducerState[],
  bytes: number,
  idleBefore: number,
): Generator<number> {
  const candidates = (state: ProducerState): Iterable<IdleProducer> =>
    Iterator.from(state.idleProducers(idleBefore)).filter(mayExpire).filter(unlessSpared());
  const bytesByMinute = new Map<number, number>();
  let steps = 0;
  for (const state of states) {
    const producerBytes = state.bytes / state.size;
    for (const idle of candidates(state)) {
      bytesByMinute.set(minuteOf(idle), (bytesByMinute.get(minuteOf(idle)) ?? 0) + producerBytes);
      if (++steps % producersPerStep === 0) yield 0;
    }
  }
  if (bytesByMinute.size === 0) return;
  // All producers of earlier minutes expire. The last minute gives the rest.
  let restBytes = bytes;
  let lastMinute = 0;
  for (lastMinute of Float64Array.from(bytesByMinute.keys()).sort()) {
    if (bytesByMinute.get(lastMinute)! >= restBytes) break;
    restBytes -= bytesByMinute.get(lastMinute)!;
    lastMinute++;
  }
  for (const state of states) {
    const producerBytes = state.bytes / state.size;
    for (const idle of candidates(state)) {
      const isDue = minuteOf(idle) < lastMinute || (minuteOf(idle) === lastMinute && restBytes > 0);
      if (isDue && minuteOf(idle) === lastMinute) restBytes -= producerBytes;
      // The producer may have written during a pause.
      if (isDue && state.idleSince(idle.producerId) === idle.idleSince)
        yield state.expire(idleBefore, 0, [idle]);
      else if (++steps % producersPerStep === 0) yield 0;
    }
  }
}
