/**
 * Loaded before a program (`--import`): prints `touched NAME` to stderr when Caudal's code uses a private or experimental part of Node.
 * It does not throw, because the callers have fallbacks that would hide the error.
 */
import { writeSync } from 'node:fs';
import module, { syncBuiltinESMExports } from 'node:module';
import net from 'node:net';
import tls from 'node:tls';
import v8 from 'node:v8';
import vm from 'node:vm';

const reported = new Set<string>();

function report(name: string): void {
  if (!reported.has(name)) writeSync(2, `touched ${name}\n`);
  reported.add(name);
}

/** Node itself uses its private fields all the time. So only the direct caller of `wrapper` counts. */
function touch(name: string, wrapper: (...args: never[]) => unknown): void {
  const trace = { stack: '' };
  Error.captureStackTrace(trace, wrapper);
  if (/\/(?:dist\/(?:chunks\/|caudal\.js)|bin\/caudal\.js)/.test(trace.stack.split('\n')[1] ?? ''))
    report(name);
}

function watchField(owner: object, field: string, name: string): void {
  const values = new WeakMap<object, unknown>();
  const original = Object.getOwnPropertyDescriptor(owner, field);
  function get(this: object): unknown {
    touch(name, get);
    return original?.get === undefined ? values.get(this) : original.get.call(this);
  }
  function set(this: object, value: unknown): void {
    if (original?.set === undefined) values.set(this, value);
    else original.set.call(this, value);
  }
  Object.defineProperty(owner, field, { get, set });
}

function watchCall(owner: object, name: string, counts: (first: unknown) => boolean = () => true): void {
  const original = Reflect.get(owner, name) as (...args: unknown[]) => unknown;
  function call(this: unknown, ...args: unknown[]): unknown {
    if (counts(args[0])) touch(name, call);
    return original.apply(this, args);
  }
  Reflect.set(owner, name, call);
}

/** The field `_handle` of a socket is an accessor that cannot be replaced. So each socket gets one of its own. */
const socketHandle = Object.getOwnPropertyDescriptor(net.Socket.prototype, '_handle')!;
const between = Object.create(Object.getPrototypeOf(net.Socket.prototype) as object) as object;
Object.defineProperty(between, '_sockname', {
  set(this: object, value: unknown) {
    Object.defineProperty(this, '_sockname', { value, writable: true, configurable: true });
    Object.defineProperty(this, '_handle', { ...socketHandle, configurable: true });
    watchField(this, '_handle', 'socket._handle');
  },
});
Object.setPrototypeOf(net.Socket.prototype, between);

watchField(net.Server.prototype, '_handle', 'server._handle');
watchField(tls.TLSSocket.prototype, 'ssl', 'ssl');
watchCall(net.Server.prototype, '_listen2');
watchCall(tls.TLSSocket.prototype, 'on', (event) => String(event).startsWith('_'));
watchCall(Object, 'getOwnPropertySymbols', (object) => object instanceof net.Socket);
watchCall(process, 'getBuiltinModule', (id) => id === 'node:ffi');
watchCall(process, 'execve');
watchCall(v8, 'setFlagsFromString');
watchCall(module, 'getCompileCacheDir');
watchCall(module, 'flushCompileCache');
watchCall(vm.Script.prototype, 'createCachedData');
syncBuiltinESMExports();

if (process.execArgv.some((flag) => !/^--max-(?:semi|old)-space-size/.test(flag))) report('flags');
