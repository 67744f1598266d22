/** A scenario for group members, written once for all clients. scenarios.ts lists all of them. */
import type { ScenarioRun } from './scenario-run.ts';

export interface Scenario {
  /** Title of the row in the table. */
  readonly title: string;
  run(run: ScenarioRun): Promise<void>;
}
