/** Rows 101 to 104: the schema registry. Its requests are compared with Apicurio Registry. Only Caudal has the other figures. */
import { type CaudalOptions, caudalPeer, type CaudalPeer, startCaudal } from '../../test/support/caudal.ts';
import { startApicurio } from '../../test/support/programs/apicurio.ts';
import { batchOf, record } from '../../test/support/wire/batch.ts';
import { WireClient } from '../../test/support/wire/client.ts';
import { Broker } from '../broker.ts';
import type { Experiment, Reading, Size } from '../experiment.ts';
import { produceLoad } from '../load-tools.ts';
import { residentBytesOf } from '../process-facts.ts';
import { batchOf16Kilobytes } from '../produce-experiment.ts';
import { avroSchema, RegistryLoad } from '../registry-load.ts';
import { kafkaJvmFlags, type Side } from '../side.ts';
import { spreadOf } from '../statistics.ts';
import { timeUntil } from '../timed-start.ts';

const peer = 'Apicurio Registry 3.3.3';
const versionsPerSubject = 5;
/** The lookups ask for the versions of the first subjects, in turn. */
const knownSubjects = 40;
/** Each registry first gets each load this often, so that its code is compiled. */
const warmUpRuns = 8;

export async function registryBroker(
  options: CaudalOptions = {},
): Promise<{ broker: CaudalPeer; load: RegistryLoad }> {
  const broker = await caudalPeer({ ...options, registry: true });
  return { broker, load: new RegistryLoad(broker.registryUrl) };
}

export async function register(load: RegistryLoad, subject: string, schema: string): Promise<number> {
  const body = await load.send({ method: 'POST', path: `/subjects/${subject}/versions`, body: { schema } });
  return (JSON.parse(body) as { id: number }).id;
}

class LoadedRegistry {
  readonly #load: RegistryLoad;
  readonly #stop: () => Promise<unknown>;
  readonly #known: { readonly id: number; readonly subject: string; readonly schema: string }[] = [];
  #subjects = 0;

  constructor(load: RegistryLoad, stop: () => Promise<unknown>) {
    this.#load = load;
    this.#stop = stop;
  }

  static async start(side: Side): Promise<LoadedRegistry> {
    if (side.kind === 'kafka') {
      const apicurio = await startApicurio(kafkaJvmFlags);
      // Under this load, Apicurio can leave a request without a response.
      const load = new RegistryLoad(apicurio.url, { mayBeSilent: true });
      return new LoadedRegistry(load, () => apicurio.stop());
    }
    const { broker, load } = await registryBroker();
    await broker.start();
    return new LoadedRegistry(load, () => broker.remove());
  }

  async warmUp(size: Size): Promise<void> {
    await this.#load.send({ method: 'PUT', path: '/config', body: { compatibility: 'BACKWARD' } });
    while (this.#subjects < knownSubjects) await this.#addSubject();
    for (let run = 0; run < warmUpRuns; run++) await this.measure(size);
  }

  async #addSubject(): Promise<void> {
    const number = this.#subjects++;
    const subject = `events-${number}-value`;
    for (let version = 1; version <= versionsPerSubject; version++) {
      const schema = avroSchema(number, version);
      const id = await register(this.#load, subject, schema);
      if (number < knownSubjects) this.#known.push({ id, subject, schema });
    }
  }

  async measure({ seconds }: Size): Promise<Reading> {
    const load = this.#load;
    let turn = 0;
    const next = (): { id: number; subject: string; schema: string } =>
      this.#known[turn++ % this.#known.length]!;
    const lookUpText = ({ subject, schema } = next()): Promise<string> =>
      load.send({ method: 'POST', path: `/subjects/${subject}`, body: { schema } });
    return {
      figures: {
        registrations: versionsPerSubject * (await load.rateOf(seconds, () => this.#addSubject())),
        lookupsById: await load.rateOf(seconds, () =>
          load.send({ method: 'GET', path: `/schemas/ids/${next().id}` }),
        ),
        lookupsByText: await load.rateOf(seconds, () => lookUpText()),
      },
    };
  }

  async stop(): Promise<void> {
    this.#load.close();
    await this.#stop();
  }
}

const registries = new Map<Side, LoadedRegistry>();
const level = { unit: 'requests/s', target: { ratio: 'at least', value: 1 } } as const;

const requests: Experiment = {
  name: 'requests of a schema registry',
  peer,
  how:
    'Avro records with 10 to 14 fields, level BACKWARD, eight connections of a client in Node. A registration is a new version, five for each' +
    ' subject. The lookups ask for 200 versions in turn. Apicurio keeps its data in memory. Each' +
    ' registry first gets each load nine times',
  regime: 'page cache (Kafka), durable (Caudal)',
  usesSharedBrokers: false,
  measures: [
    { ...level, key: 'registrations', row: 101, metric: 'registrations of new versions' },
    { ...level, key: 'lookupsById', row: 102, metric: 'lookups by id' },
    { ...level, key: 'lookupsByText', row: 102, metric: 'lookups by subject and text' },
  ],
  async run(side, size) {
    let registry = registries.get(side);
    if (registry === undefined) {
      registry = await LoadedRegistry.start(side);
      registries.set(side, registry);
      await registry.warmUp(size);
    }
    return registry.measure(size);
  },
  async finish() {
    await Promise.all(Array.from(registries.values(), (registry) => registry.stop()));
    registries.clear();
  },
};

/** Writes the topic as another registry would, which is faster than so many registrations. */
async function storeVersions(broker: CaudalPeer, count: number): Promise<void> {
  const client = await WireClient.connect(broker.bootstrap);
  await client.createTopic('_schemas', { configs: { 'cleanup.policy': 'compact' } });
  for (let first = 0; first < count; first += 500) {
    const records = Array.from({ length: Math.min(500, count - first) }, (_, at) => {
      const id = first + at + 1;
      const number = Math.ceil(id / versionsPerSubject);
      const subject = `events-${number}-value`;
      const version = ((id - 1) % versionsPerSubject) + 1;
      const value = { subject, version, id, schema: avroSchema(number, version), deleted: false };
      const key = Buffer.from(JSON.stringify({ keytype: 'SCHEMA', subject, version, magic: 1 }));
      return record(JSON.stringify(value), { key });
    });
    await client.append('_schemas', batchOf(records));
  }
  await client.close();
}

async function startWith(count: number): Promise<{ ms: number; megabytes: number }> {
  const writer = await startCaudal();
  const { broker, load } = await registryBroker({ dataFolder: writer.dataFolder });
  try {
    await storeVersions(writer, count);
    await writer.stop();
    const servesLast = async (): Promise<boolean> =>
      (await load.send({ method: 'GET', path: `/schemas/ids/${count}` })).includes('Event');
    const ms = await timeUntil(() => broker.start(), servesLast);
    return { ms, megabytes: (await residentBytesOf(broker.pid!)) / 1e6 };
  } finally {
    load.close();
    await broker.remove();
    await writer.remove();
  }
}

const own = { row: 103, oursOnly: true } as const;

const start: Experiment = {
  name: 'start of a schema registry',
  peer,
  how:
    'the schemas of row 101, about 750 B each, five for each subject. The time runs from the start of the process until the last id is served.' +
    ' The memory is resident memory of the whole broker at that moment',
  regime: 'durable',
  usesSharedBrokers: false,
  pairsMax: 3,
  warmUp: false,
  measures: [
    {
      ...own,
      key: 'registryStart',
      unit: 'ms',
      metric: 'start with 100,000 versions',
      target: { ratio: 'at most', value: 1, absoluteAtMost: 3000 },
    },
    {
      ...own,
      key: 'registryMemory',
      unit: 'MB',
      metric: 'memory with 100,000 versions',
      target: { ratio: 'at most', value: 1, absoluteAtMost: 150 },
      limit:
        'Each broker keeps all versions in its heap, and 100,000 of them add about 65 MB to a process of about 100 MB. A version that resembles another one is already kept as an edit of it, and a GUID is computed only when a request needs it.',
    },
    { ...own, key: 'registryStartDouble', unit: 'ms', metric: 'start with 200,000 versions' },
    { ...own, key: 'registryMemoryDouble', unit: 'MB', metric: 'memory with 200,000 versions' },
  ],
  async run(side, { share }) {
    if (side.kind !== 'caudal') return { figures: {} };
    const usual = await startWith(Math.ceil(100_000 * share));
    const double = await startWith(Math.ceil(200_000 * share));
    return {
      figures: {
        registryStart: usual.ms,
        registryMemory: usual.megabytes,
        registryStartDouble: double.ms,
        registryMemoryDouble: double.megabytes,
      },
    };
  },
};

/** The two topics take turns this often in a run, so that both meet the same load of the machine. */
const turns = 10;

async function compareTopics(
  broker: Broker,
  load: RegistryLoad,
  { seconds, bytesMax }: Size,
): Promise<Reading> {
  const shape = { partitions: 16, regime: 'durable' } as const;
  const plain = await broker.createTopic(shape);
  const checked = await broker.createTopic({
    ...shape,
    config: { 'confluent.value.schema.validation': 'true' },
  });
  const schemaId = await register(load, `${checked}-value`, '"bytes"');
  const limits = { seconds: seconds / turns, maxBytes: bytesMax / turns };
  const batches = { ...batchOf16Kilobytes, ...limits, partitions: 16, depth: 5, connections: 4, schemaId };
  const rates: number[] = [];
  const shares: number[] = [];
  // The first half of the turns only compiles the code.
  for (let turn = -turns; turn < turns; turn++) {
    const without = await produceLoad(broker.port, { ...batches, topic: plain });
    const { recordsPerSecond } = await produceLoad(broker.port, { ...batches, topic: checked });
    if (turn < 0) continue;
    rates.push(recordsPerSecond);
    shares.push((100 * recordsPerSecond) / without.recordsPerSecond);
  }
  return {
    figures: { checkedProduce: spreadOf(rates).median, checkedProduceShare: spreadOf(shares).median },
  };
}

const validation: Experiment = {
  name: 'validation by id',
  peer,
  how:
    'batches of 150 records of 100 B without compression, 16 partitions, four connections at depth 5. A topic with the check and one without' +
    ' take ten turns in a run, after ten that do not count',
  regime: 'durable',
  usesSharedBrokers: false,
  warmUp: false,
  measures: [
    {
      key: 'checkedProduce',
      row: 104,
      oursOnly: true,
      unit: 'records/s',
      metric: 'produce with the check by id',
    },
    {
      key: 'checkedProduceShare',
      row: 104,
      oursOnly: true,
      unit: '%',
      metric: 'that rate, compared with a topic without the check',
      target: { ratio: 'at least', value: 1, absoluteAtLeast: 70 },
    },
  ],
  async run(side, size) {
    if (side.kind !== 'caudal') return { figures: {} };
    const { broker, load } = await registryBroker();
    try {
      await broker.start();
      return await compareTopics(new Broker('caudal', broker), load, size);
    } finally {
      load.close();
      await broker.remove();
    }
  },
};

export const registryRows: readonly Experiment[] = [requests, start, validation];
