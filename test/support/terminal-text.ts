/** The text that a person sees on a terminal after a command has ended. */
import { stripVTControlCharacters } from 'node:util';

const eraseLine = '\r\u001b[K';

/** A slow command shows a progress line and erases it again. That line is left out, so a check holds at each speed. */
export function shownText(output: string): string {
  const lines = output.split('\n').map((line) => line.split(eraseLine).at(-1)!);
  return stripVTControlCharacters(lines.join('\n')).replaceAll('\r', '');
}
