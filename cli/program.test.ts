/** The command line points from the names of Kafka's tools to `caudal kafka-tool`. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { kafkaToolNames } from './kafka-tools/names.ts';
import { buildProgram, type Runs } from './program.ts';

test("the name of one of Kafka's tools, used as a command, points to `caudal kafka-tool`", () => {
  for (const name of kafkaToolNames)
    for (const word of [name, `${name}.sh`])
      assert.throws(() => buildProgram({} as Runs, word), {
        name: 'UsageError',
        message: `unknown command '${word}'; use \`caudal kafka-tool ${name}\` with the same arguments`,
      });
  assert.equal(buildProgram({} as Runs, 'kafka-tool').commands[0]?.name(), 'kafka-tool');
});
