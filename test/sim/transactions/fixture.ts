/** A cluster for scenarios of transactions: one coordinator at a time, a topic with a partition on each broker, and a producer. */
import { transactionTopicName } from '../../../broker/host/coordinator/internal-topics.ts';
import type { Replica } from '../../../broker/host/replication/replica.ts';
import { Violation } from '../../support/violation.ts';
import { committedValues } from '../../support/wire/committed-values.ts';
import type { WireIdentity } from '../../support/wire/transaction-requests.ts';
import type { RawProducer } from '../../support/wire/raw-producer.ts';
import { ClusterOfThree } from '../world/cluster-of-three.ts';
import { simProducer } from './sim-producer.ts';
import { stableOffset } from './committed-view.ts';

export const topic = 'ledger';
export const groupId = 'readers';
export const sessionTimeoutMs = 3_000;
const partitions = [0, 1, 2];
const waitMsMax = 30_000;

const settings = [
  'transaction.state.log.num.partitions=1',
  'offsets.topic.num.partitions=1',
  'log.cleaner.backoff.ms=1000',
  'log.retention.check.interval.ms=1000',
  `group.consumer.min.session.timeout.ms=${sessionTimeoutMs}`,
  `group.consumer.session.timeout.ms=${sessionTimeoutMs}`,
  'group.consumer.min.heartbeat.interval.ms=100',
  'group.consumer.heartbeat.interval.ms=100',
];

export class Fixture extends ClusterOfThree {
  readonly producer: RawProducer = simProducer(this.client.cluster, 'payments');

  static play(seed: number, scenario: (fixture: Fixture) => Promise<void>): Promise<void> {
    const fixture = new Fixture(seed, settings);
    return fixture.world.run(async () => {
      await fixture.startAll();
      await fixture.create(topic, partitions.length);
      // The first requests create the topics of the coordinators.
      await fixture.producer.init();
      await fixture.offset();
      await fixture.until(() => fixture.isInSync(transactionTopicName));
      await scenario(fixture);
    });
  }

  get coordinator(): number {
    return this.partition(transactionTopicName).leader;
  }

  get replicas(): Replica[] {
    return [...this.brokers.values()].flatMap(({ replicas }) => [...replicas.visibleReplicas()]);
  }

  /** Writes `number` into all partitions, and as the offset of the group. */
  async writeAll(identity: WireIdentity, number: number): Promise<void> {
    for (const partition of partitions)
      await this.producer.produce(identity, { topic, partition, value: String(number) });
    await this.producer.commitOffset(identity, { topic, groupId, offset: number });
  }

  /** Waits until no transaction is open in any replica. Returns what consumers then see, with the values of each partition. */
  async outcome(): Promise<{ readonly values: string[]; readonly offset: number }> {
    await this.untilWithin('an open transaction ends', () =>
      this.replicas.every(({ lastStableOffset, stored }) => lastStableOffset === stored.log.logEndOffset),
    );
    return {
      values: await Promise.all(partitions.map((one) => this.read(topic, one))),
      offset: await this.offset(),
    };
  }

  /** Like `until`, but fails with `what` after half a simulated minute. */
  async untilWithin(what: string, isTrue: () => boolean | Promise<boolean>): Promise<void> {
    const endMs = this.world.timers.nowMs + waitMsMax;
    while (!(await isTrue())) {
      if (this.world.timers.nowMs > endMs) throw new Violation(`not within ${waitMsMax} ms: ${what}`);
      await this.world.sleep(10);
    }
  }

  async read(name: string, partition = 0): Promise<string> {
    return (await committedValues(this.client.cluster, name, partition)).join();
  }

  offset(): Promise<number> {
    return stableOffset(this.client.cluster, groupId, topic);
  }

  /** Cuts the links from a broker to the other brokers. Clients still reach it. */
  isolate(id: number): void {
    const { address } = this.machines[id - 1]!;
    for (const other of this.machines)
      if (other.address !== address) this.world.network.cut(address, other.address);
  }

  /** Kills a broker, and starts it after the others have taken over. Resolves when all replicas are in sync again. */
  async restart(id: number, whileDown?: () => void): Promise<void> {
    this.kill(id);
    whileDown?.();
    await this.until(() => !this.partition(topic, (id % 3) + 1).isr.some((one) => one === id));
    await this.start([id]);
    await this.until(() => this.replicas.every((replica) => this.isInSync(replica.topic)));
  }
}
