/** A cluster with tiny budgets, and an application that leaks producers or transactional ids. */
import { test } from 'node:test';
import { ampleLimits, type BudgetTable, budgetTable } from '../../../broker/budget/budget-table.ts';
import { coordinatorPartition } from '../../../broker/host/coordinator/coordinator-partition.ts';
import { transactionTopicName } from '../../../broker/host/coordinator/internal-topics.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import type { RawClient } from '../../support/wire/raw-client.ts';
import { RawProducer } from '../../support/wire/raw-producer.ts';
import { orders, ScriptedCluster } from '../scenario/scripted-cluster.ts';
import { rawClientAt } from '../world/sim-request.ts';

/** The machines of the two applications. */
export const leaker = 4;
export const other = 5;
export const noRoom = 'NOT_ENOUGH_REPLICAS';
export const minuteMs = 60_000;

export class LeakCluster extends ScriptedCluster {
  clientAt(from: number, broker: number): RawClient {
    return rawClientAt(this.machine(from).ports, this.machine(broker).address, minuteMs);
  }

  async write(from: number, producerId: number, baseSequence = 0): Promise<number | string> {
    const timestamp = this.machine(from).clock.wall();
    const batch = batchOf([record('x', { timestamp })], { producerId, producerEpoch: 0, baseSequence });
    const answer = await this.clientAt(from, this.partitions()[0]!.leader).produce(orders, batch);
    return answer.errorCode === 0 ? answer.baseOffset : errorName(answer.errorCode);
  }

  /** Each producer has the id of its offset. Returns the number of those that got in. */
  async leakProducers(countMax: number): Promise<number> {
    let count = 0;
    while (count < countMax && (await this.write(leaker, count)) === count) count++;
    return count;
  }

  producer(from: number, transactionalId: string): RawProducer {
    const partitions = this.partitions(transactionTopicName);
    const leader = partitions[coordinatorPartition(transactionalId, partitions.length || 1)]?.leader ?? 1;
    return new RawProducer(this.clientAt(from, leader), transactionalId);
  }

  async leakIds(count: number): Promise<string[]> {
    await this.producer(leaker, 'job-0').findCoordinator();
    await this.world.sleep(1_000);
    const codes: string[] = [];
    while (codes.length < count)
      codes.push((await this.producer(leaker, `job-${codes.length}`).initOnce({})).code);
    return codes;
  }

  async restart(id: number, table: BudgetTable = this.machine(id).budgetTable, downMs = 0): Promise<void> {
    await this.stop(id);
    this.machine(id).budgetTable = table;
    await this.world.sleep(downMs);
    await this.start([id]);
    await this.untilWhole();
    await this.world.sleep(1_000);
  }

  /** Time passes while all brokers are off, which is cheap to simulate. */
  async switchOff(ms: number): Promise<void> {
    this.kill(1, 2, 3);
    await this.world.sleep(ms);
    await this.start([1, 2, 3]);
  }
}

export function story(
  title: string,
  tables: readonly BudgetTable[],
  run: (cluster: LeakCluster) => Promise<void>,
): void {
  test(title, () => {
    const cluster = new LeakCluster(1);
    cluster.settings.push('transaction.state.log.num.partitions=3', 'log.retention.check.interval.ms=20000');
    for (const [index, table] of tables.entries()) cluster.machine(index + 1).budgetTable = table;
    return cluster.world.run(async () => {
      await cluster.startAll();
      await run(cluster);
    }, 90 * minuteMs);
  });
}

export const tiny: BudgetTable = budgetTable(ampleLimits, { producers: 20_000, transactions: 20_000 });
