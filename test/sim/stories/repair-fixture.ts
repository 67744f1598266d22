/** Broker 1, alone or in a cluster of three, with a bucket, bystanders, and the repairs of its folder. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readQuorum } from '../../../broker/host/raft/quorum-recovery.ts';
import { replaceFile } from '../../../broker/log/files/atomic-file.ts';
import type { RepairContext } from '../../../broker/repair/repair.ts';
import { committedOffsets } from '../../../client/groups/group-offsets.ts';
import type { Disk } from '../../../common/port/disk.ts';
import { unlimitedBudget } from '../../../common/port/turn-budget.ts';
import { seedOfRun } from '../../support/seed.ts';
import { Bystanders, keyed, tieredBystander, valuesFrom } from '../../support/wire/bystanders.ts';
import type { RawClient } from '../../support/wire/raw-client.ts';
import { ScenarioClient } from '../scenario/scenario-client.ts';
import { orders, ScriptedCluster } from '../scenario/scripted-cluster.ts';
import { startBroker } from '../world/sim-broker.ts';
import type { SimDisk } from '../world/sim-disk.ts';

export type RepairLayout = 'alone' | 'without a bucket' | 'in a cluster';

export class RepairFixture {
  readonly cluster: ScriptedCluster = new ScriptedCluster(seedOfRun(1));
  readonly bystanders: Bystanders;
  readonly client: ScenarioClient = new ScenarioClient(this.cluster);
  readonly #layout: RepairLayout;

  constructor(layout: RepairLayout) {
    this.#layout = layout;
    const hasBucket = layout !== 'without a bucket';
    this.bystanders = new Bystanders(async (topic) => this.leaderOf(topic), hasBucket);
    if (hasBucket) this.cluster.world.addBucket();
    this.cluster.settings.push(
      'log.retention.check.interval.ms=1000',
      'log.wal.file.bytes=2097152',
      'log.cleaner.backoff.ms=1000',
      'log.message.timestamp.type=LogAppendTime',
    );
  }

  get disk(): SimDisk {
    return this.cluster.machine(1).disk;
  }

  leaderOf(topic: string = orders): RawClient {
    return this.client.at(this.cluster.partitions(topic)[0]?.leader ?? 1);
  }

  async begin(): Promise<void> {
    await (this.#layout === 'in a cluster' ? this.cluster.startAll() : this.start());
    await committedOffsets(this.cluster.client.cluster, 'billing');
    await this.bystanders.create(this.client.at(1), [1], () => this.untilUploaded(tieredBystander));
    // The deleted segments and objects go.
    await this.cluster.world.sleep(this.#layout === 'alone' ? 400_000 : 5_000);
  }

  untilUploaded(topic: string): Promise<void> {
    const log = this.cluster.log(1, topic);
    return this.cluster.until(() => log.segments[0]!.baseOffset === log.logEndOffset);
  }

  async start(): Promise<void> {
    const { cluster } = this;
    if (this.#layout === 'in a cluster') await cluster.start([1]);
    else cluster.brokers.set(1, await startBroker(cluster.machine(1), { settings: cluster.settings }));
    await cluster.world.sleep(5_000);
  }

  context(disk: Disk = this.disk): RepairContext {
    const ports = { ...this.cluster.machine(1).ports, disk };
    const { image } = readQuorum({ ...ports, logDirectory: '/data' });
    return { ...ports, directory: '/data', nodeId: 1, image, budget: unlimitedBudget };
  }

  /** The group reads the records at once. */
  async write(...values: readonly string[]): Promise<void> {
    let offset = 0;
    for (const value of values) offset = await this.leaderOf().append(orders, [keyed(value)]);
    await this.leaderOf('__consumer_offsets').mustCommit('billing', orders, { 0: offset + 1 });
  }

  /** Checks the records, and that the group gets exactly those that are written from now on. */
  async assertContinuesAfter(...kept: readonly string[]): Promise<void> {
    const added = ['w', 'x', 'y', 'z'];
    for (const value of added) await this.leaderOf().append(orders, [keyed(value)]);
    assert.deepEqual(await valuesFrom(this.leaderOf(), orders), [...kept, ...added]);
    assert.deepEqual(await this.leaderOf('__consumer_offsets').committed('billing', orders, [0]), [
      kept.length,
    ]);
    await this.bystanders.assertUnchanged();
  }

  /** Changes the first byte of `text` in the file of this folder that has it. */
  async corrupt(folder: string, text: string): Promise<void> {
    for (const { name } of this.disk.list(folder)) {
      const at = Buffer.from(this.disk.readFile(`${folder}/${name}`)).indexOf(text);
      if (at < 0) continue;
      const file = this.disk.open(`${folder}/${name}`, 'write');
      file.writeSync([Uint8Array.of(0)], at);
      return file.sync().finally(() => file.close());
    }
    assert.fail(`no file in ${folder} has ${text}`);
  }

  /** Copies the partition to `/backup` during a restart. */
  async backUp(): Promise<void> {
    await this.cluster.stop(1);
    const { disk } = this;
    disk.makeDirectory('/backup/orders-0');
    for (const { name } of disk.list('/data/orders-0'))
      await replaceFile(disk, `/backup/orders-0/${name}`, disk.readFile(`/data/orders-0/${name}`));
    for (const folder of ['/backup', '/']) await disk.syncDirectory(folder);
    await this.start();
  }
}

export function repairStory(
  title: string,
  layouts: readonly RepairLayout[],
  play: (fixture: RepairFixture) => Promise<void>,
): void {
  for (const layout of layouts)
    test(`${layout}: ${title}`, () => {
      const fixture = new RepairFixture(layout);
      return fixture.cluster.world.run(async () => {
        await fixture.begin();
        await play(fixture);
      });
    });
}
