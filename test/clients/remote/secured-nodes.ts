/** Three brokers with a bucket, logins and access rules. The user `node` may do everything. The password of a user is `USER-secret`. */
import type { Kafka } from 'kafkajs';
import { jaasLine } from '../../../common/peer/sasl/jaas.ts';
import { type CaudalPeer, caudalPeer } from '../../support/caudal.ts';
import type { TestBucket } from '../../support/programs/s3/s3-server.ts';
import { reservePort } from '../../support/reserved-port.ts';
import { scramArguments } from '../../support/sasl.ts';
import { foreignClient } from '../../support/foreign-client.ts';

export const mechanism = 'SCRAM-SHA-256';

const settings = {
  'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
  'sasl.enabled.mechanisms': mechanism,
  'sasl.mechanism.inter.broker.protocol': mechanism,
  'sasl.mechanism.controller.protocol': mechanism,
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:node',
  'offsets.topic.num.partitions': '2',
  'log.wal.file.bytes': '4194304',
  'caudal.remote.heartbeat.ms': '500',
};

export async function newNodes(bucket: TestBucket, more: readonly string[] = []): Promise<CaudalPeer[]> {
  const controllers = await Promise.all([1, 2, 3].map(async () => `127.0.0.1:${await reservePort()}`));
  const login = { 'sasl.jaas.config': jaasLine(mechanism, { username: 'node', password: 'node-secret' }) };
  return Promise.all(
    controllers.map((controller, at) => {
      const args = ['--node-id', String(at + 1), '--controller', controller, '--peers', controllers.join()];
      return caudalPeer({
        args: [...args, ...scramArguments('node', 'node-secret'), ...more],
        settings: { ...settings, ...login, ...bucket.settings },
      });
    }),
  );
}

export const bootstrapOf = (nodes: readonly CaudalPeer[]): string =>
  nodes.map(({ bootstrap }) => bootstrap).join();

export const clientOf = (nodes: readonly CaudalPeer[], username: string): Kafka =>
  foreignClient(bootstrapOf(nodes), {
    sasl: { mechanism: 'scram-sha-256', username, password: `${username}-secret` },
  });
