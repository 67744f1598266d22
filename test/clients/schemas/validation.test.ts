/** Real producers write to a topic that validates its records, on a real broker with its threads. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';

import type { ValidationFinding } from '../../../common/admin-api/validation-report.ts';
import { caudalFor, succeeds } from '../../support/package/caudal-command.ts';
import { startCaudal } from '../../support/caudal.ts';
import { mustRun } from '../../support/process.ts';
import { OfficialTools } from '../../support/programs/official-tools.ts';
import { pythonWith } from '../../support/programs/python.ts';
import { skipWithout } from '../../support/toolchain.ts';

const settings = [
  'caudal.schema.content=reject',
  'confluent.value.subject.name.strategy=io.confluent.kafka.serializers.subject.TopicRecordNameStrategy',
];

test('all three formats pass, and librdkafka reports the refused batch and goes on', {
  skip: await skipWithout('python'),
}, async (t) => {
  const python = await pythonWith('python-schemas', join(import.meta.dirname, 'requirements.txt'));
  const broker = await startCaudal({ registry: true });
  t.after(() => broker.remove());
  await succeeds(caudalFor(broker.bootstrap), [
    'topic',
    'create',
    'orders',
    ...settings.flatMap((one) => ['--config', one]),
  ]);
  const program = [join(import.meta.dirname, 'validated_producer.py'), broker.bootstrap, broker.registryUrl];
  const { stdout } = await mustRun(python, program, { timeoutMs: 300_000 });
  // librdkafka notices the unused sequence number only in its next transaction, and aborts that one too.
  const transactions = ['INVALID_RECORD', 'OUT_OF_ORDER_SEQUENCE_NUMBER', 'committed'];
  const wrong = ['INVALID_RECORD', 'INVALID_RECORD'];
  assert.deepEqual(JSON.parse(String(stdout)), { good: [0, 1, 2, 3, 4, 5], wrong, after: [6], transactions });

  const report = await fetch(`http://${broker.admin}/v1/schema-validation`);
  const { findings } = (await report.json()) as { findings: ValidationFinding[] };
  assert.deepEqual(
    findings
      .filter(({ reason }) => reason !== 'unchecked')
      .map(({ clientId, batches, senders }) => ({ clientId, batches, senders })),
    [{ clientId: 'billing', batches: 2, senders: [{ principal: 'User:ANONYMOUS', address: '127.0.0.1' }] }],
  );
  assert.match(
    await (await fetch(`http://${broker.admin}/metrics`)).text(),
    /^caudal_schema_validation_failed_batches_total\{topic="orders",client_id="billing",action="refused",reason="content"\} 2$/m,
  );
});

test('the Java producer reports why its record is refused', {
  skip: await skipWithout('java'),
}, async (t) => {
  const tools = await OfficialTools.start();
  t.after(() => tools.close());
  const broker = await startCaudal({ registry: true });
  t.after(() => broker.remove());
  const topic = ['--bootstrap-server', broker.bootstrap, '--topic', 'orders'];
  await succeeds(caudalFor(broker.bootstrap), ['topic', 'create', 'orders']);
  const setting = ['--alter', '--add-config', 'confluent.value.schema.validation=true'];
  const altered = await tools.run('configs', [...topic, ...setting]);
  assert.equal(altered.exit, 0, altered.stderr);
  const oneRecord = ['--num-records', '1', '--record-size', '10', '--throughput', '-1'];
  const { stderr } = await tools.run('producer-perf-test', [...topic, ...oneRecord]);
  assert.match(stderr, /InvalidRecordException: the value of record 0 has no schema id/);
});
