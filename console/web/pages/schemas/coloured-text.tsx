/** The text of a schema in colours. A line that wraps continues below its own indentation. */
import type { JSX } from 'preact';

import { Visible } from '../records/marked.tsx';

/** A longer schema stays plain, because each token costs an element. */
const colouredLengthMax = 65_536;
const indentMax = 24;
/** Strings, comments, literals, and the keywords of Protobuf. A string may lack its end, so nothing is scanned twice. */
const token =
  /("(?:[^"\\]|\\.)*"?:?|\/\/.*|\b(?:\d[\d.]*|true|false|null|syntax|package|import|option|message|enum|oneof|repeated|optional|required|reserved|map)\b)/;

function classOf(text: string): string {
  if (text.startsWith('//')) return 'muted';
  if (text.startsWith('"')) return text.endsWith(':') ? 'rec-name' : 'rec-string';
  return /^(\d|true|false|null)/.test(text) ? 'rec-literal' : 'rec-name';
}

function Line({ text }: { text: string }): JSX.Element {
  const indent = Math.min(indentMax, text.search(/[^ ]|$/) + 2);
  return (
    <span class="schema-line" style={{ paddingLeft: `${indent}ch`, textIndent: `-${indent}ch` }}>
      {text.split(token).map((piece, at) => (
        <span key={at} class={at % 2 ? classOf(piece) : undefined}>
          <Visible text={piece} />
        </span>
      ))}
    </span>
  );
}

export function ColouredText({ text }: { text: string }): JSX.Element {
  if (text.length > colouredLengthMax) return <Visible text={text} />;
  return (
    <>
      {text.split(/(?<=\n)/).map((line, at) => (
        <Line key={at} text={line} />
      ))}
    </>
  );
}
