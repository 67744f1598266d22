/** Committed, aborted and open transactions in logs that are compacted, shortened by retention, and lose their indexes. */
import assert from 'node:assert/strict';
import type { Fixture } from './fixture.ts';
import type { RawProducer } from '../../support/wire/raw-producer.ts';
import { simProducer } from './sim-producer.ts';

const segmentMs = 100;
const hourMs = 3_600_000;
const topics = ['compacted', 'retained'];

export async function rewrittenLog(fixture: Fixture): Promise<void> {
  const { world, producer, client, machines } = fixture;
  const rolling = { 'segment.ms': `${segmentMs}` };
  await fixture.create('compacted', [1, 2, 3], {
    ...rolling,
    'cleanup.policy': 'compact',
    'min.cleanable.dirty.ratio': '0',
  });
  await fixture.create('retained', [1, 2, 3], { ...rolling, 'retention.ms': `${hourMs}` });
  /** Writes records into both topics, each into its own segment. Returns the function that ends their transaction. */
  const begin = async (
    by: RawProducer,
    values: readonly string[],
  ): Promise<(committed: boolean) => Promise<unknown>> => {
    const identity = await by.init({ timeoutMs: 300_000 });
    for (const [baseSequence, value] of values.entries()) {
      await world.sleep(2 * segmentMs);
      const timestamp = machines[0]!.clock.wall() - (value.endsWith('expired') ? 2 * hourMs : 0);
      for (const topic of topics)
        await by.produce(identity, { topic, key: value[0]!, value, baseSequence, timestamp });
    }
    return (committed) => by.end(identity, committed);
  };
  const transact = async (committed: boolean, ...values: string[]): Promise<unknown> =>
    (await begin(producer, values))(committed);
  const assertOnEachLeader = async (compacted: string, retained: string): Promise<void> => {
    await world.sleep(5_000);
    for (let moves = 0; moves < 3; moves++) {
      assert.deepEqual(
        [await fixture.read('compacted'), await fixture.read('retained')],
        [compacted, retained],
        'consumers get the committed records that must remain',
      );
      const { leader } = fixture.partition('compacted');
      await fixture.restart(leader, () => removeIndexes(fixture, leader));
    }
  };

  // The first letter is the key. Retention deletes the start of the first transaction, and leaves the rest of it.
  await transact(false, 'a-expired', 'a-aborted');
  await transact(true, 'a1', 'b1');
  await transact(true, 'a2');
  await transact(false, 'a-aborted', 'b-aborted');
  const end = await begin(simProducer(client.cluster, 'slow'), ['b-open']);
  await transact(true, 'c1', 'c2', 'd1');
  await assertOnEachLeader('b1,a2', 'a1,b1,a2');
  await end(false);
  await transact(true, 'e1');
  await assertOnEachLeader('b1,a2,c2,d1,e1', 'a1,b1,a2,c1,c2,d1,e1');
  for (const { topic, stored } of fixture.replicas)
    if (topic === 'retained') assert.equal(stored.log.logStartOffset, 1);
}

function removeIndexes({ machines }: Fixture, id: number): void {
  const { disk } = machines[id - 1]!;
  const paths = topics.flatMap((topic) =>
    disk.list(`/data/${topic}-0`).map(({ name }) => `/data/${topic}-0/${name}`),
  );
  assert.ok(paths.some((path) => path.endsWith('.txnindex')));
  for (const path of paths) if (path.endsWith('index')) disk.remove(path);
}
