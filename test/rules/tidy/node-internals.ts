/**
 * Finds uses of private or experimental parts of Node that CAUDAL_NODE_INTERNALS=off would not turn off. The top-level function, class
 * or statement of a use must name `mayUseNodeInternals`. test/clients/node-internals tests that it also obeys the answer.
 */
import type { SourceFile } from '../../support/repository.ts';
import { blanked, lineAt } from '../../support/source-text.ts';

const product = /^(?:common|broker|client|operator|cli|bin)\/.*(?<!\.test|\.d)\.(?:ts|c?js)$/;

const inCode =
  /\._[a-z]\w*|\b_[a-z]\w*(?=:\s*\w+\s*\}\s*=)|\.ssl\b|\b(?:getOwnPropertySymbols|setFlagsFromString|execve|registerHooks|(?:get|flush|enable)CompileCache(?:Dir)?|process\.binding)\b/g;
const inTexts =
  /['"](?:node:(?:ffi|wasi|sqlite|quic)|--(?:experimental-|expose-|heap-growing|disable-warning)[^'"]*)['"]|\.(?:on|once|emit)\('_\w+/g;

export function unaskedNodeInternals({ path, text }: SourceFile): string[] {
  if (!product.test(path)) return [];
  const code = blanked(text, 'comments and texts');
  const starts = [0, ...[...code.matchAll(/^[a-z(]/gm)].map(({ index }) => index)];
  const statementAt = (at: number): string =>
    code.slice(
      starts.findLast((start) => start <= at),
      starts.find((start) => start > at),
    );
  // An import of a function is no use of it. An import of an experimental module is one, unless it takes only types.
  const uses = [
    ...[...code.matchAll(inCode)].filter(({ index }) => !statementAt(index).startsWith('import ')),
    ...[...blanked(text, 'comments').matchAll(inTexts)].filter(
      ({ index }) => !statementAt(index).startsWith('import type '),
    ),
  ];
  return uses
    .filter(({ index }) => !statementAt(index).includes('mayUseNodeInternals'))
    .map((use) => `${path}:${lineAt(text, use.index)}: ${use[0]} needs mayUseNodeInternals`);
}
