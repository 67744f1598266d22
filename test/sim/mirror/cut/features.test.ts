/** A failback meets groups, idempotent producers, changed partition counts and the schema registry. */
import assert from 'node:assert/strict';
import type { RegistryRequest } from '../../../../broker/features/registry/rules/api.ts';
import { alterMirror } from '../../../../client/admin/mirrors.ts';
import { resetShareOffsets, shareOffsets } from '../../../../client/share/share-offsets.ts';
import { ClusterClient } from '../../../support/wire/cluster-client.ts';
import { fixedRecord } from '../../../support/wire/fixed-records.ts';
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
  'a cut within a batch names all records of that batch as removed',
  async ({ source: a, target: b, world }) => {
    await a.create(orders, 1, { 'segment.ms': '1000', 'min.cleanable.dirty.ratio': '0' });
    await write(a, ['first']);
    const timestamp = Math.floor(a.machine(1).clock.wall());
    const batch = [fixedRecord('e', 'equal', { timestamp }), fixedRecord('k', 'k-old', { timestamp })];
    await new ClusterClient(a.cluster).append(orders, batch);
    await failOver(a, b, () => write(a, ['lost']));
    await b.admin.set('topic', 'cleanup.policy', 'compact');
    for (const value of ['k-new', 'x', 'y']) {
      await write(b, [value]);
      await world.sleep(3_000);
    }
    assert.deepEqual(await b.client.read(orders), ['first', 'equal', 'k-new', 'x', 'y']);
    assert.deepEqual(await cut(a, failback), ['equal', 'k-old', 'lost']);
    await assertEqual(a, b);
  },
  { target: { settings: ['log.cleaner.backoff.ms=1000'] } },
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
  'a failback cuts the partitions that both clusters have added, and adds those that it lacks',
  async ({ source: a, target: b }) => {
    await a.create(orders, 1);
    await write(a, ['kept']);
    await failOver(a, b, async () => {
      await grow(a, 2);
      await write(a, ['lost'], 1);
    });
    await grow(b, 3);
    for (const partition of [1, 2]) await write(b, ['new'], partition);
    assert.deepEqual(await cut(a, failback), ['lost']);
    await assertEqual(a, b);
  },
);

mirrorStory(
  'the registry forgets a schema that is cut, and does not give its id to another one',
  async ({ source: a, target: b }) => {
    const ask = async (side: MirrorSide, request: RegistryRequest) =>
      (await side.broker(1).registry!.handle(request, anybody)).body as { id?: number; schema?: string };
    const schemaAt = async (id: number) => (await ask(a, { operation: 'getSchema', id: String(id) })).schema;
    const untilPhase = (side: MirrorSide, phase: string): Promise<void> =>
      side.eventually(
        `_schemas is ${phase}`,
        () => side.leader(schemas)?.leader?.topicImage.mirror?.phase === phase,
      );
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
    assert.match(
      a.warnings.filter((line) => line.includes('beyond the end')).join(),
      /continues at that end/,
    );
    await untilCopied(a, b);
    await commit(a, 6, 'ahead');
    await leave(a, 'promote');
    await world.sleep(2_000);
    assert.equal(await offsetOf(a, 'ahead'), 6, 'a commit after the cut stays');
  },
);
