// The budget for long work in a simulation. Work takes no simulated time, so each reading of this clock counts as a step. A slice then
// ends after a few steps, and the simulations run the code behind each pause.

import { TurnBudget, type Turns } from '../../../common/port/turn-budget.ts';

const stepMs = 1 / 16;

export function simulatedBudget(turns: Turns): TurnBudget {
  let nowMs = 0;
  return new TurnBudget(turns, () => (nowMs += stepMs));
}
