/** Stories about the schema registry on whole brokers. The fixture remembers each acknowledged id, and asserts that none is given twice. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type {
  RegistryCaller,
  RegistryRequest,
  RegistryResponse,
} from '../../../broker/features/registry/rules/api.ts';
import { alterTopicConfigs } from '../../../client/admin/configs.ts';
import { seedCount } from '../../support/length.ts';
import { seedOfRun } from '../../support/seed.ts';
import { TieredFixture } from '../remote/tiered-fixture.ts';
import { withRegistry } from '../world/sim-registry.ts';

export const schemas = '_schemas';
export const compact = { 'cleanup.policy': 'compact' };
export const anybody: RegistryCaller = { principal: 'User:ANONYMOUS', host: '10.0.0.9' };

/** Each name gives another schema, in the form in which the registry stores it. */
export const schemaOf = (name: string): string => JSON.stringify({ title: name, type: 'string' });

export const registration = (name: string, subject: string = name): RegistryRequest => ({
  operation: 'register',
  subject,
  body: { schemaType: 'JSON', schema: schemaOf(name) },
});

export function assertFails({ status, body }: RegistryResponse, message: RegExp): void {
  assert.ok(status >= 500, `the status is ${status}: ${JSON.stringify(body)}`);
  assert.match((body as { message: string }).message, message);
}

export class RegistryFixture extends TieredFixture {
  /** By context and id. */
  readonly #given = new Map<string, string>();

  override get leader(): number {
    return this.cluster.partition(schemas).leader;
  }

  ask(broker: number, request: RegistryRequest, caller: RegistryCaller = anybody): Promise<RegistryResponse> {
    return this.cluster.broker(broker).registry!.handle(request, caller);
  }

  /** Returns the body of a request that must succeed. */
  async succeed(broker: number, request: RegistryRequest): Promise<unknown> {
    const { status, body } = await this.ask(broker, request);
    assert.equal(status, 200, `${request.operation} on broker ${broker}: ${JSON.stringify(body)}`);
    return body;
  }

  /** Registers the schema `name` in a subject of that name. `context` is a prefix, such as `:.test:`. */
  async register(broker: number, name: string, context = ''): Promise<number> {
    const { id } = (await this.succeed(broker, registration(name, context + name))) as { id: number };
    assert.equal(this.#given.get(context + id) ?? name, name, `the id ${id} was given twice`);
    this.#given.set(context + id, name);
    return id;
  }

  lookUp(broker: number, id: number): Promise<RegistryResponse> {
    return this.ask(broker, { operation: 'getSchema', id: String(id) });
  }

  /** By default, it asks all running brokers. */
  async assertServed(
    id: number,
    name: string,
    brokers: Iterable<number> = this.cluster.brokers.keys(),
  ): Promise<void> {
    for (const broker of brokers) {
      const { body } = await this.lookUp(broker, id);
      assert.equal(
        (body as { schema?: string }).schema,
        schemaOf(name),
        `broker ${broker}: ${JSON.stringify(body)}`,
      );
    }
  }

  async assertUnknown(id: number): Promise<void> {
    for (const broker of this.cluster.brokers.keys())
      assert.equal(
        (await this.lookUp(broker, id)).status,
        404,
        `broker ${broker} does not answer 404 for ${id}`,
      );
  }

  async purgeSubject(broker: number, subject: string): Promise<void> {
    await this.succeed(broker, { operation: 'deleteSubject', subject });
    await this.succeed(broker, { operation: 'deleteSubject', subject, query: { permanent: true } });
  }

  setOnTopic(settings: Readonly<Record<string, string>>): Promise<unknown> {
    return alterTopicConfigs(this.admin.client, schemas, {
      set: new Map(Object.entries(settings)),
      remove: [],
    });
  }

  /** The state and the reason, as the readiness check shows them. */
  health(broker: number): string {
    const { state, reason } = this.cluster.broker(broker).registryHealth!();
    return `${state} ${reason}`.trim();
  }

  /** Restarts these brokers, one after the other, with or without a registry. */
  async roll(turn: 'on' | 'off', ids: readonly number[] = [1, 2, 3]): Promise<void> {
    const { cluster } = this;
    for (const id of ids) {
      await cluster.stop(id);
      await cluster.startWith(id, [turn === 'on' ? withRegistry : 'caudal.registry.listener=']);
      await cluster.untilWhole();
    }
  }
}

interface StoryOptions {
  /** The brokers start without a registry. */
  readonly isOff?: boolean;
  readonly hasBucket?: boolean;
  readonly settings?: readonly string[];
}

export function scenario(
  title: string,
  play: (fixture: RegistryFixture) => Promise<void>,
  { isOff = false, hasBucket = false, settings = [] }: StoryOptions = {},
): void {
  const first = seedOfRun(1);
  for (let seed = first; seed < first + seedCount(1); seed++)
    test(`${title} (seed ${seed})`, () => {
      const fixture = new RegistryFixture(seed);
      const { cluster } = fixture;
      for (const id of [1, 2, 3, 4, 5]) cluster.machine(id).hasBucket = hasBucket;
      cluster.settings.push(...(isOff ? [] : [withRegistry]), ...settings);
      return cluster.world.run(async () => {
        await cluster.startAll();
        await play(fixture);
      });
    });
}
