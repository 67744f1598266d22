/**
 * Log content for tests that inspect the files of a partition. It consists of the specimens in each codec, then enough
 * incompressible records for several segments of 1 MiB with many index entries. Each produce call uses a new idempotent producer.
 */
import { createHash } from 'node:crypto';
import { type Client, codecs, type RecordToWrite } from './commands.ts';
import { specimens } from './specimens.ts';

export const logContentConfigs = {
  'segment.bytes': '1048576',
  'index.interval.bytes': '4096',
  // Some specimens have old timestamps. If one is alone in the first batch, its age must not end the segment.
  'segment.ms': '9000000000000',
} as const;

const rounds = 10;
const recordsPerRound = 250;

/** Writes the content to partition 0. Returns the records in order. */
export async function writeLogContent(client: Client, topic: string): Promise<RecordToWrite[]> {
  const written: RecordToWrite[] = [];
  const write = async (records: readonly RecordToWrite[], codec: (typeof codecs)[number]): Promise<void> => {
    await client.produce({ topic, codec, records, idempotent: true });
    written.push(...records);
  };
  for (const codec of codecs) {
    await write(
      specimens.map(({ record }) => record),
      codec,
    );
  }
  for (let round = 0; round < rounds; round++) {
    await write(incompressible(round), codecs[round % codecs.length] ?? 'none');
  }
  return written;
}

function incompressible(round: number): RecordToWrite[] {
  return Array.from({ length: recordsPerRound }, (_, index) => {
    const name = `${round}/${index}`;
    // About 1 kB that no codec can compress; the same in each run.
    const parts = Array.from({ length: 16 }, (_unused, part) =>
      createHash('sha512').update(`${name}/${part}`).digest(),
    );
    return { key: Buffer.from(name), value: Buffer.concat(parts) };
  });
}
