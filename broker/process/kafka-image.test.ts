// The variables of Kafka's container image as settings.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadConfig } from '../config.ts';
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
