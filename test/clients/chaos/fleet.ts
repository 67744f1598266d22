/**
 * The clients of a chaos run. Each one is a program that keeps working through broken connections (writers/README.md). The history
 * gets the acknowledgements of writers and the records of readers. Other output is kept for the report.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { goDriver } from '../../support/programs/go.ts';
import { compileJava, kafkaJvm } from '../../support/programs/java.ts';
import { adopt, stopChild } from '../../support/process.ts';
import { pythonInterpreter } from '../../support/programs/python.ts';
import type { Tool } from '../../support/toolchain.ts';
import type { History } from '../../support/history/history.ts';
import { parseKey } from '../../support/history/record-content.ts';

const programs = join(dirname(fileURLToPath(import.meta.url)), 'writers');
const wordsKept = 20;

export interface Target {
  readonly topic: string;
  readonly partition: number;
}

export function partitionName({ topic, partition }: Target): string {
  return `${topic}-${partition}`;
}

interface Program {
  readonly command: string;
  readonly args: readonly string[];
}

export interface EnduranceClient {
  readonly name: string;
  readonly tools: readonly Tool[];
  /** True if it writes each record exactly once, whatever happens. */
  readonly idempotent: boolean;
  program(): Promise<Program>;
}

export const librdkafka: EnduranceClient = {
  name: 'librdkafka',
  tools: ['python'],
  idempotent: true,
  program: async () => ({ command: await pythonInterpreter(), args: [join(programs, 'endurance.py')] }),
};

export const javaClient: EnduranceClient = {
  name: 'java',
  tools: ['java'],
  idempotent: true,
  program: async () => {
    const classPath = await compileJava('endurance', [join(programs, 'Endurance.java')]);
    return { command: 'java', args: [...kafkaJvm(128), '-cp', classPath, 'Endurance'] };
  },
};

export const franzGo: EnduranceClient = {
  name: 'franz-go',
  tools: ['go'],
  idempotent: true,
  program: async () => ({ command: await goDriver('franz-endurance'), args: [] }),
};

export const kafkaJs: EnduranceClient = {
  name: 'kafkajs',
  tools: [],
  idempotent: false,
  program: () =>
    Promise.resolve({ command: process.execPath, args: [join(programs, 'kafkajs-endurance.ts')] }),
};

export const platformatic: EnduranceClient = {
  name: 'platformatic',
  tools: [],
  idempotent: true,
  program: () =>
    Promise.resolve({ command: process.execPath, args: [join(programs, 'platformatic-endurance.ts')] }),
};

/** A running program. */
export class Member {
  readonly name: string;
  readonly #child: ChildProcess;
  readonly #ended: Promise<void>;
  readonly #words: string[] = [];
  #sawEnd = false;
  /** Number of lines in which the client gave up: rejected records, and errors after which it cannot continue. */
  failures = 0;
  /** Number of UNKNOWN_SERVER_ERRORs that the client passed to its user. */
  unknownErrors = 0;
  acknowledged = 0;
  /** Number of acknowledged records by partition. */
  readonly acknowledgedIn: Map<string, number> = new Map();
  polled = 0;

  constructor(name: string, program: Program, onLine: (kind: string, rest: string) => boolean) {
    this.name = name;
    const child = spawn(program.command, program.args, { stdio: 'pipe' });
    this.#child = adopt(child);
    child.stdin.on('error', () => undefined);
    child.on('error', (error) => this.#keep(String(error)));
    child.stderr.on('data', (chunk: Buffer) => this.#keep(chunk.toString()));
    const lines = createInterface({ input: child.stdout });
    lines.on('line', (line) => {
      const space = line.indexOf(' ');
      const kind = space < 0 ? line : line.slice(0, space);
      if (kind === 'end') this.#sawEnd = true;
      else if (!onLine(kind, line.slice(space + 1))) this.#keep(line);
    });
    this.#ended = Promise.all([once(child, 'close'), once(lines, 'close')]).then(() => undefined);
  }

  /** Its other output, newest last. */
  get words(): string {
    return this.#words.join('\n');
  }

  get running(): boolean {
    return this.#child.exitCode === null && this.#child.signalCode === null;
  }

  /** Lets it complete the requests in flight. Throws if it does not finish in time. */
  async finish(limitMs: number): Promise<void> {
    this.#child.stdin?.end();
    const timer = setTimeout(() => this.#child.kill('SIGKILL'), limitMs);
    await this.#ended;
    clearTimeout(timer);
    if (this.#sawEnd) return;
    const how = this.#child.killed
      ? `did not finish within ${limitMs} ms`
      : `ended with ${this.#child.signalCode ?? this.#child.exitCode}, without its last line`;
    throw new Error(`${this.name} ${how}\n${this.words}`);
  }

  async kill(): Promise<void> {
    await stopChild(this.#child, 'SIGKILL');
  }

  #keep(text: string): void {
    this.#words.push(text.trimEnd());
    if (this.#words.length > wordsKept) this.#words.shift();
  }
}

export interface WriterOptions {
  readonly client: EnduranceClient;
  readonly name: string;
  readonly bootstrap: string;
  readonly baseTimestamp: number;
  readonly recordsPerSecond: number;
  readonly codec: string;
  readonly targets: readonly Target[];
  readonly history: History;
}

export async function startWriter(options: WriterOptions): Promise<Member> {
  const { client, name, targets, history } = options;
  const { command, args } = await client.program();
  const own = [options.bootstrap, name, String(options.baseTimestamp), String(options.recordsPerSecond)];
  const all = [...args, 'write', ...own, options.codec, listOf(targets)];
  const names = targets.map(partitionName);
  const member = new Member(name, { command, args: all }, (kind, rest) => {
    if (kind === '+') {
      const [sequence, offset] = rest.split(' ').map(Number) as [number, number];
      const partition = names[sequence % names.length] ?? '';
      member.acknowledged++;
      member.acknowledgedIn.set(partition, (member.acknowledgedIn.get(partition) ?? 0) + 1);
      if (rest.endsWith(' None')) history.acknowledgedSomewhere({ partition, writer: name, sequence });
      else history.acknowledged({ partition, writer: name, sequence, offset });
      return true;
    }
    if (kind === '-' || kind === '!') member.failures++;
    if (kind === '?' && /UNKNOWN -1|UNKNOWN_SERVER_ERROR/.test(rest)) member.unknownErrors++;
    return false;
  });
  return member;
}

export interface ReaderOptions {
  readonly client: EnduranceClient;
  readonly name: string;
  readonly bootstrap: string;
  readonly targets: readonly Target[];
  /** Topics whose records may be deleted before they are read. */
  readonly trimmed: ReadonlySet<string>;
  readonly history: History;
}

export async function startReader(options: ReaderOptions): Promise<Member> {
  const { client, name, targets, history, trimmed } = options;
  const { command, args } = await client.program();
  const all = [...args, 'read', options.bootstrap, listOf(targets)];
  const names = targets.map(partitionName);
  const member = new Member(name, { command, args: all }, (kind, rest) => {
    if (kind === 'r') {
      const [target = '', offset = '', key = ''] = rest.split(' ');
      const value = parseKey(key);
      const partition = names[Number(target)] ?? '';
      member.polled++;
      // Only the key is checked here. The auditor checks the whole record.
      const source = value ?? { writer: 'nobody', sequence: 0 };
      history.polled(name, { partition, offset: Number(offset), intact: value !== undefined, ...source });
      return true;
    }
    const isExpectedGap = kind === 'gap' && trimmed.has(targets[Number(rest)]?.topic ?? '');
    if (kind === '!' || (kind === 'gap' && !isExpectedGap)) member.failures++;
    return isExpectedGap;
  });
  return member;
}

function listOf(targets: readonly Target[]): string {
  return targets.map(({ topic, partition }) => `${topic}:${partition}`).join(',');
}
