// Parsing of option values, and text output: tables and control characters.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

import { InvalidArgumentError } from 'commander';

import { oneLine } from '../terminal/failure.ts';
import { table } from '../terminal/table.ts';
import { version } from '../version.ts';
import {
  collectPairs,
  collectSettings,
  parseDurationMs,
  parseEndpoints,
  parseInteger,
  peerAddresses,
} from './parsers.ts';

test('parses addresses with the default port 9092, and rejects invalid ones', () => {
  assert.deepEqual(parseEndpoints('PLAINTEXT://a:1, SASL_SSL://[::1]:2,c'), [
    { host: 'a', port: 1 },
    { host: '::1', port: 2 },
    { host: 'c', port: 9092 },
  ]);
  for (const text of ['', ',', 'a:', 'a:0', 'a:65536', '::1', 'a b:1', 'a:x', 'SSL://']) {
    assert.throws(() => parseEndpoints(text), InvalidArgumentError, text);
  }
});

test('parses durations, integers and key=value pairs, and rejects invalid ones', () => {
  assert.deepEqual(
    ['500ms', '1.5s', '5m', '2h', '7d'].map(parseDurationMs),
    [500, 1500, 300_000, 7_200_000, 604_800_000],
  );
  for (const text of ['', '5', 's', '-5s', '5w'])
    assert.throws(() => parseDurationMs(text), InvalidArgumentError);
  assert.equal(parseInteger({ min: 0 })('0'), 0);
  for (const text of ['', '-1', '1.5', '1e3', '0x1', '11']) {
    assert.throws(() => parseInteger({ min: 0, max: 10 })(text), InvalidArgumentError, text);
  }
  const pairs = collectPairs('b=2=3', collectPairs('b=1', collectPairs('a=', undefined)));
  assert.deepEqual(
    [...pairs],
    [
      ['a', ''],
      ['b', '2=3'],
    ],
  );
  for (const text of ['a', '=1'])
    assert.throws(() => collectPairs(text, undefined), InvalidArgumentError, text);
});

test('a table aligns its columns, with numbers to the right', () => {
  assert.equal(
    table(
      ['NAME', 'N'],
      [
        ['long-name', 7],
        ['x', 12],
      ],
    ),
    'NAME        N\nlong-name   7\nx          12\n',
  );
});

test('oneLine escapes control characters', () => {
  assert.equal(oneLine('a\n\u001b[31mb\u009b'), 'a\\n\\x1b[31mb\\x9b');
});

test('the version equals the one in package.json', () => {
  const path = new URL('../../package.json', import.meta.url);
  assert.equal((JSON.parse(readFileSync(path, 'utf8')) as { version: string }).version, version);
});

test('--peers is a list of HOST:PORT, and no port has a default', () => {
  assert.deepEqual(peerAddresses('a:1, [::1]:65535'), ['a:1', '[::1]:65535']);
  for (const text of ['', 'a', 'a:0', 'a:65536', ':1', 'a:1,', 'a:1;b:1'])
    assert.throws(() => peerAddresses(text), InvalidArgumentError, text);
});

test('a setting may have a duration or a size with a unit', () => {
  const settings = collectSettings('segment.bytes=1MiB', collectSettings('retention.ms=3d', undefined));
  assert.deepEqual(Object.fromEntries(settings), { 'retention.ms': '259200000', 'segment.bytes': '1048576' });
});
