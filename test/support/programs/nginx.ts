/** A real nginx on a free port of 127.0.0.1. Debian's package is unpacked into the cache, which starts no service and needs no root. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { cached } from '../cache.ts';
import { CommandProcess } from '../command-process.ts';
import { patienceMs } from '../patience.ts';
import { removeFolder, stopChild, temporaryFolder } from '../process.ts';
import { reservePort } from '../reserved-port.ts';
import { has, unpackPackage } from './debian-package.ts';

export interface Nginx {
  readonly port: number;
  stop(): Promise<void>;
}

/** The reason to skip tests that need nginx, or false. REQUIRE_ALL_CLIENTS=1 turns the skip into a failure. */
export async function skipWithoutNginx(): Promise<string | false> {
  if (await has('dpkg-deb')) return false;
  const reason = "this machine lacks dpkg-deb to unpack Debian's nginx";
  assert.notEqual(process.env['REQUIRE_ALL_CLIENTS'], '1', reason);
  return reason;
}

/** `directives` is the content of the block `server`, without `listen`. */
export async function startNginx(directives: string): Promise<Nginx> {
  const unpacked = await cached('nginx', 'debian', (into) => unpackPackage('nginx', into));
  const folder = await temporaryFolder('nginx');
  const port = await reservePort();
  const temporaryPaths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (name) => `${name}_temp_path ${name};`,
  );
  await writeFile(
    join(folder, 'nginx.conf'),
    `daemon off; master_process off; pid nginx.pid; error_log stderr notice; events {}
    http { access_log off; ${temporaryPaths.join(' ')} server { listen 127.0.0.1:${port}; ${directives} } }`,
  );
  const child = spawn(join(unpacked, 'usr/sbin/nginx'), ['-p', folder, '-c', 'nginx.conf', '-e', 'stderr'], {
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const running = new CommandProcess(child, 'nginx', patienceMs);
  // nginx logs its limit of open files after it has opened its ports.
  await running.until(() => running.err.some((line) => line.includes('RLIMIT_NOFILE')));
  const stop = async (): Promise<void> => {
    await stopChild(child, 'SIGTERM');
    await removeFolder(folder);
  };
  return { port, stop };
}
