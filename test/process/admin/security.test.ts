// The admin port of a broker process with TLS, tokens and client certificates, as curl sees it.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { after, test } from 'node:test';

import { loadConfig } from '../../../broker/config.ts';
import { silentLogger } from '../../../common/port/logger.ts';
import { adminSecurity } from '../../../broker/process/admin-security.ts';
import { startCaudal } from '../../support/caudal.ts';
import { Authority, type Certified, pemSettings } from '../../support/certificates.ts';
import { removeFolder, run, temporaryFolder } from '../../support/process.ts';
import { ofListener } from '../../support/brokers/tls-fixture.ts';

const folder = await temporaryFolder('admin');
const authority = Authority.create(folder);
const token = 'a-token-of-enough-length';
const tokenFile = join(folder, 'tokens');
writeFileSync(tokenFile, `administrator ada ${token}\n`);
const broker = await startCaudal({
  settings: {
    'admin.token.file': tokenFile,
    'admin.ssl.enable': 'true',
    'admin.administrators': 'User:CN=ops',
    'admin.readers': 'User:CN=grafana; User:CN=console',
    ...ofListener('admin', pemSettings(authority, authority.issue('broker'))),
  },
});
after(async () => {
  await broker.remove();
  await removeFolder(folder);
});

/** Returns the HTTP status; 0 without a response. */
async function curl(url: string, ...more: string[]): Promise<number> {
  const output = ['--silent', '--noproxy', '*', '--output', '/dev/null', '--write-out', '%{http_code}'];
  const { stdout } = await run('curl', [...output, '--cacert', authority.certificateFile, ...more, url]);
  return Number(stdout.toString());
}

const plain = `http://${broker.admin}`;
const secure = `https://${broker.admin}`;
const bearer = ['--header', `Authorization: Bearer ${token}`];
const as = ({ pemFile }: Certified): string[] => ['--cert', pemFile];
const check = (...caller: string[]): Promise<number> =>
  curl(
    `${secure}/v1/settings/check`,
    '--header',
    'content-type: application/json',
    '--data',
    '{"settings": {}}',
    ...caller,
  );

test('health and metrics need neither TLS nor an identity', async () => {
  // The first connection waits while the server is loaded.
  for (const url of [`${secure}/livez`, `${plain}/readyz`, `${plain}/metrics`, `${secure}/metrics`])
    assert.equal(await curl(url), 200, url);
});

test('a token counts only with TLS', async () => {
  assert.equal(await check(...bearer), 200);
  assert.equal(await curl(`${plain}/v1/broker`, ...bearer), 403);
  assert.equal(await curl(`${secure}/v1/broker`), 401);
});

test('a client certificate has the role of its principal', async () => {
  const [ops, console, other] = ['ops', 'console', 'other'].map((name) => as(authority.issue(name)));
  assert.deepEqual([await check(...ops!), await check(...console!)], [200, 403]);
  assert.deepEqual(
    [await curl(`${secure}/v1/broker`, ...console!), await curl(`${secure}/v1/broker`, ...other!)],
    [200, 403],
  );
  assert.match(readFileSync(broker.logFile, 'utf8'), /"audit":"denied","principal":"User:CN=console"/);
});

test('a certificate of another authority, or an expired one, gets no response', async () => {
  const forged = Authority.create(join(folder, 'other')).issue('ops');
  assert.equal(await check(...as(forged)), 0);
  assert.equal(await check(...as(authority.issue('ops', { days: -1 }))), 0);
});

test('silent clients and broken handshakes disturb neither other clients nor the stop', async () => {
  const [host, port] = broker.admin.split(':');
  const sockets = ['', '\u0016', '\u0016garbage that is no handshake'].map((bytes) => {
    const socket = connect(Number(port), host).on('error', () => undefined);
    socket.resume().write(bytes);
    return socket;
  });
  const closed = Promise.all(sockets.map((socket) => once(socket, 'close').catch(() => undefined)));
  assert.equal(await check(...bearer), 200);
  await broker.stop();
  await closed;
  assert.ok(!readFileSync(broker.logFile, 'utf8').includes(token));
});

test('settings that cannot protect the port fail the start', async () => {
  for (const [setting, message] of [
    ['admin.token.file=/no/such/file', /admin\.token\.file: \/no\/such\/file: cannot be read \(ENOENT\)/],
    ['admin.readers=User:CN=a', /need admin\.ssl\.enable=true/],
    ['admin.ssl.enable=true', /listener ADMIN: TLS needs ssl\.keystore\.location/],
  ] as const)
    await assert.rejects(
      adminSecurity(loadConfig({ flags: [setting], environment: {}, file: undefined }), silentLogger),
      message,
    );
});
