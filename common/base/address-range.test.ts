/** Parses and matches CIDR ranges. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { addressRange, isInRange } from './address-range.ts';

test('a range contains exactly the addresses with its leading bits', () => {
  for (const [range, inside, outside] of [
    ['10.0.0.0/8', '10.255.0.1', '11.0.0.0'],
    ['192.168.1.128/25', '192.168.1.255', '192.168.1.127'],
    ['10.1.2.3', '::ffff:10.1.2.3', '10.1.2.2'],
    ['::ffff:10.0.0.0/104', '10.9.9.9', '9.9.9.9'],
    ['0.0.0.0/0', '1.2.3.4', '::1'],
    ['2001:DB8::/33', '2001:db8:7fff::1', '2001:db8:8000::1'],
    ['0:0:0:0:0:0:0:1', '::1', '::2'],
    ['fe80::/10', 'fe80::1%eth0', 'fec0::1'],
  ] as const) {
    const contains = (address: string): boolean =>
      isInRange(addressRange(address)!.bytes, addressRange(range)!);
    assert.deepEqual([range, contains(inside), contains(outside)], [range, true, false]);
  }
});

test('an invalid text is no range', () => {
  const texts = [
    '',
    '*',
    'example.org',
    '10.0.0.0/33',
    '10.0.0/8',
    '10..0.0',
    '256.0.0.1',
    '::/129',
    '1::2::3',
    'g::1',
    '1:2/8',
    '/8',
  ];
  assert.deepEqual(
    texts.filter((text) => addressRange(text) !== undefined),
    [],
  );
});
