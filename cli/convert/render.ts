/** Writes converted resources as YAML, with the comments of their sources and with the findings. Text of the input never leaves a comment. */
import { Document, isCollection, isMap, isNode, isScalar, type Node, visit } from 'yaml';

import { printable, printableJson, printableLines } from '../../common/base/printable.ts';
import type { SourceComment, SourceResource } from './manifests.ts';
import type { ConversionResult, Finding } from './result.ts';
import { type FieldPath, pathText } from './source-field.ts';

export function findingText({ kind, name }: SourceResource, { level, path, text }: Finding): string {
  const subject = [kind, name, pathText(path)].filter((part) => part !== '').join(' ');
  return `${level === 'left out' ? 'LEFT OUT' : 'note'}: ${subject === '' ? '' : `${subject}: `}${text}`;
}

/** kubectl also ends a line at these three characters. */
const commentLine = (text: string): string => printable(text.replaceAll(/[\t\u0085\u2028\u2029]/g, ' '));

const startsWith = (path: FieldPath, start: FieldPath): boolean => start.every((key, at) => path[at] === key);

function outputPath({ moves }: ConversionResult, path: FieldPath): FieldPath {
  const [move] = moves
    .filter(({ from }) => startsWith(path, from))
    .toSorted((left, right) => right.from.length - left.from.length);
  return move === undefined ? path : [...move.to, ...path.slice(move.from.length)];
}

/** Returns the node that begins the field: its key, or the item of a list. */
function startOf(document: Document, path: FieldPath): Node | undefined {
  const parent = document.getIn(path.slice(0, -1), true);
  const node =
    isMap(parent) && path.length > 0
      ? parent.items.find(({ key }) => isScalar(key) && key.value === path.at(-1))?.key
      : document.getIn(path, true);
  return isNode(node) ? node : undefined;
}

/** A comment whose field is gone stays with the list item around it. Without one, it is dropped. */
function addComment(document: Document, { path, place, text }: SourceComment): void {
  const lines = text.split('\n').map(commentLine).join('\n');
  const value = document.getIn(path, true);
  if (place === 'beside' && isScalar(value)) {
    value.comment = lines;
    return;
  }
  const item = path.slice(0, path.findLastIndex((key) => typeof key === 'number') + 1);
  const node = startOf(document, path) ?? (item.length > 0 ? startOf(document, item) : undefined);
  if (node !== undefined) node.commentBefore = node.commentBefore ? `${node.commentBefore}\n${lines}` : lines;
}

function resourceText(result: ConversionResult): string {
  // With `compat`, text such as "on" gets the quotes that kubectl needs.
  const document = new Document(result.resource, { compat: 'yaml-1.1', aliasDuplicateObjects: false });
  for (const comment of result.source.comments)
    addComment(document, { ...comment, path: outputPath(result, comment.path) });
  for (const { path, text } of result.remarks) {
    const node = document.getIn(path, true);
    if (isCollection(node)) node.flow = true;
    if (isNode(node)) node.comment = ` ${text}`;
  }
  // The library leaves some control characters and line separators raw. kubectl would end a value there, and read the rest as fields.
  visit(document, {
    Scalar(_key, node) {
      if (typeof node.value === 'string' && printableLines(node.value) !== node.value)
        node.type = 'QUOTE_DOUBLE';
    },
  });
  // Such characters are now only in double quotes, where YAML has the escapes of JSON.
  return printableJson(document.toString({ lineWidth: 0, doubleQuotedAsJSON: true }));
}

/** Findings about inputs without a resource come first, so that the output has no empty document. */
export function renderResults(results: readonly ConversionResult[]): string {
  const findingsOf = ({ source, findings }: ConversionResult): string =>
    findings.map((finding) => `# ${commentLine(findingText(source, finding))}\n`).join('');
  const without = results.filter(({ resource }) => resource === undefined).map(findingsOf);
  const documents = results
    .filter(({ resource }) => resource !== undefined)
    .map((result) => `---\n${findingsOf(result)}${resourceText(result)}`);
  return [...without, ...documents].join('');
}
