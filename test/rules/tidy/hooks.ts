/**
 * Node runs the `after` hooks of a file as soon as the tests that it knows have ended. If the file is still waiting to declare more, its
 * folder or broker is removed before those run.
 */
import { parseAst } from 'rolldown/parseAst';
import type { SourceFile } from '../../support/repository.ts';
import { lineAt } from '../../support/source-text.ts';

interface Node {
  readonly type?: string;
  readonly start: number;
  readonly end: number;
  readonly callee?: { readonly name?: string };
  readonly body?: Node;
}

/** The nodes that run while the file loads, which are those outside of functions. */
function* topLevelNodes(value: unknown): Generator<Node> {
  if (typeof value !== 'object' || value === null) return;
  const node = value as Node;
  if (node.type?.includes('Function') === true) return;
  if (node.type !== undefined) yield node;
  for (const child of Object.values(value)) yield* topLevelNodes(child);
}

const declaresTest = ({ callee }: Node): boolean => /^(test\w*|it|describe|suite)$/.test(callee?.name ?? '');

export function awaitsAfterFirstTest({ path, text }: SourceFile): string[] {
  if (!path.endsWith('.test.ts') || !/^after\(/m.test(text)) return [];
  const nodes = [...topLevelNodes(parseAst(text, { lang: 'ts' }))];
  const first = nodes.find(declaresTest);
  if (first === undefined) return [];
  // The second round of a loop comes after its first test.
  const loop = nodes.find(
    ({ type, start, end }) => type === 'ForOfStatement' && start < first.start && first.end <= end,
  );
  const from = loop?.body?.start ?? first.end;
  return nodes
    .filter(({ type, start }) => type === 'AwaitExpression' && start > from)
    .map(({ start }) => `${path}:${lineAt(text, start)}: await this before the first test`);
}
