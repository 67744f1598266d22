// A plugin of the build: moves the codecs of optional features into a file of the bundle that is loaded at their first use.
//
// A start needs only the keys and versions of these APIs and records. Requests are decoded and logs are replayed synchronously, so the
// sources cannot use `import()`. The files of the bundle have a synchronous `require` (cli/bundle-loader.ts).

import { globSync, readFileSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import type { Plugin } from 'rolldown';

const lateSchemas = [
  'describe-tiers',
  '*{share,txn,transactions,fold,acls,scram,quotas}*',
  '{describe-deleted,purge,undelete}-topics',
  '{save-partitions,take-restore-point,restore-topic,fill-partitions,describe-saved-*}',
  'record/share-group-*-value',
];

/** The entry of the late file. */
const codecsId = '\0late-codecs';
/** The module that loads it. */
const loaderId = '\0late-codecs-loader';
/** With this suffix, a generated file is unchanged. */
const whole = '?whole';
const placeholder = 'requireLateCodecs()';

const schemaObject = /^export const (\w+): (?:Api|RecordSchema)</m;
const codecField = /^ {2}((?:read|write)(?:Request|Response)?): \w+,$/gm;

/** The bundler then drops the functions that the fields have named. */
function withLateFields(source: string): string {
  const name = schemaObject.exec(source)![1]!;
  const replaced = source.replaceAll(codecField, `$1: (...args) => lateCodecs().${name}.$1(...args),`);
  return `import { lateCodecs } from ${JSON.stringify(loaderId)};\n${replaced}`;
}

export function lateCodecs(): Plugin {
  const patterns = lateSchemas.map((name) => resolve(`common/protocol/generated/${name}.ts`));
  const sources = new Map(
    globSync(patterns)
      .sort()
      .map((file) => [file, readFileSync(file, 'utf8')]),
  );
  const modules = new Map([
    [loaderId, `let loaded; export const lateCodecs = () => (loaded ??= ${placeholder});`],
  ]);
  const exports: string[] = [];
  for (const [file, source] of sources) {
    modules.set(file, withLateFields(source)).set(file + whole, source);
    exports.push(`export { ${schemaObject.exec(source)![1]} } from ${JSON.stringify(file + whole)};`);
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
      return code.replace(placeholder, `require("./${basename(this.getFileName(chunk))}")`);
    },
  };
}
