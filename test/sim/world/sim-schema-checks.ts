// The SchemaChecks port of a simulation. It runs the checks of production in the same thread, after a simulated delay.

import { createRequire } from 'node:module';

import { type CheckResult, contentFaultsMax, type SchemaChecks } from '../../../common/port/schema-checks.ts';
import { sleep, type Timers } from '../../../common/port/timers.ts';
import type * as checkResult from '../../../common/schemas/check-result.ts';
import type * as checks from '../../../common/schemas/checks.ts';
import type * as contentCheck from '../../../common/schemas/content-check.ts';
import type * as limits from '../../../common/schemas/limits.ts';

/** Each job takes this long, so that other events come between a request and its check. */
export const simSchemaCheckMs = 1;

type SchemaCode = typeof checkResult & typeof checks & typeof contentCheck & typeof limits;

/** Most simulations have no registry, and do not load the parsers. `require` blocks, so no simulated time passes while it reads. */
function loadSchemaCode(): SchemaCode {
  const require = createRequire(import.meta.url);
  const files = ['check-result', 'checks', 'content-check', 'limits'];
  const modules = files.map((file) => require(`../../../common/schemas/${file}.ts`) as object);
  const code = Object.assign({}, ...modules) as SchemaCode;
  // The result of a simulation must not depend on the speed of the machine.
  code.leaveTimeLimitToCaller();
  return code;
}

export function simSchemaChecks(timers: Timers): SchemaChecks {
  let loaded: (SchemaCode & { readonly blocking: checks.BlockingChecks }) | undefined;
  async function run<Value>(
    work: (code: NonNullable<typeof loaded>) => CheckResult<Value>,
  ): Promise<CheckResult<Value>> {
    await sleep(timers, simSchemaCheckMs);
    if (loaded === undefined) {
      const code = loadSchemaCode();
      loaded = { ...code, blocking: new code.BlockingChecks() };
    }
    return work(loaded);
  }
  return {
    parse: (schema) => run(({ blocking }) => blocking.parse(schema)),
    format: (schema, format) => run(({ blocking }) => blocking.format(schema, format)),
    compare: (comparison) => run(({ blocking }) => blocking.compare(comparison)),
    recordTypes: (schema) =>
      run(({ resultOf, ContentCheck }) => resultOf(() => new ContentCheck(schema).recordTypes())),
    checkContents: (schema, contents) =>
      run(({ resultOf, ContentCheck }) =>
        resultOf(() => {
          const check = new ContentCheck(schema);
          const faults = contents.flatMap((content, position) => {
            const message = check.faultOf(content);
            return message === undefined ? [] : [{ position, message }];
          });
          return faults.slice(0, contentFaultsMax);
        }),
      ),
  };
}
