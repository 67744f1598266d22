// A plugin of the build: moves the codecs of optional features into a file of the bundle that is loaded at their first use.
//
// A start needs only the keys and versions of these APIs and records. Requests are decoded and logs are replayed synchronously, so the
// sources cannot use `import()`. The files of the bundle have a synchronous `require` (cli/bundle-loader.ts).
// So the bundle gets two forms of each such codec from the generator: the late form replaces the generated file, and forwards each call
// to the whole form in the late file.

import { basename, matchesGlob, resolve } from 'node:path';
import type { Plugin } from 'rolldown';
import { readSchemas } from './generate-protocol.ts';
import { exportedName, generate } from './protocol-codegen.ts';

/** Patterns for the paths below common/protocol/generated. Add a codec here if neither a start nor a usual client needs it. */
const lateSchemas = [
  '*telemetry*',
  'describe-{tiers,clients}',
  '*{share,txn,transactions,fold,acls,scram,quotas}*',
  '{describe-deleted,purge,undelete}-topics',
  '{save-partitions,take-restore-point,restore-topic,fill-partitions,describe-saved-*}',
  '{alter,describe,survey}-mirror*',
  '*-kept-records',
  '{alter,list}-partition-reassignments',
  '{alter-replica-log-dirs,describe-producers,elect-leaders,update-features}',
  '{delete-groups,offset-delete,reset-group-offsets,list-config-resources}',
  'record/topic-mirror-record',
  'record/share-group-*-value',
];

/** The entry of the late file. */
const codecsId = '\0late-codecs';
/** The module that loads it. */
const loaderId = '\0late-codecs-loader';
/** With this suffix, the path of a generated file names its whole form. */
const whole = '?whole';
const placeholder = 'requireLateCodecs()';

export function lateCodecs(): Plugin {
  const schemas = readSchemas();
  for (const pattern of lateSchemas)
    if (!schemas.some(({ module }) => matchesGlob(module, pattern)))
      throw new Error(`no schema matches ${pattern} of scripts/late-codecs.ts`);
  const late = schemas.filter(({ module }) => lateSchemas.some((pattern) => matchesGlob(module, pattern)));
  const modules = new Map([
    [loaderId, `let loaded; export const lateCodecs = () => (loaded ??= ${placeholder});`],
  ]);
  const exports: string[] = [];
  for (const { schema, source, module } of late) {
    const file = resolve(`common/protocol/generated/${module}.ts`);
    modules.set(file, generate(schema, source, loaderId));
    modules.set(file + whole, generate(schema, source));
    exports.push(`export { ${exportedName(schema)} } from ${JSON.stringify(file + whole)};`);
  }
  modules.set(codecsId, exports.join('\n'));
  let chunk: string;
  return {
    name: 'late codecs',
    buildStart() {
      chunk = this.emitFile({ type: 'chunk', id: codecsId, name: 'codecs', preserveSignature: 'strict' });
    },
    resolveId: (id) => (modules.has(id) ? id : undefined),
    load: (id) => (modules.has(id) ? { code: modules.get(id)!, moduleType: 'ts' } : undefined),
    renderChunk(code) {
      if (!code.includes(placeholder)) return undefined;
      // No line moves, so the source map stays valid.
      return {
        code: code.replace(placeholder, `require("./${basename(this.getFileName(chunk))}")`),
        map: null,
      };
    },
  };
}
