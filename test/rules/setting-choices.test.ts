/** The console offers the values that the brokers accept. DescribeConfigs does not send them, so the console has its own table. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { groupConfigs, topicConfigs } from '../../broker/core/config/config-tables.ts';
import { helpOf, settingChoices } from '../../console/server/topics/setting-help.ts';

/** The settings whose choices in this table are not those of the brokers. */
function differences(table: typeof settingChoices): string[] {
  const settings = [...topicConfigs.values(), ...groupConfigs.values()];
  const ofBrokers = new Map(
    settings.flatMap(({ name, valid }) => (valid && 'oneOf' in valid ? [[name, valid.oneOf] as const] : [])),
  );
  return [...new Set([...ofBrokers.keys(), ...table.keys()])].filter((name) => {
    const offered = table.get(name)?.flatMap((choice) => choice.split(','));
    return new Set(offered).symmetricDifference(new Set(ofBrokers.get(name))).size > 0;
  });
}

test('the console knows the choices of each setting of topics and groups', () => {
  assert.deepEqual(differences(new Map(settingChoices).set('cleanup.policy', ['delete'])), [
    'cleanup.policy',
  ]);
  assert.deepEqual(differences(settingChoices), []);
});

test('a description in HTML, as Apache Kafka sends it, becomes plain text', () => {
  const documentation = 'See <a href="#compaction">compaction</a>.<p>Use <code>-1</code> if n &lt; 0.</p>';
  assert.deepEqual(
    helpOf({ name: 'preallocate', value: '', source: 'default', documentation, isBoolean: true }),
    {
      description: 'See compaction. Use -1 if n < 0.',
      choices: ['true', 'false'],
    },
  );
});
