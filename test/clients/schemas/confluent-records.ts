/** Records of Confluent's serializers for Python go through `caudal consume` and `caudal produce`, and back to its deserializers. */
import assert from 'node:assert/strict';
import { join } from 'node:path';

import { caudalFor, succeeds } from '../../support/package/caudal-command.ts';
import { mustRun } from '../../support/process.ts';
import { pythonWith } from '../../support/programs/python.ts';

/** The values of confluent_serdes.py, by format. */
const expected: Readonly<Record<string, string>> = {
  avro: '{"id":9223372036854775807,"price":-12345678901234567890123456.7891,"at":"2024-02-29T01:02:03.456789Z","day":"2024-02-29","ref":"00000000-0000-0000-0000-000000000007","state":"PAID","note":"ñ","either":{"double":1.5},"tags":{"a":[1,-2]},"raw":"AP8=","customer":{"name":"<b>"}}',
  bytes: '"Av8="',
  json: '{"id":18446744073709551617}',
  protobuf:
    '{"tags":{"a":"9007199254740993"},"orderId":"18446744073709551615","change":"-9223372036854775808","at":"2024-02-29T01:02:03.456789Z","customer":{"name":"<b>"}}',
};

/** A case is a format, with `-reference` for a schema that has one, or `-guid` for a GUID in a header. */
export async function assertBothDirections(
  bootstrap: string,
  registry: string,
  cases: readonly string[],
): Promise<void> {
  const python = await pythonWith('python-schemas', join(import.meta.dirname, 'requirements.txt'));
  const confluent = (action: string): ReturnType<typeof mustRun> =>
    mustRun(
      python,
      [join(import.meta.dirname, 'confluent_serdes.py'), bootstrap, registry, action, ...cases],
      { timeoutMs: 300_000 },
    );
  const caudal = caudalFor(bootstrap);
  await confluent('write');
  for (const topic of cases) {
    const format = topic.split('-')[0]!;
    const json = await succeeds(caudal, [
      'consume',
      topic,
      '--from',
      'start',
      '--exit',
      '--schema-registry',
      registry,
    ]);
    assert.equal(json, `${expected[format]}\n`, topic);
    const message = format === 'protobuf' ? ['--value-message', 'shop.Events.Order'] : [];
    const schema = ['--schema-registry', registry, '--value-subject', `${topic}-value`, ...message];
    await succeeds(caudal, ['produce', topic, ...schema], { input: json });
  }
  assert.deepEqual(
    String((await confluent('read')).stdout)
      .trim()
      .split('\n'),
    cases,
  );
}
