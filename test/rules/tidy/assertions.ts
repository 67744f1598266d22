/** Checks that a test fails for the right reason. */
import { isTypeScript, type SourceFile } from '../../support/repository.ts';
import { blanked, lineAt } from '../../support/source-text.ts';

/** The arguments of the call whose first argument begins at `start`. Strings and comments of `code` are blanked. */
function argumentsAt(code: string, start: number): string[] {
  const found = [''];
  for (let at = start, depth = 0; at < code.length; at++) {
    const char = code.charAt(at);
    if ('([{'.includes(char)) depth++;
    if (')]}'.includes(char) && --depth < 0) break;
    if (char === ',' && depth === 0) found.push('');
    else found[found.length - 1] += char;
  }
  return found.map((one) => one.trim());
}

/** Nothing, the message of the assertion, or something that each error matches. */
const anyError = /^(|undefined|['"`][^]*|Error|\{\s*\}|\(\w*\) => true)$/;

/** `rejects` and `throws` without an expected error also pass after a TypeError in the test. */
export function acceptsAnyError({ path, text }: SourceFile): string[] {
  if (!isTypeScript(path) || !/\.(rejects|throws)\(/.test(text)) return [];
  const code = blanked(text, 'comments and texts');
  return [...code.matchAll(/\bassert\.(rejects|throws)\(/g)]
    .filter((call) => anyError.test(argumentsAt(code, call.index + call[0].length)[1] ?? ''))
    .map((call) => `${path}:${lineAt(code, call.index)}: ${call[1]} must name its error`);
}
