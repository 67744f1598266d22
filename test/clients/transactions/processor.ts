/** A program that copies records in transactions (examples/exactly-once). It is started again whenever it ends. */
import { type ChildProcess, spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { buildGo } from '../../support/programs/go.ts';
import { compileJava, kafkaJvm } from '../../support/programs/java.ts';
import { adopt, stopChild } from '../../support/process.ts';
import { pythonInterpreter } from '../../support/programs/python.ts';
import type { Tool } from '../../support/toolchain.ts';
import { root } from '../../support/repository.ts';

const programs = join(root, 'examples/exactly-once');
const restartPauseMs = 200;
const linesKept = 20;

export interface ProcessorKind {
  readonly name: string;
  readonly tools: readonly Tool[];
  /** Command and first arguments. */
  command(): Promise<readonly [string, ...string[]]>;
}

export const processorKinds: readonly ProcessorKind[] = [
  {
    name: 'java',
    tools: ['java'],
    command: async () => {
      const classPath = await compileJava('processor', [join(programs, 'Processor.java')]);
      return ['java', ...kafkaJvm(128), '-cp', classPath, 'Processor'];
    },
  },
  {
    name: 'librdkafka',
    tools: ['python'],
    command: async () => [await pythonInterpreter(), join(programs, 'processor.py')],
  },
  {
    name: 'franz-go',
    tools: ['go'],
    command: async () => [join(await buildGo('go-processor', join(programs, 'franz-go')), 'exactly-once')],
  },
  {
    name: 'kafkajs',
    tools: [],
    command: async () => [process.execPath, join(programs, 'kafkajs-processor.ts')],
  },
  {
    name: '@platformatic/kafka',
    tools: [],
    command: async () => [process.execPath, join(programs, 'platformatic-processor.ts')],
  },
];

export class Processor {
  readonly #command: readonly [string, ...string[]];
  #child: ChildProcess | undefined;
  #isStopped = false;
  /** Number of records in transactions that the program knows to be committed. */
  processed = 0;
  /** The last lines of stderr. */
  readonly errors: string[] = [];

  private constructor(command: readonly [string, ...string[]]) {
    this.#command = command;
  }

  static async start(kind: ProcessorKind, args: readonly string[]): Promise<Processor> {
    const processor = new Processor([...(await kind.command()), ...args] as never);
    processor.#launch();
    return processor;
  }

  #launch(): void {
    if (this.#isStopped) return;
    const [command, ...args] = this.#command;
    const child = adopt(spawn(command, args, { stdio: ['ignore', 'pipe', 'pipe'] }));
    this.#child = child;
    createInterface({ input: child.stdout! }).on('line', (line) => (this.processed += Number(line)));
    createInterface({ input: child.stderr! }).on('line', (line) => {
      this.errors.push(line);
      if (this.errors.length > linesKept) this.errors.shift();
    });
    child.once('exit', () => setTimeout(() => this.#launch(), restartPauseMs));
  }

  /** Kills the program. It is started again, with the same transactional id. */
  kill(): void {
    this.#child?.kill('SIGKILL');
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    if (this.#child !== undefined) await stopChild(this.#child, 'SIGKILL');
  }
}
