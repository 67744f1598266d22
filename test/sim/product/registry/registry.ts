/** The schema registry in the whole product: its topic, its concurrent clients, and its checks at the end of a run. */
import { createTopics } from '../../../../client/admin/admin.ts';
import type { Prng } from '../../../../common/base/prng.ts';
import { replicaOn } from '../model/ledger.ts';
import { insist, type Scene } from '../scene.ts';
import { loseLeader } from '../setup.ts';
import { RegistryClient } from './registry-client.ts';
import { RegistryModel } from './registry-model.ts';
import { steps, subjectNames } from './registry-steps.ts';
import { bodyOf, checkedTopic, contexts, schemasTopic } from './sample-schemas.ts';

const clientCount = 12;
const stepsOfRoundMax = 4;
const pauseMsMax = 700;
/** Only the checks at the end of a run use this subject. */
const lastSubject = 'last';

/** Segments are compacted, and their tombstones expire, within the time of one fault. */
const fastCompaction = {
  'cleanup.policy': 'compact',
  'segment.ms': '1000',
  'delete.retention.ms': '1000',
  'file.delete.delay.ms': '500',
  'min.cleanable.dirty.ratio': '0.01',
};

async function createTopicsOfRegistry(scene: Scene): Promise<void> {
  const { prng, setup } = scene;
  const losesLeaders = setup.actions.includes(loseLeader);
  const schemas = {
    name: schemasTopic,
    partitions: 1,
    // A broker without a replica does not delay the removal of tombstones, so its copy can miss one.
    replicationFactor: losesLeaders ? prng.pick([1, 2, 2]) : prng.between(2, 3),
    configs: new Map(
      Object.entries({
        ...fastCompaction,
        ...(losesLeaders && { 'min.insync.replicas': '1' }),
        ...(setup.features.has('automatic elections') && { 'unclean.leader.election.enable': 'true' }),
      }),
    ),
  };
  const checked = {
    name: checkedTopic,
    partitions: 1,
    replicationFactor: 3,
    configs: new Map([['confluent.value.schema.validation', 'true']]),
  };
  for (const { error } of await createTopics(scene.admin.cluster, [schemas, checked]))
    if (error !== undefined) throw error;
  await scene.untilAgreed();
}

export class Registry {
  readonly model: RegistryModel;
  readonly #scene: Scene;
  readonly #prng: Prng;
  readonly #idle: RegistryClient[];
  #isFinishing = false;
  #lastNumber = 0;

  static async create(scene: Scene): Promise<Registry> {
    await createTopicsOfRegistry(scene);
    return new Registry(scene);
  }

  private constructor(scene: Scene) {
    this.#scene = scene;
    this.#prng = scene.prng.fork();
    this.model = new RegistryModel(scene, scene.ledger.of(scene.topicNamed(schemasTopic)!.id, 0));
    this.#idle = Array.from({ length: clientCount }, () => new RegistryClient(scene, this.model));
  }

  start(): void {
    this.#scene.world.watch(this.#playRounds());
  }

  /**
   * Stops the clients, and checks the copies that the faults have left. Then it deletes the schema with the highest id of each context, and waits until compaction has removed its record and
   * its tombstone. Only the brokers' memory and the record of the highest id then know that id.
   */
  async finish(): Promise<void> {
    const scene = this.#scene;
    const { history } = this.model;
    this.#isFinishing = true;
    await scene.until('the clients of the registry end', () => this.#idle.length === clientCount);
    await this.#checkCopies();
    const client = this.#idle[0]!;
    for (const subject of contexts.map((context) => context + lastSubject)) {
      await this.#registerNew(subject);
      await insist(scene, `delete ${subject}`, async () => {
        const isLive = this.model.contents.liveVersionsOf(subject).length > 0;
        await client.delete(subject, undefined, !isLive);
        return this.model.contents.versionsOf(subject).length === 0;
      });
    }
    const hasSubject = (): boolean =>
      scene.servers.some((server) =>
        replicaOn(server, history)?.stored.log.segments.some(({ logPath, size }) =>
          Buffer.from(server.machine.disk.readFile(logPath).subarray(0, size)).includes(`${lastSubject}"`),
        ),
      );
    await insist(scene, `see ${schemasTopic} without the records of a deleted subject`, async () => {
      // Compaction leaves the newest segment alone, so the log needs further records.
      await client.setLevel('', 'BACKWARD');
      return !hasSubject();
    });
    scene.count('expired tombstone of a schema');
  }

  /** Call it after all brokers have restarted. Their copies come from the compacted log, and must equal the model of the whole log. */
  async checkAfterRestart(): Promise<void> {
    for (const context of contexts) await this.#registerNew(context + lastSubject);
    await this.#checkCopies();
    this.model.noteFormerLeaders();
  }

  async #checkCopies(): Promise<void> {
    const scene = this.#scene;
    const client = this.#idle[0]!;
    for (const context of contexts) {
      for (const broker of scene.servers.keys()) {
        client.broker = broker + 1;
        for (const subject of [...subjectNames, lastSubject].map((name) => context + name)) {
          const reads = [
            () => client.readVersions(subject, true),
            () => client.readVersions(subject, false),
            () => client.readLevel(subject),
            ...this.model.contents.versionsOf(subject).map(
              ({ id }) =>
                () =>
                  client.readId(context, id),
            ),
          ];
          for (const read of reads) await insist(scene, `read ${subject} on broker ${client.broker}`, read);
        }
      }
    }
  }

  async #registerNew(subject: string): Promise<void> {
    const body = bodyOf({ subject, label: `own ${++this.#lastNumber}`, fieldType: 'int' });
    const client = this.#idle[0]!;
    await insist(
      this.#scene,
      'register a schema',
      async () => (await client.register(subject, body)) !== undefined,
    );
  }

  async #playRounds(): Promise<void> {
    const { world, servers } = this.#scene;
    const prng = this.#prng;
    const nextNumber = (): number => ++this.#lastNumber;
    while (!this.#isFinishing) {
      const context = prng.pick(contexts);
      const round = {
        prng,
        model: this.model,
        context,
        subject: context + prng.pick(subjectNames),
        nextNumber,
      };
      for (const client of this.#idle.splice(0, prng.between(1, stepsOfRoundMax))) {
        client.broker = prng.between(1, servers.length);
        world.watch(
          prng
            .pick(steps)(client, round)
            .then(() => this.#idle.push(client)),
        );
      }
      await world.sleep(prng.between(1, pauseMsMax));
    }
  }
}
