/**
 * The brokers of `caudal dev`: starts them with their console and demo, causes faults on request, and stops them.
 * Invariant: after `stop`, no broker runs, none starts, and the temporary folder is gone.
 */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { addressOf } from '../../common/port/network.ts';
import type { RunningConsole } from '../../console/main.ts';
import { CommandError, printMessage } from '../terminal/failure.ts';
import { type BrokerPlan, planBrokers } from './broker-plan.ts';
import { type DevOptions, topicsOf } from './dev-options.ts';
import { type BrokerFailure, LocalBroker } from './local-broker.ts';
import { OrphanGuard } from './orphan-guard.ts';
import type { DevSecurity } from './security.ts';

const pollMs = 20;
/** Without `--timeout`, the recovery of a large data folder may take any time. Only the requests after it have a timeout. */
const requestTimeoutMs = 60_000;

export class LocalCluster {
  brokers: readonly LocalBroker[] = [];
  security: DevSecurity | undefined;
  console: RunningConsole | undefined;
  /** Has the data of all brokers. */
  readonly folder: string;
  readonly #options: DevOptions;
  readonly #temporaryFolder: string | undefined;
  readonly #guard: OrphanGuard;
  readonly #stopping = new AbortController();
  readonly #onFailure: (failure: BrokerFailure) => void;

  constructor(options: DevOptions, onFailure: (failure: BrokerFailure) => void) {
    const { dataDir, brokers, control, tls, user } = options;
    if (dataDir !== undefined && brokers > 1) mkdirSync(dataDir, { recursive: true });
    // The data folder of a single broker has only its own files, and no data folder has keys or passwords.
    if (dataDir === undefined || control || tls || user !== undefined)
      this.#temporaryFolder = mkdtempSync(resolve(tmpdir(), 'caudal-dev-'));
    this.folder = dataDir ?? this.#temporaryFolder!;
    this.#options = options;
    this.#onFailure = onFailure;
    this.#guard = new OrphanGuard(this.#temporaryFolder);
  }

  /** Resolves when all brokers serve and the topics exist. If a broker fails, the caller gets that by `onFailure`, and must stop. */
  async start(): Promise<void> {
    const options = this.#options;
    const { signal } = this.#stopping;
    const topics = topicsOf(options);
    if (options.tls || options.user !== undefined)
      this.security = await (await import('./security.ts')).prepareSecurity(options, this.#temporaryFolder!);
    const plans = await planBrokers(options, this.folder, this.security);
    signal.throwIfAborted();
    const isCluster = plans.length > 1;
    const logFolder = isCluster ? this.folder : options.control ? this.#temporaryFolder : undefined;
    this.brokers = plans.map((plan) => {
      const logFile = logFolder && join(logFolder, `broker-${plan.id}.log`);
      return new LocalBroker(plan, { logFile, guard: this.#guard, onFailure: this.#onFailure });
    });
    const serving = Promise.all(this.brokers.map((broker) => broker.start()));
    // The client and the console are loaded while the brokers start.
    const requests = isCluster || topics.length > 0 ? await import('./cluster-preparation.ts') : undefined;
    const web = options.console === true ? await import('./dev-console.ts') : undefined;
    await serving;
    await requests?.prepareCluster({
      endpoints: plans.map(({ internal }) => internal),
      topics,
      withInternalTopics: isCluster && options.dataDir === undefined,
      timeoutMs: options.timeout ?? requestTimeoutMs,
      signal,
    });
    if (options.demo === true) await this.#startDemo(plans);
    this.console = await web?.startDevConsole(plans, this.security, options);
    // `stop` has not seen this console.
    if (signal.aborted) await this.console?.close();
  }

  async #startDemo(plans: readonly BrokerPlan[]): Promise<void> {
    const { startDemo } = await import('./demo/demo.ts');
    const { registrySettingsOf } = await import('../../client/registry-discovery.ts');
    const { client, registryUrl: url } = plans[0]!;
    const kafka = this.security?.clientSettings ?? new Map<string, string>();
    await startDemo({
      bootstrap: plans.map(({ internal }) => internal),
      registry:
        url === undefined
          ? undefined
          : registrySettingsOf({ broker: addressOf(client), url, needsLogin: true }, kafka),
      signal: this.#stopping.signal,
      onProblem: (message) => printMessage(`a client of the demo has failed, and tries again: ${message}`),
      onNoSchemas: (message) => printMessage(`the demo has no Avro topic: ${message}`),
    });
  }

  /** Stops the broker if it runs, and starts it with the same data and addresses. */
  async restart(broker: LocalBroker): Promise<void> {
    await this.#inTime(broker, 'stop', broker.end('SIGTERM'));
    if (this.#stopping.signal.aborted) throw new CommandError('the brokers were stopped');
    void broker.start();
    await this.#untilBack(broker);
  }

  async resume(broker: LocalBroker): Promise<void> {
    broker.setPaused(false);
    await this.#untilBack(broker);
  }

  async #inTime(broker: LocalBroker, what: string, work: Promise<void>): Promise<void> {
    const { timeout } = this.#options;
    if (timeout === undefined) return work;
    const late = Promise.withResolvers<boolean>();
    const timer = setTimeout(() => late.resolve(true), timeout);
    const isLate = await Promise.race([work, late.promise]).finally(() => clearTimeout(timer));
    if (isLate === true)
      throw new CommandError(
        `broker ${broker.plan.id} did not ${what} within ${timeout} ms${broker.endOfLog()}`,
      );
  }

  /** Waits until `broker` serves. If all brokers are up, it also waits until another one can fail without an outage. */
  async #untilBack(broker: LocalBroker): Promise<void> {
    let isWaiting = true;
    const poll = async (): Promise<void> => {
      while (isWaiting && !(await this.#isBack(broker))) await sleep(pollMs);
    };
    await this.#inTime(broker, 'come back', poll()).finally(() => {
      isWaiting = false;
    });
  }

  async #isBack(broker: LocalBroker): Promise<boolean> {
    if (!broker.isUp)
      throw new CommandError(
        broker.failure?.message ?? `broker ${broker.plan.id} was stopped before it was back`,
      );
    const up = this.brokers.filter(({ isUp }) => isUp);
    // Without a majority, no broker becomes ready. The caller must be able to start the next one.
    if (up.length * 2 < this.brokers.length) return true;
    if (up.some(({ readyLine }) => readyLine === undefined)) return false;
    if (up.length === 1 || up.length < this.brokers.length) return true;
    const { isRecovered } = await import('./cluster-preparation.ts');
    return (await Promise.all(up.map(({ plan }) => isRecovered(plan.admin)))).every(Boolean);
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.console?.close();
    // Temporary data needs no orderly shutdown.
    if (this.#options.dataDir === undefined)
      await Promise.all(this.brokers.map((broker) => broker.discard()));
    else {
      // A broker that stops waits for the others.
      for (const broker of this.brokers) broker.setPaused(false);
      for (const broker of this.brokers.toReversed()) await broker.end('SIGTERM');
    }
    await this.#guard.release();
    if (this.#temporaryFolder !== undefined) rmSync(this.#temporaryFolder, { recursive: true, force: true });
  }
}
