/**
 * Reads the two pages of the runbook: the frequent incidents, and the rare ones. A *step* is a line of a shell block, or a code span with a space or
 * with the name of a Kafka tool. Each step is a command that a case must run, or a message that a case must see.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

export const runbookText: string = ['docs/operate/runbook.md', 'docs/reference/rare-incidents.md']
  .map((page) => readFileSync(join(import.meta.dirname, '../..', page), 'utf8'))
  .join('\n');

const shellBlock = /^ *```\w*\n([^]*?)^ *```$/gm;

function stepsIn(text: string): string[] {
  const lines = [...text.matchAll(shellBlock)].flatMap(([, block]) =>
    block!.replaceAll('\\\n', '').split('\n'),
  );
  const spans = Array.from(text.replaceAll(shellBlock, '').matchAll(/`([^`]+)`/g), ([, span]) => span!);
  return [
    ...lines.map((line) => line.replace(/(^| )#.*/, '')),
    ...spans.filter((span) => /\s|^kafka-/.test(span)),
  ]
    .map((step) => step.trim().replaceAll(/\s+/g, ' '))
    .filter((step) => step !== '');
}

/**
 * Returns the steps by the title of their section. Steps before the first section have the title ''. Sections with the same title count as one,
 * because the page of rare incidents continues some sections of the other page.
 */
export function stepsBySection(page: string = runbookText): ReadonlyMap<string, ReadonlySet<string>> {
  const [introduction = '', ...sections] = page.split(/^#{2,} /m);
  const steps = new Map<string, ReadonlySet<string>>();
  for (const text of sections) {
    const title = text.slice(0, text.indexOf('\n'));
    steps.set(title, new Set([...(steps.get(title) ?? []), ...stepsIn(text)]));
  }
  const before = stepsIn(introduction);
  return before.length === 0 ? steps : steps.set('', new Set(before));
}
