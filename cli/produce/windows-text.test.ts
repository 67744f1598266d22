// Text from Windows has the lines of clean text, and binary input keeps all its bytes.

import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { test } from 'node:test';

import { Prng } from '../../common/base/prng.ts';
import { LineCutter } from './lines.ts';
import { LineCleaner, withoutUtf16 } from './windows-text.ts';

/** Returns the lines with a line feed between them. */
async function cleaned(input: Buffer, step = input.length): Promise<Buffer> {
  const chunks = Array.from({ length: Math.ceil(input.length / step) }, (_, at) =>
    input.subarray(at * step, (at + 1) * step),
  );
  const cutter = new LineCutter();
  const cleaner = new LineCleaner();
  const lines: Uint8Array[] = [];
  for await (const chunk of withoutUtf16(Readable.from(chunks))) lines.push(...cutter.push(chunk));
  lines.push(...cutter.end());
  return Buffer.concat(lines.flatMap((line) => [Buffer.from('\n'), cleaner.clean(line)])).subarray(1);
}

test('text from Windows has the same lines as clean text, however the input is split', async () => {
  const text = 'año:上 🙂\n\nb:x\ry\nc:\u001b[1m3';
  const windows = `\ufeff${text.replaceAll('\n', '\r\n')}\r\n`;
  for (const input of [
    Buffer.from(windows),
    Buffer.from(windows.slice(1)),
    Buffer.from(`\ufeff${text}`),
    Buffer.from(text.replace('\nb', '\r\n\ufeffb')),
    Buffer.from(windows, 'utf16le'),
    Buffer.from(windows, 'utf16le').swap16(),
  ])
    for (const step of [1, 3, 100]) assert.equal(String(await cleaned(input, step)), text);
});

test('text in ISO 8859-1 loses its carriage returns, and keeps its other bytes', async () => {
  assert.deepEqual(await cleaned(Buffer.from('k:año\r\né\r\n', 'latin1')), Buffer.from('k:año\né', 'latin1'));
});

test('binary input stays unchanged, also if it has a byte order mark or carriage returns', async () => {
  const inputs = [
    '\xff\xfe\x00\x01\nabc',
    '\xfe\xff\x80\x81',
    '\xff',
    '\xef\xbb\xbf\x00\r\nb',
    '\x08\x01\na\r\nb',
    '\x80\x90\r\nb',
  ].map((text) => Buffer.from(text, 'latin1'));
  const random = new Prng(1);
  for (const start of [[], [0xff, 0xfe], [0xfe, 0xff], [0xef, 0xbb, 0xbf]])
    for (let count = 0; count < 25; count++)
      inputs.push(Buffer.from([...start, ...Array.from({ length: 5000 }, () => random.below(256)), 1]));
  for (const input of inputs) assert.ok((await cleaned(input)).equals(input), input.toString('hex', 0, 20));
});

test('UTF-16 with invalid bytes after its first line is refused, and the message names --raw', async () => {
  await assert.rejects(cleaned(Buffer.from('\ufeffa\nb\ud800c', 'utf16le')), {
    name: 'CommandError',
    message: /--raw/,
  });
});
