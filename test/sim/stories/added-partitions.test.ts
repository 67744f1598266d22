/** The placement of partitions that are added to existing topics. */
import assert from 'node:assert/strict';
import { createPartitionsApi } from '../../../common/protocol/generated/create-partitions.ts';
import { scenario } from '../scenario/scenario.ts';

scenario('added partitions continue the round of leaders of their own topic', async ({ cluster, client }) => {
  const names = ['a', 'b', 'c'];
  for (const name of names) assert.equal(await client.createTopic(1, name), 'NONE');
  const topics = names.map((name) => ({ name, count: 3, assignments: null }));
  const request = { topics, timeoutMs: 30_000, validateOnly: false };
  await client.ask(1, { api: createPartitionsApi, version: 3, request });
  const leaders = names.map((name) =>
    cluster
      .partitions(name)
      .map(({ leader }) => leader)
      .join(),
  );
  assert.deepEqual(leaders.toSorted(), ['1,2,3', '2,3,1', '3,1,2']);
});
