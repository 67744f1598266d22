/**
 * Declares a test for each client and each group scenario that it supports. Clients run in parallel, on the brokers of one fixture.
 * Each scenario has one attempt. CAUDAL_CLIENT and CAUDAL_SCENARIO select a part by regular expression.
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

const { CAUDAL_SCENARIO: scenarioPattern, CAUDAL_CLIENT: clientPattern } = process.env;
/** True if the environment selects the tests. */
export const isSelected: boolean = scenarioPattern !== undefined || clientPattern !== undefined;
const wantedScenarios = new RegExp(scenarioPattern ?? '');
const wantedColumns = new RegExp(clientPattern ?? '');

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
  /** True if the environment leaves out a client or a scenario, or if a client is not installed. */
  readonly isPartial: boolean;
}

interface MatrixOptions {
  /** The fixture, once the tests run. */
  readonly fixture: () => AnyFixture;
  /** Selects scenarios when the environment selects none. */
  readonly isEveryday: (column: Column, scenario: Scenario) => boolean;
  /** Number of clients that run concurrently. Members poll and commit all the time, so too many of them overload a slow machine. */
  readonly clientsAtOnce: number;
}

export async function declareMatrix(options: MatrixOptions): Promise<MatrixRun> {
  const { fixture, isEveryday, clientsAtOnce } = options;
  const chosen = columns.filter(({ name }) => wantedColumns.test(name));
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
        for (const scenario of scenarios) {
          if (column.cannot[scenario.title] !== undefined || !wantedScenarios.test(scenario.title)) continue;
          if (!isSelected && !isEveryday(column, scenario)) continue;
          test(scenario.title, () => runScenario(column, scenario));
        }
      });
    }
  });

  const isPartial =
    chosen.length < columns.length ||
    scenarios.some(({ title }) => !wantedScenarios.test(title)) ||
    [...skips.values()].some((skip) => skip !== false);
  return { outcomes, isPartial };
}
