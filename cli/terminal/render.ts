/** Renders a result in the format of `--output`. Each command provides its views; JSON and YAML are generated from `value`. */

import { withLongs } from '../../common/base/long.ts';
import { printable, printableJson, printableLines } from '../../common/base/printable.ts';

export const outputForms = ['text', 'wide', 'json', 'yaml', 'name'] as const;
export type OutputForm = (typeof outputForms)[number];

export interface Views {
  /** For json and yaml. */
  readonly value: unknown;
  readonly text: () => string;
  /** Default: `text`. */
  readonly wide?: () => string;
  readonly names: () => readonly string[];
}

/** Only a string in double quotes can have escapes, which are the same as in JSON. */
async function yamlText(value: unknown): Promise<string> {
  const { Document, visit } = await import('yaml');
  const document = new Document(value);
  visit(document, {
    Scalar(_, scalar) {
      if (typeof scalar.value === 'string' && printableLines(scalar.value) !== scalar.value)
        scalar.type = 'QUOTE_DOUBLE';
    },
  });
  return printableJson(document.toString());
}

/**
 * Returns the complete output, with a line feed at its end and without control characters. Only a view knows its own line feeds and
 * tabs, so it must call `printable` for text of clients outside of a table.
 */
export async function render(form: OutputForm, views: Views): Promise<string> {
  switch (form) {
    case 'text':
      return printableLines(views.text());
    case 'wide':
      return printableLines((views.wide ?? views.text)());
    case 'json':
      return `${printableJson(JSON.stringify(views.value, withLongs, 2))}\n`;
    case 'yaml':
      return yamlText(views.value);
    case 'name':
      return views
        .names()
        .map((name) => `${printable(name)}\n`)
        .join('');
    default:
      return form satisfies never;
  }
}
