/**
 * Producers with transactions, as a part of a simulated cluster. Two of them share a transactional id, and fence each other. Clients with
 * read_committed must never see a record or an offset that is not committed in the end.
 */
import assert from 'node:assert/strict';
import type { Broker } from '../../../broker/broker.ts';
import type { Prng } from '../../../common/base/prng.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { committedValues } from '../../support/wire/committed-values.ts';
import type { SimMachine } from '../world/sim-machine.ts';
import { CommittedView, stableOffset } from './committed-view.ts';
import { TransactionHistory } from './transaction-history.ts';
import { Transactor } from './transactor.ts';

export const ledger = { topic: 'ledger', partitions: 3 } as const;
const transactionalIds = ['first', 'second', 'second'];

export interface TrafficOptions {
  readonly brokers: readonly SimMachine[];
  /** Returns the machine of a client. */
  readonly machine: (at: number) => SimMachine;
  readonly prng: Prng;
  /** The clients pause longer by this factor. */
  readonly calmness: number;
}

export class TransactionTraffic {
  readonly #history = new TransactionHistory();
  readonly #transactors: readonly Transactor[];
  readonly #view: CommittedView;

  /** `ledger` must exist. */
  constructor({ brokers, machine, prng, calmness }: TrafficOptions) {
    const history = this.#history;
    this.#transactors = transactionalIds.map((transactionalId, at) => {
      const name = `transactor-${at}`;
      return new Transactor({
        ...ledger,
        name,
        transactionalId,
        machine: machine(at),
        brokers,
        history,
        prng: prng.fork(),
        calmness,
      });
    });
    const producers = this.#transactors.map(({ name }) => name);
    this.#view = new CommittedView({
      ...ledger,
      machine: machine(transactionalIds.length),
      brokers,
      producers,
      calmness,
    });
  }

  /** The work in the background. */
  get tasks(): readonly Promise<void>[] {
    return [...this.#transactors.map(({ done }) => done), this.#view.follow()];
  }

  /** Number of committed transactions of each transactional id. */
  get committed(): readonly number[] {
    const counts = new Map<string, number>();
    for (const [at, { committed }] of this.#transactors.entries()) {
      const id = transactionalIds[at]!;
      counts.set(id, (counts.get(id) ?? 0) + committed);
    }
    return [...counts.values()];
  }

  async finish(): Promise<void> {
    for (const transactor of this.#transactors) await transactor.finish();
  }

  /** True if no transaction is open any more. */
  areEnded(brokers: readonly Broker[]): boolean {
    return brokers
      .flatMap(({ replicas }) => replicas.visibleTopicByName(ledger.topic)?.replicas ?? [])
      .every((one) => one?.leader === undefined || one.lastStableOffset === one.highWatermark);
  }

  async check(cluster: Cluster): Promise<void> {
    const read: string[][] = [];
    for (let partition = 0; partition < ledger.partitions; partition++)
      read.push(await committedValues(cluster, ledger.topic, partition));
    const offsets = new Map<string, number>();
    for (const { name } of this.#transactors)
      offsets.set(name, await stableOffset(cluster, name, ledger.topic));
    const violations = [...this.#history.check(read), ...this.#history.checkView(read, offsets, this.#view)];
    assert.deepEqual(violations, []);
  }
}
