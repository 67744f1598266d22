// Tests the conversion of IP addresses to bytes and back.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { addressBytes, addressText } from './host-address.ts';

for (const [text, expected] of [
  ['10.1.200.3', '10.1.200.3'],
  ['::1', '0:0:0:0:0:0:0:1'],
  ['::', '0:0:0:0:0:0:0:0'],
  ['fe80::a1:2%eth0', 'fe80:0:0:0:0:0:a1:2'],
  ['::ffff:127.0.0.1', '0:0:0:0:0:ffff:7f00:1'],
  ['2001:db8:1:2:3:4:5:6', '2001:db8:1:2:3:4:5:6'],
  ['client.example', ''],
  ['10.1.200.300', ''],
  ['', ''],
] as const)
  test(`the address '${text}' becomes '${expected}'`, () => {
    assert.equal(addressText(addressBytes(text)), expected);
  });
