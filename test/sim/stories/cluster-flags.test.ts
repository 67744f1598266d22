/** The flags of `caudal broker` for a cluster, from the command line to the settings of the broker. */
import assert from 'node:assert/strict';
import { hostname } from 'node:os';
import { test } from 'node:test';

import { ConfigError, type LoadedConfig } from '../../../broker/config.ts';
import { loadSettings } from '../../../broker/process/settings.ts';
import { brokerCommand } from '../../../cli/commands/broker.ts';

async function settingsOf(commandLine: string): Promise<LoadedConfig> {
  let loaded: LoadedConfig | undefined;
  const command = brokerCommand(async (given) => {
    loaded = await loadSettings(given);
  });
  await command.parseAsync(commandLine.split(' '), { from: 'user' });
  return loaded!;
}

const fails = (commandLine: string, message: RegExp): Promise<void> =>
  assert.rejects(settingsOf(commandLine), (error) => {
    assert.ok(error instanceof ConfigError);
    assert.match(error.message, message);
    return true;
  });

const peers = '--peers 127.0.0.1:9093,127.0.0.1:9193,127.0.0.1:9293';

test('a member of a cluster needs its id, its addresses and the list of peers', async () => {
  const { config, listeners, cluster, admin } = await settingsOf(
    `--data-dir /no/such/folder --node-id 2 --listener 127.0.0.1:9192 --controller 127.0.0.1:9193 ${peers} --admin 127.0.0.1:9744 --set broker.rack=b`,
  );
  const controller = { name: 'CONTROLLER', host: '127.0.0.1', port: 9193 };
  assert.equal(config.nodeId, 2);
  assert.equal(config.brokerRack, 'b');
  assert.deepEqual(admin, { host: '127.0.0.1', port: 9744 });
  assert.deepEqual(listeners, [{ name: 'PLAINTEXT', host: '127.0.0.1', port: 9192 }]);
  assert.deepEqual(cluster, {
    isBroker: true,
    isController: true,
    controllerListeners: [controller],
    advertisedControllerListeners: [controller],
    peers: [9093, 9193, 9293].map((port) => ({ host: '127.0.0.1', port })),
    controllerListener: 'CONTROLLER',
    interBrokerListener: 'PLAINTEXT',
    hostName: hostname(),
  });
});

test('--controller without --listener starts a separate controller', async () => {
  const flags = `--node-id 2 --controller 127.0.0.1:9193 ${peers}`;
  const { listeners, cluster } = await settingsOf(`${flags} --set process.roles=controller`);
  assert.deepEqual(listeners, []);
  assert.equal(cluster?.isBroker, false);
  await fails(flags, /set --listener HOST:PORT, or process\.roles=controller/);
});

test('--peers needs --controller, unless the node is a broker only', async () => {
  await fails(`--node-id 2 --listener 127.0.0.1:9192 ${peers}`, /set --controller HOST:PORT/);
  const { cluster } = await settingsOf(`--node-id 2 ${peers} --set process.roles=broker`);
  assert.equal(cluster?.isController, false);
});

test('a member of a cluster has no default for its id', () =>
  fails(`--listener 127.0.0.1:9192 --controller 127.0.0.1:9193`, /set --node-id/));

test('without these flags, a broker is single', async () => {
  const { cluster, listeners } = await settingsOf('--data-dir /no/such/folder');
  assert.equal(cluster, undefined);
  assert.equal(listeners.length, 1);
});
