/** Unmodified clients under quotas that kafka-configs has set: they are slowed down, see the throttle time, and lose nothing. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { after, before, describe, test } from 'node:test';
import { OfficialTools, type ToolName } from '../../support/programs/official-tools.ts';
import { patienceMs } from '../../support/patience.ts';
import { clientsWithSkips, Fixture, skipWithoutJava, topicName } from './fixture.ts';

const clients = await clientsWithSkips();
const bytesPerSecond = 100_000;

describe('quotas', { skip: await skipWithoutJava() }, () => {
  let fixture: Fixture;
  let tools: OfficialTools;

  before(async () => {
    const settings = { 'quota.window.num': '1', 'controller.quota.window.num': '1' };
    fixture = await Fixture.start({ settings });
    tools = await OfficialTools.start();
    const rates = `producer_byte_rate=${bytesPerSecond},consumer_byte_rate=${bytesPerSecond}`;
    await run('configs', `--alter --user ANONYMOUS --add-config ${rates}`);
  });
  after(async () => {
    await tools?.close();
    await fixture?.close();
  });

  async function run(tool: ToolName, line: string): Promise<string> {
    const output = await tools.run(tool, ['--bootstrap-server', fixture.peer.bootstrap, ...line.split(' ')]);
    assert.equal(output.exit, 0, output.stdout + output.stderr);
    return output.stdout;
  }

  for (const { kind, skip } of clients.filter((one) =>
    /^(franz-go|@platformatic|confluent)/.test(one.kind.name),
  )) {
    test(`${kind.name} writes and reads all records, no faster than its quota`, { skip }, async () => {
      const client = await fixture.client(kind);
      const topic = topicName(kind.name);
      await fixture.servedTopic(topic);
      const values = Array.from({ length: 4 }, () => randomBytes(0.6 * bytesPerSecond));
      // The last request waits for the other three, less the second that is saved up.
      const leastMs = 750;
      const writing = performance.now();
      for (const value of values)
        await client.produce({ topic, records: [{ partition: 0, key: null, value }] });
      const reading = performance.now();
      assert.ok(reading - writing >= leastMs);
      const read = await client.read({ topic, offset: 0, count: values.length, timeoutMs: patienceMs });
      assert.ok(performance.now() - reading >= leastMs);
      assert.deepEqual(
        read.map(({ value }) => value),
        values,
      );
    });
  }

  test('the Java producer shows the throttle time in its metrics', async () => {
    await fixture.servedTopic('measured');
    await run('configs', '--alter --user ANONYMOUS --add-config producer_byte_rate=1000');
    const line = '--topic measured --num-records 1 --record-size 5000 --throughput -1 --print-metrics';
    const output = await run('producer-perf-test', `${line} --command-property acks=1`);
    assert.ok(Number(/produce-throttle-time-max\S*\s*: (\S+)/.exec(output)?.[1]) > 0, output);
  });

  test('kafka-topics is told that it has exceeded its quota of mutations', async () => {
    await run('configs', '--alter --user ANONYMOUS --add-config controller_mutation_rate=0.001');
    await run('topics', '--create --topic first --partitions 1');
    const line = `--bootstrap-server ${fixture.peer.bootstrap} --create --topic second --partitions 1`;
    const { stdout, stderr } = await tools.run('topics', line.split(' '));
    assert.match(stdout + stderr, /throttling quota has been exceeded/i);
  });
});
