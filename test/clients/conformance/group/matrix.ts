/**
 * Declares a test for each chosen pair of a client and a group scenario. Clients run in parallel, on the brokers of one fixture.
 * Each scenario has one attempt. In the long form, `--test-name-pattern='CLIENT SCENARIO'` selects a part.
 */
import { describe, test } from 'node:test';
import { skipWithout } from '../../../support/toolchain.ts';
import type { AnyFixture } from '../fixture.ts';
import { type Column, columns } from './columns.ts';
import { shortConsumerSessionMs } from './failures.ts';
import type { Scenario } from './scenario.ts';
import { scenarios } from './scenarios.ts';
import { Outcomes } from './table.ts';
import { ScenarioRun } from './scenario-run.ts';

/** Number of scenarios that run concurrently per client. They mostly wait. */
const atOnce = 2;

/** A client with a scenario that it supports. */
export interface Cell {
  readonly column: Column;
  readonly scenario: Scenario;
}

/** The cells of the table, by scenario. They are those for which `columns.ts` gives no reason why the client does not support it. */
export const cellsByScenario: readonly (readonly Cell[])[] = scenarios.map((scenario) =>
  columns
    .filter(({ cannot }) => cannot[scenario.title] === undefined)
    .map((column) => ({ column, scenario })),
);

/** Settings of the brokers that make the scenarios faster. */
export const brokerSettings: Readonly<Record<string, string>> = {
  'group.initial.rebalance.delay.ms': '0',
  'auto.create.topics.enable': 'false',
  'log.cleaner.backoff.ms': '100',
  // The broker sends this interval to members that use KIP-848.
  'group.consumer.heartbeat.interval.ms': '500',
  'group.consumer.min.heartbeat.interval.ms': '500',
  'group.consumer.min.session.timeout.ms': String(shortConsumerSessionMs),
};

interface MatrixRun {
  readonly outcomes: Outcomes;
  /** True if a client is not installed. */
  readonly isPartial: boolean;
}

interface MatrixOptions {
  /** The fixture, once the tests run. */
  readonly fixture: () => AnyFixture;
  readonly cells: readonly Cell[];
  /** Number of clients that run concurrently. Members poll and commit all the time, so too many of them overload a slow machine. */
  readonly clientsAtOnce: number;
}

export async function declareMatrix(options: MatrixOptions): Promise<MatrixRun> {
  const { fixture, cells, clientsAtOnce } = options;
  const chosen = columns.filter((column) => cells.some((cell) => cell.column === column));
  const skips = new Map(
    await Promise.all(
      chosen.map(async ({ name, kind }) => [name, await skipWithout(...kind.tools)] as const),
    ),
  );
  const outcomes = new Outcomes();

  async function runScenario(column: Column, scenario: Scenario): Promise<void> {
    outcomes.set(column, scenario.title, 'FAILS');
    const run = new ScenarioRun(column, fixture());
    try {
      await scenario.run(run);
    } finally {
      await run.end();
    }
    outcomes.set(column, scenario.title, 'yes');
  }

  describe('clients', { concurrency: clientsAtOnce }, () => {
    for (const column of chosen) {
      describe(column.name, { concurrency: atOnce, skip: skips.get(column.name) ?? false }, () => {
        for (const { scenario } of cells.filter((cell) => cell.column === column))
          test(scenario.title, () => runScenario(column, scenario));
      });
    }
  });

  return { outcomes, isPartial: [...skips.values()].some((skip) => skip !== false) };
}
