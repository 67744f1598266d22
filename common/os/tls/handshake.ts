// The two sides of a TLS handshake on a connected socket. Each has a deadline. After any error of TLS, also a later one, the socket is destroyed.

import type { X509Certificate } from 'node:crypto';
import { isIP, type Socket } from 'node:net';
import { connect, TLSSocket } from 'node:tls';
import { assert } from '../../base/assert.ts';
import { addressOf, ConnectError, type ConnectTarget } from '../../port/network.ts';
import { mayUseNodeInternals } from '../node-internals.ts';
import type { TlsContext } from './contexts.ts';
import { hostNameError } from './host-name.ts';
import { isTrustedBy, type PeerRole } from './namesakes.ts';
import { avoidCertificateCrash, describeCertificate, peerCertificateOf } from './peer-certificate.ts';
import { subjectName } from './subject-name.ts';

/** The message of OpenSSL has file names and addresses around the reason. */
export const reasonOf = (error: Error & { reason?: unknown }): string =>
  typeof error.reason === 'string' ? error.reason : error.message;

/** True for an error of the connection itself, such as the reset that ends a TCP probe. */
export const isLost = ({ syscall, code }: NodeJS.ErrnoException): boolean =>
  syscall !== undefined || code === 'ECONNRESET';

/** Private parts of Node. It verifies the certificate of a client, but only its own server class reads the result. */
interface TlsHandle {
  verifyError(): NodeJS.ErrnoException | null;
  onerror(error: Error & { library?: string }): void;
}

function handleOf(socket: TLSSocket): TlsHandle {
  assert(mayUseNodeInternals, 'the internals of Node are off');
  return (socket as unknown as { ssl: TlsHandle }).ssl;
}

/** OpenSSL may have tried the wrong one of several authorities with one name. */
const hasSignatureError = (socket: TLSSocket): boolean =>
  handleOf(socket).verifyError()?.code === 'CERT_SIGNATURE_FAILURE';

/** Returns null if the chain of the peer is trusted. */
function trustError(
  socket: TLSSocket,
  peer: X509Certificate,
  context: TlsContext,
  role: PeerRole,
): Error | null {
  if (!mayUseNodeInternals) return socket.authorized ? null : new Error(String(socket.authorizationError));
  return hasSignatureError(socket) && isTrustedBy(context.namesakes, peer, role)
    ? null
    : handleOf(socket).verifyError();
}

/**
 * A server leaves the failed check of a signature in OpenSSL's queue of errors. Node takes that for the end of the handshake if more bytes
 * must still arrive. After a real error, OpenSSL never completes the handshake, so ignoring this one admits nobody.
 */
function ignoreSignatureError(socket: TLSSocket): void {
  const handle = handleOf(socket);
  const report = handle.onerror.bind(handle);
  handle.onerror = (error) => {
    handle.onerror = report;
    if (socket.destroyed || error.library === 'SSL routines' || !hasSignatureError(socket)) report(error);
  };
  socket.once('secure', () => (handle.onerror = report));
}

/** Returns the name of the user; undefined for a client without a certificate. Throws if the client must be refused. */
export function userOf(socket: TLSSocket, context: TlsContext): string | undefined {
  const { clientAuth, principalRules } = context;
  const certificate = clientAuth === 'none' ? undefined : socket.getPeerX509Certificate();
  if (certificate === undefined) {
    if (clientAuth === 'required') throw new Error('the client has no certificate');
    return undefined;
  }
  const error = trustError(socket, certificate, context, 'client');
  if (error !== null) throw new Error(`the certificate of the client is not trusted: ${error.message}`);
  const subject = subjectName(certificate);
  const user = principalRules(subject);
  if (user === undefined) throw new Error(`no rule of ssl.principal.mapping.rules matches ${subject}`);
  return user;
}

/** Each TLS connection starts with this byte. A Kafka request that did would have more than 350 MB, and no HTTP method does. */
const handshakeRecord = 0x16;

/**
 * For a port that also takes plaintext: tells by the first byte if a client uses TLS. One that stays silent for `timeoutMs` does not. The
 * socket is then paused, with all its bytes unread. If it closes before, `then` is not called.
 */
export function detectTls(raw: Socket, timeoutMs: number, then: (isTls: boolean) => void): void {
  const close = (): void => {
    clearTimeout(timer);
    raw.destroy();
  };
  const decide = (bytes?: Buffer): void => {
    clearTimeout(timer);
    raw.off('data', decide).off('end', close).pause();
    if (bytes !== undefined) raw.unshift(bytes);
    then(bytes?.[0] === handshakeRecord);
  };
  const timer = setTimeout(decide, timeoutMs);
  raw.on('data', decide).on('end', close).on('error', close).on('close', close).resume();
}

export interface ServerHandshake {
  readonly context: TlsContext;
  readonly timeoutMs: number;
  /** Called when the client is accepted. Bytes of the socket must not be used before. */
  readonly onSecure: (socket: TLSSocket, user: string | undefined) => void;
}

/** If the handshake fails, the returned socket emits `error` and `close`. A client that has sent nothing causes no error. */
export function acceptTls(raw: Socket, { context, timeoutMs, onSecure }: ServerHandshake): TLSSocket {
  assert(mayUseNodeInternals, 'the internals of Node are off');
  const socket = new TLSSocket(raw, {
    isServer: true,
    secureContext: context.secureContext,
    requestCert: context.clientAuth !== 'none',
    rejectUnauthorized: context.clientAuth === 'required',
  });
  const timer = setTimeout(
    () =>
      socket.destroy(raw.bytesRead === 0 ? undefined : new Error(`no TLS handshake within ${timeoutMs} ms`)),
    timeoutMs,
  );
  socket.once('close', () => clearTimeout(timer));
  if (context.namesakes.length > 0) ignoreSignatureError(socket);
  // Without its server class, Node reports errors of OpenSSL after the handshake only by this event.
  socket.on('_tlsError', (error: Error) => socket.destroy(error));
  socket.once('secure', () => {
    clearTimeout(timer);
    let user: string | undefined;
    try {
      user = userOf(socket, context);
    } catch (error) {
      return void socket.destroy(error as Error);
    }
    onSecure(socket, user);
  });
  return socket;
}

/** Checks a server that Node has not accepted. Returns the reason if it must be refused. */
function serverError(socket: TLSSocket, host: string, context: TlsContext): Error | undefined {
  const certificate = peerCertificateOf(socket);
  if (certificate === undefined) return new Error('the server has no certificate');
  return (
    trustError(socket, certificate, context, 'server') ??
    (context.verifiesHost ? hostNameError(host, describeCertificate(certificate)) : undefined)
  );
}

/** Rejects with ConnectError. */
export function connectTls(raw: Socket, target: ConnectTarget, context: TlsContext): Promise<TLSSocket> {
  const { timeoutMs } = target;
  const host = context.serverName ?? target.host;
  const { promise, resolve, reject } = Promise.withResolvers<TLSSocket>();
  avoidCertificateCrash();
  const socket = connect({
    socket: raw,
    host,
    ...(isIP(host) === 0 && { servername: host }),
    secureContext: context.secureContext,
    // NODE_TLS_REJECT_UNAUTHORIZED has no effect here. With namesakes, `serverError` has the last word.
    rejectUnauthorized: context.namesakes.length === 0,
    checkServerIdentity: context.verifiesHost ? hostNameError : () => undefined,
  });
  const fail = (code: ConnectError['code'], reason: string): void => {
    clearTimeout(timer);
    reject(new ConnectError(code, `cannot connect to ${addressOf(target)} with TLS: ${reason}`));
    socket.destroy();
  };
  const timer = setTimeout(() => fail('timed-out', 'no handshake in time'), timeoutMs);
  socket.on('error', (error: NodeJS.ErrnoException) => {
    if (isLost(error)) fail('closed', 'the connection was closed; the listener may be plaintext');
    else fail('insecure', reasonOf(error));
  });
  socket.once('secureConnect', () => {
    const error = socket.authorized ? undefined : serverError(socket, host, context);
    if (error !== undefined) return fail('insecure', reasonOf(error));
    clearTimeout(timer);
    resolve(socket);
  });
  return promise;
}
