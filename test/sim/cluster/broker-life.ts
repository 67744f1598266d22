/**
 * Watches the life of brokers during a story. Meanwhile an administrator creates topics through any broker, and brokers ask for producer ids.
 *
 * - A broker is fenced only while the story lets it fail.
 * - A broker becomes active only when it has applied the last change of its registration.
 * - After CreateTopics, the broker that has answered knows the topic. No request is executed twice, and no answered one is lost.
 * - No producer id is given twice.
 */
import assert from 'node:assert/strict';
import type { MetadataImage } from '../../../broker/core/metadata/image.ts';
import { ProposalError } from '../../../broker/host/controller/controller-gate.ts';
import { brokerId } from '../../../common/base/brand.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import { contentOf } from '../metadata/images.ts';
import type { Actors } from '../scenario/scenario.ts';
import type { ScriptedCluster } from '../scenario/scripted-cluster.ts';

const ids = [1, 2, 3];
const pauseMsMax = 2_000;
const settlingMsMax = 30_000;

export class BrokerLife {
  readonly #cluster: ScriptedCluster;
  readonly #client: Actors['client'];
  /** The brokers that may be fenced now. */
  readonly #failing = new Set<number>();
  #newest: MetadataImage;
  /** By broker, the offset of the metadata that has last fenced or registered it. */
  readonly #changedAt = new Map<number, number>();
  readonly #topics: string[] = [];
  readonly #producerIds = new Set<number>();
  #isOver = false;

  constructor({ cluster, client }: Actors) {
    this.#cluster = cluster;
    this.#client = client;
    this.#newest = cluster.image;
    const { world } = cluster;
    const checkOthers = world.afterEachEvent;
    world.afterEachEvent = () => {
      checkOthers();
      this.#checkFencing();
    };
    world.watch(this.#work());
  }

  #checkFencing(): void {
    const { image, brokers } = this.#cluster;
    if (image.lastContainedOffset <= this.#newest.lastContainedOffset) return;
    for (const { id, fenced, epoch } of image.brokers.values()) {
      const before = this.#newest.brokers.get(id);
      if (before?.fenced === fenced && before.epoch === epoch) continue;
      if (fenced) {
        assert.ok(this.#failing.has(id), `broker ${id} is fenced, but healthy`);
        this.#changedAt.set(id, image.lastContainedOffset);
      } else {
        const applied = brokers.get(id)?.metadata.image().lastContainedOffset ?? Infinity;
        assert.ok(applied >= (this.#changedAt.get(id) ?? 0), `broker ${id} is active with old metadata`);
      }
    }
    this.#newest = image;
  }

  /** It does not wait for responses, because a broker that fails may never send one. */
  async #work(): Promise<void> {
    const { world } = this.#cluster;
    for (let number = 0; !this.#isOver; number++) {
      world.watch(this.create(world.prng.pick(ids), `topic-${number}`));
      const id = world.prng.pick(ids);
      // A timer of the process, because a paused or dead broker asks for nothing.
      this.#cluster.machine(id).ports.timers.after(0, () => world.watch(this.#allocateProducerIds(id)));
      await world.sleep(world.prng.below(pauseMsMax));
    }
  }

  /** Asks a broker once for a topic with a new name. Returns the name of the error code. */
  async create(id: number, name: string): Promise<string> {
    const broker = this.#cluster.brokers.get(id);
    const result = await this.#client.createTopic(id, name, 2);
    assert.notEqual(result, 'TOPIC_ALREADY_EXISTS', `${name} was created twice`);
    if (result !== 'NONE') return result;
    // The controller answers for a broker that starts.
    const isKnown = broker?.metadata.image().topics.visibleByName.has(name) ?? true;
    assert.ok(isKnown, `broker ${id} does not know the topic that it has created`);
    this.#topics.push(name);
    return result;
  }

  async #allocateProducerIds(id: number): Promise<void> {
    const brokerEpoch = this.#newest.brokers.get(brokerId(id))?.epoch ?? -1;
    const block = await this.#cluster.brokers
      .get(id)
      ?.cluster.controller.propose('allocateProducerIds', { brokerId: brokerId(id), brokerEpoch })
      .catch((error: unknown) => {
        if (!(error instanceof ProposalError)) throw error;
      });
    if (block?.errorCode !== errorCode.NONE) return;
    assert.ok(!this.#producerIds.has(block.producerIdStart), 'producer ids were given twice');
    this.#producerIds.add(block.producerIdStart);
  }

  /** Waits for a condition, and fails with "not within … ms: `what`". */
  async expect(what: string, isTrue: () => boolean, limitMs: number = settlingMsMax): Promise<void> {
    const cluster = this.#cluster;
    const endMs = cluster.nowMs + limitMs;
    await cluster.until(() => isTrue() || cluster.nowMs > endMs);
    assert.ok(cluster.nowMs <= endMs, `not within ${limitMs} ms: ${what}`);
  }

  /** The broker may be fenced during `fault`. Afterwards, it must become active and in sync. */
  async fail(id: number, fault: () => Promise<void>): Promise<void> {
    const cluster = this.#cluster;
    this.#failing.add(id);
    await fault();
    await this.expect('the broker is active again', () =>
      cluster.brokers
        .values()
        .every(({ metadata }) => metadata.image().brokers.get(brokerId(id))?.fenced === false),
    );
    await this.expect('all replicas are in sync again', () =>
      [...cluster.image.topics.visibleByName.values()].every(({ name }) => cluster.isInSync(name)),
    );
    this.#failing.delete(id);
  }

  /** The controller makes progress, and all brokers have the same metadata, with each topic that was answered. */
  async finish(): Promise<void> {
    const topics = this.#topics.length;
    const blocks = this.#producerIds.size;
    const goesOn = (): boolean => this.#topics.length > topics && this.#producerIds.size > blocks;
    await this.expect('the controller makes progress', goesOn);
    this.#isOver = true;
    const images = (): MetadataImage[] => ids.map((id) => this.#cluster.broker(id).metadata.image());
    await this.expect(
      'all brokers have the newest metadata',
      () => new Set(images().map(({ lastContainedOffset }) => lastContainedOffset)).size === 1,
    );
    const [first, ...others] = images();
    for (const other of others) assert.deepEqual(contentOf(other), contentOf(first!));
    for (const name of this.#topics)
      assert.ok(first!.topics.visibleByName.has(name), `the answered creation of ${name} is lost`);
  }
}
