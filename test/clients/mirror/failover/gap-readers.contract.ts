/** Clients read what only the log of a mirror has: empty batches for the gaps of a compacted source, the reset marker, and the offset gap after it. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { skipWithout } from '../../../support/toolchain.ts';
import { until } from '../../../support/until.ts';
import { type ClientKind, platformatic } from '../../conformance/clients.ts';
import type { Client, RecordRead } from '../../conformance/commands.ts';
import type { GroupClient } from '../../conformance/group/member.ts';
import { changeMirror, copyTopics, removeStandby, type Standby, startStandby, write } from './standby.ts';

const topic = 'table';
const replaced = ['price=1', 'price=2', 'price=3'];
const textOf = ({ offset, value }: RecordRead): string => `${offset} ${String(value)}`;

/** Leaves gaps before the first two records. Returns the records of the compacted topic. */
async function compactedRecords({ source }: Standby, helper: Client): Promise<string[]> {
  const configs = { 'cleanup.policy': 'compact', 'segment.ms': '1', 'min.cleanable.dirty.ratio': '0' };
  await helper.createTopic({ topic, configs });
  await write(source, topic, [...replaced, 'name=tea', ...replaced, 'price=last']);
  const records = ['3 name=tea', '7 price=last'];
  // Each further record seals a segment, so that it can be compacted.
  const isCompacted = async (): Promise<boolean> => {
    const offset = records.length + 2 * replaced.length;
    await write(source, topic, [`filler${offset}=`]);
    records.push(`${offset} filler${offset}=`);
    const first = await helper.read({ topic, offset: 0, count: 2 });
    return first.map(textOf).join() === records.slice(0, 2).join();
  };
  await until('the source has compacted the topic', isCompacted, { pauseMs: 200 });
  return records;
}

async function readAll(kind: ClientKind, client: GroupClient, count: number): Promise<string[]> {
  // The driver of @platformatic/kafka reads with its raw `fetch`, which returns every marker. Applications use its stream, as members do.
  if (kind.commands.has('read') && kind !== platformatic)
    return (await client.read({ topic, offset: 0, count })).map(textOf);
  const member = await client.join({ groupId: kind.name, topics: [topic] });
  await until(
    () => String(member),
    () => member.records.length >= count,
  );
  return member.records.map(textOf);
}

export async function describeGapReaders(kinds: readonly ClientKind[]): Promise<void> {
  const skips = await Promise.all(kinds.map((kind) => skipWithout(...kind.tools)));
  describe('a mirrored topic after its failover', () => {
    let standby: Standby;
    let expected: string[];
    before(async () => {
      standby = await startStandby();
      const helper = await platformatic.start(standby.source.peer.bootstrap);
      expected = await compactedRecords(standby, helper).finally(() => helper.close());
      await copyTopics(standby, [topic]);
      await changeMirror(standby, 'stop');
      await write(standby.target, topic, ['after=reset']);
      const resetOffset = expected.length + 2 * replaced.length;
      expected.push(`${resetOffset + 1 + 10_000} after=reset`);
    });
    after(() => standby && removeStandby(standby));

    for (const [index, kind] of kinds.entries())
      test(`${kind.name} reads across the gaps and the reset marker`, { skip: skips[index]! }, async (t) => {
        const client = await kind.start(standby.target.peer.bootstrap);
        t.after(() => client.kill());
        assert.deepEqual(await readAll(kind, client, expected.length), expected);
      });
  });
}
