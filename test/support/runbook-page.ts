/**
 * Reads docs/operate/runbook.md. A *step* is a line of a shell block, or a code span with a space or with the name of a Kafka tool. Each step is
 * a command that a case must run, or a message that a case must see.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

export const runbookText: string = readFileSync(
  join(import.meta.dirname, '../../docs/operate/runbook.md'),
  'utf8',
);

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

/** Returns the steps by the title of their section. Steps before the first section have the title ''. */
export function stepsBySection(page: string = runbookText): ReadonlyMap<string, ReadonlySet<string>> {
  const [introduction = '', ...sections] = page.split(/^#{2,} /m);
  const steps = new Map(sections.map((text) => [text.slice(0, text.indexOf('\n')), new Set(stepsIn(text))]));
  const before = stepsIn(introduction);
  return before.length === 0 ? steps : steps.set('', new Set(before));
}
