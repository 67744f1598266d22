/** Caudal, NATS JetStream and Redis streams behind one interface: a server with one log that acknowledges each record. */
import { type ChildProcess, spawn } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { join } from 'node:path';
import { cached } from '../test/support/cache.ts';
import { commandProbe, installPackage } from '../test/support/programs/debian-package.ts';
import { adopt, mustRun, removeFolder, stopChild, temporaryFolder } from '../test/support/process.ts';
import { reservePort } from '../test/support/reserved-port.ts';
import type { Durability } from './broker.ts';
import { type ProduceFigures, produceLoad, publishLoad, type RecordLoad } from './load-tools.ts';
import type { Side } from './side.ts';
import { timeStart, timeUntil } from './timed-start.ts';

export interface LogServer {
  pid(): number;
  load(load: RecordLoad): Promise<ProduceFigures>;
  /** Stops the server and starts it again. Returns the milliseconds from the start until a record is acknowledged. */
  restart(): Promise<number>;
  remove(): Promise<void>;
}

export async function caudalLog(side: Side, regime: Durability): Promise<LogServer> {
  const broker = await side.fresh();
  const topic = await broker.createTopic({ partitions: 1, regime });
  return {
    pid: () => broker.pid,
    load: (load) => produceLoad(broker.port, { ...load, topic }),
    async restart() {
      await broker.peer.stop();
      return timeStart(broker, () =>
        broker.withClient(async (client) => (await client.produceOne(topic)) === 0),
      );
    },
    remove: () => broker.peer.remove(),
  };
}

/** A request, and what its successful response contains. */
type Exchange = readonly [request: string, response: RegExp];

export interface SmallServer {
  readonly name: string;
  command(port: number, folder: string, regime: Durability): Promise<readonly [string, ...string[]]>;
  readonly createLog: Exchange;
  readonly appendOne: Exchange;
}

const natsModule = 'github.com/nats-io/nats-server/v2@v2.15.3';
const natsRequest = (subject: string, body: string): string =>
  `CONNECT {"verbose":false}\r\nSUB acks 1\r\nPUB ${subject} acks ${body.length}\r\n${body}\r\n`;

export const nats: SmallServer = {
  name: 'NATS JetStream 2.15',
  async command(port, folder, regime) {
    const programs = await cached('nats-server', natsModule, async (GOBIN) => {
      await mustRun('go', ['install', natsModule], { env: { GOBIN }, timeoutMs: 900_000 });
    });
    const file = join(folder, 'nats.conf');
    const sync = regime === 'durable' ? ', sync_interval: always' : '';
    await writeFile(file, `listen: 127.0.0.1:${port}\njetstream { store_dir: "${folder}"${sync} }\n`);
    return [join(programs, 'nats-server'), '--config', file];
  },
  createLog: [natsRequest('$JS.API.STREAM.CREATE.bench', '{"name":"bench","storage":"file"}'), /"created"/],
  appendOne: [natsRequest('bench', 'x'), /"seq":\s*[1-9]/],
};

const redisAppend: Exchange = ['XADD bench * v x\r\n', /^\$\d+/];

export const redis: SmallServer = {
  name: 'Redis 7 streams',
  async command(port, folder, regime) {
    await installPackage('redis-server', commandProbe('redis-server'));
    const address = ['--bind', '127.0.0.1', '--port', String(port)];
    const files = [
      '--dir',
      folder,
      '--save',
      '',
      '--appendonly',
      'yes',
      '--auto-aof-rewrite-percentage',
      '0',
    ];
    return ['redis-server', ...address, ...files, '--appendfsync', regime === 'durable' ? 'always' : 'no'];
  },
  // The first record creates the stream.
  createLog: redisAppend,
  appendOne: redisAppend,
};

export async function smallLog(server: SmallServer, regime: Durability): Promise<LogServer> {
  const port = await reservePort();
  const folder = await temporaryFolder('small-server');
  const [program, ...flags] = await server.command(port, folder, regime);
  let child: ChildProcess;
  const start = (exchange: Exchange): Promise<number> =>
    timeUntil(
      async () => void (child = adopt(spawn(program, flags, { stdio: 'ignore' }))),
      () => succeeds(port, exchange),
    );
  await start(server.createLog);
  return {
    pid: () => child.pid!,
    load: (load) => publishLoad(port, load, server === redis),
    async restart() {
      await stopChild(child, 'SIGTERM');
      return start(server.appendOne);
    },
    async remove() {
      await stopChild(child, 'SIGKILL');
      await removeFolder(folder);
    },
  };
}

/** NATS does not answer a message that arrives before its stream exists. */
const answerMsMax = 1_000;
/** An error of either server, such as `-LOADING` from a Redis that still reads its file. */
const errorLine = /^-/m;

function succeeds(port: number, [request, response]: Exchange): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host: '127.0.0.1', port, timeout: answerMsMax });
    socket.on('data', (bytes) => {
      const text = bytes.toString();
      if (response.test(text)) resolve(true);
      else if (!errorLine.test(text)) return;
      socket.destroy();
    });
    socket
      .on('timeout', () => socket.destroy())
      .on('error', () => undefined)
      .on('close', () => resolve(false));
    socket.write(request);
  });
}
