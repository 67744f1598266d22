// Log output to a pipe and to a terminal: levels, fields, errors, secrets, bigint values, a slow reader and a closed reader. Each
// test logs in a separate process, since file descriptors are shared.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { test } from 'node:test';
import { patienceMs } from '../../test/support/patience.ts';

const logsUrl = new URL('./logs.ts', import.meta.url).href;

interface Finished {
  readonly code: number | null;
  readonly err: string;
  readonly out: string;
}

/** Runs `body` in a new process, with `createLogger` in scope. */
async function run(body: string, readStderr: 'read' | 'ignore' | 'close' = 'read'): Promise<Finished> {
  const script = `import { createLogger } from ${JSON.stringify(logsUrl)};\n${body}`;
  const child = spawn(process.execPath, ['--input-type=module', '-e', script], {
    stdio: ['ignore', 'pipe', 'pipe'],
    timeout: patienceMs,
  });
  let err = '';
  let out = '';
  child.stdout.on('data', (bytes: Buffer) => (out += bytes.toString()));
  if (readStderr === 'read') child.stderr.on('data', (bytes: Buffer) => (err += bytes.toString()));
  if (readStderr === 'close') child.stderr.destroy();
  if (readStderr === 'ignore') child.stderr.pause();
  const [code] = (await once(child, 'exit')) as [number | null];
  if (!child.stdout.readableEnded) await once(child.stdout, 'end');
  if (readStderr === 'read' && !child.stderr.readableEnded) await once(child.stderr, 'end');
  return { code, err, out };
}

const linesOf = (text: string): Record<string, unknown>[] =>
  text
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line) as Record<string, unknown>);

test('a new level applies to the next line, is logged itself, and does not hide the audit log', async () => {
  const { err } = await run(`
    const logger = createLogger({ level: 'info' });
    for (const level of ['debug', 'fatal', 'warn']) {
      logger.level.set(level);
      for (const at of ['debug', 'info', 'warn', 'error']) logger[at](at);
      logger.info('audit', { audit: 'changed' });
    }
    logger.flush();
  `);
  assert.deepEqual(
    linesOf(err).map(({ message, to }) => (to === undefined ? message : [to])),
    [
      ['debug'],
      'debug',
      'info',
      'warn',
      'error',
      'audit',
      ['fatal'],
      'audit',
      ['warn'],
      'warn',
      'error',
      'audit',
    ],
  );
});

test('writes JSON lines with level, time, message and fields to a pipe', async () => {
  const { code, err, out } = await run(`
    const logger = createLogger({ level: 'info', fields: { node: 1 } });
    logger.debug('not shown');
    logger.info('started', { port: 9092 });
    logger.warn('odd', { size: 12n, password: 'hunter2', sasl: { password: 'x' } });
    logger.error('failed', { error: new Error('boom') });
    logger.info('bare');
    logger.flush();
  `);
  assert.equal(code, 0, err);
  assert.equal(out, '');
  const [started, odd, failed, bare, ...rest] = linesOf(err);
  assert.equal(rest.length, 0);
  assert.equal(started?.['level'], 'info');
  assert.equal(started['message'], 'started');
  assert.equal(started['port'], 9092);
  assert.equal(started['node'], 1);
  assert.match(String(started['time']), /^\d{4}-\d\d-\d\dT.*Z$/);
  assert.equal(odd?.['size'], '12');
  assert.equal(odd['password'], '[hidden]');
  assert.deepEqual(odd['sasl'], { password: '[hidden]' });
  assert.match(JSON.stringify(failed?.['error']), /"message":"boom".*"stack"/);
  assert.equal(bare?.['message'], 'bare');
});

test('writes one readable line to a terminal', async () => {
  const { code, err } = await run(`
    const logger = createLogger({ level: 'debug', pretty: true });
    logger.debug('loading', { files: 3 });
  `);
  assert.equal(code, 0, err);
  assert.match(err, /DEBUG.*loading/);
  assert.match(err, /files.*3/);
});

test('control characters of a client are escaped, in JSON and on a terminal', async () => {
  const clientId = 'a\u001b[2J\n\u009b\u202eb';
  const { code, err } = await run(`
    for (const pretty of [false, true]) {
      const logger = createLogger({ level: 'info', pretty });
      logger.info('joined', { clientId: ${JSON.stringify(clientId)} });
      logger.flush();
    }
  `);
  assert.equal(code, 0, err);
  assert.equal(err.split(String.raw`"a\u001b[2J\n\u009b\u202eb"`).length, 3, err);
  assert.equal(linesOf(err.split('\n')[0]!)[0]?.['clientId'], clientId);
});

test('drops and counts lines when the reader does not read, and the process continues', async () => {
  const { code, out } = await run(
    `
    const logger = createLogger({ level: 'info' });
    const text = 'x'.repeat(1000);
    for (let i = 0; i < 20_000; i++) {
      logger.info('full', { text });
      if (i % 1000 === 0) await new Promise((resolve) => setImmediate(resolve));
    }
    await new Promise((resolve) => setTimeout(resolve, 20));
    console.log(JSON.stringify({ dropped: logger.droppedLines, memory: process.memoryUsage().rss }));
    process.exit(0);
    `,
    'ignore',
  );
  assert.equal(code, 0);
  const { dropped, memory } = JSON.parse(out) as { dropped: number; memory: number };
  assert.ok(dropped > 10_000, `${dropped} dropped`);
  assert.ok(memory < 250 * 1024 * 1024, `${memory} bytes`);
});

test('the process continues when the reader has closed the pipe', async () => {
  const { code, out } = await run(
    `
    const logger = createLogger({ level: 'info' });
    for (let i = 0; i < 50; i++) {
      logger.info('into the void');
      await new Promise((resolve) => setTimeout(resolve, 2));
    }
    logger.flush();
    console.log('alive');
    `,
    'close',
  );
  assert.equal(code, 0);
  assert.equal(out, 'alive\n');
});
