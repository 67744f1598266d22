// A start, a stop and a change of all leaders must leave the event loop to probes and to the quorum. So the
// synchronous disk calls of their longest turn must not grow with the number of replicas.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { zeroUuid } from '../../../common/base/uuid.ts';
import { silentLogger } from '../../../common/port/logger.ts';
import { deleteTopicsApi } from '../../../common/protocol/generated/delete-topics.ts';
import { ClusterOfThree, memberSettings } from '../../sim/world/cluster-of-three.ts';
import { startBroker } from '../../sim/world/sim-broker.ts';
import { countedDisk } from '../budget/counted-disk.ts';

const settings = ['log.wal.file.bytes=2097152'];

/** Counts the disk calls of broker 1. */
class CountedCluster extends ClusterOfThree {
  /** The calls in the longest turn of each operation. */
  readonly longest: Map<string, number> = new Map();
  operation = '';

  async startCounted(): Promise<void> {
    const machine = this.machines[0]!;
    let turn = -1;
    let calls = 0;
    const disk = countedDisk(machine.disk, (name) => {
      if (name !== 'synchronous disk calls') return;
      calls = turn === machine.turns ? calls + 1 : 1;
      turn = machine.turns;
      this.longest.set(this.operation, Math.max(calls, this.longest.get(this.operation) ?? 0));
    });
    const counted = { address: machine.address, ports: { ...machine.ports, disk } };
    this.brokers.set(1, await startBroker(counted, { settings: [...memberSettings(1), ...settings] }));
    await this.until(() => this.isInSync('orders'));
  }

  async fill(partitions: number): Promise<void> {
    await this.startAll();
    await this.create('orders', partitions);
    // After a deletion, each start also looks for misplaced folders.
    await this.create('deleted', 1);
    await this.client.produce('deleted', ['one']);
    await this.client.cluster.askAdmin(deleteTopicsApi, {
      topics: [{ name: 'deleted', topicId: zeroUuid }],
      topicNames: ['deleted'],
      timeoutMs: 5_000,
    });
    const producer = await this.client.producer('orders');
    const record = {
      key: null,
      value: Uint8Array.of(1),
      headers: [],
      timestamp: this.machines[0]!.clock.wall(),
    };
    for (let partition = 0; partition < partitions; partition++) await producer.send(partition, record);
    await producer.flush();
  }
}

async function longestTurns(partitions: number): Promise<ReadonlyMap<string, number>> {
  const cluster = new CountedCluster(1, settings);
  const machine = cluster.machines[0]!;
  await cluster.world.run(async () => {
    await cluster.fill(partitions);
    cluster.operation = 'a start after a power cut';
    machine.cutPower();
    machine.powerOn('nothing');
    await cluster.startCounted();
    cluster.operation = 'a start after a kill';
    machine.kill();
    await cluster.startCounted();
    cluster.operation = 'a change of leaders';
    for (const id of [2, 3]) {
      await cluster.broker(id).stop();
      cluster.kill(id);
      await cluster.start([id]);
      await cluster.until(() => cluster.isInSync('orders'));
    }
    cluster.operation = 'a stop';
    await cluster.broker(1).stop();
    cluster.operation = 'a clean start';
    machine.kill();
    await cluster.startCounted();
  });
  return cluster.longest;
}

test('the longest turn of a start, a stop and a change of leaders does not grow with the replicas', async (context) => {
  const few = await longestTurns(16);
  const many = await longestTurns(128);
  for (const [operation, calls] of many)
    context.diagnostic(`${operation}: ${few.get(operation)} and ${calls} calls`);
  assert.equal(many.size, 5);
  assert.deepEqual(
    [...many].filter(([operation, calls]) => calls > 1.5 * few.get(operation)! + 10),
    [],
  );
});

test('a slow start logs its progress until the logs are open', async () => {
  const cluster = new CountedCluster(1, settings);
  const machine = cluster.machines[0]!;
  const lines: string[] = [];
  await cluster.world.run(async () => {
    await cluster.fill(2);
    machine.logger = {
      ...silentLogger,
      info: (message, fields) => {
        if (message !== 'recovery continues') return;
        lines.push(String(fields?.['progress']));
        machine.diskSlowness = 1;
      },
    };
    machine.kill();
    await cluster.start([1], (reason) => {
      machine.disk.onDurableEffect(() => {
        if (lines.length === 0 && /logs|write-ahead/.test(reason() ?? '')) machine.diskSlowness = 10_000;
        return 'go-on';
      });
    });
    const count = lines.length;
    await cluster.world.sleep(11_000);
    assert.equal(lines.length, count);
  });
  assert.match(lines[0] ?? 'no line', /logs|write-ahead/);
});
