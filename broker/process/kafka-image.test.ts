// The variables of Kafka's container image as settings.

import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { type LoadedConfig, loadConfig } from '../config.ts';
import { replacesKafkaImage } from './image-signs.ts';
import { readKafkaImage } from './kafka-image.ts';

test('files are in /etc/kafka/secrets, listeners follow from the advertised ones, and other variables are ignored', () => {
  const { settings, clusterId, ignored } = readKafkaImage({
    CLUSTER_ID: 'the-id',
    KAFKA_ADVERTISED_LISTENERS: 'SSL://broker:9093,PLAINTEXT://[::1]:9092',
    KAFKA_SSL_KEYSTORE_FILENAME: 'broker.jks',
    KAFKA_LISTENER_NAME_SASL__SSL_SCRAM___SHA___256_SASL_JAAS_CONFIG: 'line',
    KAFKA_OPTS: '-Xmx1g -Dfile.encoding=UTF-8',
    KAFKA_PORT: 'tcp://10.0.0.1:9092',
    PATH: '/bin',
  });
  assert.deepEqual(Object.fromEntries(settings.map(({ key, text }) => [key, text])), {
    'advertised.listeners': 'SSL://broker:9093,PLAINTEXT://[::1]:9092',
    listeners: 'SSL://0.0.0.0:9093,PLAINTEXT://0.0.0.0:9092',
    'ssl.keystore.location': '/etc/kafka/secrets/broker.jks',
    'listener.name.sasl_ssl.scram-sha-256.sasl.jaas.config': 'line',
  });
  assert.deepEqual([clusterId, ignored], ['the-id', ['KAFKA_OPTS', 'KAFKA_PORT']]);
});

test('an invalid value or a missing file is reported with its variable', () => {
  const { settings: fallbacks } = readKafkaImage({ KAFKA_SSL_CLIENT_AUTH: 'always' });
  assert.throws(
    () => loadConfig({ flags: [], fallbacks, environment: {}, file: undefined }),
    /environment KAFKA_SSL_CLIENT_AUTH: Invalid value always/,
  );
  assert.throws(
    () => readKafkaImage({ KAFKA_SSL_KEY_CREDENTIALS: 'missing' }),
    /environment KAFKA_SSL_KEY_CREDENTIALS: ENOENT/,
  );
});

const loadImage = (variables: Record<string, string>): LoadedConfig =>
  loadConfig({
    flags: [],
    fallbacks: readKafkaImage(variables).settings,
    environment: {},
    file: undefined,
    hostName: 'own',
  });

test('KAFKA_CFG_ variables are settings, and the same variable without CFG overrides them', () => {
  const { config, listeners, advertisedListeners, unusedKeys } = loadImage({
    KAFKA_NUM_PARTITIONS: '3',
    KAFKA_CFG_NUM_PARTITIONS: '2',
    KAFKA_CFG_LISTENERS: 'PLAINTEXT://:19092',
    KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://:9092',
    KAFKA_CFG_MAX_REQUEST_SIZE: '5',
    KAFKA_CFG_SERVICE_HOST: '10.0.0.1',
  });
  assert.deepEqual(
    [config.numPartitions, listeners[0]?.port, advertisedListeners[0]?.host, unusedKeys],
    [3, 19_092, 'own', ['max.request.size']],
  );
});

test('one underscore also stands for the underscore and the dash in the names of listeners and mechanisms', () => {
  const { settings } = readKafkaImage({
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'SASL_HOST:SASL_SSL,SSL-IN:SSL',
    KAFKA_LISTENER_NAME_SASL_HOST_SCRAM_SHA_256_SASL_JAAS_CONFIG: 'line',
    KAFKA_LISTENER_NAME_SSL_IN_SSL_CLIENT_AUTH: 'required',
  });
  assert.deepEqual(
    settings.slice(1).map(({ key }) => key),
    ['listener.name.sasl_host.scram-sha-256.sasl.jaas.config', 'listener.name.ssl-in.ssl.client.auth'],
  );
});

for (const [variable, text, problem] of [
  ['KAFKA_AUTHORIZER_CLASSNAME', 'x', /Did you mean authorizer\.class\.name/],
  ['KAFKA_SSL_CLIENT_AUHT', 'required', /Did you mean ssl\.client\.auth/],
  ['KAFKA_CONFLUENT_AUTHORIZER_ACCESS_RULE_PROVIDERS', 'CONFLUENT', /asks for a protection/],
  ['KAFKA_LISTENER_NAME_NO_SUCH_SSL_CLIENT_AUTH', 'required', /asks for a protection/],
  ['KAFKA_CFG_LOG_RETENTION_HOUR', '1', /Did you mean log\.retention\.hours/],
  ['KAFKA_NODE_ID_COMMAND', 'hostname', /runs no commands; set the value in KAFKA_NODE_ID$/],
  ['KAFKA_CLIENT_PASSWORDS_FILE', '/no/such/file', /ENOENT/],
  ['KAFKA_CLIENT_USERS', 'ada', /no listener has SASL for clients/],
  ['KAFKA_INTER_BROKER_PASSWORD', 'secret', /no listener has SASL;/],
  ['KAFKA_TLS_CLIENT_AUTH', 'required', /no listener has TLS;/],
  ['KAFKA_TLS_OUTSIDE_CLIENT_AUTH', 'required', /no listener has the name OUTSIDE and TLS/],
  ['ALLOW_PLAINTEXT_LISTENER', 'no', /no listener has TLS or SASL/],
] as const)
  test(`${variable}=${text} stops the start of a broker with a plaintext listener`, () => {
    const map = 'PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_SSL:SASL_SSL';
    const load = (): unknown =>
      loadImage({ KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP: map, [variable]: text });
    assert.throws(load, { name: 'ConfigError', message: problem });
    assert.throws(load, { message: new RegExp(`^environment ${variable}: `) });
  });

test('variables of the JVM, of clients and of other products are ignored, also if they are similar to a setting', () => {
  const variables = {
    KAFKA_LOG4J_LOGGERS: 'kafka.authorizer.logger=INFO',
    KAFKA_SECURITY_PROTOCOL: 'SSL',
    KAFKA_SASL_USERNAME: 'ada',
    KAFKA_CONFLUENT_METRICS_REPORTER_SSL_TRUSTSTORE_LOCATION: '/store',
    KAFKA_CONFLUENT_SECURITY_EVENT_LOGGER_EXPORTER_KAFKA_TOPIC_REPLICAS: '1',
    KAFKA_NUM_PARTITION: '3',
    KAFKA_TLS_TYPE: 'PEM',
  };
  const { settings, ignored } = readKafkaImage(variables);
  assert.deepEqual([settings, ignored], [[], Object.keys(variables)]);
});

test("a SASL listener gets Bitnami's default user only in a file for Bitnami that has no users", () => {
  const listeners = 'SASL_PLAINTEXT://:9092';
  const usersOf = (variables: Record<string, string>): string[] => {
    const { scramUsers, defaultPasswords } = readKafkaImage({
      KAFKA_SASL_ENABLED_MECHANISMS: 'SCRAM-SHA-512',
      ...variables,
    });
    return [...scramUsers.map(({ name, password }) => `${name}:${password}`), ...defaultPasswords];
  };
  const bitnami = { KAFKA_CFG_LISTENERS: listeners };
  assert.deepEqual(usersOf(bitnami), ['user:bitnami', 'KAFKA_CLIENT_PASSWORDS']);
  assert.deepEqual(
    usersOf({ KAFKA_LISTENERS: listeners, KAFKA_CFG_NUM_PARTITIONS: '1', ALLOW_PLAINTEXT_LISTENER: 'yes' }),
    [],
  );
  assert.deepEqual(usersOf({ ...bitnami, KAFKA_OPTS: '-Djava.security.auth.login.config=/jaas' }), []);
  assert.deepEqual(usersOf({ ...bitnami, CAUDAL_ADD_SCRAM: 'users' }), []);
  assert.deepEqual(
    usersOf({
      ...bitnami,
      KAFKA_CLIENT_PASSWORDS: 'own',
      KAFKA_CFG_SASL_MECHANISM_INTER_BROKER_PROTOCOL: 'SCRAM-SHA-512',
    }),
    ['user:own'],
  );
  assert.throws(
    () => usersOf({ ...bitnami, KAFKA_CLIENT_USERS: 'ada,bob' }),
    /2 users need as many passwords, not 1/,
  );
});

test('mounted files are read: a server.properties with the precedence of its image, and the keystores of Bitnami', (context) => {
  const root = mkdtempSync(join(tmpdir(), 'caudal-mounts-'));
  context.after(() => rmSync(root, { recursive: true }));
  const mount = (path: string, text: string): string => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
    return join(root, path);
  };
  const variables = { KAFKA_NUM_PARTITIONS: '2', KAFKA_LISTENERS: 'SSL://:9092' };
  const read = (): Map<string, string> =>
    new Map(readKafkaImage(variables, root).settings.map(({ key, text }) => [key, text]));
  assert.equal(
    replacesKafkaImage({ KAFKA_BOOTSTRAP_SERVERS: 'kafka:9092', KAFKA_CFG_PORT: 'tcp://10.0.0.1:1' }, root),
    false,
  );
  assert.equal(read().size, 2);
  const keystore = mount('opt/bitnami/kafka/config/certs/kafka.keystore.jks', '');
  assert.deepEqual(
    [read().get('ssl.keystore.location'), read().get('ssl.client.auth')],
    [keystore, 'required'],
  );
  mount('mnt/shared/config/server.properties', 'num.partitions=1\nnode.id=5');
  assert.equal(replacesKafkaImage({}, root), true);
  assert.deepEqual([read().get('num.partitions'), read().get('node.id')], ['2', '5']);
  mount('bitnami/kafka/config/server.properties', 'num.partitions=3');
  assert.equal(read().get('num.partitions'), '3');
  const { settings } = readKafkaImage({ ...variables, KAFKA_TLS_CLIENT_AUTH: 'required' }, root);
  assert.equal(settings.findLast(({ key }) => key === 'ssl.client.auth')?.text, 'required');
});
