/**
 * Installs and runs the programs that use foreign serializers. A driver reads one request from each line of stdin, and prints one reply.
 * It makes a new registry client for each request, so no cache hides a wrong response. Bytes are in base64.
 */
import assert from 'node:assert/strict';
import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { cp, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';

import type { SchemaType } from '../../../../common/port/schema-checks.ts';
import { cached, stampOf } from '../../../support/cache.ts';
import { adopt, mustRun, stopChild } from '../../../support/process.ts';
import { buildGo } from '../../../support/programs/go.ts';
import { pythonWith } from '../../../support/programs/python.ts';

const here = import.meta.dirname;

export interface SerializerRequest {
  /** `register` calls the registry client itself. The other actions use a serializer or a deserializer. */
  readonly action: 'register' | 'write' | 'read';
  readonly url: string;
  /** USER:PASSWORD */
  readonly login?: string;
  /** The subject is TOPIC-value. */
  readonly topic: string;
  readonly type: SchemaType;
  /** For `write`, only Python uses the text. JavaScript and Go derive a schema from the value. */
  readonly schema?: string;
  readonly references?: readonly object[];
  /** A FileDescriptorSet, which stands for the generated code of Protobuf. */
  readonly descriptors?: string;
  /** The full name of the Protobuf message. */
  readonly message?: string;
  /** Selects `auto.register.schemas`, `use.latest.version`, or neither. */
  readonly mode?: 'register' | 'latest' | 'lookup';
  readonly usesHeader?: boolean;
  readonly value?: object;
  readonly bytes?: string;
  /** The value of the header `__value_schema_id`. */
  readonly header?: string;
}

export interface SerializerReply extends Pick<SerializerRequest, 'bytes' | 'header' | 'value'> {
  readonly id?: number;
  /** The error as the library gives it to its user. */
  readonly error?: string;
}

export async function goProgram(name: 'confluent' | 'franz'): Promise<string> {
  return join(await buildGo('go-serializers', join(here, 'go')), name);
}

/** The packages are installed apart from the drivers, so a change of a driver needs no new download. */
async function javascriptDriver(file: string): Promise<string[]> {
  const project = join(here, 'javascript');
  const lock = await stampOf([join(project, 'package-lock.json')]);
  const folder = await cached('javascript-serializers', lock, async (into) => {
    for (const name of await readdir(project))
      if (name.endsWith('.json')) await cp(join(project, name), join(into, name));
    const flags = ['--ignore-scripts', '--no-audit', '--no-fund'];
    await mustRun('npm', ['ci', ...flags], { cwd: into, timeoutMs: 900_000 });
  });
  return ['env', `NODE_PATH=${join(folder, 'node_modules')}`, process.execPath, join(project, file)];
}

export type DriverName = 'JavaScript' | 'Python' | 'Go' | 'kafkajs';

/** Each function installs its driver, and returns its command. */
export const driverCommands: Readonly<Record<DriverName, () => Promise<readonly string[]>>> = {
  JavaScript: () => javascriptDriver('confluent.cjs'),
  Python: async () => [
    await pythonWith('python-schemas', join(here, '../requirements.txt')),
    join(here, 'python_driver.py'),
  ],
  Go: async () => [await goProgram('confluent')],
  kafkajs: () => javascriptDriver('kafkajs.cjs'),
};

export class SerializerDriver {
  readonly name: DriverName;
  readonly #child: ChildProcessByStdio<Writable, Readable, null>;
  readonly #lines: AsyncIterator<string>;

  constructor(name: DriverName, [program, ...args]: readonly string[]) {
    this.name = name;
    this.#child = spawn(program!, args, { stdio: ['pipe', 'pipe', 'inherit'] });
    adopt(this.#child);
    this.#lines = createInterface({ input: this.#child.stdout })[Symbol.asyncIterator]();
  }

  async #reply(request: SerializerRequest): Promise<SerializerReply> {
    this.#child.stdin.write(`${JSON.stringify(request)}\n`);
    const line = await this.#lines.next();
    assert.ok(line.done !== true, `the driver for ${this.name} has ended`);
    return JSON.parse(line.value) as SerializerReply;
  }

  async succeeds(request: SerializerRequest): Promise<SerializerReply> {
    const reply = await this.#reply(request);
    assert.ok(reply.error === undefined, `${this.name}, ${request.action} ${request.topic}: ${reply.error}`);
    return reply;
  }

  async fails(request: SerializerRequest, message: RegExp): Promise<void> {
    const { error = 'no error' } = await this.#reply(request);
    assert.match(error, message, `${this.name}, ${request.action} ${request.topic}: ${error}`);
  }

  async stop(): Promise<void> {
    await stopChild(this.#child, 'SIGKILL');
  }
}
