/**
 * Three brokers with a real metadata quorum. After the broker with the active controller dies, others lead its partitions and create
 * topics within one and a half seconds. CAUDAL_SEED sets the seed.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { ConnectError } from '../../../common/port/network.ts';
import { PeerError } from '../../../common/peer/peer-connection.ts';
import { PeerPool } from '../../../common/peer/peer-pool.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import {
  createTopicsApi,
  createTopicsRequest,
  createTopicsRequestTopic,
} from '../../../common/protocol/generated/create-topics.ts';
import { seedOfRun } from '../../support/seed.ts';
import { SimWorld } from '../world/sim-world.ts';
import { clientPort } from './node-process.ts';
import { QuorumBroker } from './quorum-broker.ts';

const rounds = 3;
const failoverMsMax = 1_500;

class Cluster {
  readonly world = new SimWorld(seedOfRun(1));
  readonly brokers = [1, 2, 3].map((id) => new QuorumBroker(this.world, id));
  readonly #administrator = new PeerPool({
    ports: this.world.machine('10.0.0.9').ports,
    clientId: 'administrator',
    connectTimeoutMs: 1_000,
  });

  async until(isTrue: () => boolean): Promise<void> {
    while (!isTrue()) await this.world.sleep(10);
  }

  untilComplete(): Promise<void> {
    return this.until(() =>
      this.brokers.every(
        ({ running, voterCount, image }) =>
          running?.process.life.isActive === true &&
          voterCount === 3 &&
          [...image!.topics.visibleByName.values()].every(({ partitions }) =>
            partitions.every(({ isr, replicas }) => isr.length === replicas.length),
          ),
      ),
    );
  }

  /** A request to a dying controller gets a retriable error, since nobody knows if it was executed. */
  async create(broker: QuorumBroker, name: string, replicationFactor: number): Promise<string> {
    const error = await this.#create(broker, name, replicationFactor);
    return error === 'NOT_CONTROLLER' ? this.create(broker, name, replicationFactor) : error;
  }

  async #create(broker: QuorumBroker, name: string, replicationFactor: number): Promise<string> {
    const topic = createTopicsRequestTopic({ name, numPartitions: 6, replicationFactor });
    const to = { host: broker.machine.address, port: clientPort };
    const request = createTopicsRequest({ topics: [topic] });
    try {
      const { topics } = await this.#administrator.call(to, createTopicsApi, { request, timeoutMs: 20_000 });
      return errorName(topics[0]!.errorCode);
    } catch (error) {
      if (!(error instanceof ConnectError) && !(error instanceof PeerError)) throw error;
      return error.message;
    }
  }
}

test('a broker that dies with the active controller is replaced within one and a half seconds', async (t) => {
  const cluster = new Cluster();
  const { world, brokers } = cluster;
  await world.run(async () => {
    await cluster.untilComplete();
    assert.equal(await cluster.create(brokers[1]!, 'orders', 3), 'NONE');
    for (let round = 0; round < rounds; round++) {
      const dead = brokers.find(({ isController }) => isController)!;
      const others = brokers.filter((broker) => broker !== dead);
      dead.kill();
      const killedAt = world.timers.nowMs;
      assert.equal(await cluster.create(others[0]!, `topic-${round}`, 2), 'NONE');
      const createdMs = world.timers.nowMs - killedAt;
      await cluster.until(() =>
        others.every(({ image }) => {
          const { partitions } = image!.topics.visibleByName.get('orders')!;
          return partitions.every(({ leader }) => leader !== dead.id && leader >= 0);
        }),
      );
      const movedMs = world.timers.nowMs - killedAt;
      t.diagnostic(`topic after ${createdMs.toFixed(0)} ms, leaders after ${movedMs.toFixed(0)} ms`);
      assert.ok(Math.max(createdMs, movedMs) < failoverMsMax);
      dead.start(false);
      await cluster.untilComplete();
    }
  });
});
