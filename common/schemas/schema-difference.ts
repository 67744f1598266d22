/**
 * The difference between two schemas, by lines, for people. The functions are pure, and accept any text.
 * A registry stores Avro and JSON Schema in one line, so `readableText` first gives each field its own line.
 */
import type { SchemaType } from '../port/schema-checks.ts';

const inlineLengthMax = 90;
const depthMax = 100;
/** Bounds time and memory. A larger changed part is shown as removed and added as a whole. */
const comparisonsMax = 4_000_000;

/** A JSON value as its original tokens, so that numbers keep their digits, and keys their order. */
interface JsonNode {
  /** Such as `"name": `. Empty in an array. */
  readonly label: string;
  /** A whole scalar, or the opening bracket. */
  readonly token: string;
  readonly children: JsonNode[];
}

const closers: Readonly<Record<string, string>> = { '{': '}', '[': ']' };
/** The members of these keys are fields, which always get their own lines. */
const fieldLists: ReadonlySet<string> = new Set(['"fields": ', '"properties": ']);

/** Returns undefined if the text is not JSON, or is too deep. */
function treeOf(text: string): JsonNode | undefined {
  try {
    JSON.parse(text);
  } catch {
    return undefined;
  }
  const top: JsonNode = { label: '', token: '[', children: [] };
  const open = [top];
  let label = '';
  for (const [token] of text.matchAll(/"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\]]|[^\s"{}[\],:]+/g)) {
    const parent = open.at(-1)!;
    if (token === '}' || token === ']') open.pop();
    else if (parent.token === '{' && label === '') label = `${token}: `;
    else {
      const node = { label, token, children: [] };
      parent.children.push(node);
      label = '';
      if (Object.hasOwn(closers, token) && open.push(node) > depthMax) return undefined;
    }
  }
  return top.children[0];
}

function linesOf({ label, token, children }: JsonNode, isTop = false): string[] {
  const closer = Object.hasOwn(closers, token) ? closers[token]! : '';
  if (children.length === 0) return [label + token + closer];
  const parts = children.map((child) => linesOf(child));
  if (!isTop && !fieldLists.has(label) && parts.every((lines) => lines.length === 1)) {
    const inline = label + token + parts.join(', ') + closer;
    if (inline.length <= inlineLengthMax) return [inline];
  }
  for (const lines of parts.slice(0, -1)) lines.push(`${lines.pop()},`);
  return [label + token, ...parts.flat().map((line) => `  ${line}`), closer];
}

/** Returns the same schema with line breaks and indentation, and without a line feed at its end. */
export function readableText(type: SchemaType, text: string): string {
  const tree = type === 'PROTOBUF' ? undefined : treeOf(text);
  return tree === undefined ? text.replaceAll('\r\n', '\n').trimEnd() : linesOf(tree, true).join('\n');
}

export interface DifferenceLine {
  readonly kind: 'same' | 'removed' | 'added';
  readonly text: string;
}

/** A field that is appended gives a comma to the line before it. That is no change of that line. */
const keyOf = (line: string): string => line.replace(/,$/, '');

const marked = (kind: DifferenceLine['kind'], lines: readonly string[]): DifferenceLine[] =>
  lines.map((text) => ({ kind, text }));

/** Keeps the longest common subsequence. */
function alignedLines(before: readonly string[], after: readonly string[]): DifferenceLine[] {
  if (before.length * after.length > comparisonsMax)
    return [...marked('removed', before), ...marked('added', after)];
  const oldKeys = before.map(keyOf);
  const newKeys = after.map(keyOf);
  const width = after.length + 1;
  const lengths = new Uint16Array((before.length + 1) * width);
  const commonFrom = (row: number, column: number): number => lengths[row * width + column]!;
  for (let row = before.length - 1; row >= 0; row--)
    for (let column = after.length - 1; column >= 0; column--)
      lengths[row * width + column] =
        oldKeys[row] === newKeys[column]
          ? commonFrom(row + 1, column + 1) + 1
          : Math.max(commonFrom(row + 1, column), commonFrom(row, column + 1));
  const lines: DifferenceLine[] = [];
  let row = 0;
  let column = 0;
  while (row < before.length && column < after.length) {
    if (oldKeys[row] === newKeys[column]) {
      lines.push({ kind: 'same', text: after[column++]! });
      row++;
    } else if (commonFrom(row + 1, column) >= commonFrom(row, column + 1))
      lines.push({ kind: 'removed', text: before[row++]! });
    else lines.push({ kind: 'added', text: after[column++]! });
  }
  return [...lines, ...marked('removed', before.slice(row)), ...marked('added', after.slice(column))];
}

/** Returns all lines of both texts, in their order. */
export function lineDifference(oldText: string, newText: string): DifferenceLine[] {
  const before = oldText.split('\n');
  const after = newText.split('\n');
  const shorter = Math.min(before.length, after.length);
  let head = 0;
  while (head < shorter && keyOf(before[head]!) === keyOf(after[head]!)) head++;
  let tail = 0;
  while (head + tail < shorter && keyOf(before.at(-1 - tail)!) === keyOf(after.at(-1 - tail)!)) tail++;
  return [
    ...marked('same', after.slice(0, head)),
    ...alignedLines(before.slice(head, before.length - tail), after.slice(head, after.length - tail)),
    ...marked('same', after.slice(after.length - tail)),
  ];
}
