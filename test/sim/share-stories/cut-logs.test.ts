/** A share group continues at the offset where an election with loss has cut the log. Other changes of the leader do not move it. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { electionResults } from '../../../cli/topic/elect-leader.ts';
import { resetShareOffsets, shareOffsets } from '../../../client/share/share-offsets.ts';
import { verdicts } from '../world/sim-share-session.ts';
import { groupId, offsetsOf, QueueStage, type QueueSetup, span, topic } from './queue-stage.ts';

async function resetTo(stage: QueueStage, offset: number): Promise<void> {
  const starts = [{ topic, partition: 0, offset }];
  assert.deepEqual(await resetShareOffsets(stage.three.client.cluster, groupId, starts), []);
}

/** A new member fetches all ready records, and accepts those that `accepts` selects. Resolves to the fetched offsets. */
async function work(stage: QueueStage, accepts = (_offset: number): boolean => true): Promise<number[]> {
  const member = await stage.member('worker');
  const fetched = await member.fetch({ maxWaitMs: 3_000 });
  const accepted = fetched.records.filter(({ offset }) => accepts(offset));
  assert.equal(await member.close(verdicts(accepted, 'accept')), 'NONE');
  return offsetsOf(fetched);
}

async function loseDisk(stage: QueueStage, id: number): Promise<void> {
  stage.kill(id);
  stage.three.machines[id - 1]!.replaceDisk();
  await stage.three.start([id]);
  await stage.three.until(() => stage.three.isInSync('__share_group_state'));
  await stage.sleep(5_000);
}

async function elect(stage: QueueStage, acceptLoss: boolean): Promise<string> {
  const { outcomes, failures } = await electionResults(stage.three.client.cluster, topic, { acceptLoss });
  assert.deepEqual(failures, []);
  await stage.sleep(500);
  return outcomes[0]!.text;
}

test('after the loss of the only replica, a share group gets all new records, and the command names it', () =>
  QueueStage.play({ placement: [2] }, async (stage) => {
    await resetTo(stage, 0);
    await stage.produce(10);
    assert.deepEqual(await work(stage), span(0, 10));
    await loseDisk(stage, 2);
    assert.match(
      await elect(stage, false),
      /Share group workers is at offset 10\. It would continue at offset 0\./,
    );
    assert.match(
      await elect(stage, true),
      /Share group workers was at offset 10\. It continues at offset 0\./,
    );
    await stage.produce(12);
    const [position] = await shareOffsets(stage.three.client.cluster, groupId);
    assert.deepEqual([position!.startOffset, position!.lag], [0, 12], 'before a member returns');
    assert.deepEqual(await work(stage), span(0, 12));
    assert.deepEqual(await work(stage), []);
  }));

const twoReplicas: QueueSetup = {
  placement: [2, 3],
  configs: { 'min.insync.replicas': '1', 'unclean.leader.election.enable': 'true' },
};

/** Broker 3 misses the offsets 5 to 9. After `before`, it becomes the leader, and gets ten new records. */
async function cutAtFive(stage: QueueStage, before: () => Promise<unknown>): Promise<void> {
  await stage.produce(5);
  stage.kill(3);
  await stage.three.until(() => stage.three.partition(topic).isr.length === 1);
  await stage.produce(5);
  await before();
  stage.kill(2);
  await stage.three.start([3]);
  await stage.three.until(() => stage.leaderId() === 3);
  await stage.three.start([2]);
  await stage.three.until(() => stage.three.isInSync(topic) && stage.three.isInSync('__share_group_state'));
  await stage.produce(10);
}

test('after an automatic unclean election, acknowledgements above the cut are dropped, and those below it stay', () =>
  QueueStage.play(twoReplicas, async (stage) => {
    await cutAtFive(stage, () => work(stage, (offset) => offset !== 2));
    assert.deepEqual(await work(stage), [2, ...span(5, 15)]);
  }));

test('a share group that was reset to a lost offset continues at the cut', () =>
  QueueStage.play(twoReplicas, async (stage) => {
    await resetTo(stage, 0);
    await cutAtFive(stage, () => resetTo(stage, 10));
    assert.deepEqual(await work(stage), span(5, 15));
  }));

test('a reset after the cut is kept, also when the leader changes again', () =>
  QueueStage.play(twoReplicas, async (stage) => {
    await cutAtFive(stage, () => work(stage));
    await stage.reset(12);
    stage.kill(3);
    await stage.three.until(() => stage.leaderId() === 2);
    await stage.sleep(3_000);
    assert.deepEqual(await work(stage), span(12, 15));
  }));
