/** Renders a result in the format of `--output`. Each command provides its views; JSON and YAML are generated from `value`. */

import { withLongs } from '../../broker/base/long.ts';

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

/** Returns the complete output, with a line feed at its end. */
export async function render(form: OutputForm, views: Views): Promise<string> {
  switch (form) {
    case 'text':
      return views.text();
    case 'wide':
      return (views.wide ?? views.text)();
    case 'json':
      return `${JSON.stringify(views.value, withLongs, 2)}\n`;
    case 'yaml': {
      const { stringify } = await import('yaml');
      return stringify(views.value);
    }
    case 'name':
      return views
        .names()
        .map((name) => `${name}\n`)
        .join('');
    default:
      return form satisfies never;
  }
}
