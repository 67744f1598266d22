/** A mirror with the IAM login of Amazon MSK. The signer and TLS are stand-ins: `common/os/aws/msk-token.test.ts` has the real tokens. */
import assert from 'node:assert/strict';
import { mock, test } from 'node:test';
import { nodeCryptography } from '../../../../common/os/cryptography.ts';
import type { Tokens } from '../../../../common/port/tokens.ts';
import { iamHostProblem } from '../../../../broker/features/mirror/rules/iam-hosts.ts';
import { MirrorFixture } from '../../operator/mirror-fixture.ts';
import { loginAddress, sourceWithLogins } from '../source-files.ts';
import {
  alter,
  createMirror,
  problemsOf,
  untilMirrored,
  untilNoProblem,
  untilProblem,
} from '../sync/steps.ts';
import { mirrorStory, type TwoClusters } from '../two-clusters.ts';

const signedHosts = new Set<string>();

/** IRSA and Pod Identity give each new session of a role another name. */
let sessions = 0;

const tokens: Tokens = {
  verifier: () =>
    Promise.resolve((token) => Promise.resolve({ subject: token, claims: {}, lifetimeMs: 900_000 })),
  source: () => assert.fail('the IAM login has no token endpoint'),
  iamSource: () => (host) => {
    signedHosts.add(host);
    return Promise.resolve(`session-${++sessions}`);
  },
};
mock.method(nodeCryptography, 'tokens', () => Promise.resolve(tokens));

const iam = {
  'bootstrap.servers': loginAddress,
  'security.protocol': 'SASL_SSL',
  'sasl.mechanism': 'AWS_MSK_IAM',
};
const sourceSettings = [
  ...sourceWithLogins.settings!,
  'sasl.enabled.mechanisms=OAUTHBEARER',
  'sasl.oauthbearer.jwks.endpoint.url=file:///keys',
  'sasl.oauthbearer.expected.issuer=aws',
  'sasl.oauthbearer.expected.audience=msk',
];
const target = { settings: ['caudal.mirror.aws.allowed.hosts=10.0.1.1'] };

async function prepare(clusters: TwoClusters): Promise<void> {
  const { network } = clusters.target.machine(1).ports;
  Object.assign(network, { withTls: () => Promise.resolve(network) });
  signedHosts.clear();
  await clusters.source.create('orders', 1);
  await clusters.source.client.produce('orders', ['a']);
}

mirrorStory(
  'a Mirror copies with the IAM login, and says that it cannot copy IAM policies',
  async (clusters) => {
    await prepare(clusters);
    const operator = new MirrorFixture(clusters);
    operator.put({
      source: { bootstrapServers: loginAddress, tls: {} },
      config: { 'sasl.mechanism': 'AWS_MSK_IAM' },
    });
    await operator.becomes('True CaughtUp', 'CaughtUp');
    assert.deepEqual([await clusters.target.client.read('orders'), [...signedHosts]], [['a'], ['10.0.1.1']]);
    await untilProblem(clusters, /^acls-not-copied : A mirror cannot copy IAM policies/);
    await alter(clusters, { action: 'alter', configs: { 'acls.include': '' } });
    await untilNoProblem(clusters);
  },
  { source: { settings: sourceSettings }, target },
);

mirrorStory(
  'a broker signs for no host outside of its list, also if the source cluster names one',
  async (clusters) => {
    await prepare(clusters);
    const cases: readonly (readonly [Readonly<Record<string, string>>, RegExp])[] = [
      [
        { 'bootstrap.servers': `${loginAddress},10.0.1.7:9094` },
        /needs 10\.0\.1\.7 in caudal\.mirror\.aws\.allowed\.hosts/,
      ],
      [{ 'security.protocol': 'SASL_PLAINTEXT' }, /needs security\.protocol SASL_SSL/],
      [{ 'ssl.endpoint.identification.algorithm': '' }, /does not allow ssl\.endpoint/],
      [{ 'ssl.server.name': 'other' }, /does not allow ssl\.server\.name/],
      [{ 'ssl.truststore.certificates': 'own' }, /does not allow ssl\.truststore/],
    ];
    for (const [settings, message] of cases)
      await assert.rejects(createMirror(clusters, { ...iam, ...settings }, true), message);
    await createMirror(clusters, iam);
    await untilProblem(clusters, /^login-failed .*needs 10\.0\.1\.7 in caudal\.mirror\.aws\.allowed\.hosts/);
    assert.deepEqual([...signedHosts], ['10.0.1.1']);
  },
  {
    source: {
      settings: [...sourceSettings, 'advertised.listeners=PLAINTEXT://10.0.1.1:9092,LOGIN://10.0.1.7:9094'],
    },
    target,
  },
);

mirrorStory(
  'an IAM login is renewed without a problem, although each session has another principal',
  async (clusters) => {
    await prepare(clusters);
    await createMirror(clusters, { ...iam, 'acls.include': '' });
    await untilMirrored(clusters, 'orders');
    await untilNoProblem(clusters);
    const before = sessions;
    for (let round = 0; round < 200; round++) {
      await clusters.world.sleep(50);
      assert.deepEqual(await problemsOf(clusters), []);
    }
    assert.ok(sessions >= before + 3);
    await clusters.source.client.produce('orders', ['b']);
    await clusters.target.eventually(
      'the copy goes on',
      async () => (await clusters.target.client.read('orders')).join() === 'a,b',
    );
  },
  { source: { settings: [...sourceSettings, 'connections.max.reauth.ms=3000'] }, target },
);

test('an item with *- allows the hosts of one serverless cluster', () => {
  const labels = ['boot-abc', 'b97-abc', 'boot-xabc', 'boot-x-abc', 'x.boot-abc', 'abc', '-abc'];
  assert.deepEqual(
    labels.filter((label) => iamHostProblem(`${label}.c2.example`, ['*-abc.c2.example']) === undefined),
    ['boot-abc', 'b97-abc'],
  );
});

test('an item with *. allows the hosts of its domain, and no others', () => {
  const hosts = [
    'b-1.Shop.example',
    'a.b.shop.example',
    'shop.example',
    'myshop.example',
    'b.shop.example.org',
  ];
  assert.deepEqual(
    hosts.map((host) => iamHostProblem(host, ['*.shop.example']) === undefined),
    [true, true, false, false, false],
  );
});
