/** A failback meets groups, idempotent producers, changed partition counts and the schema registry. */
import assert from 'node:assert/strict';
import type { RegistryRequest } from '../../../../broker/core/registry/api.ts';
import { createAcls, deleteAcls } from '../../../../client/admin/acls.ts';
import { fenceTopics } from '../../../../client/admin/cuts/mirror-cuts.ts';
import { foldPartitions } from '../../../../client/admin/folds.ts';
import { alterMirror } from '../../../../client/admin/mirrors.ts';
import { compareClusters } from '../../../../client/compare/compare.ts';
import { resetShareOffsets, shareOffsets } from '../../../../client/share/share-offsets.ts';
import { flagsOf, rule, withAuthorizer } from '../../../support/access-rules.ts';
import { anybody, registration, schemaOf, schemas } from '../../registry/registry-fixture.ts';
import { orders } from '../../scenario/scripted-cluster.ts';
import { withRegistry } from '../../world/sim-registry.ts';
import { commit, offsetOf, untilOffset } from '../groups/group-fixture.ts';
import { writeAs } from '../log/steps.ts';
import type { MirrorSide } from '../mirror-side.ts';
import { mirrorStory } from '../two-clusters.ts';
import {
  assertEqual,
  createMirror,
  cut,
  failback,
  failOver,
  grow,
  leave,
  untilCopied,
  write,
} from './cut-steps.ts';

mirrorStory(
  'the offsets of the standby replace the commits from before the failback',
  async ({ source: a, target: b }) => {
    await a.create(orders, 1);
    await write(a, ['kept']);
    await failOver(a, b, () => write(a, ['lost1', 'lost2', 'lost3']));
    await commit(a, 4);
    await write(b, ['new']);
    await commit(b, 3);
    await cut(a, failback);
    await untilOffset(a, 3);
  },
);

mirrorStory(
  'a producer whose batches were cut is unknown after the promotion',
  async ({ source: a, target: b }) => {
    await a.create(orders, 1);
    await writeAs(a, 7, 0);
    await failOver(a, b, () => writeAs(a, 7, 1));
    await cut(a, failback);
    await untilCopied(a, b);
    await leave(a, 'promote');
    assert.equal(
      await writeAs(a, 7, 1),
      3,
      'the retry of a removed batch is stored, and not taken for a duplicate',
    );
  },
);

mirrorStory(
  'a failback needs all local partitions in the source cluster, and adds those that it lacks',
  async ({ source: a, target: b }) => {
    await a.create(orders, 1);
    await write(a, ['kept']);
    await failOver(a, b, async () => {
      await grow(a, 2);
      await write(a, ['lost'], 1);
    });
    await assert.rejects(fenceTopics(a.cluster, failback), /2 partitions here, and 1 in the source cluster/);
    await grow(b, 3);
    for (const partition of [1, 2]) await write(b, ['new'], partition);
    assert.deepEqual(await cut(a, failback), ['lost']);
    await assertEqual(a, b);
  },
);

mirrorStory(
  'a topic whose partitions are being reduced does not fail back',
  async ({ source: a, target: b }) => {
    await a.create(orders, 1);
    await grow(a, 2);
    await write(a, ['unread'], 1);
    await commit(a, 0);
    await failOver(a, b, () => foldPartitions(a.cluster, { name: orders, count: 1 }));
    await assert.rejects(fenceTopics(a.cluster, failback), /are being reduced/);
  },
);

mirrorStory(
  'the registry forgets a schema that is cut, and does not give its id to another one',
  async ({ source: a, target: b }) => {
    const ask = async (side: MirrorSide, request: RegistryRequest) =>
      (await side.broker(1).registry!.handle(request, anybody)).body as { id?: number; schema?: string };
    const schemaAt = async (id: number) => (await ask(a, { operation: 'getSchema', id: String(id) })).schema;
    const untilPhase = (side: MirrorSide, phase: string): Promise<void> =>
      side.eventually(`_schemas is ${phase}`, () => side.leader(schemas)?.leader?.mirror?.phase === phase);
    const untilSame = (): Promise<void> =>
      a.eventually(
        '_schemas is copied',
        () => a.leader(schemas)?.highWatermark === b.leader(schemas)?.highWatermark,
      );
    await ask(a, registration('kept'));
    await createMirror(b, a);
    await untilSame();
    await alterMirror(b.cluster, { name: 'other', action: 'stop' });
    await untilPhase(b, 'stopped');
    assert.equal((await ask(a, registration('lost'))).id, 2);
    await createMirror(a, b);
    await cut(a, failback);
    await untilSame();
    await a.eventually('the registry forgets the schema', async () => (await schemaAt(2)) === undefined);
    await a.eventually(
      'the registry serves the other one',
      async () => (await schemaAt(1)) === schemaOf('kept'),
    );
    await a.world.sleep(2_000);
    await alterMirror(a.cluster, { name: 'other', action: 'promote' });
    await untilPhase(a, 'promoted');
    assert.ok((await ask(a, registration('next'))).id! > 2);
  },
  { source: { settings: [withRegistry] }, target: { settings: [withRegistry] } },
);

mirrorStory(
  'a share group that exists only here and has finished removed records continues at the cut',
  async ({ source: a, target: b }) => {
    await a.create(orders, 1);
    await write(a, ['kept']);
    await failOver(a, b, () => write(a, ['lost1', 'lost2', 'lost3']));
    assert.deepEqual(
      await resetShareOffsets(a.cluster, 'workers', [{ topic: orders, partition: 0, offset: 4 }]),
      [],
    );
    await write(b, ['b1', 'b2', 'b3', 'b4']);
    await cut(a, failback);
    await untilCopied(a, b);
    await a.eventually('the share group starts at the cut', async () => {
      const [progress] = await shareOffsets(a.cluster, 'workers', { withLag: true });
      return progress?.startOffset === 1;
    });
  },
);

mirrorStory(
  'a group that exists only here and has read removed records continues at the cut',
  async ({ source: a, target: b, world }) => {
    await a.create(orders, 1);
    await write(a, ['a1', 'a2']);
    await failOver(a, b, () => write(a, ['lost1', 'lost2', 'lost3']));
    await commit(a, 5, 'ahead');
    await commit(a, 1, 'behind');
    await write(b, ['b1', 'b2', 'b3', 'b4']);
    await cut(a, failback);
    await untilOffset(a, 2, 'ahead');
    assert.equal(await offsetOf(a, 'behind'), 1);
    assert.match(a.warnings.filter((line) => line.includes('beyond the end')).join(), /continues at that end/);
    await untilCopied(a, b);
    await commit(a, 6, 'ahead');
    await leave(a, 'promote');
    await world.sleep(2_000);
    assert.equal(await offsetOf(a, 'ahead'), 6, 'a commit after the cut stays');
  },
);

const secured = { settings: flagsOf({ ...withAuthorizer, 'super.users': 'User:ANONYMOUS' }) };

mirrorStory(
  'a failback copies the new ACLs of the standby, and a comparison names those that the standby has deleted',
  async ({ source: a, target: b }) => {
    const reads = (principal: string) =>
      rule('Topic', { principal, resourceName: orders, operation: 'Read' });
    const untilAcls = (side: MirrorSide, count: number): Promise<void> =>
      side.eventually(`there are ${count} ACLs`, () => side.image.acls.byId.size === count);
    await a.create(orders, 1);
    await createAcls(a.cluster, [reads('User:kept'), reads('User:revoked')]);
    await failOver(a, b, async () => {
      await untilAcls(b, 2);
      await deleteAcls(b.cluster, [reads('User:revoked')]);
      await createAcls(b.cluster, [reads('User:new')]);
    });
    await cut(a, failback);
    await untilAcls(a, 3);
    const { crc32c, compression } = a.machine(1).ports;
    const skip = ['settings', 'groups', 'users', 'quotas', 'schemas'] as const;
    const { findings } = await compareClusters(
      { OLD: b.cluster, NEW: a.cluster },
      { crc32c, compression, skip },
    );
    const named = findings.flatMap((finding) => JSON.stringify(finding).match(/User:\w+/g) ?? []);
    assert.deepEqual([...new Set(named)], ['User:revoked']);
  },
  { source: secured, target: secured },
);
