// Three broker processes with a registry. The leader of `_schemas` is killed while clients register schemas on the other two.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeTopics } from '../../../client/admin/topics.ts';
import { CaudalCluster } from '../../support/caudal-cluster.ts';
import { ownClient } from '../../support/own-client.ts';
import { untilPasses } from '../../support/until.ts';
import { avroOf, registerOn, schemaWithId } from '../../support/schemas/stored-schemas.ts';

const schemasPerWriter = 20;

test('after a kill of the leader, each schema has one id, and all brokers serve all ids', async (context) => {
  const cluster = await CaudalCluster.start(3, {}, undefined, { registry: true });
  const client = ownClient(cluster.bootstrap);
  context.after(async () => {
    client.close();
    await cluster.remove();
  });
  const names = new Map<number, string>();
  // A write fails while the leader changes, and a serializer then sends it again.
  const register = async (broker: number, name: string): Promise<void> => {
    let id = 0;
    await untilPasses(async () => void (id = await registerOn(cluster.broker(broker), name)));
    assert.equal(names.get(id) ?? name, name, `the id ${id} was given twice`);
    names.set(id, name);
  };
  await register(1, 'First');
  await cluster.untilReplicated();
  const [described] = await describeTopics(client, ['_schemas']);
  const { leader } = described!.topic!.partitions[0]!;
  const writers = [1, 2, 3].filter((id) => id !== leader);
  await Promise.all(
    writers.map(async (writer) => {
      for (let count = 0; count < schemasPerWriter; count++) {
        if (writer === writers[0] && count === 5) await cluster.broker(leader).kill();
        await register(writer, `Name${writer}x${count}`);
      }
    }),
  );
  assert.equal(names.size, 2 * schemasPerWriter + 1);
  await cluster.broker(leader).start();
  for (const broker of cluster.brokers.values()) {
    await untilPasses(() => schemaWithId(broker, Math.max(...names.keys())));
    for (const [id, name] of names) assert.equal(await schemaWithId(broker, id), avroOf(name));
  }
});
