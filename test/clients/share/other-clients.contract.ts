/** The official tools for share groups, the share tests of franz-go, and confluent-kafka for Python. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import {
  findCoordinatorApi,
  findCoordinatorRequest,
} from '../../../common/protocol/generated/find-coordinator.ts';
import { patienceMs } from '../../support/patience.ts';
import { mustRun, run } from '../../support/process.ts';
import { buildGoTests } from '../../support/programs/go.ts';
import { OfficialTools, type ToolName } from '../../support/programs/official-tools.ts';
import { pythonInterpreter } from '../../support/programs/python.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { WireClient } from '../../support/wire/client.ts';
import type { Fixture } from './fixture.ts';

const skipGo = await skipWithout('go');
const skipPython = await skipWithout('python');
const franzTests = [
  'TestShareGroup',
  'TestShareGroupAckOnClose',
  'TestShareGroupETL',
  'TestShareGroupOffsetsAdmin',
];

/**
 * The first request for a group creates the topic of the coordinators. Until its leaders have loaded it, they return retriable errors, as
 * those of Kafka do. The test of AlterShareGroupOffsets in franz-go sends that request only once.
 */
async function untilCoordinatorsAreLoaded({ cluster }: Fixture): Promise<void> {
  const clients = new Map<number, WireClient>();
  for (const [id, { bootstrap }] of cluster.brokers) clients.set(id, await WireClient.connect(bootstrap));
  const first = clients.get(1)!;
  // One group for each of the three partitions.
  for (const groupId of ['a', 'b', 'c']) {
    const request = findCoordinatorRequest({ coordinatorKeys: [groupId] });
    const { nodeId } = await first.repeat(
      async () => (await first.request(findCoordinatorApi, 4, request)).coordinators[0]!,
      ({ errorCode }) => errorCode !== 0,
    );
    await clients.get(nodeId)!.untilCoordinated(groupId);
  }
  for (const client of clients.values()) await client.close();
}

export function testOtherClients(fixture: () => Fixture): void {
  test('the official tools consume, describe, reset and delete, and read the records of both coordinators', async (context) => {
    const { cluster, java, ids } = fixture();
    const tools = await OfficialTools.start();
    context.after(() => tools.close());
    const tool = async (name: ToolName, words: string): Promise<string> => {
      const args = `--bootstrap-server ${cluster.bootstrap} ${words}`.split(' ');
      const { exit, stdout, stderr } = await tools.run(name, args);
      assert.equal(exit, 0, `${name} ${words}: ${stdout}${stderr}`);
      return stdout;
    };
    const group = (words: string): Promise<string> => tool('share-groups', `--group tools ${words}`);
    const resetTo = (offset: string): Promise<string> =>
      group(`--reset-offsets --topic tools ${offset} --execute`);
    const queue = await java.createQueue('tools', [ids]);
    await queue.produce({ count: 3 });

    const printed = await tool('console-share-consumer', '--topic tools --group tools --max-messages 3');
    assert.equal(printed, '0\n1\n2\n');
    await queue.produce({ from: 3, count: 2 });
    assert.match(await tool('share-groups', '--list'), /^tools$/m);
    assert.match(await group('--describe'), /^tools +tools +0 +3 +2\s*$/m);
    assert.match(await group('--describe --state'), /^tools .* Empty +0\s*$/m);

    assert.match(await resetTo('--to-earliest'), /^tools +tools +0 +0\s*$/m);
    const measured = await tool(
      'share-consumer-perf-test',
      '--topic tools --group tools --num-records 5 --timeout 60000',
    );
    assert.equal(measured.trim().split('\n').at(-1)!.split(', ')[5], '5', measured);

    await resetTo('--to-earliest');
    const verified = await tool(
      'verifiable-share-consumer',
      '--topic tools --group-id tools --max-messages 5 --acknowledgement-mode sync',
    );
    assert.match(verified, /"name":"offsets_acknowledged".*"count":5.*"success":true/);
    await queue.untilFinished(5);

    /** Prints all records that the topic has now. */
    const format = async (topic: string, formatter: string): Promise<string> => {
      const offsetsAt = async (time: string): Promise<number[]> =>
        (await tool('get-offsets', `--topic ${topic} --time ${time}`)).match(/\d+$/gm)!.map(Number);
      const starts = await offsetsAt('earliest');
      const ends = await offsetsAt('latest');
      let text = '';
      for (const [partition, start] of starts.entries()) {
        if (start === ends[partition]) continue;
        const records = `--topic ${topic} --partition ${partition} --offset ${start} --max-messages ${ends[partition]! - start}`;
        text += await tool(
          'console-consumer',
          `${records} --formatter org.apache.kafka.tools.consumer.${formatter}`,
        );
      }
      return text;
    };
    const groupRecords = await format('__consumer_offsets', 'ShareGroupMessageFormatter');
    const key = (type: string): string =>
      `"type":${type},"data":\\{"groupId":"tools"[^}]*}},"value":\\{"version"`;
    for (const type of [10, 11, 12, 13, 14, 15]) assert.match(groupRecords, new RegExp(key(`${type}`)));
    const stateRecords = await format('__share_group_state', 'group.share.ShareGroupStateMessageFormatter');
    assert.match(stateRecords, new RegExp(`${key('[01]')}[^}]*"startOffset":5,`));

    assert.match(await group('--delete-offsets --topic tools'), /^tools +Successful/m);
    assert.match(await group('--delete'), /'tools'.* was successful/);
    assert.doesNotMatch(await tool('share-groups', '--list'), /^tools$/m);
  });

  test('the share tests of franz-go pass', { skip: skipGo }, async () => {
    const { cluster, ids } = fixture();
    const module = join(import.meta.dirname, '../cluster/franz-go');
    const program = await buildGoTests('franz-go-tests', module, 'github.com/twmb/franz-go/pkg/kgo');
    await untilCoordinatorsAreLoaded(fixture());
    const env = {
      KGO_SEEDS: cluster.bootstrap,
      KGO_TEST_RF: `${ids.length}`,
      KGO_TEST_RECORDS: '5000',
      KGO_LOG_LEVEL: 'none',
    };
    // The longest one runs only on a cluster.
    const wanted = franzTests.filter((name) => ids.length > 1 || name !== 'TestShareGroupETL');
    const args = [`-test.run=^(${wanted.join('|')})$`, '-test.v', '-test.parallel=4'];
    const output = (await run(program, args, { env, timeoutMs: 3 * patienceMs })).stdout.toString();
    // They skip themselves on a broker without share groups.
    const passed = Array.from(output.matchAll(/^--- PASS: (\w+)/gm), ([, name]) => name!);
    assert.deepEqual(passed.sort(), wanted, output.slice(-5000));
  });

  test('confluent-kafka for Python accepts, releases and rejects', { skip: skipPython }, async () => {
    const { cluster, java, ids } = fixture();
    const queue = await java.createQueue('python', [ids]);
    // The batch is so large that the retry gets only a part of it.
    await queue.produce({ count: 4, padding: 2000 });
    const args = [join(import.meta.dirname, 'share_worker.py'), cluster.bootstrap, 'python', '5'];
    const { stdout } = await mustRun(await pythonInterpreter(), args, { timeoutMs: patienceMs });
    assert.deepEqual(stdout.toString().trim().split('\n'), ['0#1', '1#1', '2#1', '3#1', '1#2']);
    assert.deepEqual(await queue.offsets(), [{ start: 4, lag: 0 }]);
  });
}
