/** The schema registry of a cluster whose `_schemas` is a mirrored topic. */
import assert from 'node:assert/strict';
import type { RegistryRequest, RegistryResponse } from '../../../../broker/features/registry/rules/api.ts';
import { firstRangeId } from '../../../../broker/features/registry/rules/id-ranges.ts';
import { anybody, compact, registration, schemaOf, schemas } from '../../registry/registry-fixture.ts';
import { withRegistry } from '../../world/sim-registry.ts';
import type { MirrorSide } from '../mirror-side.ts';
import { mirrorStory } from '../two-clusters.ts';
import { createMirror, release, severalPasses, topicOf, untilMirrored, untilProblem } from './steps.ts';

const registry = { settings: [withRegistry] };
const bothRegistries = { source: registry, target: registry };

const ask = (side: MirrorSide, request: RegistryRequest, broker = 1): Promise<RegistryResponse> =>
  side.broker(broker).registry!.handle(request, anybody);

async function register(side: MirrorSide, name: string): Promise<number> {
  const { status, body } = await ask(side, registration(name));
  assert.equal(status, 200, JSON.stringify(body));
  return (body as { id: number }).id;
}

const untilServed = (side: MirrorSide, id: number, name: string): Promise<void> =>
  side.eventually(`the registry serves the schema ${name}`, async () => {
    const { body } = await ask(side, { operation: 'getSchema', id: String(id) });
    return (body as { schema?: string }).schema === schemaOf(name);
  });

mirrorStory(
  'the registry serves mirrored schemas, refuses changes, and gives ids of its own after the promotion',
  async (clusters) => {
    const { source, target } = clusters;
    assert.equal(await register(source, 'a'), 1);
    await createMirror(clusters);
    await untilServed(target, 1, 'a');
    assert.equal(await register(target, 'a'), 1, 'a serializer can register a known schema');
    for (const request of [registration('b'), { operation: 'deleteSubject', subject: 'a' } as const]) {
      const { status, body } = await ask(target, request);
      assert.equal(status, 422, 'the registry refuses a change of mirrored schemas');
      assert.match(JSON.stringify(body), /42205.*is read-only, because the mirror old copies/);
    }
    assert.equal(target.broker(1).registryHealth!().state, 'ok');

    await untilServed(target, await register(source, 'b'), 'b');
    await release(clusters, 'promote');
    const id = await register(target, 'c');
    await target.stop(1);
    await target.start([1]);
    await untilServed(target, id, 'c');
  },
  bothRegistries,
);

mirrorStory(
  'after a failover, the registry skips the ids that the source may have given, also if it is turned on only then',
  async (clusters) => {
    const { source, target } = clusters;
    await register(source, 'a');
    await createMirror(clusters);
    const copiedEnd = source.leader(schemas)!.highWatermark;
    await target.eventually(
      'the schema is copied',
      () => target.leader(schemas)?.highWatermark === copiedEnd,
    );
    clusters.cutLink();
    assert.equal(await register(source, 'lost'), 2);
    await release(clusters, 'stop');
    await target.stop(1);
    await target.startWith(1, [withRegistry]);
    await untilServed(target, 1, 'a');
    assert.ok(
      (await register(target, 'b')) >= firstRangeId,
      'the registry gives no id of the source to another schema',
    );
  },
  { source: registry },
);

mirrorStory(
  'a mirror takes over an empty _schemas, which nobody can delete while the registry is on',
  async (clusters) => {
    const { source, target } = clusters;
    await register(source, 'a');
    await target.create(schemas, [2, 3, 1], compact);
    await createMirror(clusters);
    await untilServed(target, 1, 'a');
    assert.ok(target.partition(schemas).leaderEpoch >= 2 ** 20);
    await untilMirrored(clusters, schemas);
    await release(clusters, 'promote');
    await untilServed(target, await register(target, 'b'), 'b');
  },
  { source: registry, target: { ...registry, brokers: 3 } },
);

mirrorStory(
  'a _schemas with schemas of its own is a conflict, and its registry goes on',
  async (clusters) => {
    const { source, target } = clusters;
    await register(source, 'a');
    await register(target, 'own');
    await createMirror(clusters);
    await untilProblem(
      clusters,
      /^topic-conflict _schemas: .* For a failback, keep it .* add it to topics.exclude/,
    );
    assert.equal(topicOf(target, schemas)!.mirror, undefined);
    assert.equal(await register(target, 'b'), 2);
  },
  bothRegistries,
);

mirrorStory(
  'a leader of a mirrored _schemas without a controller appends no probe',
  async (clusters) => {
    const { source, target } = clusters;
    await register(source, 'a');
    await createMirror(clusters);
    await untilServed(target, 1, 'a');
    await untilMirrored(clusters, schemas);
    await target.admin.move([2, 3], schemas);
    const { logEndOffset } = target.log(2, schemas);
    target.cut(2, 1);
    const answer = ask(target, { operation: 'getSchema', id: '7' }, 2);
    await severalPasses(clusters);
    assert.equal(target.log(2, schemas).logEndOffset, logEndOffset, 'only the mirror writes to _schemas');
    target.heal();
    assert.ok((await answer).status >= 404);
  },
  { source: registry, target: { ...registry, brokers: 3 } },
);

mirrorStory(
  'a registry that adopts no topic owns the mirrored _schemas after the promotion',
  async (clusters) => {
    await register(clusters.source, 'a');
    await createMirror(clusters);
    await untilServed(clusters.target, 1, 'a');
    await release(clusters, 'promote');
    await untilServed(clusters.target, await register(clusters.target, 'b'), 'b');
  },
  { source: registry, target: { settings: [withRegistry, 'caudal.registry.adopt.topic=false'] } },
);
