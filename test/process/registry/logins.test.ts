/** The registry has the TLS, the logins and the access rules of the broker: each kind of login, and each row of the table of rights. */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { Agent } from 'node:https';
import { after, before, suite, test } from 'node:test';

import { createAcls, deleteAcls } from '../../../client/admin/acls.ts';
import { alterConfigs } from '../../../client/admin/configs.ts';
import { deleteScramCredential, setScramCredential } from '../../../client/admin/scram-credentials.ts';
import type { Cluster } from '../../../client/cluster.ts';
import { findRegistry } from '../../../client/registry-discovery.ts';
import { securePorts } from '../../../client/secure-ports.ts';
import { certificateIdsConfig, certificateUri } from '../../../common/base/certificate-id.ts';
import { systemClientPorts } from '../../../common/os/client-ports.ts';
import { nodeCryptography } from '../../../common/os/cryptography.ts';
import { jaasLine } from '../../../common/peer/sasl/jaas.ts';
import type { Acl } from '../../../common/protocol/acl.ts';
import type { AclOperation } from '../../../common/protocol/acl-codes.ts';
import { RegistryClient } from '../../../common/schemas/registry-client.ts';
import { type CaudalPeer, startCaudal } from '../../support/caudal.ts';
import { Authority, type Certified, pemSettings } from '../../support/certificates.ts';
import { ownClient } from '../../support/own-client.ts';
import { removeFolder, temporaryFolder } from '../../support/process.ts';
import { callRegistry, type RegistryCallOptions, type RegistryReply } from '../../support/registry-call.ts';
import {
  IdentityProvider,
  loginCount,
  passwordLogin,
  scramArguments,
  type Settings,
} from '../../support/sasl.ts';
import { untilPasses } from '../../support/until.ts';

const folder = await temporaryFolder('registry-logins');
after(() => removeFolder(folder));
const authority = Authority.create(folder);
const withAuthorizer = { 'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer' };
const body = { schema: '"string"' };

const urlOf = (broker: CaudalPeer): string => broker.registryUrl.replace('http', 'https');

async function clientOf(broker: CaudalPeer, settings: Settings): Promise<Cluster> {
  const ports = systemClientPorts();
  const { network } = await securePorts(ports, new Map(Object.entries(settings)));
  return ownClient(broker.bootstrap, { ports: { ...ports, network } });
}

const untilLogged = (broker: CaudalPeer, pattern: RegExp): Promise<void> =>
  untilPasses(async () => assert.match(await readFile(broker.logFile, 'utf8'), pattern));

void suite('with SASL_SSL', () => {
  let broker: CaudalPeer;
  let provider: IdentityProvider;
  let admin: Cluster;
  const settingsOf = (name: string): Settings => ({
    'security.protocol': 'SASL_SSL',
    ...pemSettings(authority),
    ...passwordLogin('SCRAM-SHA-512', name, `${name}-secret`),
  });
  const call = (line: string, options: RegistryCallOptions): Promise<RegistryReply> =>
    callRegistry(urlOf(broker), line, { ca: authority.certificate, ...options });
  const as = (name: string, line: string, content?: object): Promise<RegistryReply> =>
    call(line, { auth: `${name}:${name}-secret`, body: content });
  const codeOf = async (options: RegistryCallOptions): Promise<number> =>
    (await call('GET /subjects', options)).code;

  before(async () => {
    provider = await IdentityProvider.create();
    broker = await startCaudal({
      registry: true,
      args: ['admin', 'ann'].flatMap((name) => scramArguments(name, `${name}-secret`)),
      settings: {
        'listener.security.protocol.map': 'PLAINTEXT:SASL_SSL',
        'sasl.enabled.mechanisms': 'SCRAM-SHA-256,SCRAM-SHA-512,PLAIN,OAUTHBEARER',
        'listener.name.plaintext.plain.sasl.jaas.config': jaasLine('PLAIN', { user_pat: 'pat:sécret' }),
        'super.users': 'User:admin',
        ...withAuthorizer,
        ...pemSettings(authority, authority.issue('broker')),
        ...(await provider.brokerSettings(folder)),
      },
    });
    admin = await clientOf(broker, settingsOf('admin'));
  });
  after(async () => {
    admin.close();
    await broker.remove();
  });

  test('a request needs TLS and a login: Basic for SCRAM and PLAIN, or a token', async () => {
    const bearer = async (claims: object): Promise<RegistryCallOptions> => ({
      headers: { authorization: `Bearer ${await provider.token({ sub: 'admin', ...claims })}` },
    });
    for (const good of [{ auth: 'ann:ann-secret' }, { auth: 'pat:pat:sécret' }, await bearer({})])
      assert.equal(await codeOf(good), 200);
    assert.equal((await call('POST /subjects/token/versions', { ...(await bearer({})), body })).code, 200);
    const wrong = [
      ...['ann:admin-secret', 'ann:', 'pat:pat', 'nobody:ann-secret'].map((auth) => ({ auth })),
      ...['Basic !', 'Basic', 'Bearer a.b.c', 'Digest a'].map((authorization) => ({
        headers: { authorization },
      })),
      await bearer({ exp: 1 }),
      await bearer({ aud: 'other' }),
    ];
    for (const options of wrong) assert.equal(await codeOf(options), 401, JSON.stringify(options));
    const { code, headers } = await call('GET /', {});
    assert.equal(code, 401);
    assert.match(headers['www-authenticate']!, /^Basic realm=.*, Bearer$/);
    assert.match(
      (await callRegistry(broker.registryUrl, 'GET /subjects', { auth: 'ann:ann-secret' })).text,
      /40301.*Use https/,
    );
    assert.equal(await loginCount(broker.admin, { listener: 'REGISTRY', result: 'refused' }), wrong.length);
    await untilLogged(broker, /"reason":"wrong password","user":"ann".*REGISTRY/);
    assert.doesNotMatch(await readFile(broker.logFile, 'utf8'), /-secret|nobody/);
  });

  test('a failed login is answered after the delay, and ends its connection', async () => {
    const agent = new Agent({ keepAlive: true });
    const startedAt = performance.now();
    const { headers } = await call('GET /subjects', { agent, headers: { authorization: 'Basic !' } });
    assert.ok(performance.now() - startedAt >= 95);
    assert.equal(headers.connection, 'close');
    agent.destroy();
  });

  test('a new password and the deletion of a user take effect on an open connection', async () => {
    const agent = new Agent({ keepAlive: true });
    const user = { user: 'bob', mechanism: 'SCRAM-SHA-512' } as const;
    await setScramCredential(admin, nodeCryptography, { ...user, password: 'first' });
    assert.equal(await codeOf({ agent, auth: 'bob:first' }), 200);
    await setScramCredential(admin, nodeCryptography, { ...user, password: 'second' });
    assert.equal(await codeOf({ agent, auth: 'bob:first' }), 401);
    assert.equal(await codeOf({ agent, auth: 'bob:second' }), 200);
    await deleteScramCredential(admin, user);
    assert.equal(await codeOf({ agent, auth: 'bob:second' }), 401);
    agent.destroy();
  });

  test('a Kafka client without rights finds the registry, and logs in there with its own settings', async () => {
    const cluster = await clientOf(broker, settingsOf('ann'));
    const found = await findRegistry(cluster, new Map(Object.entries(settingsOf('ann')))).finally(() =>
      cluster.close(),
    );
    assert.equal(found?.url, urlOf(broker));
    assert.deepEqual(await new RegistryClient(found.settings).subjects(), []);
  });

  const rule = (operation: AclOperation, resourceName: string, more: Partial<Acl> = {}): Acl => ({
    principal: 'User:ann',
    host: '*',
    permission: 'allow',
    patternType: 'literal',
    resourceType: resourceName === 'kafka-cluster' ? 'Cluster' : 'Topic',
    resourceName,
    operation,
    ...more,
  });
  const codeWith = async (rules: readonly Acl[], line: string, content?: object): Promise<number> => {
    await deleteAcls(admin, [{ principal: 'User:ann' }]);
    if (rules.length > 0) await createAcls(admin, rules);
    return (await as('ann', line, content)).code;
  };

  test('each operation needs its right of the table, and no other right replaces it', async () => {
    const address = { schema: '{"type":"record","name":"Address","fields":[]}' };
    await as('admin', 'POST /subjects/address/versions', address);
    await as('admin', 'POST /subjects/gone-key/versions', body);
    const { id } = JSON.parse(
      (await as('admin', 'POST /subjects/orders-value/versions', { schema: '"int"' })).text,
    ) as { id: number };
    const referring = {
      schema: '["null","Address"]',
      references: [{ name: 'Address', subject: 'address', version: 1 }],
    };
    const cluster = rule('AlterConfigs', 'kafka-cluster');
    const level = { compatibility: 'FULL' };
    const rows: readonly (readonly [string, object | undefined, enough: Acl[], tooLittle: Acl[]])[] = [
      [
        'GET /subjects/orders-value/versions/1',
        undefined,
        [rule('Describe', 'orders')],
        [rule('All', 'orders-value')],
      ],
      [`GET /schemas/ids/${id}`, undefined, [rule('Read', 'orders')], [rule('All', 'address')]],
      [
        'GET /subjects/address/versions',
        undefined,
        [rule('Describe', 'address')],
        [rule('Describe', 'address', { host: '10.0.0.1' })],
      ],
      [
        'POST /subjects/orders-key/versions',
        body,
        [rule('Write', 'orders', { host: '127.0.0.1' })],
        [rule('Read', 'orders')],
      ],
      [
        'POST /subjects/users-value/versions',
        referring,
        [rule('Write', 'users'), rule('Describe', 'address')],
        [rule('Write', 'users')],
      ],
      [
        'GET /subjects/address/versions/1',
        undefined,
        [rule('Describe', 'users')],
        [rule('Describe', 'orders')],
      ],
      ['DELETE /subjects/gone-key', undefined, [rule('Delete', 'gone')], [rule('Write', 'gone')]],
      ['PUT /config/orders-value', level, [rule('AlterConfigs', 'orders')], [rule('Write', 'orders')]],
      [
        'PUT /mode/orders-value',
        { mode: 'READWRITE' },
        [rule('AlterConfigs', 'orders')],
        [rule('Delete', 'orders')],
      ],
      ['PUT /config', level, [cluster], [rule('All', '*')]],
      [
        'PUT /mode/new-value',
        { mode: 'IMPORT' },
        [cluster, rule('AlterConfigs', 'new')],
        [rule('All', 'new')],
      ],
    ];
    for (const [line, content, enough, tooLittle] of rows) {
      assert.equal(await codeWith(tooLittle, line, content), 40301, line);
      assert.equal(await codeWith(enough, line, content), 200, line);
    }
    await codeWith([rule('Describe', '*'), rule('Describe', 'orders', { permission: 'deny' })], 'GET /');
    assert.doesNotMatch((await as('ann', 'GET /subjects')).text, /orders/);
    await untilLogged(
      broker,
      /"audit":"denied","principal":"User:ann".*"request":"DELETE \/subjects\/gone-key"/,
    );
    await untilLogged(
      broker,
      /"audit":"changed","principal":"User:ann".*"request":"PUT \/config","reason":".*FULL/,
    );
  });

  test('a new connection gets a renewed certificate', async () => {
    const next = Authority.create(folder, 'next');
    next.issue('broker');
    assert.equal(await codeOf({ auth: 'ann:ann-secret', ca: next.certificate }), 200);
  });
});

void suite('with client certificates', () => {
  let broker: CaudalPeer;
  const root = authority.issue('root');
  const call = (line: string, own?: Certified): Promise<RegistryReply> =>
    callRegistry(urlOf(broker), line, {
      ca: authority.certificate,
      ...(own && { key: own.key, cert: own.certificate }),
    });

  before(async () => {
    broker = await startCaudal({
      registry: true,
      settings: {
        'listener.security.protocol.map': 'PLAINTEXT:SSL',
        'ssl.client.auth': 'required',
        'super.users': 'User:CN=root',
        ...withAuthorizer,
        ...pemSettings(authority, authority.issue('second-broker')),
      },
    });
  });
  after(() => broker.remove());

  test('the subject is the principal, and a client without a trusted certificate gets no response', async () => {
    assert.equal((await call('DELETE /config', root)).code, 200);
    assert.equal((await call('DELETE /config', authority.issue('eve'))).code, 40301);
    for (const own of [undefined, Authority.create(`${folder}/other`).issue('root')])
      await assert.rejects(call('GET /subjects', own), { code: /^(ERR_SSL_.*|ECONNRESET|EPIPE|EPROTO)$/ });
  });

  test('a certificate with an id counts only while the broker lists that id', async () => {
    const listed = authority.issue('listed', { extensions: [`subjectAltName=URI:${certificateUri('7')}`] });
    assert.match((await call('GET /subjects', listed)).text, /revoked/);
    const admin = await clientOf(broker, { 'security.protocol': 'SSL', ...pemSettings(authority, root) });
    const change = { set: new Map([[certificateIdsConfig, '7']]), remove: [] };
    await alterConfigs(admin, { type: 'broker', name: '' }, change).finally(() => admin.close());
    assert.equal((await call('GET /subjects', listed)).code, 200);
  });
});

test('during ssl.transition, the registry takes requests with and without TLS, and both need a login', async (context) => {
  const broker = await startCaudal({
    registry: true,
    args: scramArguments('ann', 'ann-secret'),
    settings: {
      'listener.security.protocol.map': 'PLAINTEXT:SASL_SSL',
      'listener.name.plaintext.ssl.transition': 'accept',
      'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
      ...pemSettings(authority, authority.issue('third-broker')),
    },
  });
  context.after(() => broker.remove());
  const ca = authority.certificate;
  for (const url of [broker.registryUrl, urlOf(broker)]) {
    assert.equal((await callRegistry(url, 'GET /subjects', { ca, auth: 'ann:ann-secret' })).code, 200, url);
    assert.equal((await callRegistry(url, 'GET /subjects', { ca })).code, 401, url);
  }
});
