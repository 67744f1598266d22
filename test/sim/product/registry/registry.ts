/** The schema registry in the whole product: its topic, its concurrent clients, and its checks at the end of a run. */
import { createTopics } from '../../../../client/admin/admin.ts';
import type { Prng } from '../../../../common/base/prng.ts';
import { replicaOn } from '../model/ledger.ts';
import { alignClocks, doMostClocksAgree } from '../clocks.ts';
import { insist, type Fixture } from '../fixture.ts';
import { destructiveFaults, loseLeader } from '../setup.ts';
import { RegistryClient } from './registry-client.ts';
import { RegistryModel } from './registry-model.ts';
import { steps, subjectNames } from './registry-steps.ts';
import { bodyOf, checkedTopic, contexts, schemasTopic } from './sample-schemas.ts';

const clientCount = 12;
const stepsOfRoundMax = 4;
const pauseMsMax = 700;
/** After a tombstone has stayed for so long, the administrator corrects clocks that have no majority. */
const expiryPatienceMs = 30_000;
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

async function createTopicsOfRegistry(fixture: Fixture): Promise<void> {
  const { prng, setup } = fixture;
  const losesLeaders = setup.actions.includes(loseLeader);
  // Nobody elects a leader after such a fault, so it must not take the only replica.
  const replicasMin = setup.faults.some((name) => destructiveFaults.includes(name)) ? 2 : 1;
  const schemas = {
    name: schemasTopic,
    partitions: 1,
    // A broker without a replica does not delay the removal of tombstones, so its view can miss one.
    replicationFactor: losesLeaders ? prng.pick([replicasMin, 2, 2]) : prng.between(2, 3),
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
  for (const { error } of await createTopics(fixture.admin.cluster, [schemas, checked]))
    if (error !== undefined) throw error;
  await fixture.untilAgreed();
}

export class Registry {
  readonly model: RegistryModel;
  readonly #fixture: Fixture;
  readonly #prng: Prng;
  readonly #idle: RegistryClient[];
  #isFinishing = false;
  #lastNumber = 0;

  static async create(fixture: Fixture): Promise<Registry> {
    await createTopicsOfRegistry(fixture);
    return new Registry(fixture);
  }

  private constructor(fixture: Fixture) {
    this.#fixture = fixture;
    this.#prng = fixture.prng.fork();
    this.model = new RegistryModel(fixture, fixture.ledger.of(fixture.topicNamed(schemasTopic)!.id, 0));
    this.#idle = Array.from({ length: clientCount }, () => new RegistryClient(fixture, this.model));
  }

  start(): void {
    this.#fixture.world.watch(this.#playRounds());
  }

  /**
   * Stops the clients, and checks the views that the faults have left. Then it deletes the schema with the highest id of each context, and waits until compaction has removed its record and
   * its tombstone. Only the brokers' memory and the record of the highest id then know that id.
   */
  async finish(): Promise<void> {
    const fixture = this.#fixture;
    const { history } = this.model;
    this.#isFinishing = true;
    await fixture.until('the clients of the registry end', () => this.#idle.length === clientCount);
    await this.#checkCopies();
    const client = this.#idle[0]!;
    for (const subject of contexts.map((context) => context + lastSubject)) {
      await this.#registerNew(subject);
      await insist(fixture, `delete ${subject}`, async () => {
        const isLive = this.model.contents.liveVersionsOf(subject).length > 0;
        await client.delete(subject, undefined, !isLive);
        return this.model.contents.versionsOf(subject).length === 0;
      });
    }
    const hasSubject = (): boolean =>
      fixture.servers.some((server) =>
        replicaOn(server, history)?.stored.log.segments.some(({ logPath, size }) =>
          Buffer.from(server.machine.disk.readFile(logPath).subarray(0, size)).includes(`${lastSubject}"`),
        ),
      );
    const { timers } = fixture.world;
    const correctionAtMs = timers.nowMs + expiryPatienceMs;
    await insist(fixture, `see ${schemasTopic} without the records of a deleted subject`, async () => {
      if (timers.nowMs > correctionAtMs && !doMostClocksAgree(fixture)) alignClocks(fixture);
      // Compaction leaves the newest segment alone, so the log needs further records.
      await client.setLevel('', 'BACKWARD');
      return !hasSubject();
    });
    fixture.count('expired tombstone of a schema');
  }

  /** Call it after all brokers have restarted. Their views come from the compacted log, and must equal the model of the whole log. */
  async checkAfterRestart(): Promise<void> {
    for (const context of contexts) await this.#registerNew(context + lastSubject);
    await this.#checkCopies();
    this.model.noteFormerLeaders();
  }

  async #checkCopies(): Promise<void> {
    const fixture = this.#fixture;
    const client = this.#idle[0]!;
    for (const context of contexts) {
      for (const broker of fixture.servers.keys()) {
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
          for (const read of reads) await insist(fixture, `read ${subject} on broker ${client.broker}`, read);
        }
      }
    }
  }

  async #registerNew(subject: string): Promise<void> {
    const body = bodyOf({ subject, label: `own ${++this.#lastNumber}`, fieldType: 'int' });
    const client = this.#idle[0]!;
    await insist(
      this.#fixture,
      'register a schema',
      async () => (await client.register(subject, body)) !== undefined,
    );
  }

  async #playRounds(): Promise<void> {
    const { world, servers } = this.#fixture;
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
