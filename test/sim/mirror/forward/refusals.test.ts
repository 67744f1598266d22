/** The writes that a mirror does not forward, and the answers that producers get for them. */
import assert from 'node:assert/strict';
import { forwardedProducerId } from '../../../../broker/core/partition/producer-id-ranges.ts';
import { createAcls } from '../../../../client/admin/acls.ts';
import { alterMirror, describeMirror } from '../../../../client/admin/mirrors.ts';
import { produceApi } from '../../../../common/protocol/generated/produce.ts';
import { attribute } from '../../../../common/protocol/record-batch.ts';
import { batchOf, record, withFlippedBit } from '../../../support/wire/batch.ts';
import { messageSet } from '../../../support/wire/message-sets.ts';
import { produceOf } from '../../../support/wire/requests.ts';
import { orders } from '../../scenario/scripted-cluster.ts';
import { mirrorStory } from '../two-clusters.ts';
import { Forwarding } from './forwarding.ts';

const producer = { producerId: 7, producerEpoch: 0, baseSequence: 0 };
/** So many records are checked in a step before the append, like those of a compressed batch. */
const manyWithoutKey = batchOf(Array.from({ length: 20_001 }, () => record('a', { timestamp: 1 })));

mirrorStory('a batch that a local append would refuse never reaches the source cluster', async (clusters) => {
  const topicConfigs = { 'cleanup.policy': 'compact', 'max.message.bytes': '300000' };
  const forwarding = await Forwarding.begin(clusters, { topicConfigs });
  // An answer of the source cluster would say "forwarded".
  const assertRefused = async (batch: Uint8Array, expected: RegExp): Promise<void> => {
    const result = await forwarding.write(batch);
    assert.match(result, expected);
    assert.doesNotMatch(result, /forwarded write/);
  };
  await assertRefused(withFlippedBit(forwarding.batch('a', producer), 66), /^CORRUPT_MESSAGE/);
  await assertRefused(forwarding.batch('a'.repeat(300_000)), /^MESSAGE_TOO_LARGE/);
  await assertRefused(forwarding.batch('a'), /^INVALID_RECORD.*key/);
  await assertRefused(manyWithoutKey, /^INVALID_RECORD.*key/);
  await assertRefused(new Uint8Array(3), /^INVALID_RECORD/);
  assert.equal(clusters.source.log(1).logEndOffset, 0);
});

mirrorStory(
  'transactions and writes of another mirror get POLICY_VIOLATION with the reason',
  async (clusters) => {
    const forwarding = await Forwarding.begin(clusters);
    const transactional = forwarding.batch('a', { ...producer, attributes: attribute.transactional });
    assert.match(
      await forwarding.write(transactional),
      /^POLICY_VIOLATION: mirror old cannot forward transactions/,
    );
    const inLane = forwarding.batch('a', { ...producer, producerId: forwardedProducerId(7) });
    assert.match(await forwarding.write(inLane), /^POLICY_VIOLATION: .*Another mirror/);
    assert.equal(clusters.source.log(1).logEndOffset, 0);
  },
);

mirrorStory(
  'a copy that is paused, behind or failed forwards nothing, but still recognizes retries',
  async (clusters) => {
    const { source, target, world } = clusters;
    const forwarding = await Forwarding.begin(clusters);
    const first = forwarding.batch('a', producer);
    const second = forwarding.batch('b', { ...producer, baseSequence: 1 });
    assert.equal(await forwarding.write(first), 'offset 0');

    await forwarding.order('pause');
    assert.match(await forwarding.write(second), /^NOT_ENOUGH_REPLICAS: .*paused/);
    assert.equal(await forwarding.write(first), 'offset 0');
    await forwarding.order('resume');

    clusters.cutLink();
    await world.sleep(20_000);
    assert.match(await forwarding.write(second), /^NOT_ENOUGH_REPLICAS: .*the copy is behind/);
    assert.equal(source.log(1).logEndOffset, 1);
    await world.sleep(1_000);
    const { forwardedRecords, forwardErrors } = await describeMirror(target.cluster, 'old');
    assert.deepEqual({ forwardedRecords, forwardErrors }, { forwardedRecords: 2, forwardErrors: 2 });

    await source.admin.deleteTopic();
    await source.create(orders, 1);
    clusters.restoreLink();
    await target.eventually(
      'the copy fails',
      () => !!target.leader()!.leader!.topicImage.mirror!.partitions[0]!.failure,
    );
    assert.match(
      await forwarding.write(second),
      /^POLICY_VIOLATION: .*its copy has failed \(topic-recreated\)/,
    );
    assert.equal(source.log(1).logEndOffset, 0);
  },
);

mirrorStory(
  'a write into a topic that the source cluster has just created again is not acknowledged',
  async (clusters) => {
    const { source } = clusters;
    const forwarding = await Forwarding.begin(clusters);
    for (const offset of [0, 1])
      assert.equal(await forwarding.write(forwarding.batch('a')), `offset ${offset}`);
    clusters.delayLink(500);
    const written = forwarding.write(forwarding.batch('b'));
    await source.admin.deleteTopic();
    await source.create(orders, 1);
    assert.match(await written, /^NOT_ENOUGH_REPLICAS/);
  },
);

mirrorStory(
  'the errors of the source cluster about a batch or its sequence reach the producer',
  async (clusters) => {
    const { source } = clusters;
    const forwarding = await Forwarding.begin(clusters);
    const write = (fields: object): Promise<string> =>
      forwarding.write(forwarding.batch('a', { ...producer, ...fields }));
    assert.equal(await write({ producerEpoch: 1 }), 'offset 0');
    assert.match(await write({ producerEpoch: 1, baseSequence: 2 }), /^OUT_OF_ORDER_SEQUENCE_NUMBER/);
    assert.match(await write({ baseSequence: 1 }), /^INVALID_PRODUCER_EPOCH/);
    assert.equal(await write({ producerEpoch: 2 }), 'offset 1');
    await source.admin.set('topic', 'max.message.bytes', 65);
    assert.match(await write({ producerEpoch: 3 }), /^MESSAGE_TOO_LARGE: the source cluster refused/);
  },
);

mirrorStory(
  'a forwarded write gets the log append time of the source cluster, and acks=0 is forwarded too',
  async (clusters) => {
    const { source, target } = clusters;
    const forwarding = await Forwarding.begin(clusters, {
      topicConfigs: { 'message.timestamp.type': 'LogAppendTime' },
    });
    const { logAppendTimeMs } = await forwarding.send(forwarding.batch('a'));
    assert.ok(Math.abs(logAppendTimeMs - source.machine(1).clock.wall()) < 1_000);
    assert.deepEqual(await target.client.read(orders), ['a'], 'a producer can read what it wrote');

    const connection = await target.raw.keepConnection(1);
    const request = produceOf(orders, forwarding.batch('b'), { acks: 0, timeoutMs: 0 });
    connection.send({
      api: produceApi,
      version: 9,
      write: (writer) => produceApi.writeRequest(writer, request, 9),
    });
    assert.equal(await forwarding.write(forwarding.batch('c')), 'offset 2');
    assert.deepEqual(await source.client.read(orders), ['a', 'b', 'c']);
  },
);

mirrorStory('without caudal.forward.writes, a write gets POLICY_VIOLATION', async (clusters) => {
  const forwarding = await Forwarding.begin(clusters);
  assert.equal(await forwarding.write(forwarding.batch('a')), 'offset 0');
  await forwarding.order('alter', { 'caudal.forward.writes': 'false' });
  assert.match(await forwarding.write(forwarding.batch('b')), /^POLICY_VIOLATION: topic orders is read-only/);
});

mirrorStory('the message set of an old client is forwarded as a batch', async (clusters) => {
  const forwarding = await Forwarding.begin(clusters);
  const set = messageSet({ magic: 0, value: 'a' }, { magic: 0, value: 'b' });
  assert.equal(await forwarding.write(set, 1), 'offset 0');
  assert.deepEqual(await clusters.source.client.read(orders), ['a', 'b']);
});

mirrorStory(
  'the ACLs of this cluster decide who may write, whatever the mirror may do',
  async (clusters) => {
    const forwarding = await Forwarding.begin(clusters);
    assert.equal(await forwarding.write(forwarding.batch('a')), 'offset 0');
    const acl = {
      resourceType: 'Topic',
      resourceName: orders,
      patternType: 'literal',
      principal: 'User:*',
      host: '*',
      operation: 'Write',
      permission: 'deny',
    } as const;
    await createAcls(clusters.target.cluster, [acl]);
    assert.match(await forwarding.write(forwarding.batch('b')), /^TOPIC_AUTHORIZATION_FAILED/);
    assert.equal(clusters.source.log(1).logEndOffset, 1);
  },
  {
    target: {
      settings: [
        'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        'allow.everyone.if.no.acl.found=true',
      ],
    },
  },
);

mirrorStory(
  'the gate reads caudal.forward.writes in each spelling that the mirror accepts',
  async (clusters) => {
    const forwarding = await Forwarding.begin(clusters);
    const configs = { 'caudal.forward.writes': ' TRUE' };
    await alterMirror(clusters.target.cluster, { name: 'old', action: 'alter', configs });
    await clusters.world.sleep(3_000);
    assert.doesNotMatch(await forwarding.write(forwarding.batch('a')), /POLICY_VIOLATION/);
    assert.equal(clusters.source.log(1).logEndOffset, 1);
  },
);
