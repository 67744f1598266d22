// The real network with mutual TLS, and Node's own TLS sockets as peers, for the contract tests of the network port.

import type net from 'node:net';
import tls from 'node:tls';
import { TcpNetwork, type TcpNetworkOptions } from '../../../common/os/tcp.ts';
import type { Network, TlsOptions } from '../../../common/port/network.ts';
import { type Authority, type Certified, pemSettings } from '../../support/certificates.ts';
import type { NetworkHarness } from './network.contract.ts';
import { tcpHarness } from './tcp-harness.ts';

export function tlsHarness(options: TcpNetworkOptions, authority: Authority, own: Certified): NetworkHarness {
  const settings = new Map(Object.entries({ ...pemSettings(authority, own), 'ssl.client.auth': 'required' }));
  const secured = (side: TlsOptions['side']): Promise<Network> =>
    new TcpNetwork(options).withTls({ side, settings: () => settings });
  const secureContext = tls.createSecureContext({
    ca: authority.certificate,
    key: own.key,
    cert: own.certificate,
  });
  const wrap = (socket: net.Socket, isServer: boolean): net.Socket =>
    isServer
      ? new tls.TLSSocket(socket, { isServer, secureContext })
      : tls.connect({ socket, host: '127.0.0.1', secureContext });
  return {
    ...tcpHarness(options, wrap),
    network: {
      listen: async (host, port, accept) => (await secured('server')).listen(host, port, accept),
      connect: async (target, open) => (await secured('client')).connect(target, open),
    },
  };
}
