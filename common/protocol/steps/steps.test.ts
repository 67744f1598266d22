// The codecs give the same results in steps as at once, for each API and version.

import assert from 'node:assert/strict';
import test from 'node:test';
import { catalog } from '../../../test/support/messages/catalog.ts';
import { randomMessage } from '../../../test/support/messages/random-message.ts';
import { seedOfRun } from '../../../test/support/seed.ts';
import { Prng } from '../../base/prng.ts';
import { describeProducersApi } from '../generated/describe-producers.ts';
import { offsetDeleteApi, offsetDeleteRequest } from '../generated/offset-delete.ts';
import { ProtocolError } from '../protocol-error.ts';
import { Reader } from '../reader.ts';
import { Writer } from '../writer.ts';
import { readInSteps } from './read-in-steps.ts';
import { atOnce } from './steps.ts';

function outcomeOf(reader: Reader, read: (reader: Reader) => object): unknown {
  try {
    return [read(reader), reader.position, reader.elementsLeft];
  } catch (error) {
    if (error instanceof ProtocolError) return error.message;
    throw error;
  }
}

test('steps give the bytes, the values and the errors of the plain codecs', async () => {
  const seed = seedOfRun(3);
  const random = new Prng(seed);
  for (const entry of await catalog(['api', 'own']))
    for (let version = entry.message.versions.from; version <= entry.maxVersion; version++)
      for (const items of [1, 2, 5]) {
        const what = `${entry.name} ${version}, ${items} items a step, seed ${seed}`;
        const message = randomMessage(entry, version, random);
        const writer = new Writer(64);
        entry.write(writer, message, version);
        const bytes = writer.toBytes();
        writer.limitItems(items - 1);
        entry.write(writer, message, version);
        writer.remainingSteps(items - 1)?.toArray();
        assert.deepEqual(writer.toBytes(), bytes, what);

        const at = random.below(bytes.length + 1);
        const damaged = bytes.map((byte, index) => (index === at ? random.below(256) : byte));
        for (const input of [bytes, damaged, bytes.subarray(0, at)])
          assert.deepEqual(
            outcomeOf(new Reader(input), (reader) =>
              atOnce(readInSteps(reader, () => entry.read(reader, version), items)),
            ),
            outcomeOf(new Reader(input), (reader) => entry.read(reader, version)),
            what,
          );
      }
});

test('both directions pause inside of an inner list', () => {
  const partitions = Array.from({ length: 1_000 }, (_, partitionIndex) => ({ partitionIndex }));
  const writer = new Writer();
  writer.limitItems(0);
  offsetDeleteApi.writeRequest(writer, offsetDeleteRequest({ topics: [{ name: 'a', partitions }] }), 0);
  assert.equal(writer.remainingSteps()!.toArray().length, 1_000);
  const reader = new Reader(writer.toBytes());
  assert.equal(readInSteps(reader, () => offsetDeleteApi.readRequest(reader, 0), 100).toArray().length, 9);
});

test('a list that changes after its length is written keeps its former items', () => {
  const topic = { name: 'a', partitionIndexes: [1] };
  const topics = [topic];
  const writer = new Writer();
  writer.limitItems(0);
  describeProducersApi.writeRequest(writer, { topics }, 0);
  topics.pop();
  atOnce(writer.remainingSteps()!);
  assert.deepEqual(describeProducersApi.readRequest(new Reader(writer.toBytes()), 0), { topics: [topic] });
});
