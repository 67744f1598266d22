/**
 * Producers of a real client, all in one process. Each has a buffer of 32 MiB, and waits when that is full. By default, none compresses. Keys
 * spread the records over all partitions. With acks=all they are idempotent.
 *
 * The three programs take the arguments `bootstrap topic record-bytes acks`, and for TLS with SCRAM also `authority user password`.
 * A line `count gap` on stdin adds producers up to that count, and sets the nanoseconds between two records of each. Its answer is
 * `started`. A producer that has waited catches up with at most one second of its schedule. The end of stdin ends the program at once.
 */
import { join } from 'node:path';
import { buildOptimizedGo } from '../../test/support/programs/go.ts';
import { compileJava } from '../../test/support/programs/java.ts';
import { pythonInterpreter } from '../../test/support/programs/python.ts';
import type { FleetCluster } from '../fleet/fleet-cluster.ts';
import { LoadProcess } from '../fleet/load-process.ts';

const beside = (name: string): string => join(import.meta.dirname, name);

/** The command of each client. Its first call builds or installs the program. */
export const floodCommands = {
  'franz-go': async (): Promise<string[]> => [
    join(await buildOptimizedGo('bench-flood', beside('franz-go')), 'flood'),
  ],
  Java: async (): Promise<string[]> => {
    const classPath = await compileJava('bench-flood', [beside('Flood.java')]);
    return ['java', '-Xms2g', '-Xmx2g', '-XX:+UseSerialGC', '-cp', classPath, 'Flood'];
  },
  librdkafka: async (): Promise<string[]> => [await pythonInterpreter(), beside('flood.py')],
} as const;

/** A cluster that has written nothing still gets its overload. */
const possibleMBPerSecondMin = 1;

export const floodLogin = { user: 'flood', password: 'flood-secret' } as const;

export interface FloodKind {
  readonly client: keyof typeof floodCommands;
  readonly recordBytes: number;
  readonly acks: '0' | '1' | 'all';
  /** TLS and SCRAM. The cluster must know `floodLogin`. */
  readonly isSecure?: boolean;
  /** Only for franz-go. The values are then JSON, and the codec is lz4. */
  readonly compresses?: boolean;
}

export class Flood {
  readonly kind: FloodKind;
  readonly #load: LoadProcess;

  private constructor(kind: FloodKind, load: LoadProcess) {
    this.kind = kind;
    this.#load = load;
  }

  /** It has no producer yet. */
  static async start(
    { cluster, secure }: FleetCluster,
    kind: FloodKind & { readonly topic: string },
    owned: AsyncDisposableStack,
  ): Promise<Flood> {
    const { client, topic, recordBytes, acks, isSecure = false } = kind;
    const bootstrap = isSecure ? secure.addresses.join() : cluster.bootstrap;
    const login = isSecure ? [secure.authorityFile, floodLogin.user, floodLogin.password] : [];
    const command = [...(await floodCommands[client]()), bootstrap, topic, `${recordBytes}`, acks, ...login];
    const prefix = kind.compresses === true ? ['env', 'FLOOD_COMPRESSES=1'] : [];
    return new Flood(kind, LoadProcess.start([...prefix, ...command], owned));
  }

  /** The rate is that of all producers together. Their number cannot fall. */
  async offer(producers: number, megabytesPerSecond: number = Infinity): Promise<void> {
    const gapNs = (1000 * producers * this.kind.recordBytes) / megabytesPerSecond;
    await this.#load.ask(`${producers} ${Math.round(gapNs)}`);
  }

  moderately(): Promise<void> {
    return this.offer(2);
  }

  /** Each producer offers half of the possible rate. So more load also means more buffers and connections. */
  overload(factor: number, possibleMBPerSecond: number): Promise<void> {
    return this.offer(2 * factor, factor * Math.max(possibleMBPerSecond, possibleMBPerSecondMin));
  }

  /** Only for franz-go. It drops the records in its buffers. */
  async stop(): Promise<void> {
    await this.#load.ask('stop');
  }

  /** Only for franz-go, after `stop`. It looks for each acknowledged record in the topic. */
  async audit(): Promise<{ acknowledged: number; missing: number }> {
    return JSON.parse(await this.#load.ask('audit')) as { acknowledged: number; missing: number };
  }
}
