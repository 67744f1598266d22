/** Three nodes form a cluster in which every listener needs SCRAM, also that of the controllers. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nodeCrc32c } from '../../../common/os/checksum.ts';
import { nodeCryptography } from '../../../common/os/cryptography.ts';
import { jaasLine } from '../../../common/peer/sasl/jaas.ts';
import { createTopics } from '../../../client/admin/admin.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { Producer } from '../../../client/producer.ts';
import { untilVoters } from '../../../client/admin/quorum-description.ts';
import { deleteScramCredential, setScramCredential } from '../../../client/admin/scram-credentials.ts';
import { caudalPeer } from '../../support/caudal.ts';
import { patienceMs } from '../../support/patience.ts';
import { reservePort } from '../../support/reserved-port.ts';
import { loginCount, passwordLogin, saslClient, scramArguments } from '../../support/sasl.ts';
import { eventually } from '../../support/brokers/peer-fixture.ts';

const mechanism = 'SCRAM-SHA-256';
const settings = {
  'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
  'sasl.enabled.mechanisms': mechanism,
  'sasl.mechanism.inter.broker.protocol': mechanism,
  'sasl.mechanism.controller.protocol': mechanism,
  'sasl.jaas.config': jaasLine(mechanism, { username: 'node', password: 'node-secret' }),
  'connections.max.reauth.ms': '4000',
};

test('nodes log in to each other, renew their sessions, and all of them close the connections of a deleted user', async (context) => {
  const controllers = (await Promise.all([1, 2, 3].map(() => reservePort()))).map(
    (port) => `127.0.0.1:${port}`,
  );
  const nodes = await Promise.all(
    controllers.map((controller, at) => {
      const args = ['--node-id', String(at + 1), '--controller', controller, '--peers', controllers.join()];
      return caudalPeer({ args: [...args, ...scramArguments('node', 'node-secret')], settings });
    }),
  );
  context.after(() => Promise.all(nodes.map((node) => node.remove())));
  await Promise.all(nodes.map((node) => node.start()));
  const clientOf = async (bootstrap: string, user: string, password = `${user}-secret`): Promise<Cluster> => {
    const client = await saslClient(bootstrap, passwordLogin(mechanism, user, password));
    context.after(() => client.close());
    return client;
  };
  const admin = await clientOf(nodes.map(({ bootstrap }) => bootstrap).join(), 'node');
  await untilVoters(admin, 3, patienceMs);
  await assert.rejects((await clientOf(controllers[0]!, 'node', 'wrong')).any(), { reason: 'insecure' });

  const configs = new Map([['min.insync.replicas', '3']]);
  await createTopics(admin, [{ name: 'copied', partitions: 3, replicationFactor: 3, configs }]);
  const codecs = { crc32c: nodeCrc32c, compression: undefined };
  const producer = await Producer.open(admin, 'copied', {
    acks: -1,
    codec: 'none',
    codecs,
    deliveryTimeoutMs: patienceMs,
  });
  const writeAndCountRenewals = async (): Promise<number[]> => {
    for (const partition of producer.partitions)
      await producer.send(partition, {
        key: null,
        value: Uint8Array.of(1),
        headers: [],
        timestamp: Date.now(),
      });
    await producer.flush();
    return Promise.all(nodes.map((node) => loginCount(node.admin, { result: 'renewed' })));
  };
  await eventually(writeAndCountRenewals, (counts) => counts.every((count) => count >= 2));

  await setScramCredential(admin, nodeCryptography, { user: 'carol', mechanism, password: 'carol-secret' });
  const carols = await Promise.all(nodes.map(({ bootstrap }) => clientOf(bootstrap, 'carol')));
  for (const carol of carols)
    await eventually(
      () => carol.any().catch(String),
      (result) => typeof result !== 'string',
    );
  const connections = await Promise.all(carols.map((carol) => carol.any()));
  await deleteScramCredential(admin, { user: 'carol', mechanism });
  await eventually(
    async () => connections.filter(({ isOpen }) => isOpen).length,
    (open) => open === 0,
  );
});
