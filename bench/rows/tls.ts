/**
 * Rows 76 and 77: produce and fetch over TLS. Each side has one broker with a second listener for TLS, which is warmed up over that
 * listener. With TLS, Kafka cannot send from the page cache either.
 */
import { Authority, pemSettings } from '../../test/support/certificates.ts';
import { removeFolder, temporaryFolder } from '../../test/support/process.ts';
import { reservePort } from '../../test/support/reserved-port.ts';
import type { Broker } from '../broker.ts';
import type { Experiment, Measure, Size } from '../experiment.ts';
import { fetchLoad, produceLoad } from '../load-tools.ts';
import { cpuSecondsOf } from '../process-facts.ts';
import { batchOf16Kilobytes } from '../produce-experiment.ts';
import type { Side } from '../side.ts';

const partitions = 16;
const filledBytes = 400e6;
const batches = { ...batchOf16Kilobytes, partitions, depth: 8, connections: 4, tls: true };

interface TlsBroker {
  readonly broker: Broker;
  readonly port: number;
  readonly folder: string;
}

async function startTlsBroker(side: Side): Promise<TlsBroker> {
  const folder = await temporaryFolder('bench-tls');
  const authority = Authority.create(folder);
  const port = await reservePort();
  const broker = await side.fresh({
    secondListener: `127.0.0.1:${port}`,
    settings: {
      'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,PLAINTEXT2:SSL',
      ...pemSettings(authority, authority.issue('broker')),
    },
  });
  return { broker, port, folder };
}

interface Transfer {
  readonly MBPerSecond: number;
  readonly bytes: number;
  readonly clientCpu: number;
}

interface TlsExperiment {
  readonly name: string;
  readonly how: string;
  readonly key: string;
  readonly row: number;
  /** Runs before the time and the CPU are measured. */
  readonly prepare?: (port: number, topic: string, size: Size) => Promise<unknown>;
  readonly transfer: (port: number, topic: string, size: Size) => Promise<Transfer>;
}

function tlsExperiment({ name, how, key, row, prepare, transfer }: TlsExperiment): Experiment {
  const brokers = new Map<Side, TlsBroker>();
  const once = async ({ broker, port }: TlsBroker, size: Size): ReturnType<Experiment['run']> => {
    const topic = await broker.createTopic({ partitions, regime: 'page cache' });
    await prepare?.(port, topic, size);
    const cpuBefore = await cpuSecondsOf(broker.pid);
    const { MBPerSecond, bytes, clientCpu } = await transfer(port, topic, size);
    const cpuSeconds = (await cpuSecondsOf(broker.pid)) - cpuBefore;
    const figures = { [key]: MBPerSecond, [`${key}Cpu`]: cpuSeconds / (bytes / 1e9) };
    return { figures, clientCpu, cleanUp: () => broker.deleteTopic(topic) };
  };
  const measures: readonly Measure[] = [
    { key, row, unit: 'MB/s', metric: 'rate', target: { ratio: 'at least', value: 1 } },
    { key: `${key}Cpu`, row, unit: 'CPU-s/GB', metric: 'broker CPU' },
  ];
  return {
    name,
    how: `${how}; TLS 1.3 with AES-128-GCM`,
    regime: 'page cache',
    measures,
    usesSharedBrokers: false,
    keepsOwnBrokers: true,
    run: async (side, size) => {
      const started = brokers.get(side) ?? (await startTlsBroker(side));
      brokers.set(side, started);
      return once(started, size);
    },
    finish: async () => {
      for (const { broker, folder } of brokers.values()) {
        await broker.peer.remove();
        await removeFolder(folder);
      }
      brokers.clear();
    },
  };
}

export const tls: readonly Experiment[] = [
  tlsExperiment({
    name: 'produce over TLS',
    how: '16 KB batches, depth 8, 4 connections, 16 partitions, acks=1',
    key: 'tlsProduce',
    row: 76,
    transfer: async (port, topic, { seconds, bytesMax }) => {
      const figures = await produceLoad(port, { ...batches, topic, seconds, maxBytes: bytesMax });
      return {
        MBPerSecond: figures.payloadMBPerSecond,
        bytes: figures.wireBytes,
        clientCpu: figures.clientCpu,
      };
    },
  }),
  tlsExperiment({
    name: 'fetch over TLS',
    how: '16 partitions of 25 MB, up to 1 MB of each in a response of 8 MB, 1 connection',
    key: 'tlsFetch',
    row: 77,
    prepare: (port, topic, { bytesMax }) =>
      produceLoad(port, { ...batches, topic, seconds: 120, maxBytes: Math.min(filledBytes, bytesMax) }),
    transfer: (port, topic, { seconds }) =>
      fetchLoad(port, { topic, partitions, seconds, loop: true, tls: true }),
  }),
];
