/** Jobs that take a new transactional id for each subtask and checkpoint, as Flink's Kafka sink does, on one simulated broker. */
import assert from 'node:assert/strict';
import type { BudgetTable } from '../../../broker/budget/budget-table.ts';
import type { Budget } from '../../../broker/budget/budget.ts';
import { PeerConnection } from '../../../common/peer/peer-connection.ts';
import { silentLogger } from '../../../common/port/logger.ts';
import { RawClient } from '../../support/wire/raw-client.ts';
import { type ProducerResponse, RawProducer } from '../../support/wire/raw-producer.ts';
import { brokerPort, startBroker } from '../world/sim-broker.ts';
import type { SimMachine } from '../world/sim-machine.ts';
import { askOn } from '../world/sim-request.ts';
import { SimWorld } from '../world/sim-world.ts';

export const hourMs = 3_600_000;
export const topic = 'output';

export class CheckpointedJobs {
  readonly world: SimWorld = new SimWorld(1);
  readonly machine: SimMachine = this.world.machine('10.0.0.1');
  /** The fields of each line of the log that reports an early expiry. */
  readonly expiries: Record<string, unknown>[] = [];
  broker!: Awaited<ReturnType<typeof startBroker>>;
  client!: RawClient;
  readonly #clientMachine = this.world.machine('10.0.0.9');

  static play(table: BudgetTable, story: (jobs: CheckpointedJobs) => Promise<void>): Promise<void> {
    const jobs = new CheckpointedJobs();
    jobs.machine.budgetTable = table;
    return jobs.world.run(async () => {
      await jobs.#start();
      await jobs.client.createTopic(topic);
      await story(jobs);
    }, 10 * hourMs);
  }

  get budget(): Budget {
    return this.broker.budgets.transactions;
  }

  async #start(): Promise<void> {
    const warn = (message: string, fields: object = {}): void => {
      if (message.startsWith('transactional ids expire early')) this.expiries.push({ ...fields });
    };
    const { address, ports } = this.machine;
    this.broker = await startBroker(
      { address, ports: { ...ports, logger: { ...silentLogger, warn } } },
      { settings: ['transaction.state.log.num.partitions=3'] },
    );
    this.client = await this.connect();
    await new RawProducer(this.client, 'any').findCoordinator();
    await this.world.sleep(1_000);
  }

  async connect(): Promise<RawClient> {
    const { ports } = this.#clientMachine;
    const place = { host: this.machine.address, port: brokerPort, timeoutMs: 5_000 };
    const connection = await PeerConnection.open(ports, place, 'client');
    return new RawClient(
      (api, version, request) => askOn(connection, { api, version, request }),
      ports.timers,
    );
  }

  /** Time passes while the broker is off, which is cheap to simulate. */
  async switchOff(ms: number): Promise<void> {
    this.machine.kill();
    await this.world.sleep(ms);
    await this.#start();
  }

  /** No request is repeated, so a refusal fails the story. Returns the identity that the checkpoint stores. */
  async commit(transactionalId: string, client: RawClient = this.client): Promise<ProducerResponse> {
    const producer = new RawProducer(client, transactionalId);
    const identity = await producer.initOnce({});
    assert.equal(identity.code, 'NONE', transactionalId);
    assert.deepEqual(await producer.add(identity, { [topic]: [0] }), ['NONE']);
    assert.equal((await producer.end(identity, true, 3)).code, 'NONE');
    return identity;
  }

  /** A restore repeats the commit without InitProducerId. Returns the name of the error code. */
  async restore(transactionalId: string, identity: ProducerResponse): Promise<string> {
    return (await new RawProducer(this.client, transactionalId).end(identity, true, 3)).code;
  }

  async knows(transactionalId: string): Promise<boolean> {
    return (await new RawProducer(this.client, transactionalId).describe()).errorCode === 0;
  }

  /** Eight jobs run side by side. None has a quarter of the ids. */
  async runEight(subtasks: number, checkpoints: number, intervalMs: number): Promise<void> {
    const jobs = ['clicks', 'orders', 'views', 'carts', 'stock', 'prices', 'logins', 'mails'];
    const run = async (job: string, subtask: number): Promise<void> => {
      const client = await this.connect();
      for (let checkpoint = 1; checkpoint <= checkpoints; checkpoint++)
        await Promise.all([
          this.commit(`${job}-${subtask}-${checkpoint}`, client),
          this.world.sleep(intervalMs),
        ]);
    };
    await Promise.all(jobs.flatMap((job) => Array.from({ length: subtasks }, (_, at) => run(job, at))));
  }
}
