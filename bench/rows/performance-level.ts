/** Row 44: a topic at both ends of `caudal.performance`, with clients that have their default settings. Kafka has no such setting. */
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { compileJava, smallJvm } from '../../test/support/programs/java.ts';
import type { Broker } from '../broker.ts';
import type { Experiment } from '../experiment.ts';
import { OwnBrokers } from '../own-brokers.ts';
import { cpuSecondsOf } from '../process-facts.ts';

const steadyRate = 1_000;
/** With so few records, clients and broker need longer to compile their code. */
const steadyFactor = 2;
const levels = [0, 100];
const source = (name: string): string => fileURLToPath(new URL(`../load/clients/${name}`, import.meta.url));

const commands = {
  kafkajs: async () => [process.execPath, '--no-warnings', source('kafkajs.ts')],
  Java: async () => {
    const classPath = await compileJava('default-clients', [source('DefaultClients.java')]);
    return ['java', ...smallJvm(), '-cp', classPath, 'DefaultClients'];
  },
};

interface ClientRun {
  readonly p99Ms: number;
  readonly megabytes: number;
  readonly cpuSeconds: number;
}

async function runClients(
  broker: Broker,
  client: keyof typeof commands,
  { level, seconds, rate }: Readonly<Record<'level' | 'seconds' | 'rate', number>>,
): Promise<ClientRun> {
  const topic = await broker.createTopic({
    partitions: 1,
    regime: 'durable',
    config: { 'caudal.performance': `${level}` },
  });
  const [program, ...words] = [
    ...(await commands[client]()),
    `127.0.0.1:${broker.port}`,
    topic,
    `${seconds}`,
    `${rate}`,
  ];
  const { stdout } = spawn(program!, words, { stdio: ['ignore', 'pipe', 'inherit'], timeout: 120_000 });
  let cpuBefore = 0;
  for await (const line of createInterface(stdout)) {
    const cpu = await cpuSecondsOf(broker.pid);
    if (line === 'warm') cpuBefore = cpu;
    else {
      await broker.deleteTopic(topic);
      return { ...(JSON.parse(line) as ClientRun), cpuSeconds: cpu - cpuBefore };
    }
  }
  throw new Error(`${client} ended without a result`);
}

const figures = [
  ['P99', 'end to end at 1,000/s, p99', 'ms'],
  ['PerCore', 'at 1,000/s, for each core of the broker', 'MB/s'],
  ['Most', 'at full speed', 'MB/s'],
  ['MostPerCore', 'at full speed, for each core of the broker', 'MB/s'],
] as const;

function levelExperiment(client: keyof typeof commands): Experiment {
  const brokers = new OwnBrokers(async (side) => ({
    broker: await side.fresh({ regime: 'durable', settings: { 'group.initial.rebalance.delay.ms': '0' } }),
    prepared: undefined,
  }));
  return {
    name: `caudal.performance, ${client}`,
    how: `${client} with default settings, producer and consumer in one process, one record of 1 KB in each send, 1 partition. The level is the topic setting \`caudal.performance\`, and 0 is its default`,
    regime: 'durable',
    usesSharedBrokers: false,
    measures: figures.flatMap(([name, what, unit]) =>
      levels.map((level) => ({
        key: `${client}${level}${name}`,
        row: 44,
        unit,
        metric: `level ${level}: ${what}`,
        oursOnly: true,
      })),
    ),
    run: async (side, { seconds, share }) => {
      const found: Record<string, number> = {};
      for (const level of side.ours ? levels : []) {
        const { broker } = await brokers.of(side, share);
        const steady = await runClients(broker, client, {
          level,
          seconds: steadyFactor * seconds,
          rate: steadyRate,
        });
        const full = await runClients(broker, client, { level, seconds, rate: 0 });
        found[`${client}${level}P99`] = steady.p99Ms;
        found[`${client}${level}PerCore`] = steady.megabytes / steady.cpuSeconds;
        found[`${client}${level}Most`] = full.megabytes / seconds;
        found[`${client}${level}MostPerCore`] = full.megabytes / full.cpuSeconds;
      }
      return { figures: found };
    },
    finish: () => brokers.remove(),
  };
}

export const performanceLevels: readonly Experiment[] = [levelExperiment('kafkajs'), levelExperiment('Java')];
