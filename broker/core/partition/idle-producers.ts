// Expires idle producers early: those of all logs that are idle longest, and only as many as needed. They leave no note of an eviction.
// The order protects clients that retry without end: their producers stay until newer ones have filled most of the budget.

import { unlessSpared } from './producer-eviction.ts';
import type { IdleProducer } from './producer-entry.ts';
import { resetProducerId } from './producer-id-ranges.ts';
import type { ProducerState } from './producer-state.ts';

const producersPerStep = 256;
const samplesMax = 1_024;

const mayExpire = ({ producerId, currentTxnFirstOffset }: IdleProducer): boolean =>
  producerId >= 0 && producerId !== resetProducerId && currentTxnFirstOffset < 0;

const candidates = (state: ProducerState, idleBefore: number): Iterable<IdleProducer> =>
  Iterator.from(state.idleProducers(idleBefore)).filter(mayExpire).filter(unlessSpared());

/**
 * Frees about `excessBytes`, among the producers that are idle since `idleBefore` or longer. Yields where the work may pause, with the number of
 * producers that have expired since the last pause.
 */
export function* expireLongestIdle(
  states: readonly ProducerState[],
  excessBytes: () => number,
  idleBefore: number,
): Generator<number> {
  const size = states.reduce((sum, state) => sum + state.size, 0);
  const stride = Math.ceil(size / samplesMax);
  const sample: number[] = [];
  let steps = 0;
  for (const state of states)
    for (const { idleSince } of candidates(state, idleBefore)) {
      if (steps++ % stride === 0) sample.push(idleSince);
      if (steps % producersPerStep === 0) yield 0;
    }
  if (sample.length === 0) return;
  const count = (size * excessBytes()) / states.reduce((sum, state) => sum + state.bytes, 0);
  const last = Float64Array.from(sample).sort()[Math.ceil(count / stride) - 1] ?? idleBefore;
  // Many producers have the same time, so those of the last one give only the rest.
  for (const before of [last - 1, last])
    for (const state of states)
      for (const idle of candidates(state, before)) {
        if (excessBytes() <= 0) return;
        // The producer may have written during a pause.
        yield state.idleSince(idle.producerId) === idle.idleSince ? state.expire(before, 0, [idle]) : 0;
      }
}
