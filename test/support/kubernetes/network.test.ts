/** The network of a test cluster reaches this machine, and does not disturb the browsers of other tests. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { test } from 'node:test';
import { skipWithoutBrokerNetwork } from '../broker-network.ts';
import { mustRun, removeFolder, temporaryFolder } from '../process.ts';
import { administratorPath } from './daemon.ts';
import { ClusterNetwork } from './network.ts';

const skip = await skipWithoutBrokerNetwork();
const runOptions = { env: { PATH: administratorPath } };

test('a cluster reaches this machine, whose interface has no address', { skip }, async (t) => {
  const folder = await temporaryFolder('network');
  t.after(() => removeFolder(folder));
  const site = await ClusterNetwork.create(folder);
  t.after(() => site.remove());
  const addresses = await mustRun('ip', ['-o', 'addr', 'show', 'dev', `caudal-${site.octet}`], runOptions);
  assert.equal(addresses.stdout.toString(), '');

  const host = `10.${site.octet}.255.1`;
  const server = createServer((socket) => socket.end('answer')).listen(0, host);
  t.after(() => server.close());
  await once(server, 'listening');
  const code = `net.connect(${(server.address() as AddressInfo).port}, '${host}').pipe(process.stdout)`;
  const client = await mustRun('env', [...site.within, process.execPath, '-e', code], runOptions);
  assert.equal(client.stdout.toString(), 'answer');
});
