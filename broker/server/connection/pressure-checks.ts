// Repeats a check while a budget is under pressure. Without pressure, no timer runs.

import type { Tasks } from '../../../common/flow/tasks.ts';

export const pressureCheckMs = 50;

/** Returns the function that starts the checks. They go on while `check` returns true. */
export function pressureChecks(tasks: Tasks, check: () => boolean): () => void {
  let isScheduled = false;
  const schedule = (): void => {
    if (isScheduled) return;
    isScheduled = true;
    tasks.after(pressureCheckMs, () => {
      isScheduled = false;
      if (check()) schedule();
    });
  };
  return schedule;
}
