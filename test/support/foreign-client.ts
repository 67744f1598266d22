/** kafkajs, as a client of another project that needs no toolchain. */
import { Kafka, type KafkaConfig, logLevel } from 'kafkajs';
import { patienceMs } from './patience.ts';

process.env['KAFKAJS_NO_PARTITIONER_WARNING'] = '1';

export const foreignClient = (bootstrap: string, security: Pick<KafkaConfig, 'ssl' | 'sasl'> = {}): Kafka =>
  new Kafka({
    ...security,
    brokers: bootstrap.split(','),
    logLevel: logLevel.NOTHING,
    connectionTimeout: patienceMs,
    authenticationTimeout: patienceMs,
    requestTimeout: patienceMs,
    retry: { initialRetryTime: 50, maxRetryTime: 1_000, retries: 100 },
  });
