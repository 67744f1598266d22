// Parsing of `--to` and of offset files, and the lag in bytes.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { InvalidArgumentError } from 'commander';

import { CommandError } from '../terminal/failure.ts';
import { bytesBehind } from './lag.ts';
import { offsetsText, parseOffsets } from './offsets-csv.ts';
import { parseResetPlace } from './reset-position.ts';

test('parses each kind of position, and rejects invalid ones', () => {
  const now = Date.parse('2026-11-30T12:00:00Z');
  const place = (text: string): unknown => parseResetPlace(text, now);
  assert.deepEqual(place('earliest'), { kind: 'start' });
  assert.deepEqual(place('latest'), { kind: 'end' });
  assert.deepEqual(place('current'), { kind: 'current' });
  assert.deepEqual(place('offset:7'), { kind: 'offset', offset: 7 });
  assert.deepEqual(place('newest:7'), { kind: 'newest', count: 7 });
  assert.deepEqual(place('shift:-3'), { kind: 'shift', by: -3 });
  assert.deepEqual(place('shift:+3'), { kind: 'shift', by: 3 });
  const anHourAgo = { kind: 'timestamp', timestampMs: now - 3_600_000 };
  assert.deepEqual(place('duration:1h'), anHourAgo);
  assert.deepEqual(place('timestamp:-1h'), anHourAgo);
  assert.deepEqual(place('timestamp:2026-11-30T11:00:00Z'), anHourAgo);
  assert.deepEqual(place(`timestamp:${now - 3_600_000}`), anHourAgo);
  for (const text of ['', '5', 'shift:x', 'shift:', 'duration:5', 'offset:-1', 'soon', 'duration:-1h'])
    assert.throws(() => place(text), InvalidArgumentError, text);
  assert.throws(() => place('offset:-1'), /earliest, latest, current, offset:N, shift:N/);
});

test('reads and writes offset files, and rejects an invalid line with its number', () => {
  const offsets = [
    { topic: 't', partition: 0, offset: 5 },
    { topic: 't', partition: 1, offset: 0 },
  ];
  assert.deepEqual(parseOffsets('t,0,5\nt,1,0\n', 'g').offsets, offsets);
  assert.deepEqual(parseOffsets('"t",0,5\r\n\r\n t , 1 , 0 \r\n', 'g').offsets, offsets);
  assert.deepEqual(parseOffsets('g,t,0,5\nother,t,0,9\n"g",t,1,0', 'g').offsets, offsets);
  assert.deepEqual(parseOffsets('"a ""b"", c",t,0,5', 'a "b", c').offsets, offsets.slice(0, 1));
  assert.equal(offsetsText(offsets), 't,0,5\nt,1,0\n');
  for (const text of ['t,0', 't,0,', 't,-1,5', 't,0,5,6,7', ',0,5', 't,0,99999999999999999999', 't;0;5'])
    assert.throws(() => parseOffsets(`t,9,9\n${text}`, 'g'), CommandError, text);
  assert.throws(() => parseOffsets('t,9,9\nt,x,1', 'g'), /line 2/);
});

test('an offset file from a spreadsheet has the same offsets', () => {
  const offsets = [
    { topic: 't', partition: 0, offset: 5 },
    { topic: 't', partition: 1, offset: 1500 },
  ];
  for (const text of [
    'topic,partition,offset\nt,0,5\nt,1,1500\n',
    '"g";"t";"0";"5"\n;;;\ng;t;1;1500;;\n',
    'sep=;\nGroup ID;Topic;Partition;Offset\ng;t;0;5\ng;t;1;1500',
    'TOPIC\tPARTITION\tCURRENT-OFFSET\tNEW-OFFSET\nt\t0\t9\t5\nt\t1\t-\t1500',
    ',offset,partition,topic,note\n0,5.0,0,t,"a,\nb"\n1,1500.0,1,t,',
    'topic,partition,offset\nt,0,5\ntopic,partition,offset\nt, "1", 1500\nt,0,5',
  ])
    assert.deepEqual(parseOffsets(text, 'g'), { offsets, notes: [] }, text);
  assert.deepEqual(parseOffsets('"a\nb;c;d",t,0,5', 'a\nb;c;d').offsets, offsets.slice(0, 1));
  for (const number of ['1,500', '1.500', '1 500', '1.5E+3', ''])
    assert.throws(() => parseOffsets(`topic,partition,offset\nt,1,${number}`, 'g'), {
      name: 'CommandError',
      message: /^line 2 /,
    });
});

test('each row of an offset file that is not used is named', () => {
  const text = 'Plan\ngroup,topic,partition,offset\ng,t,0,4\n"x\ny",t,0,1\nG,t,0,2\nG,t,1,2\ng,t,0,5';
  assert.deepEqual(parseOffsets(text, 'g'), {
    offsets: [{ topic: 't', partition: 0, offset: 5 }],
    notes: [
      'line 1 is not used: it is above the header',
      'line 3 is not used: line 8 has another offset for t-0',
      'line 4 is not used: the group is "x\\ny"',
      'line 6 and 1 more are not used: the group is "G"',
    ],
  });
  assert.throws(() => parseOffsets('G,t,0,2', 'g'), {
    name: 'CommandError',
    message: 'line 1 is not used: the group is "G"\nthe file has no offsets for group g',
  });
});

test('the lag in bytes is exact for the whole log, and estimated for a part', () => {
  const log = { start: 10, end: 20, sizeBytes: 1000 };
  assert.deepEqual(bytesBehind(log, 10), { bytes: 1000, bytesAreEstimated: false });
  assert.deepEqual(bytesBehind(log, 15), { bytes: 500, bytesAreEstimated: true });
  assert.deepEqual(bytesBehind(log, 20), { bytes: 0, bytesAreEstimated: false });
  const spans = [{ startOffset: 10, endOffset: 18, maxTimestamp: 0, bytes: 8000 }];
  const tiered = {
    ...log,
    tiers: { localStart: 16, uploaded: 18, bucketBytes: 8000, spans, found: undefined },
  };
  assert.deepEqual([bytesBehind(tiered, 12).bytes, bytesBehind(tiered, 18).bytes], [5000, 500]);
  assert.deepEqual(bytesBehind({ ...log, sizeBytes: undefined }, 15), {
    bytes: undefined,
    bytesAreEstimated: false,
  });
});
