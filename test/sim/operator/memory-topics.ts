/**
 * Brokers in memory, as the Topic controller sees them: topics with ids, owners and canonical configurations. A topic whose name
 * exists already or collides is rejected. The controller uses `TopicAdmin` and `BrokerChanges`; tests use `make`, `drop`, `set` and
 * `write` to act as other programs. `intercept` may throw before or after the effect of a call.
 */
import { collisionKey } from '../../../broker/core/metadata/topic-name.ts';
import {
  type BrokerChanges,
  BrokerRefusal,
  BrokersUnavailableError,
  type ChangeListener,
} from '../../../operator/runtime/brokers.ts';
import type { ObjectKey } from '../../../operator/runtime/kubernetes.ts';
import type {
  ConfigurationChange,
  FoldChange,
  FoldForecast,
  Observation,
  ObservedDeletion,
  ObservedPartition,
  TopicAdmin,
  TopicToCreate,
} from '../../../operator/topic/admin.ts';

export interface MemoryTopic {
  readonly topicId: string;
  owner: string;
  partitions: ObservedPartition[];
  readonly overrides: Map<string, string>;
}

export type TopicCallName =
  | 'observe'
  | 'observeAll'
  | 'create'
  | 'grow'
  | 'fold'
  | 'forecast'
  | 'configure'
  | 'own'
  | 'delete'
  | 'undelete'
  | 'groupsOn';

export interface TopicCall {
  readonly call: TopicCallName;
  readonly what: string;
}

const partitionAt = (partition: number, replicas: readonly number[] = [1]): ObservedPartition => ({
  partition,
  leader: 1,
  replicas,
  inSync: replicas,
  startOffset: 0,
  endOffset: 0,
  sizeBytes: 0,
});

const partitionsOf = (count: number, replicas = 1): ObservedPartition[] => {
  const brokers = Array.from({ length: replicas }, (_, index) => index + 1);
  return Array.from({ length: count }, (_, index) => partitionAt(index, brokers));
};

export class MemoryTopics implements TopicAdmin, BrokerChanges {
  readonly topics: Map<string, MemoryTopic> = new Map();
  readonly calls: TopicCall[] = [];
  /** Consumer groups by topic. */
  readonly users: Map<string, string[]> = new Map();
  intercept: ((call: TopicCall, when: 'before' | 'after') => void) | undefined;
  reachable: boolean = true;
  brokers: number = 1;
  /** `caudal.topic.undelete.ms`. Each deletion happens one millisecond after the last one. */
  undeleteMs: number = 0;
  /** The deleted topics that are kept, the newest first. */
  readonly deleted: (ObservedDeletion & { readonly name: string; readonly topic: MemoryTopic })[] = [];
  readonly #listeners = new Set<ChangeListener>();
  readonly #cluster: ObjectKey;
  #ids = 0;
  #deletions = 0;

  constructor(cluster: ObjectKey) {
    this.#cluster = cluster;
  }

  // Interface for the controller.

  names(): Promise<readonly string[]> {
    return this.#call({ call: 'observeAll', what: 'names' }, () => [...this.topics.keys()]);
  }

  observe(_cluster: ObjectKey, name: string): Promise<Observation> {
    return this.#call({ call: 'observe', what: name }, () => this.#observation(name));
  }

  observeAll(_cluster: ObjectKey, names: readonly string[]): Promise<ReadonlyMap<string, Observation>> {
    return this.#call(
      { call: 'observeAll', what: String(names.length) },
      () => new Map(names.map((name) => [name, this.#observation(name)])),
    );
  }

  create(_cluster: ObjectKey, topic: TopicToCreate): Promise<void> {
    return this.#call({ call: 'create', what: topic.name }, () => {
      if (this.topics.has(topic.name)) throw new BrokerRefusal('TOPIC_ALREADY_EXISTS', '');
      for (const name of this.topics.keys()) {
        if (collisionKey(name) === collisionKey(topic.name)) {
          throw new BrokerRefusal(
            'INVALID_TOPIC_EXCEPTION',
            `Topic '${topic.name}' collides with existing topic: ${name}`,
          );
        }
      }
      const overrides = canonical(topic.config);
      this.topics.set(topic.name, {
        topicId: this.#newId(),
        owner: topic.owner,
        partitions: partitionsOf(topic.partitions, topic.replicas),
        overrides,
      });
      this.#changed(topic.name);
    });
  }

  grow(_cluster: ObjectKey, name: string, count: number): Promise<void> {
    return this.#call({ call: 'grow', what: `${name} to ${count}` }, () => {
      const topic = this.#existing(name);
      if (count <= topic.partitions.length) throw new BrokerRefusal('INVALID_PARTITIONS', '');
      topic.partitions = [...topic.partitions, ...partitionsOf(count).slice(topic.partitions.length)];
      this.#changed(name);
    });
  }

  /** The fold ends at once. */
  fold(_cluster: ObjectKey, name: string, { count }: FoldChange): Promise<void> {
    return this.#call({ call: 'fold', what: `${name} to ${count}` }, () => {
      const topic = this.#existing(name);
      topic.partitions = topic.partitions.slice(0, count);
      this.#changed(name);
    });
  }

  forecast(_cluster: ObjectKey, name: string): Promise<FoldForecast> {
    const forecast = { nowMs: 0, closed: [], goneAtMs: 0, effects: [], groups: [] };
    return this.#call({ call: 'forecast', what: name }, () => forecast);
  }

  configure(_cluster: ObjectKey, name: string, { set, unset }: ConfigurationChange): Promise<void> {
    const what = [
      ...[...set].map(([key, value]) => `${key}=${value}`),
      ...unset.map((key) => `-${key}`),
    ].join(' ');
    return this.#call({ call: 'configure', what: `${name} ${what}` }, () => {
      const topic = this.#existing(name);
      for (const [key, value] of canonical(set)) topic.overrides.set(key, value);
      for (const key of unset) topic.overrides.delete(key);
      this.#changed(name);
    });
  }

  own(_cluster: ObjectKey, name: string, owner: string): Promise<void> {
    return this.#call({ call: 'own', what: `${name} ${owner}` }, () => {
      this.#existing(name).owner = owner;
      this.#changed(name);
    });
  }

  delete(_cluster: ObjectKey, topicId: string): Promise<void> {
    return this.#call({ call: 'delete', what: topicId }, () => {
      for (const [name, topic] of this.topics) if (topic.topicId === topicId) this.drop(name);
    });
  }

  undelete(_cluster: ObjectKey, topicId: string, name: string): Promise<void> {
    return this.#call({ call: 'undelete', what: topicId }, () => {
      const at = this.deleted.findIndex((one) => one.topicId === topicId);
      if (at < 0) throw new BrokerRefusal('UNKNOWN_TOPIC_ID', '');
      if (this.topics.has(name)) throw new BrokerRefusal('TOPIC_ALREADY_EXISTS', '');
      this.topics.set(name, this.deleted.splice(at, 1)[0]!.topic);
      this.#changed(name);
    });
  }

  groupsOn(_cluster: ObjectKey, name: string): Promise<readonly string[]> {
    return this.#call({ call: 'groupsOn', what: name }, () => this.users.get(name) ?? []);
  }

  subscribe(_subject: 'topics' | 'groups', listener: ChangeListener, signal: AbortSignal): void {
    this.#listeners.add(listener);
    signal.addEventListener('abort', () => this.#listeners.delete(listener));
  }

  // Interface for tests, to act as other programs.

  /** Creates a topic as another program would. */
  make(
    name: string,
    { owner = '', partitions = 1 }: { owner?: string; partitions?: number } = {},
  ): MemoryTopic {
    const topic = {
      topicId: this.#newId(),
      owner,
      partitions: partitionsOf(partitions),
      overrides: new Map<string, string>(),
    };
    this.topics.set(name, topic);
    this.#changed(name);
    return topic;
  }

  drop(name: string): void {
    const topic = this.topics.get(name);
    if (topic !== undefined && this.undeleteMs > 0) {
      const deletedAtMs = this.#deletions++;
      const expiresAtMs = deletedAtMs + this.undeleteMs;
      this.deleted.unshift({
        name,
        topic,
        topicId: topic.topicId,
        partitions: topic.partitions,
        deletedAtMs,
        expiresAtMs,
      });
    }
    this.topics.delete(name);
    this.users.delete(name);
    this.#changed(name);
  }

  set(name: string, key: string, value: string): void {
    this.#existing(name).overrides.set(key, value);
    this.#changed(name);
  }

  /** Appends records to partition 0. The change feed does not report this. */
  write(name: string, records: number, bytes: number): void {
    const topic = this.#existing(name);
    topic.partitions = topic.partitions.map((one) =>
      one.partition === 0
        ? { ...one, endOffset: one.endOffset + records, sizeBytes: one.sizeBytes + bytes }
        : one,
    );
  }

  /** Reports that anything may have changed, as after a restart of the broker. */
  reset(): void {
    for (const listener of this.#listeners) listener(this.#cluster, undefined);
  }

  /** Calls that change something. */
  get changes(): readonly TopicCall[] {
    return this.calls.filter(({ call }) => !['observe', 'observeAll', 'groupsOn', 'forecast'].includes(call));
  }

  #observation(name: string): Observation {
    const topic = this.topics.get(name);
    const copied = topic === undefined ? undefined : { ...topic, overrides: new Map(topic.overrides) };
    const kept = this.deleted.filter((one) => one.name === name);
    const deleted = kept.length > 0 && { deleted: { topics: kept, keepsDeletions: this.undeleteMs > 0 } };
    return { brokers: this.brokers, topic: copied, ...deleted };
  }

  #existing(name: string): MemoryTopic {
    const topic = this.topics.get(name);
    if (topic === undefined) throw new BrokerRefusal('UNKNOWN_TOPIC_OR_PARTITION', '');
    return topic;
  }

  async #call<R>(call: TopicCall, effect: () => R): Promise<R> {
    this.calls.push(call);
    // A response never arrives synchronously.
    await Promise.resolve();
    if (!this.reachable) throw new BrokersUnavailableError('nobody listens');
    this.intercept?.(call, 'before');
    const result = effect();
    this.intercept?.(call, 'after');
    return result;
  }

  #changed(name: string): void {
    for (const listener of this.#listeners) listener(this.#cluster, [name]);
  }

  #newId(): string {
    return `id-${++this.#ids}`;
  }
}

/** Values as brokers store them: numbers have no plus sign and no leading zeros. The value `forbidden` is rejected. */
function canonical(config: ReadonlyMap<string, string>): Map<string, string> {
  const kept = new Map<string, string>();
  for (const [key, value] of config) {
    if (value === 'forbidden')
      throw new BrokerRefusal('INVALID_CONFIG', `Invalid value ${value} for configuration ${key}`);
    kept.set(key, /^\+?\d+$/.test(value) ? String(BigInt(value.replace('+', ''))) : value);
  }
  return kept;
}
