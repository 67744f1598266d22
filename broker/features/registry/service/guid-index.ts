// Older registries store no GUIDs. Computing them would take a third of the load, so the first request that searches by GUID or by
// text does it, in slices.

import type { Timers } from '../../../../common/port/timers.ts';
import type { RegistryState } from '../rules/registry-state.ts';

/** That is a few milliseconds. */
const charactersOfTurn = 256 << 10;

/** All callers wait for the same slice, so a turn has only one. */
const nextSlices = new WeakMap<RegistryState, Promise<void>>();

export async function completeGuidIndex(state: RegistryState, timers: Pick<Timers, 'budget'>): Promise<void> {
  while (state.hasUnindexedGuids) {
    let slice = nextSlices.get(state);
    if (slice === undefined) {
      slice = timers.budget.nextSlice().then(() => {
        nextSlices.delete(state);
        state.indexGuids(charactersOfTurn);
      });
      nextSlices.set(state, slice);
    }
    await slice;
  }
}
