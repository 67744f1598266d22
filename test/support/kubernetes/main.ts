/**
 * Runs a test cluster by hand. `up` keeps it in the foreground; the other commands talk to that process over a socket.
 *
 *   node test/support/kubernetes/main.ts build          installs the programs into the cache, once
 *   node test/support/kubernetes/main.ts api            runs only an API server, until interrupted
 *   node test/support/kubernetes/main.ts up [--nodes 3] [--zones a,b,c]
 *   node test/support/kubernetes/main.ts load ARCHIVE   loads an archive of `docker save` on each node
 *   node test/support/kubernetes/main.ts off N          cuts the power of node N; `--wipe` loses its disk
 *   node test/support/kubernetes/main.ts on N
 *   node test/support/kubernetes/main.ts down
 */
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { parseArgs } from 'node:util';
import { apiServer } from './api-server.ts';
import { kubernetesBinary, kubernetesPrograms } from './binaries.ts';
import { type Cluster, cluster } from './cluster.ts';
import type { ClusterNode } from './node.ts';
import { kubernetesTools } from './tools.ts';

/** Only one cluster at a time can be run by hand. */
const socketFile = join(tmpdir(), 'caudal-cluster.sock');
const say = (line: string): void => void process.stdout.write(`${line}\n`);

interface Command {
  readonly verb: string;
  readonly operand: string;
  readonly wipe: boolean;
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    nodes: { type: 'string', default: '3' },
    zones: { type: 'string', default: 'a,b,c' },
    wipe: { type: 'boolean', default: false },
  },
});
const [verb = '', operand = ''] = positionals;

if (verb === 'build') {
  for (const name of kubernetesPrograms) {
    say(await kubernetesBinary(name));
  }
} else if (verb === 'api') {
  const server = await apiServer();
  await printEnvironment(server.kubeconfig);
  await interrupted();
  await server.stop();
} else if (verb === 'up') {
  await serve(await cluster({ nodes: Number(values.nodes), zones: values.zones.split(',') }));
} else if (['load', 'off', 'on', 'down'].includes(verb)) {
  await ask({ verb, operand: verb === 'load' ? resolve(operand) : operand, wipe: values.wipe });
} else {
  say('verbs: build, api, up, load ARCHIVE, off N [--wipe], on N, down');
  process.exitCode = 2;
}

async function printEnvironment(kubeconfig: string): Promise<void> {
  say(`export KUBECONFIG=${kubeconfig} PATH=${await kubernetesTools()}:$PATH`);
}

async function interrupted(): Promise<undefined> {
  // process.ts kills all child processes on these signals. Here they are stopped one after the other.
  for (const signal of ['SIGINT', 'SIGTERM']) {
    process.removeAllListeners(signal);
  }
  await Promise.race([once(process, 'SIGINT'), once(process, 'SIGTERM')]);
  return undefined;
}

async function serve(made: Cluster): Promise<void> {
  const commandServer = createServer();
  const down = new Promise<Socket>((end) => {
    commandServer.on('connection', (socket: Socket) => {
      void answer(made, socket, end);
    });
  });
  // The socket of a process that was killed.
  rmSync(socketFile, { force: true });
  commandServer.listen(socketFile);
  await printEnvironment(made.kubeconfig);
  const asked = await Promise.race([down, interrupted()]);
  commandServer.close();
  await made.stop();
  asked?.end();
}

async function answer(made: Cluster, socket: Socket, end: (socket: Socket) => void): Promise<void> {
  try {
    const command = JSON.parse(await firstLine(socket)) as Command;
    if (command.verb === 'down') {
      end(socket);
    } else {
      await execute(made, command);
      socket.end();
    }
  } catch (error) {
    socket.end(error instanceof Error ? error.message : String(error));
  }
}

async function firstLine(socket: Socket): Promise<string> {
  for await (const line of createInterface({ input: socket })) {
    return line;
  }
  throw new Error('no command was received');
}

async function execute(made: Cluster, command: Command): Promise<void> {
  if (command.verb === 'load') {
    return made.loadImage(command.operand);
  }
  const node = nodeOf(made, command.operand);
  if (command.verb === 'off') {
    return node.powerOff({ wipe: command.wipe });
  }
  await node.powerOn();
  return made.ready(node);
}

function nodeOf(made: Cluster, number: string): ClusterNode {
  const node = made.nodes[Number(number) - 1];
  if (node === undefined) {
    throw new Error(`there is no node ${number}`);
  }
  return node;
}

/** Sends a command to the process that runs `up`. A response is an error message. */
async function ask(command: Command): Promise<void> {
  const socket = connect(socketFile);
  socket.write(`${JSON.stringify(command)}\n`);
  const errorMessage = await text(socket);
  if (errorMessage !== '') {
    say(errorMessage);
    process.exitCode = 1;
  }
}
