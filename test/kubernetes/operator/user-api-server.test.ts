// The User controller in the process of the operator, on a real API server and a real broker, with the commands of users.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { systemClock } from '../../../common/os/clock.ts';
import { systemRandom } from '../../../common/os/random.ts';
import { systemTimers } from '../../../common/os/timers.ts';
import { silentLogger } from '../../../common/port/logger.ts';
import type { Condition } from '../../../operator/api/v1alpha1/conditions.ts';
import { BrokerAccess } from '../../../operator/kafka/broker-access.ts';
import { KafkaUserAdmin } from '../../../operator/kafka/user-admin.ts';
import { operatorCryptography } from '../../../operator/os/cryptography.ts';
import { HttpsTransport } from '../../../operator/os/https-transport.ts';
import { accessByKubeConfig } from '../../../operator/os/kube-config.ts';
import { OperatorProcess } from '../../../operator/process/operator-process.ts';
import { conditionOf } from '../../../operator/runtime/conditions.ts';
import type { User } from '../../../operator/runtime/resources.ts';
import { type Secret, textsOf } from '../../../operator/runtime/secrets.ts';
import { createUserController } from '../../../operator/user/controller.ts';
import { apiServer } from '../../support/kubernetes/api-server.ts';
import { skipWithoutApiServer } from '../../support/kubernetes/packages.ts';
import { kubectl } from '../../support/kubernetes/tools.ts';
import { patienceMs } from '../../support/patience.ts';
import { eventually } from '../../support/brokers/peer-fixture.ts';
import { clusterKey, startUserBroker } from '../../clients/operator/user-broker.ts';

/** Starts an operator with only the User controller. Returns the function that stops it. */
function startOperator(kubeconfig: string): () => Promise<void> {
  const access = accessByKubeConfig({ file: kubeconfig, context: undefined });
  const transport = new HttpsTransport({ access, userAgent: 'caudal-operator/test' });
  let brokers: BrokerAccess | undefined;
  const operator = new OperatorProcess(
    { clock: systemClock, timers: systemTimers, random: systemRandom, logger: silentLogger, transport },
    {
      namespaces: [],
      lease: { namespace: 'default', name: 'operator' },
      identity: 'test',
      createControllers: (deps) => {
        brokers = new BrokerAccess(deps);
        return [
          createUserController({
            ...deps,
            cryptography: operatorCryptography,
            admin: new KafkaUserAdmin(brokers),
          }),
        ];
      },
      onLost: () => undefined,
    },
  );
  operator.start();
  return async () => {
    await operator.stop();
    brokers?.close();
    transport.close();
  };
}

const user = (name: string, spec: object): object => ({
  apiVersion: 'caudal.dev/v1alpha1',
  kind: 'User',
  metadata: { name },
  spec: { clusterRef: { name: 'main' }, ...spec },
});

test('kubectl applies Users of both types, reads their Secrets, labels one, and deletes them', {
  skip: await skipWithoutApiServer(),
}, async (context) => {
  const broker = await startUserBroker({ hasAuthorizer: true });
  context.after(() => broker.remove());
  const server = await apiServer();
  let stopOperator = (): Promise<void> => Promise.resolve();
  context.after(async () => {
    await stopOperator();
    await server.stop();
  });
  const run = (line: string, input?: object): Promise<string> =>
    kubectl(
      server.kubeconfig,
      ['-n', clusterKey.namespace, ...line.split(' ')],
      input && { input: JSON.stringify(input) },
    ).then(({ stdout }) => stdout.toString());
  const timeout = `--timeout=${patienceMs}ms`;
  await run('apply --server-side -f crds');
  await run(`wait --for=condition=Established crd --all ${timeout}`);
  await run(`create namespace ${clusterKey.namespace}`);
  await run('create -f -', broker.authorities);
  await run('create -f -', broker.cluster);
  await run('apply --server-side --force-conflicts --subresource=status -f -', broker.cluster);
  stopOperator = startOperator(server.kubeconfig);

  const access = [{ topic: 'shop-*', operations: ['Read', 'Write'] }];
  await run('apply -f -', user('ada', { access }));
  await run('apply -f -', user('bob', { access, authentication: { type: 'tls' } }));
  await assert.rejects(run('apply -f -', user('bob', { access })), /cannot change/);
  await assert.rejects(run('apply -f -', user('eve', { access: [{ operations: ['Read'] }] })), /exactly one/);
  await run(`wait --for=condition=Ready user/ada user/bob ${timeout}`);
  assert.match(
    await run('get users'),
    /^ada +main +scram-sha-512 +ada +True .*\nbob +main +tls +bob +True /m,
  );

  const secretOfAda = async (): Promise<Secret> => JSON.parse(await run('get secret ada -o json')) as Secret;
  const applyTemplate = async (secretTemplate: object | undefined): Promise<Condition> => {
    await run('apply -f -', user('ada', { access, secretTemplate }));
    const { status } = await eventually(
      async () => JSON.parse(await run('get user ada -o json')) as User,
      (ada) => ada.status?.observedGeneration === ada.metadata.generation,
    );
    return conditionOf(status?.conditions, 'Ready')!;
  };
  const { data } = await secretOfAda();
  await run('label secret ada of=others');
  const ownLabels = { 'caudal.dev/user': 'ada', of: 'others' };
  await applyTemplate({ labels: { team: 'shop', tier: 'a' }, annotations: { 'example.org/copy': 'yes' } });
  assert.partialDeepStrictEqual((await secretOfAda()).metadata, {
    labels: { ...ownLabels, team: 'shop', tier: 'a' },
    annotations: { 'example.org/copy': 'yes' },
  });
  await applyTemplate({ labels: { team: 'shop' } });
  assert.deepEqual((await secretOfAda()).metadata.labels, { ...ownLabels, team: 'shop' });
  for (const [labels, words] of [
    [{ team: 'two words' }, /two words/],
    [{ 'caudal.dev/cluster': 'main' }, /only the operator may set caudal\.dev\/cluster/],
  ] as const) {
    const { reason, message } = await applyTemplate({ labels });
    assert.equal(reason, 'InvalidSecretTemplate');
    assert.match(message, words);
  }
  assert.equal((await applyTemplate(undefined)).status, 'True');
  const plain = await secretOfAda();
  assert.deepEqual(
    [plain.metadata.labels, plain.metadata.annotations, plain.data],
    [ownLabels, undefined, data],
  );

  for (const name of ['ada', 'bob']) {
    const secret = JSON.parse(await run(`get secret ${name} -o json`)) as Secret;
    assert.equal(secret.metadata.ownerReferences?.[0]?.name, name);
    const client = await broker.connect(textsOf(secret));
    const connection = await client.any();
    await run(`delete user/${name} ${timeout}`);
    await eventually(
      async () => connection.isOpen,
      (isOpen) => !isOpen,
    );
    await assert.rejects(client.metadata(null), { name: 'ConnectionError' });
  }
});
