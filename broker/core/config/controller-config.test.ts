// Tests the settings of a cluster: the files of Kafka nodes with both roles and with one, a single broker, and the errors.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { ConfigError, type LoadedConfig, loadConfig } from '../../config.ts';

type Settings = Readonly<Record<string, string>>;

const load = (file: Settings): LoadedConfig =>
  loadConfig({ flags: [], environment: {}, file, hostName: 'this-machine' });

/** Node 2 of three Kafka nodes that are broker and controller. */
const combined: Settings = {
  'process.roles': 'broker,controller',
  'node.id': '2',
  'controller.quorum.bootstrap.servers': 'kafka-1:9093,kafka-2:9093,kafka-3:9093',
  listeners: 'PLAINTEXT://:9092,INTERNAL://10.0.0.2:9094,CONTROLLER://:9093',
  'advertised.listeners': 'PLAINTEXT://kafka-2:9092,CONTROLLER://kafka-2:9093',
  'inter.broker.listener.name': 'INTERNAL',
  'controller.listener.names': 'CONTROLLER',
  'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,INTERNAL:PLAINTEXT',
};
const peers = ['kafka-1', 'kafka-2', 'kafka-3'].map((host) => ({ host, port: 9093 }));

test('a node with both roles has listeners for clients and others for the quorum', () => {
  const { listeners, advertisedListeners, cluster } = load(combined);
  assert.deepEqual(listeners, [
    { name: 'PLAINTEXT', host: '', port: 9092 },
    { name: 'INTERNAL', host: '10.0.0.2', port: 9094 },
  ]);
  assert.deepEqual(advertisedListeners, [{ name: 'PLAINTEXT', host: 'kafka-2', port: 9092 }]);
  assert.deepEqual(cluster, {
    isBroker: true,
    isController: true,
    controllerListeners: [{ name: 'CONTROLLER', host: '', port: 9093 }],
    advertisedControllerListeners: [{ name: 'CONTROLLER', host: 'kafka-2', port: 9093 }],
    peers,
    controllerListener: 'CONTROLLER',
    interBrokerListener: 'INTERNAL',
    hostName: 'this-machine',
  });
});

const separateController: Settings = {
  'process.roles': 'controller',
  'node.id': '2',
  'controller.quorum.voters': '1@kafka-1:9093,2@kafka-2:9093,3@kafka-3:9093',
  listeners: 'CONTROLLER://:9093',
  'controller.listener.names': 'CONTROLLER',
};

test('a separate controller has no listeners for clients, and its address is that of the voter with its id', () => {
  const { listeners, cluster } = load(separateController);
  assert.deepEqual(listeners, []);
  assert.deepEqual(cluster, {
    isBroker: false,
    isController: true,
    controllerListeners: [{ name: 'CONTROLLER', host: '', port: 9093 }],
    advertisedControllerListeners: [{ name: 'CONTROLLER', host: 'kafka-2', port: 9093 }],
    peers,
    controllerListener: 'CONTROLLER',
    interBrokerListener: undefined,
    hostName: 'this-machine',
  });
});

const separateBroker: Settings = {
  'process.roles': 'broker',
  'node.id': '4',
  'controller.quorum.bootstrap.servers': 'kafka-1:9093,kafka-2:9093,kafka-3:9093',
  listeners: 'PLAINTEXT://:9092',
  'controller.listener.names': 'CONTROLLER',
};

test('a separate broker knows the controllers', () => {
  assert.deepEqual(load(separateBroker).cluster, {
    isBroker: true,
    isController: false,
    controllerListeners: [],
    advertisedControllerListeners: [],
    peers,
    controllerListener: 'CONTROLLER',
    interBrokerListener: 'PLAINTEXT',
    hostName: 'this-machine',
  });
});

test('a broker without a listener for controllers is single', () => {
  for (const settings of [
    {},
    { 'process.roles': 'broker,controller' },
    { 'controller.listener.names': 'C' },
  ]) {
    const { listeners, advertisedListeners, cluster } = load(settings);
    assert.deepEqual(listeners, [{ name: 'PLAINTEXT', host: '', port: 9092 }]);
    assert.deepEqual(advertisedListeners, []);
    assert.equal(cluster, undefined);
  }
});

const rejected: readonly (readonly [Settings, Settings, RegExp])[] = [
  [
    combined,
    { listeners: 'CONTROLLER://:9093', 'advertised.listeners': '' },
    /^listeners: at least one for clients/,
  ],
  [
    combined,
    { 'controller.listener.names': '' },
    /^controller\.quorum\.bootstrap\.servers: .*set --controller/,
  ],
  [
    combined,
    { 'inter.broker.listener.name': 'CONTROLLER' },
    /^inter\.broker\.listener\.name: .*PLAINTEXT, INTERNAL/,
  ],
  [combined, { 'process.roles': 'broker' }, /^process\.roles: the listener CONTROLLER is for a controller/],
  [combined, { 'process.roles': 'controller' }, /^process\.roles: a controller alone .*remove PLAINTEXT/],
  [
    combined,
    { 'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,INTERNAL:PLAINTEXT' },
    /no protocol for listener CONTROLLER/,
  ],
  [
    combined,
    { 'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:TLS' },
    /the protocol TLS of listener CONTROLLER/,
  ],
  [
    separateBroker,
    { 'controller.quorum.bootstrap.servers': '' },
    /^process\.roles: a broker without a controller needs/,
  ],
  [
    separateBroker,
    { 'controller.quorum.bootstrap.servers': 'a' },
    /Invalid value a .*must look like host:port/,
  ],
  [
    separateBroker,
    { 'controller.quorum.bootstrap.servers': '1@a:1' },
    /Invalid value 1@a:1 .*must look like host:port/,
  ],
  [separateBroker, { 'controller.quorum.bootstrap.servers': ':9093' }, /Invalid value :9093 .*need a host/],
  [separateBroker, { 'controller.quorum.bootstrap.servers': 'a:0' }, /Invalid value a:0 .*need a port/],
  [separateController, { listeners: 'PLAINTEXT://:9092' }, /^controller\.quorum\.voters: .*set --controller/],
  [
    separateController,
    { 'controller.quorum.voters': 'a:1' },
    /Invalid value a:1 .*must look like id@host:port/,
  ],
  [
    separateController,
    { 'controller.quorum.voters': '2@a:1,2@b:1' },
    /Invalid value 2@b:1 .*node 2 appears twice/,
  ],
  [
    separateController,
    { 'controller.quorum.voters': '1@a:1' },
    /^controller\.quorum\.voters: .*the list needs 2@host:port/,
  ],
  [
    separateBroker,
    { 'controller.quorum.bootstrap.servers': '', 'controller.quorum.voters': '4@a:1' },
    /^controller\.quorum\.voters: node 4 is a voter/,
  ],
];
for (const [settings, changes, message] of rejected) {
  test(`rejects ${JSON.stringify(changes)} with process.roles=${settings['process.roles']}`, () => {
    assert.throws(
      () => load({ ...settings, ...changes }),
      (error) => {
        assert.ok(error instanceof ConfigError);
        assert.equal(error.problems.length, 1, error.message);
        assert.match(error.problems[0]!, message);
        return true;
      },
    );
  });
}

test('a controller on all addresses is advertised with the name of its machine, unless the settings have its address', () => {
  const settings = { ...combined, 'advertised.listeners': 'PLAINTEXT://kafka-2:9092' };
  assert.equal(load(settings).cluster?.advertisedControllerListeners[0]?.host, 'this-machine');
});
