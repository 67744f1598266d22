/** Both clusters of a mirror give schema ids while they cannot talk, and after losses. No id gets two schemas. */
import assert from 'node:assert/strict';
import { deleteTopics } from '../../../../client/admin/admin.ts';
import { applyCuts, fenceTopics, planCuts } from '../../../../client/admin/cuts/mirror-cuts.ts';
import { takeRestorePoint } from '../../../../client/admin/restore-points.ts';
import { restoreTopic } from '../../../../client/admin/topic-restore.ts';
import type { RegistryRequest } from '../../../../broker/features/registry/rules/api.ts';
import { alterMirror } from '../../../../client/admin/mirrors.ts';
import { anybody, registration, schemaOf, schemas } from '../../registry/registry-fixture.ts';
import { restoring } from '../../remote/restore-fixture.ts';
import { withRegistry } from '../../world/sim-registry.ts';
import { createMirror as follow, failback } from '../cut/cut-steps.ts';
import { MirrorSide } from '../mirror-side.ts';
import { mirrorStory } from '../two-clusters.ts';
import { alter, createMirror, release, untilProblem } from './steps.ts';

const registry = { settings: [withRegistry], hasBucket: true };
const bothRegistries = { source: registry, target: registry };

const untilServed = (side: MirrorSide, id: number, name: string): Promise<void> =>
  side.eventually(`the registry serves the schema ${name}`, async () => {
    const { body } = await side
      .broker(1)
      .registry!.handle({ operation: 'getSchema', id: String(id) }, anybody);
    return (body as { schema?: string }).schema === schemaOf(name);
  });

/** Returns a function that registers a new schema, and remembers its id over both clusters. */
function registrar(): (side: MirrorSide, name: string) => Promise<number> {
  const given = new Map<number, string>();
  return async (side, name) => {
    const { status, body } = await side.broker(1).registry!.handle(registration(name), anybody);
    assert.equal(status, 200, JSON.stringify(body));
    const { id } = body as { id: number };
    assert.equal(given.get(id) ?? name, name, `the id ${id} was given twice`);
    given.set(id, name);
    return id;
  };
}

async function deleteAndRestoreTopic(side: MirrorSide): Promise<void> {
  await takeRestorePoint(side.cluster);
  await side.stop(1);
  await side.startWith(1, ['caudal.registry.listener=']);
  assert.equal((await deleteTopics(side.cluster, [schemas]))[0]!.error, undefined);
  await restoreTopic(side.cluster, { topic: schemas });
  await side.stop(1);
  await side.startWith(1, [withRegistry]);
}

async function loseAndRestore(side: MirrorSide): Promise<void> {
  side.erase(1);
  await side.startWith(1, [restoring]);
}

mirrorStory(
  'a standby gives no id that its source has given after a restore of _schemas',
  async (clusters) => {
    const { source, target } = clusters;
    const register = registrar();
    await register(source, 'a');
    await createMirror(clusters);
    await untilServed(target, 1, 'a');
    clusters.cutLink();
    await deleteAndRestoreTopic(source);
    await register(source, 'b');
    await release(clusters, 'stop');
    await register(target, 'c');
  },
  bothRegistries,
);

mirrorStory(
  'a source that goes on after a promotion gives other ids than the promoted cluster',
  async (clusters) => {
    const { source, target } = clusters;
    const register = registrar();
    await register(source, 'a');
    await createMirror(clusters);
    await untilServed(target, 1, 'a');
    await release(clusters, 'promote');
    await register(target, 'b');
    assert.equal(await register(source, 'c'), 2);
  },
  bothRegistries,
);

mirrorStory(
  'both clusters give different ids when each is restored again and again from the same schemas',
  async (clusters) => {
    const { source, target } = clusters;
    const register = registrar();
    await register(source, 'a');
    await createMirror(clusters);
    await untilServed(target, 1, 'a');
    await release(clusters, 'promote');
    await alter(clusters, { action: 'delete' });
    for (const side of [source, target]) await takeRestorePoint(side.cluster);
    for (const round of [1, 2])
      for (const [index, side] of [source, target].entries()) {
        await loseAndRestore(side);
        for (const name of ['b', 'c']) await register(side, `${name}${round}${index}`);
      }
  },
  bothRegistries,
);

for (const keptMs of [0, 3_600_000])
  mirrorStory(
    `recover replaces a _schemas that the source has created again (caudal.topic.undelete.ms=${keptMs})`,
    async (clusters) => {
      const { source, target } = clusters;
      const register = registrar();
      await register(source, 'a');
      await createMirror(clusters);
      await untilServed(target, 1, 'a');
      await deleteAndRestoreTopic(source);
      const id = await register(source, 'b');
      await untilProblem(clusters, /^topic-recreated _schemas/);
      const recovery = { name: 'old', purpose: 'recovery' } as const;
      const plan = await planCuts(target.cluster, recovery);
      await applyCuts(target.cluster, recovery, plan);
      // A client that registers now must not make the registry create a topic of its own.
      clusters.cutLink();
      const { status, body } = await target.broker(1).registry!.handle(registration('own'), anybody);
      assert.notEqual(status, 200);
      assert.match(JSON.stringify(body), /the mirror old copies/);
      clusters.restoreLink();
      await untilServed(target, id, 'b');
      await release(clusters, 'stop');
      await register(target, 'c');
    },
    { source: registry, target: { settings: [withRegistry, `caudal.topic.undelete.ms=${keptMs}`] } },
  );

async function succeed(side: MirrorSide, request: RegistryRequest): Promise<void> {
  const { status, body } = await side.broker(1).registry!.handle(request, anybody);
  assert.equal(status, 200, JSON.stringify(body));
}

mirrorStory(
  'a failback between two standbys stops if they have given one id to two schemas, until one is deleted',
  async (clusters) => {
    const { source, target, world } = clusters;
    const second = new MirrorSide(world, '10.0.3', registry);
    await second.startAll();
    const register = registrar();
    await register(source, 'a');
    await createMirror(clusters);
    await follow(second, source);
    for (const side of [target, second]) await untilServed(side, 1, 'a');
    await release(clusters, 'stop');
    await alterMirror(second.cluster, { name: failback.name, action: 'stop' });
    await second.eventually('the standby has failed over', () => {
      return second.leader(schemas)?.leader?.topicImage.mirror?.phase === 'stopped';
    });
    await alterMirror(second.cluster, { name: failback.name, action: 'delete' });
    const id = await register(target, 'b');
    await register(second, 'harmless');
    // The import stands for a standby that has the same range.
    await succeed(second, { operation: 'setMode', subject: 'c', body: { mode: 'IMPORT' } });
    const body = { schemaType: 'JSON', schema: schemaOf('c'), id };
    await succeed(second, { operation: 'register', subject: 'c', body });

    await follow(second, target);
    const order = { ...failback, topics: [schemas] };
    await assert.rejects(planCuts(second.cluster, order), {
      message: new RegExp(`Nothing was changed.*another schema.*${id} \\("c", version 1\\)\\.`),
    });
    await untilServed(second, id, 'c');
    for (const permanent of [false, true])
      await succeed(second, { operation: 'deleteSubject', subject: 'c', query: { permanent } });
    await applyCuts(second.cluster, order, await fenceTopics(second.cluster, order));
    await untilServed(second, id, 'b');
  },
  bothRegistries,
);
