/** Access rules in a cluster of three simulated nodes. Nodes and clients log in by SASL. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LogFields } from '../../../common/port/logger.ts';
import { userPrincipal } from '../../../common/base/principal.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import { createTopicsApi } from '../../../common/protocol/generated/create-topics.ts';
import { envelopeApi } from '../../../common/protocol/generated/envelope.ts';
import {
  fetchApi,
  fetchRequest,
  fetchRequestPartition,
  fetchRequestTopic,
} from '../../../common/protocol/generated/fetch.ts';
import { principalBytes } from '../../../broker/server/cluster/principal-bytes.ts';
import { createAcls, deleteAcls, describeAcls } from '../../../client/admin/acls.ts';
import { ClusterOfThree, memberSettings } from '../world/cluster-of-three.ts';
import { startBroker } from '../world/sim-broker.ts';
import { askBroker } from '../world/sim-request.ts';
import { requestBody, requestFrame } from '../../support/wire/request-frame.ts';
import { readAnswer } from '../../support/wire/connection.ts';
import { createTopicsOf } from '../../support/wire/requests.ts';
import { withLog } from './logged-machine.ts';
import { errorsIn, rule } from '../../support/access-rules.ts';
import { play, settingsWith, untilRules, type User } from './secured-cluster.ts';

const creation = (name: string) => createTopicsOf([name], { replicationFactor: 3 });

test('the active controller checks a forwarded request with the principal and the address of the client', () =>
  play(async (three, { admin, ada, eve, node }, leader) => {
    await createAcls(admin.client.cluster, [
      rule('Topic', { principal: 'User:ada', host: '10.7.0.0/24', operation: 'Create' }),
    ]);
    await untilRules(three, 1);
    const create = { api: createTopicsApi, version: 4, request: creation('orders') };
    assert.deepEqual(errorsIn(await askBroker(ada.ports, `10.0.0.${(leader % 3) + 1}`, create)), []);

    const requestData = requestFrame(
      createTopicsApi,
      4,
      requestBody(createTopicsApi, 4, creation('forged')),
    ).subarray(4);
    const forward = async (sender: User, name: string, address: readonly number[]): Promise<string[]> => {
      const request = {
        requestData,
        requestPrincipal: principalBytes(userPrincipal(name)),
        clientHostAddress: Uint8Array.from(address),
      };
      const response = await askBroker(sender.ports, `10.0.0.${leader}`, {
        api: envelopeApi,
        version: 0,
        request,
        port: 9093,
      });
      const frame = response.responseData;
      return errorsIn(
        frame === null ? response : readAnswer(createTopicsApi, 4, { frame, correlationId: 0 }),
      );
    };
    assert.deepEqual(await forward(eve, 'admin', [10, 7, 0, 1]), ['CLUSTER_AUTHORIZATION_FAILED']);
    assert.deepEqual(await forward(node, 'eve', [10, 7, 0, 1]), ['TOPIC_AUTHORIZATION_FAILED']);
    assert.deepEqual(await forward(node, 'ada', [10, 8, 0, 1]), ['TOPIC_AUTHORIZATION_FAILED']);
    assert.deepEqual(await forward(node, 'ada', [10, 7, 0, 1]), []);
  }));

test('rules outlive the active controller, and their deletion stops a producer on its open connection', () =>
  play(async (three, { admin, ada }, leader) => {
    const rules = [
      rule('Topic', { principal: 'User:ada', resourceName: 'orders', operation: 'Write' }),
      rule('Cluster', { principal: 'User:ada', operation: 'Create' }),
    ];
    await createAcls(admin.client.cluster, rules);
    await untilRules(three, 2);
    await ada.client.produce('orders', ['first']);
    await three.until(() => three.isInSync('orders'));
    three.kill(leader);
    await ada.client.produce('orders', ['second']);
    await three.start([leader]);
    const { cluster } = admin.client;
    assert.deepEqual(await cluster.retry(() => describeAcls(cluster)), rules);
    const producer = await ada.client.producer('orders');
    await cluster.retry(() => deleteAcls(cluster, [{ resourceType: 'Topic' }]));
    await untilRules(three, 1);
    const third = { key: null, value: Buffer.from('third'), headers: [], timestamp: -1 };
    await producer.send(0, third);
    await assert.rejects(producer.flush(), { code: errorCode.TOPIC_AUTHORIZATION_FAILED });
    assert.deepEqual(await admin.client.read('orders'), ['first', 'second']);
  }));

test('another principal can neither use nor end a fetch session', () =>
  play(async (three, { admin, eve }) => {
    await admin.client.produce('salaries', ['first']);
    await three.until(() => three.isInSync('salaries'));
    const fetch = ({ ports }: User, fields: Parameters<typeof fetchRequest>[0]) =>
      askBroker(ports, `10.0.0.${three.partition('salaries').leader}`, {
        api: fetchApi,
        version: 12,
        request: fetchRequest(fields),
      });
    const topics = [fetchRequestTopic({ topic: 'salaries', partitions: [fetchRequestPartition()] })];
    const { sessionId } = await fetch(admin, { sessionEpoch: 0, topics });
    assert.deepEqual(errorsIn(await fetch(eve, { sessionId, sessionEpoch: 1 })), [
      'FETCH_SESSION_ID_NOT_FOUND',
    ]);
    await fetch(eve, { sessionId, sessionEpoch: -1 });
    assert.deepEqual(errorsIn(await fetch(admin, { sessionId, sessionEpoch: 1 })), []);
  }));

test('nodes that are no super users form no cluster, even if missing rules allow everything, and the log tells why', async () => {
  const { world, machines } = new ClusterOfThree(1);
  const settings = [...settingsWith('User:admin'), 'allow.everyone.if.no.acl.found=true'];
  const lines: LogFields[] = [];
  let started = 0;
  await world.run(async () => {
    for (const [at, machine] of machines.entries())
      world.watch(
        startBroker(withLog(machine, lines), { settings: [...memberSettings(at + 1), ...settings] }).then(
          () => started++,
        ),
      );
    await world.sleep(20_000);
  });
  assert.equal(started, 0);
  const denial = lines.find(({ audit }) => audit === 'denied');
  assert.match(
    `${String(denial?.['principal'])}: ${String(denial?.['reason'])}`,
    /^User:node: .* must be in super\.users$/,
  );
});

test('the only controller founds its cluster without being a super user only if missing rules allow everything', async () => {
  for (const isOpen of [true, false]) {
    const { world, machines } = new ClusterOfThree(1);
    const settings = [
      ...memberSettings(1),
      ...settingsWith('User:admin'),
      'controller.quorum.bootstrap.servers=10.0.0.1:9093',
      `allow.everyone.if.no.acl.found=${isOpen}`,
    ];
    let hasStarted = false;
    await world.run(async () => {
      world.watch(startBroker(machines[0]!, { settings }).then(() => (hasStarted = true)));
      await world.sleep(10_000);
    });
    assert.equal(hasStarted, isOpen);
  }
});
