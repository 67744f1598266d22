// `caudal group` and `caudal consume --share-group` with share groups. Each test has its own topic and group.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { after, before, describe, test } from 'node:test';

import { deadLetterWarning } from '../../../cli/group/dead-letter-check.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { shareBacklog, totalBacklog } from '../../../client/share/share-backlog.ts';
import { findShareGroup } from '../../../client/share/share-groups.ts';
import { shareOffsets } from '../../../client/share/share-offsets.ts';
import { ownClient } from '../../support/own-client.ts';
import { type CaudalPeer, startCaudal } from '../../support/caudal.ts';
import { createTopic, fillQueue, QueueWorker } from '../../support/queue.ts';
import { deleteShareGroupOffsetsApi } from '../../../common/protocol/generated/delete-share-group-offsets.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import {
  type Caudal,
  caudalFor,
  failsWith,
  RunningCommand,
  succeeds,
} from '../../support/package/caudal-command.ts';

let peer: CaudalPeer;
let caudal: Caudal;
let cluster: Cluster;

before(async () => {
  peer = await startCaudal();
  caudal = caudalFor(peer.bootstrap);
  cluster = ownClient(peer.bootstrap);
});
after(async () => {
  cluster.close();
  await peer.remove();
});

const run = (line: string): Promise<string> => succeeds(caudal, line.split(' '));
const unfinished = async (name: string): Promise<unknown> => {
  const { ready, locked } = totalBacklog(await shareBacklog(cluster, name))!;
  return { ready, locked, members: (await findShareGroup(cluster, name))!.members.length };
};

describe('share groups', { concurrency: 3 }, () => {
  test('--max accepts exactly the printed records, --exit takes the rest, and a reset brings them back', async () => {
    await fillQueue(cluster, 'jobs', { values: ['a', 'b', 'c', 'd', 'e'] });
    assert.equal(await run('consume jobs --share-group jobs --max 2'), 'a\nb\n');
    assert.deepEqual(await unfinished('jobs'), { ready: 3, locked: 0, members: 0 });
    const rest = (await run('consume jobs --share-group jobs --exit -o json')).trim().split('\n');
    const parsed = rest.map((line) => JSON.parse(line) as { value: string; deliveryCount: number });
    assert.deepEqual(
      parsed.map(({ value, deliveryCount }) => value + deliveryCount),
      ['c1', 'd1', 'e1'],
    );

    assert.match(await run('group reset jobs --to shift:-2'), /\njobs +0 +5 +3\n\nWould reset/);
    assert.deepEqual(await unfinished('jobs'), { ready: 0, locked: 0, members: 0 });
    await run('group reset jobs --to shift:-2 --execute');
    assert.deepEqual(await unfinished('jobs'), { ready: 2, locked: 0, members: 0 });
    assert.equal(await run('group delete jobs --yes'), 'Deleted group jobs.\n');
    assert.equal(await findShareGroup(cluster, 'jobs'), undefined);
  });

  test('describe shows ready, locked and waiting records, members and settings; members prevent a reset', async (t) => {
    await fillQueue(cluster, 'mixed', {
      values: ['a', 'b', 'c', 'd', 'e', 'f'],
      timestamp: Date.now() - 500_000,
    });
    const alter =
      'group alter mixed -c caudal.share.backoff.ms=200000 -c errors.deadletterqueue.topic.name=dlq.none';
    const { code, stdout, stderr } = await caudal(alter.split(' '));
    assert.deepEqual([code, stdout], [0, 'Altered group mixed.\n']);
    assert.match(stderr, /^caudal: the dead-letter topic dlq.none does not exist; rejected records wait/);
    const worker = await QueueWorker.start(peer.bootstrap, 'mixed');
    t.after(() => worker.close());
    await worker.take(['release', 'reject', undefined]);

    const text = await run('group describe mixed');
    assert.match(text, /^GROUP +mixed\nTYPE +share\nSTATE +Stable\n/);
    assert.match(text, /\nCONFIG +caudal.share.backoff.ms=200000\n/);
    assert.match(
      text,
      /START-OFFSET +LAG +READY +LOCKED +WAITING +OLDEST-SECONDS\nmixed +0 +0 +6 +3 +1 +2 +5\d\d\.\d\n/,
    );
    assert.match(
      text,
      /\/127\.0\.0\.1 +\S+ +mixed:0\n\nmixed-0: dead letters cannot be written: the topic does not exist\n/,
    );
    const [{ totalLag, backlog }] = JSON.parse(await run('group describe mixed -o json')) as [
      { totalLag: number; backlog: Record<string, number> },
    ];
    assert.deepEqual([totalLag, backlog['waitingForBackoff'], backlog['waitingForDeadLetter']], [6, 1, 1]);
    assert.match(await run('group list --type share'), /\nmixed +share +Stable\n/);
    const message = /group mixed cannot be reset while it is Stable with 1 member/;
    await failsWith(caudal, { code: 1, message }, ['group', 'reset', 'mixed', '--to', 'latest', '--execute']);
  });

  test('each kind of unusable dead-letter topic gets a warning', async () => {
    const enabled = { 'errors.deadletterqueue.group.enable': 'true' };
    await createTopic(cluster, 'dlq.good', 1, enabled);
    await createTopic(cluster, 'letters', 1, enabled);
    await createTopic(cluster, 'dlq.closed', 1);
    await createTopic(cluster, 'dlq.compacted', 1, { ...enabled, 'cleanup.policy': 'compact' });
    assert.equal(await deadLetterWarning(cluster, 'dlq.good'), undefined);
    for (const [topic, warning] of [
      ['letters', /does not begin with "dlq\."/],
      ['dlq.closed', /does not have errors.deadletterqueue.group.enable=true/],
      ['dlq.compacted', /is compacted/],
      ['dlq.a b', /INVALID_TOPIC_EXCEPTION/],
    ] as const)
      assert.match((await deadLetterWarning(cluster, topic)) ?? '', warning);
  });

  test('a release costs each record one delivery, and a reject makes a dead letter', async () => {
    await fillQueue(cluster, 'peek', { values: ['a', 'b'], deadLetters: 'copied' });
    const { code, stdout, stderr } = await caudal(
      'consume peek --share-group peek --acknowledge release'.split(' '),
    );
    assert.deepEqual([code, stdout], [0, 'a\nb\n']);
    assert.match(stderr, /peek-0, offset 0 was released and has come again/);
    assert.match(
      await run('consume peek --share-group peek --acknowledge reject -n 1 -o json'),
      /"deliveryCount":2,.*"value":"a"/,
    );
    assert.equal(await run('consume dlq.peek --from start --max 1'), 'a\n');
  });

  test('Ctrl-C and a closed pipe leave the group, and finish no record that was not written', async () => {
    await fillQueue(cluster, 'ends', { values: ['a', 'b', 'c'] });
    const piped = new RunningCommand(peer.bootstrap, ['consume', 'ends', '--share-group', 'ends']);
    await once(piped.child.stdout!.destroy(), 'close');
    assert.deepEqual([await piped.end(), piped.stderr], [[0, null], '']);
    assert.deepEqual(await unfinished('ends'), { ready: 3, locked: 0, members: 0 });

    const waiting = new RunningCommand(peer.bootstrap, ['consume', 'ends', '--share-group', 'ends']);
    await waiting.untilRead('all records', (stdout) => stdout === 'a\nb\nc\n');
    waiting.child.kill('SIGINT');
    assert.deepEqual([await waiting.end(), waiting.stderr], [[0, null], '']);
    assert.deepEqual(await unfinished('ends'), { ready: 0, locked: 0, members: 0 });
  });

  test('reset --share creates a share group, whose offsets can be deleted', async () => {
    await createTopic(cluster, 'fresh', 2);
    const { code, stderr } = await caudal(
      'group reset fresh --share --to latest -t fresh:1 --execute'.split(' '),
    );
    assert.deepEqual(
      [code, stderr],
      [0, 'caudal: the other partitions of fresh will start at their first record\n'],
    );
    assert.equal(
      (await shareOffsets(cluster, 'fresh')).find(({ partition }) => partition === 1)?.startOffset,
      0,
    );
    const request = { groupId: 'fresh', topics: [{ topicName: 'fresh' }] };
    const deletion = await (await cluster.any()).request(deleteShareGroupOffsetsApi, request);
    assert.equal(deletion.errorCode, errorCode.NONE);
    assert.deepEqual(
      deletion.responses.map((topic) => topic.errorCode),
      [errorCode.NONE],
    );
    assert.deepEqual(await shareOffsets(cluster, 'fresh'), []);
  });

  test('a new group starts at the end, and --exit waits until that is stored', async () => {
    await fillQueue(cluster, 'late', { values: ['a', 'b'] });
    assert.equal(await run('consume late --share-group newcomer --exit'), '');
    assert.equal((await shareOffsets(cluster, 'newcomer'))[0]?.startOffset, 2);
  });

  test('wrong options and a group of another type get a clear error', async () => {
    await createTopic(cluster, 'plain', 1);
    await run('group reset plain --to latest -t plain --execute');
    for (const [line, code, message] of [
      ['consume plain --acknowledge reject', 2, /--acknowledge needs --share-group/],
      ['consume plain --share-group q --from start', 2, /does not work with --from/],
      ['consume plain --share-group q --read-committed', 2, /share.isolation.level/],
      ['consume plain --share-group plain', 1, /group plain is not a share group/],
      ['group reset plain --share --to latest', 1, /group plain is not a share group/],
      ['group alter q -c caudal.share.ordering=all', 1, /caudal.share.ordering.*INVALID_CONFIG/],
    ] as const)
      await failsWith(caudal, { code, message }, line.split(' '));
  });
});
