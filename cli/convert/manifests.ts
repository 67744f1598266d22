/**
 * Parses files of Kubernetes into resources, with the lines and comments of their fields. It reads YAML 1.1 as kubectl does, so
 * `tls: yes` is true. It unpacks lists, and resolves anchors.
 */
import {
  type Document,
  isMap,
  isNode,
  isScalar,
  isSeq,
  LineCounter,
  type Node,
  parseAllDocuments,
  type Tags,
  visit,
} from 'yaml';

import { CommandError } from '../terminal/failure.ts';
import type { InputFile } from './inputs.ts';
import { type FieldPath, isValues, SourceField } from './source-field.ts';

export interface SourceComment {
  readonly path: FieldPath;
  readonly place: 'above' | 'beside';
  readonly text: string;
}

export interface SourceResource {
  readonly file: string;
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
  readonly namespace: string | undefined;
  readonly root: SourceField;
  readonly comments: readonly SourceComment[];
  /** Returns the line of the field, or of the nearest one around it that the file has. */
  lineOf(path: FieldPath): number;
}

/** kubectl keeps dates and times such as 12:30 as text. */
const withoutTimes = (tags: Tags): Tags =>
  tags.filter((tag) => typeof tag === 'string' || !(tag.format === 'TIME' || tag.tag.endsWith(':timestamp')));

/** Integers beyond 2^53, such as the largest `retention.ms`, become text, so that they keep their digits. */
const exactly = (_key: unknown, value: unknown): unknown => {
  if (typeof value !== 'bigint') return value;
  return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
};

const conversion = 'caudal convert strimzi';

export const templateError = (file: string, line: number, command: string = conversion): CommandError =>
  new CommandError(
    `${file}:${line}: this is a template; render it first, as in \`helm template NAME CHART | ${command}\``,
  );

/** `name: {{ .Values.name }}` is valid YAML: a map whose key is a map. */
function hasMapAsKey(document: Document): boolean {
  let isFound = false;
  visit(document, {
    Pair(_key, { key }) {
      isFound ||= isMap(key);
    },
  });
  return isFound;
}

function childrenOf(node: unknown): { key: string | number; start: Node; value: unknown }[] {
  if (isSeq(node))
    return node.items.flatMap((value, key) => (isNode(value) ? [{ key, start: value, value }] : []));
  if (!isMap(node)) return [];
  return node.items.flatMap(({ key, value }) =>
    isScalar(key) ? [{ key: String(key.value), start: key, value }] : [],
  );
}

function commentsIn(node: unknown, path: FieldPath): SourceComment[] {
  return childrenOf(node).flatMap(({ key, start, value }, index): SourceComment[] => {
    const here = [...path, key];
    // The parser gives the comment above the first entry to the map or list itself.
    const isOwnedByParent = index === 0 && isNode(node) && typeof path.at(-1) === 'string';
    const above = [isOwnedByParent ? node.commentBefore : undefined, start.commentBefore];
    const beside = isNode(value) ? value.comment : undefined;
    return [
      ...above.flatMap((text) => (text ? [{ path: here, place: 'above' as const, text }] : [])),
      ...(beside ? [{ path: here, place: 'beside' as const, text: beside }] : []),
      ...commentsIn(value, here),
    ];
  });
}

interface Origin {
  readonly file: string;
  readonly lines: LineCounter;
  readonly node: unknown;
  readonly heading?: string | null;
}

const textOf = (value: unknown): string => (typeof value === 'string' ? value : '');

function resourcesIn(value: unknown, { file, lines, node, heading }: Origin): SourceResource[] {
  if (Array.isArray(value))
    return value.flatMap((item, at) =>
      resourcesIn(item, { file, lines, node: isSeq(node) ? node.items[at] : node }),
    );
  if (!isValues(value)) return [];
  const kind = textOf(value['kind']);
  if (kind.endsWith('List') && 'items' in value)
    return resourcesIn(value['items'], { file, lines, node: isMap(node) ? node.get('items', true) : node });
  const metadata = isValues(value['metadata']) ? value['metadata'] : {};
  const lineOf = (path: FieldPath): number => {
    let place = { start: node, value: node };
    for (const key of path) {
      const child = childrenOf(place.value).find((each) => each.key === key);
      if (child === undefined) break;
      place = child;
    }
    return lines.linePos(isNode(place.start) ? (place.start.range?.[0] ?? 0) : 0).line;
  };
  const headings = [heading, isNode(node) ? node.commentBefore : undefined].flatMap((text) =>
    text ? [{ path: [], place: 'above' as const, text }] : [],
  );
  return [
    {
      file,
      apiVersion: textOf(value['apiVersion']),
      kind,
      name: textOf(metadata['name']),
      namespace: textOf(metadata['namespace']) || undefined,
      root: new SourceField(value),
      comments: [...headings, ...commentsIn(node, [])],
      lineOf,
    },
  ];
}

function valueOf(document: Document, place: string): unknown {
  try {
    // JSON has no cycles, and gives each use of an anchor its own copy.
    return JSON.parse(JSON.stringify(document.toJS({ maxAliasCount: 10_000 }), exactly));
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    throw new CommandError(`${place}: an anchor cannot be resolved: ${error.message.split('\n')[0]}`);
  }
}

/** `cat` joins files without a separator. YAML then has the field `kind` twice, and JSON has an object right after another one. */
function looksJoined(text: string, { range: [start, , end] }: Document.Parsed, errorAt: number): boolean {
  const kinds = text.slice(start, end).match(/^kind *:/gm) ?? [];
  return kinds.length > 1 || (text[errorAt] === '{' && text.slice(0, errorAt).trimEnd().endsWith('}'));
}

const joinedHint = (command: string): string =>
  `. Several resources seem to be joined here. Put a line with --- between them, or name their files or folder, as in \`${command.replace(/ -$/, '')} FOLDER\``;

/** Throws CommandError if the file is no valid YAML or JSON. Its hints name `command`, which reads standard input. */
export function parseManifests(
  { name: file, text: given }: InputFile,
  command: string = conversion,
): SourceResource[] {
  // Files that were joined with `cat` have a byte order mark each.
  const text = given.replaceAll(/^\ufeff/gm, '');
  const lines = new LineCounter();
  const documents = parseAllDocuments(text, {
    version: '1.1',
    merge: true,
    customTags: withoutTimes,
    intAsBigInt: true,
    lineCounter: lines,
    prettyErrors: false,
    logLevel: 'error',
  });
  return documents.flatMap((document) => {
    const [start, , end] = document.range;
    const [error] = document.errors;
    const action = text.slice(start, end).search(/^[^#\n]*\{[{%]/m);
    if (action >= 0 && (error !== undefined || hasMapAsKey(document)))
      throw templateError(file, lines.linePos(start + action).line, command);
    if (error !== undefined) {
      const [errorAt] = error.pos;
      const hint = looksJoined(text, document, errorAt) ? joinedHint(command) : '';
      throw new CommandError(`${file}:${lines.linePos(errorAt).line}: invalid YAML: ${error.message}${hint}`);
    }
    const value = valueOf(document, `${file}:${lines.linePos(start).line}`);
    return resourcesIn(value, { file, lines, node: document.contents, heading: document.commentBefore });
  });
}
