/** A plan that is confirmed late does not act on other records than it showed: after an unclean election, or in a topic with the same name. */
import assert from 'node:assert/strict';
import { deleteShownTopic } from '../../../client/admin/admin.ts';
import { foldPartitions } from '../../../client/admin/folds.ts';
import { deleteRecords, planRecordDeletion } from '../../../client/admin/repair/record-deletion.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import { alterShareGroupOffsetsApi } from '../../../common/protocol/generated/alter-share-group-offsets.ts';
import { deleteRecordsApi } from '../../../common/protocol/generated/delete-records.ts';
import {
  foldPartitionsApi,
  foldPartitionsRequest,
} from '../../../common/protocol/generated/fold-partitions.ts';
import { offsetCommitApi } from '../../../common/protocol/generated/offset-commit.ts';
import { resetGroupOffsetsApi } from '../../../common/protocol/generated/reset-group-offsets.ts';
import { shownFields } from '../../../common/protocol/history/shown-topics.ts';
import { changeOffsets, previewReset } from '../../../console/server/groups/reset.ts';
import { offsetCommitOf } from '../../support/wire/requests.ts';
import { readers } from '../scenario/scenario-client.ts';
import { type Actors, scenario } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { electOther, withShortReplica, writeRecords } from './cut-log.ts';

const all = { topic: orders, partition: undefined, before: { kind: 'end' } } as const;
const hasChanged = /has changed since the plan/;

async function cutAndRefill(actors: Actors): Promise<void> {
  await electOther(actors);
  await writeRecords(actors, 6);
}

async function createAgain(actors: Actors): Promise<void> {
  const { cluster, admin } = actors;
  await cluster.start([2]);
  await admin.deleteTopic();
  await cluster.create(orders, [2, 1]);
  await writeRecords(actors, 8);
}

for (const [event, change] of [
  ['an unclean election', cutAndRefill],
  ['the topic was created again', createAgain],
] as const)
  scenario(`a deletion of records and a reset are refused after ${event}`, async (actors) => {
    const { cluster, admin } = actors;
    const group = await withShortReplica(actors);
    await group.commit(0);
    const plan = await planRecordDeletion(admin.client, all);
    const { offsets } = await previewReset(admin.client, readers, { to: 'latest' });
    await change(actors);
    await group.commit(1);
    await assert.rejects(deleteRecords(admin.client, plan, plan.ranges[0]!), hasChanged);
    for (const fenceMembers of [false, true])
      await assert.rejects(changeOffsets(admin.client, readers, { offsets, fenceMembers }), hasChanged);
    assert.equal(cluster.log(2).logStartOffset, 0);
    assert.deepEqual(await group.offsets(), [1]);
  });

scenario('a clean election does not keep a plan from running', async (actors) => {
  const { cluster, admin } = actors;
  const group = await withShortReplica(actors);
  const plan = await planRecordDeletion(admin.client, all);
  const { offsets } = await previewReset(admin.client, readers, { to: 'latest' });
  await cluster.start([2]);
  await cluster.untilWhole();
  await admin.move([2, 1]);
  await writeRecords(actors, 1);
  await changeOffsets(admin.client, readers, { offsets });
  await deleteRecords(admin.client, plan, plan.ranges[0]!);
  assert.equal(cluster.log(2).logStartOffset, 5);
  assert.deepEqual(await group.offsets(), [5]);
});

scenario(
  'the brokers refuse the requests of an outdated plan, also if the client has not looked again',
  async (actors) => {
    const { cluster, client, admin } = actors;
    const group = await withShortReplica(actors);
    const fields = shownFields([await admin.client.route(orders)]);
    await cutAndRefill(actors);
    const partitions = [{ partitionIndex: 0, offset: 5, startOffset: 5 }];
    const deletion = { topics: [{ name: orders, partitions }], timeoutMs: 1_000, ...fields };
    const commit = { ...offsetCommitOf({ groupId: readers, topic: orders, offsets: [5] }), ...fields };
    const reset = { groupId: readers, offsets: [{ topic: orders, partition: 0, offset: 5 }], ...fields };
    const shareReset = { groupId: 'workers', topics: [{ topicName: orders, partitions }], ...fields };
    const answers = [
      (await client.at(2).request(deleteRecordsApi, 2, deletion)).topics[0]!.partitions[0]!,
      (await client.at(3).request(offsetCommitApi, 9, commit)).topics[0]!.partitions[0]!,
      await client.at(3).request(resetGroupOffsetsApi, 0, reset),
      await client.at(3).request(alterShareGroupOffsetsApi, 0, shareReset),
    ];
    assert.deepEqual(
      answers.map((answer) => errorName(answer.errorCode)),
      answers.map(() => 'INCONSISTENT_TOPIC_ID'),
    );
    assert.equal(cluster.log(2).logStartOffset, 0);
    assert.deepEqual(await group.offsets(), [0]);
  },
);

scenario(
  'a topic that was created again is neither deleted nor folded for the one that was shown',
  async (actors) => {
    const { cluster, client, admin } = actors;
    await cluster.create(orders, [1, 2]);
    const shown = await admin.client.route(orders);
    await admin.deleteTopic();
    await cluster.until(() =>
      [1, 2, 3].every((id) => !cluster.broker(id).metadata.image().topics.visibleByName.has(orders)),
    );
    const { error } = await deleteShownTopic(admin.client, orders, shown.topicId);
    assert.equal(errorName(error!.code), 'UNKNOWN_TOPIC_OR_PARTITION');
    assert.equal(await client.createTopic(1, orders, 2, 2), 'NONE');
    await cluster.untilWhole();
    assert.match((await deleteShownTopic(admin.client, orders, shown.topicId)).error!.message, hasChanged);
    await assert.rejects(foldPartitions(admin.client, { name: orders, count: 1 }, shown.topicId), hasChanged);
    const fold = foldPartitionsRequest({ name: orders, count: 1, ...shownFields([shown]) });
    const answer = await client.at(2).request(foldPartitionsApi, 0, fold);
    assert.equal(errorName(answer.errorCode), 'INCONSISTENT_TOPIC_ID');
    const { topicId } = await admin.client.route(orders);
    assert.equal((await deleteShownTopic(admin.client, orders, topicId)).error, undefined);
  },
);
