// No checksum covers the leader epoch of a batch. Each reader that passes that field on must correct it.

import { strict as assert } from 'node:assert';
import { offsetForTimestamp } from '../../../../broker/log/read/offset-lookup.ts';
import type { Offset } from '../../../../common/base/brand.ts';
import { nodeCompression } from '../../../../common/os/compression.ts';
import { batchOf } from '../../../support/wire/batch.ts';
import { contentOf, damage, keyed, plain, positionOf, replicaOf } from '../replicas.ts';

const lastByteOfEpoch = 15;

export const stories: Record<string, () => Promise<void>> = {
  async 'compaction copies no damaged leader epoch'() {
    const [replica, intact] = await Promise.all([1, 2].map(() => replicaOf('a=1,b=1 a=2 |')));
    damage(replica!, lastByteOfEpoch);
    for (const one of [replica!, intact!]) await one.clean();
    assert.equal(await contentOf(intact!), 'b=1 a=2');
    assert.deepEqual(replica!.batches(), intact!.batches(), 'a wrong epoch is copied');
  },

  async 'a search by time returns no damaged leader epoch'() {
    const replica = await replicaOf('a=1 b=2', plain);
    damage(replica, lastByteOfEpoch);
    const target = { log: replica.log, limitOffset: 2, compression: nodeCompression };
    assert.equal((await offsetForTimestamp(target, 1000))?.leaderEpoch, 0, 'a wrong epoch is served');
  },

  async 'a start believes no damaged leader epoch of a batch that is partly deleted'() {
    for (const isCheckpointed of [true, false]) {
      const replica = await replicaOf('T:a=0 abort', plain);
      const { store, checkpointer } = replica.opened;
      // The start scans the batches after this producer snapshot.
      await checkpointer.run();
      await replica.append(batchOf(['b=1', 'c=2'].map(keyed)));
      await store.deleteRecordsBefore(replica.stored, 3 as Offset, 'retention');
      if (isCheckpointed) await checkpointer.run();
      damage(replica, positionOf(replica, 2) + lastByteOfEpoch);
      await replica.log.context.files.use(replica.log.active.logPath).sync();
      await replica.cutPower();
      assert.deepEqual(replica.log.epochs.starts, [{ epoch: 0, startOffset: 3 }], 'the epochs are wrong');
    }
  },
};
