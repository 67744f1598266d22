// kafka-console-producer and kafka-console-consumer of Caudal have the records, output and exit codes of the official tools.

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';

import { patienceMs } from '../../../support/patience.ts';
import { RunningCommand } from '../../../support/package/caudal-command.ts';
import { Comparison } from './comparison.ts';

let tools: Comparison;
before(async () => {
  tools = await Comparison.start({
    settings: {
      'group.consumer.min.heartbeat.interval.ms': '100',
      'group.consumer.heartbeat.interval.ms': '200',
      'group.consumer.min.session.timeout.ms': '1000',
    },
  });
});
after(() => tools.close());

const produce = 'kafka-console-producer --bootstrap-server BROKER';
const consume = 'kafka-console-consumer --bootstrap-server BROKER';
const create = (topic: string, partitions: number): Promise<unknown> =>
  tools.official(
    `kafka-topics --bootstrap-server BROKER --create --topic ${topic} --partitions ${partitions}`,
  );
const sorted = (text: string): string => text.split('\n').sort().join('\n');
/** The official tools of Kafka 4.4 print these notes to stdout, for flags that all older versions need. */
const withoutNotes = (text: string): string => text.replaceAll(/^.* is deprecated .*\n/gm, '');

async function untilOfficial(line: string, expected: RegExp): Promise<void> {
  const deadline = Date.now() + patienceMs;
  for (;;) {
    const { stdout } = await tools.official(line);
    if (expected.test(stdout)) return;
    assert.ok(Date.now() < deadline, stdout);
    await delay(200);
  }
}

test('both producers write the same keys, headers and null values to the same partitions', async () => {
  for (const side of ['java', 'node']) await create(`${side}-keys`, 3);
  const reader =
    '--property parse.key=true --property key.separator=: --property parse.headers=true --property null.marker=NIL';
  const input = 'a:1,b:NIL\tcafé:x:y\r\nNIL\tk2:NIL\nh:\tk3:\nNIL\tk4:last';
  await tools.same(
    0,
    `${produce} --topic SIDE-keys ${reader} --compression-codec --producer-property acks=1`,
    { input, tidy: withoutNotes },
  );
  const columns = ['partition', 'offset', 'headers', 'key']
    .map((name) => `--property print.${name}=true`)
    .join(' ');
  const tidy = (text: string): string => sorted(withoutNotes(text));
  const read = `${consume} --from-beginning --max-messages 4 ${columns} --property key.separator=|`;
  const records = await tools.same(0, `${read} --topic java-keys`, {
    tidy,
    stderr: /Processed a total of 4 messages/,
  });
  assert.match(records, /\|a:1,b:null\|café\|x:y$/m);
  assert.equal(tidy((await tools.official(`${read} --topic node-keys`)).stdout), records);
});

test('the producer creates its topic, and delivers the lines before an invalid one', async () => {
  const stderr = /No key separator found on line number 2: 'two'/;
  await tools.same(1, `${produce} --topic SIDE-auto --reader-property parse.key=true`, {
    input: 'k\tone\ntwo\n',
    stderr,
  });
  assert.equal(
    await tools.same(0, `${consume} --topic SIDE-auto --partition 0 --offset earliest --max-messages 1`),
    'one\n',
  );
});

test('the producer ends with exit code 1 if a record is not delivered', async () => {
  const { exit, stderr } = await tools.ours(
    'kafka-console-producer --broker-list BROKER --topic large',
    'x'.repeat(2_000_000),
  );
  assert.equal(exit, 1);
  assert.match(stderr, /RecordTooLargeException/);
});

test('the consumer reads from an offset or a pattern, with deserializers, and ends with exit code 0 at its timeout', async () => {
  await tools.official(`${produce} --topic numbers`, 'aaaa\nbbbb\ncccc\n');
  const integers = '--value-deserializer org.apache.kafka.common.serialization.IntegerDeserializer';
  const columns = '--formatter-property print.timestamp=true --formatter-property print.epoch=true';
  assert.match(
    await tools.same(
      0,
      `${consume} --topic numbers --partition 0 --offset 1 --max-messages 1 ${integers} ${columns}`,
    ),
    /\t1650614882\n$/,
  );
  await tools.same(
    0,
    `${consume} --include numb.* --from-beginning --max-messages 3 --isolation-level read_committed`,
  );
  assert.equal(
    await tools.same(0, `${consume} --topic numbers --timeout-ms 300`, { stderr: /total of 0 messages/ }),
    '',
  );
  await tools.same(1, `${consume} --topic numbers --offset 1`, { stderr: /partition/ });
  await tools.same(1, `${consume} --topic numbers --partition 0 --group g`, {
    stderr: /group and partition/,
  });
});

test('both consumers continue at the offset that the other has committed', async () => {
  await tools.official(`${produce} --topic turns`, '1\n2\n3\n4\n5\n');
  const line = `${consume} --topic turns --group turns --from-beginning --max-messages`;
  assert.equal((await tools.ours(`${line} 2`)).stdout, '1\n2\n');
  assert.equal((await tools.official(`${line} 1`)).stdout, '3\n');
  assert.equal((await tools.ours(`${line} 2`)).stdout, '4\n5\n');
});

test('two consumers of a group share the partitions, and one takes over when the other stops', async () => {
  await create('shared', 2);
  const words = tools.words(`kafka-tool ${consume} --topic shared --group pair --from-beginning`);
  const first = new RunningCommand('', words);
  const second = new RunningCommand('', words);
  const describe = 'kafka-consumer-groups --bootstrap-server BROKER --describe --group pair';
  await untilOfficial(`${describe} --members`, /console-consumer +1 .*console-consumer +1 /s);
  // The keys a and d belong to different partitions.
  const keyed = `${produce} --topic shared --reader-property parse.key=true`;
  await tools.official(keyed, 'a\t1\nd\t2\n');
  for (const one of [first, second]) await one.untilRead('a record', (text) => text !== '');
  assert.deepEqual([first.stdout, second.stdout].sort(), ['1\n', '2\n']);
  await tools.same(0, `${describe} --members`, { tidy: sorted });
  assert.match(
    await tools.same(0, describe.replace('--describe', '--reset-offsets --to-latest --all-topics --execute')),
    /is inactive/,
  );
  first.child.kill('SIGTERM');
  assert.deepEqual(await first.end(), [0, null]);
  await tools.official(keyed, 'a\t3\nd\t4\n');
  await second.untilRead('both partitions', (text) => text.includes('3') && text.includes('4'));
  second.child.kill('SIGINT');
  await second.end();
  assert.equal(sorted(first.stdout + second.stdout), '\n1\n2\n3\n4');
  assert.equal((await tools.official(describe)).stdout.match(/ 2 +2 +0 +- /g)?.length, 2);
});

test('a consumer that was paused for longer than its session joins the group again', async () => {
  const alter =
    'kafka-configs --bootstrap-server BROKER --alter --group paused --add-config consumer.session.timeout.ms=';
  assert.equal((await tools.official(`${alter}1500`)).exit, 0);
  await tools.official(`${produce} --topic pauses`, 'before\n');
  const consumer = new RunningCommand(
    '',
    tools.words(`kafka-tool ${consume} --topic pauses --group paused --from-beginning`),
  );
  await consumer.untilRead('the first record', (text) => text.includes('before'));
  consumer.child.kill('SIGSTOP');
  await untilOfficial(
    'kafka-consumer-groups --bootstrap-server BROKER --describe --group paused --state',
    /Empty/,
  );
  await tools.official(`${alter}45000`);
  consumer.child.kill('SIGCONT');
  await untilOfficial(
    'kafka-consumer-groups --bootstrap-server BROKER --describe --group paused --state',
    /Stable/,
  );
  await tools.official(`${produce} --topic pauses`, 'after\n');
  await consumer.untilRead('the second record', (text) => text.includes('after'));
  consumer.child.kill('SIGTERM');
  assert.deepEqual(await consumer.end(), [0, null]);
});
