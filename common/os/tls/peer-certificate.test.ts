// The replacement of `getPeerCertificate` must not weaken Node's check of the host name.

import assert from 'node:assert/strict';
import { constants } from 'node:crypto';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { connect, createSecureContext, createServer, type TLSSocket } from 'node:tls';
import { newAuthority, newServer } from '../../../test/support/own-certificates.ts';
import { avoidCertificateCrash } from './peer-certificate.ts';

test('a client checks the name in the new certificate after a renegotiation', async (context) => {
  const authority = await newAuthority();
  const first = await newServer(authority);
  const second = await newServer(authority, ['other.example']);
  const secondContext = createSecureContext({ key: second.key, cert: second.certificate });
  const server = createServer({
    key: first.key,
    cert: first.certificate,
    maxVersion: 'TLSv1.2',
    secureOptions: constants.SSL_OP_NO_SESSION_RESUMPTION_ON_RENEGOTIATION,
  });
  context.after(() => server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const accepted = once(server, 'secureConnection') as Promise<[TLSSocket]>;

  avoidCertificateCrash();
  const { port } = server.address() as AddressInfo;
  const client = connect({ host: '127.0.0.1', port, servername: 'localhost', ca: authority.certificate });
  context.after(() => client.destroy());
  await once(client.resume(), 'secureConnect');
  const [socket] = await accepted;
  socket.on('error', () => socket.destroy()).resume();
  socket.setKeyCert(secondContext);
  socket.renegotiate({}, () => undefined);
  await assert.rejects(once(client, 'secureConnect'), { code: 'ERR_TLS_CERT_ALTNAME_INVALID' });
});
