/** Each client reads the same records from logs with a history (`logs.ts`), which are built once. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { patienceMs } from '../../../support/patience.ts';
import { kcat as runKcat } from '../../../support/programs/kcat.ts';
import type { S3Server } from '../../../support/programs/s3/s3-server.ts';
import { skipWithoutSeaweedFs, startSeaweedFs } from '../../../support/programs/s3/seaweedfs.ts';
import { skipWithout } from '../../../support/toolchain.ts';
import { untilPasses } from '../../../support/until.ts';
import {
  clientKinds,
  confluent,
  kafkaGo,
  kafkajs,
  kcat,
  oldVersionSarama,
  platformatic,
  type ReaderKind,
} from '../clients.ts';
import type { RecordRead } from '../commands.ts';
import { buildLogs } from './logs.ts';
import { type Site, startSite, type WrittenEntry, type WrittenLog } from './written-log.ts';

const readers: readonly ReaderKind[] = [...clientKinds, oldVersionSarama, kafkaGo];
const skips = await Promise.all(readers.map(({ tools }) => skipWithout(...tools)));
const skipOf = (reader: ReaderKind): { skip: string | false } => ({ skip: skips[readers.indexOf(reader)]! });

/** These have `read_committed` by default. */
const committedReaders: readonly ReaderKind[] = [confluent, kcat, kafkajs, platformatic];

/** kafka-go knows no transactions, and delivers their markers. */
function isShown(reader: ReaderKind, { kind }: WrittenEntry): boolean {
  if (kind === 'marker') return reader === kafkaGo;
  return kind === 'record' || !committedReaders.includes(reader);
}

const expectedLines = (reader: ReaderKind, { entries }: WrittenLog, from = 0): string[] =>
  entries
    .filter((entry) => entry.offset >= from && isShown(reader, entry))
    .map(({ offset, key, value, kind }) => `${offset} ${kind === 'marker' ? kind : `${key}=${value}`}`);

const lineOf = ({ offset, key, value }: RecordRead): string =>
  `${offset} ${key?.[0] === 0 ? 'marker' : `${String(key)}=${String(value).trimEnd()}`}`;

describe('logs with a history', { skip: await skipWithoutSeaweedFs() }, () => {
  let server: S3Server;
  let site: Site;
  let source: Site;
  let logs: WrittenLog[];
  const byTopic = (linesOf: (log: WrittenLog) => string[]): object =>
    Object.fromEntries(logs.map((log) => [log.topic, linesOf(log)]));

  before(async () => {
    server = await startSeaweedFs();
    const bucket = await server.newBucket();
    Object.assign(process.env, bucket.env);
    // kafka-go resumes at each offset of the failover's gap too, so that is short.
    site = await startSite({ ...bucket.settings, 'caudal.log.offset.gap': '20' });
    source = await startSite();
    logs = await buildLogs(site, source);
  });
  after(async () => {
    for (const one of [site, source]) {
      one?.client.cluster.close();
      await one?.peer.remove();
    }
    await server?.remove();
  });

  for (const reader of readers)
    test(`${reader.name} reads all of them in a group`, skipOf(reader), async (t) => {
      const client = await reader.start(site.peer.bootstrap);
      t.after(() => client.kill());
      const member = await client.join({ groupId: reader.name, topics: logs.map(({ topic }) => topic) });
      const read = (log: WrittenLog): string[] =>
        member.records.filter(({ topic }) => topic === log.topic).map(lineOf);
      const expected = byTopic((log) => expectedLines(reader, log));
      await untilPasses(() => assert.deepEqual(byTopic(read), expected), { pauseMs: 200 });
    });

  test('kafka-go resumes at each offset', skipOf(kafkaGo), async (t) => {
    const client = await kafkaGo.start(site.peer.bootstrap);
    t.after(() => client.kill());
    const resume = async (log: WrittenLog, offset: number): Promise<void> => {
      const { topic } = log;
      const expected = expectedLines(kafkaGo, log, offset).slice(0, 1);
      const records = await client.read({ topic, offset, count: 1, timeoutMs: patienceMs });
      assert.deepEqual([topic, offset, records.map(lineOf)], [topic, offset, expected]);
    };
    const offsetsOf = ({ entries }: WrittenLog): number[] => [...Array(entries.at(-1)!.offset + 1).keys()];
    await Promise.all(logs.flatMap((log) => offsetsOf(log).map((offset) => resume(log, offset))));
  });

  test('kcat reaches the end of each', skipOf(kcat), async () => {
    for (const { topic } of logs) {
      const args = ['-C', '-e', '-b', site.peer.bootstrap, '-t', topic, '-f', '%o', '-X', 'check.crcs=true'];
      const { stderr } = await runKcat(args, { timeoutMs: patienceMs });
      assert.match(
        stderr,
        new RegExp(String.raw`${topic} \[0\] at offset ${await site.client.highWatermark(topic)}\b`),
      );
    }
  });

  test(
    'clients with Fetch version 10 repeat nothing at an empty end, and get the next record',
    skipOf(kafkaGo),
    async (t) => {
      const log = logs.find(({ topic }) => topic === 'empty-end')!;
      const waiting = await Promise.all(
        [kafkaGo, oldVersionSarama].map(async (reader) => {
          const client = await reader.start(site.peer.bootstrap);
          t.after(() => client.kill());
          const member = await client.join({ groupId: `waiting ${reader.name}`, topics: [log.topic] });
          // Meanwhile, fetches of both readers end without records.
          assert.deepEqual(
            await client.read({ topic: log.topic, offset: 2, count: 1, timeoutMs: 4_000 }),
            [],
          );
          return member;
        }),
      );
      await log.write(['next']);
      for (const { records } of waiting)
        await untilPasses(() => assert.deepEqual(records.map(lineOf), expectedLines(kafkaGo, log)));
    },
  );
});
