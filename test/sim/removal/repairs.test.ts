/** A repair takes over the log start offset of its source. After an unclean election, the two logs may have different histories. */
import assert from 'node:assert/strict';
import { CorruptLogError } from '../../../broker/log/corrupt-log.ts';
import { answerBytes } from '../../../broker/log/repair/intact-batches.ts';
import { deleteRecords } from '../../../client/admin/repair/record-deletion.ts';
import type { Offset } from '../../../common/base/brand.ts';
import { batchHeaderBytes } from '../../../common/protocol/record-batch.ts';
import { type Actors, scenario } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { keptOn } from './kept-values.ts';

async function write({ client }: Actors, leader: number, values: Iterable<string>): Promise<void> {
  for (const value of values) assert.equal(typeof (await client.write(leader, value)), 'number');
}

const deleteBefore = async ({ admin: { client } }: Actors, offset: number): Promise<unknown> =>
  deleteRecords(client, await client.route(orders), { partition: 0, first: 0, last: offset - 1 });

/** A second call restores the byte. */
function invertByte({ cluster }: Actors, id: number, path: string, batchPosition: number): void {
  const file = cluster.machine(id).disk.open(path, 'write');
  const byte = new Uint8Array(1);
  file.readSync(byte, batchPosition + batchHeaderBytes);
  file.writeSync([byte.map((value) => ~value)], batchPosition + batchHeaderBytes);
  file.close();
}

async function electUncleanly({ cluster, admin }: Actors): Promise<void> {
  await cluster.until(() => cluster.partition(orders, 1).leader === -1 && !cluster.isFenced(3));
  await admin.client.retry(() => admin.elect('unclean'));
  await cluster.until(() => cluster.replica(3).leader !== undefined);
}

scenario(
  'a repair does not take the start of a former leader that knows nothing of its loss',
  async (actors) => {
    const { cluster, client } = actors;
    await cluster.start([4]);
    await cluster.create(orders, [4, 3]);
    await cluster.stop(3);
    await write(actors, 4, 'abcde');
    await deleteBefore(actors, 4);
    const cutOff = (...ids: readonly number[]): void => {
      cluster.cut(4, ...ids);
      for (const id of ids) cluster.cut(id, 4);
    };
    cutOff(1, 2, 3);
    await cluster.start([3]);
    await electUncleanly(actors);
    await write(actors, 3, 'vwxyz');
    cluster.heal();
    cutOff(1, 2);
    const log = cluster.log(3);
    const { logPath, size } = log.active;
    const position = (3 * size) / 5;
    invertByte(actors, 3, logPath, position);
    log.quarantine(new CorruptLogError(logPath, position, 'the checksum does not match'));
    await cluster.world.sleep(5_000);
    assert.deepEqual([log.logStartOffset, log.isDamaged], [0, true], 'committed records are deleted');
    invertByte(actors, 3, logPath, position);
    await cluster.until(() => !log.isDamaged);
    assert.deepEqual(await client.read(3), ['v', 'w', 'x', 'y', 'z']);
  },
);

scenario(
  'a returning replica truncates although it needs a damaged batch that is deleted',
  async (actors) => {
    const { cluster } = actors;
    await cluster.start([4]);
    await cluster.create(orders, [4, 3]);
    await write(actors, 4, 'abcd');
    await cluster.stop(3);
    await write(actors, 4, 'e');
    const { logPath } = cluster.log(4).active;
    await cluster.stop(4);
    await cluster.start([3]);
    await electUncleanly(actors);
    cluster.log(3).roll();
    await write(actors, 3, 'x');
    await deleteBefore(actors, 4);
    await cluster.until(() => cluster.log(3).segments[0]!.baseOffset === 4);
    invertByte(actors, 4, logPath, 0);
    await cluster.start([4]);
    await cluster.untilWhole();
    assert.equal(cluster.log(4).isDamaged, false);
    assert.match((await keptOn(cluster, 4)).join(), /unchecked-replica: damaged 0\.\.1.*\be\b/);
  },
);

scenario('a leaving log repairs the new replica, although its start is higher', async (actors) => {
  const { cluster, client, admin } = actors;
  await cluster.start([4]);
  await cluster.create(orders, [4]);
  // The damaged batches need more than one answer, so no answer fills the damaged bytes exactly.
  const values = Array.from('abcde', (letter) => letter.repeat(Math.round(0.6 * answerBytes)));
  await write(actors, 4, values);
  const leaving = cluster.replica(4).stored;
  const moving = admin.move([3]);
  await cluster.until(() => cluster.partition(orders, 1).leader === 3);
  void cluster.broker(4).storage.store.deleteRecordsBefore(leaving, 2 as Offset, 'delete-records');
  const log = cluster.log(3);
  const { logPath, size } = log.active;
  const position = size / values.length;
  const file = cluster.machine(3).disk.open(logPath, 'write');
  file.writeSync([new Uint8Array(size - position)], position);
  file.close();
  log.quarantine(new CorruptLogError(logPath, position, 'the checksum does not match'));
  await moving;
  await cluster.until(() => !log.isDamaged && leaving.log.closed);
  const served = (await client.served(3)).map(([, value]) => value);
  assert.deepEqual(served, values);
});
