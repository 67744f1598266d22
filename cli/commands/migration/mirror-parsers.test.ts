// The rates and patterns of `caudal mirror`.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { collectPatterns, parseRateBytes } from './mirror-parsers.ts';

test('a rate has a unit of bytes', () => {
  assert.deepEqual(['50MB', '50 MB/s', '1.5GiB', '500kB', '500KB', '7B', 'none'].map(parseRateBytes), [
    50e6,
    50e6,
    1.5 * 2 ** 30,
    500e3,
    500e3,
    7,
    -1,
  ]);
  for (const text of ['50', '50Mb', '50Mbit', '0MB', '-1', '1,5MB', ''])
    assert.throws(() => parseRateBytes(text), /such as 500kB/, text);
});

test('wildcards become the regular expression that selects the same names', () => {
  const converted = ['orders-*', '*', '*.v1', 'team:*'].flatMap((text) => collectPatterns(text, undefined));
  assert.deepEqual(converted, ['orders-.*', '.*', String.raw`.*\.v1`, 'team:.*']);
});

test('a regular expression stays as it is, and is refused if it also has a wildcard', () => {
  for (const text of ['orders', 'orders.*', String.raw`v\d*`, '[a-z]*', '(ab)*'])
    assert.deepEqual(collectPatterns(text, ['first']), ['first', text]);
  assert.throws(() => collectPatterns('(a|b)-*', undefined), /write '\(a\|b\)-\.\*'/);
  assert.throws(() => collectPatterns('*-eu.*', undefined), /write '\.\*-eu\.\*'/);
  assert.throws(() => collectPatterns("(it's)-*", undefined), /write '\(it'\\''s\)-\.\*'/);
  assert.throws(() => collectPatterns('', undefined), /must not be empty/);
});
