/** Keys, values and headers. Invisible characters are shown by their code, so none can hide or reorder text. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';

import type { RecordContent } from '../../../api/records.ts';
import { Link } from '../../shell/router.tsx';
import { Button, CopyButton } from '../../ui/controls.tsx';
import { formatBytes } from '../../ui/format.ts';
import { Icon } from '../../ui/icons.tsx';
import { Notice } from '../../ui/states.tsx';
import { bytesOf, hexDump, hexOf, isJson, jsonTokens } from './text.ts';

/** Line feeds, tabs and the joiner of emojis stay. */
const invisible = /((?![\n\t\u200d])[\p{Cc}\p{Cf}\p{Zl}\p{Zp}])/u;
const codeOf = (one: string): string =>
  `U+${one.codePointAt(0)!.toString(16).toUpperCase().padStart(4, '0')}`;

export const Visible = ({ text }: { text: string }): JSX.Element => (
  <>
    {text.split(invisible).map((piece, at) =>
      at % 2 ? (
        <span key={at} class="rec-tag warn">
          {codeOf(piece)}
        </span>
      ) : (
        piece
      ),
    )}
  </>
);

/** A list names the size of a shortened content from this size on. */
const largeBytes = 16 * 1024;
const hexBytesMax = 64;

/** Shows a key or a value in its short form, for a list. */
export function Preview({ content }: { content: RecordContent | null }): JSX.Element {
  if (content === null) return <span class="rec-tag neutral">null</span>;
  const { json, text, sizeBytes, decodeError, isShortened } = content;
  if (sizeBytes === 0 && json === undefined) return <span class="rec-tag rec-empty">empty</span>;
  const shown = decodeError === undefined ? (json ?? text) : undefined;
  return (
    <>
      {isShortened && sizeBytes >= largeBytes && (
        <span class="rec-tag neutral">{formatBytes(sizeBytes)}</span>
      )}
      {decodeError !== undefined && <span class="rec-tag warn">not decoded</span>}
      {shown === undefined && decodeError === undefined && <span class="rec-tag info">binary</span>}
      <bdi>
        {shown === undefined ? hexOf(bytesOf(content).subarray(0, hexBytesMax)) : <Visible text={shown} />}
      </bdi>
      {(isShortened || (shown === undefined && sizeBytes > hexBytesMax)) && '…'}
    </>
  );
}

type ContentForm = 'JSON' | 'Text' | 'Hex';

function formsOf({ json, text, isShortened, decodeError }: RecordContent): ContentForm[] {
  if (text === undefined || decodeError !== undefined) return json === undefined ? ['Hex'] : ['JSON', 'Hex'];
  if (json !== undefined || isJson(text)) return ['JSON', 'Text', 'Hex'];
  return isShortened && /^\s*[[{]/.test(text) ? ['Text', 'JSON', 'Hex'] : ['Text', 'Hex'];
}

function Body({
  content,
  form,
  label,
}: {
  content: RecordContent;
  form: ContentForm;
  label: string;
}): JSX.Element {
  const { json, text = '' } = content;
  return (
    <pre class={`rec-body ${form === 'Hex' ? 'rec-hex' : ''}`} tabIndex={0} role="group" aria-label={label}>
      {form === 'Hex' && hexDump(bytesOf(content))}
      {form === 'Text' && <Visible text={text} />}
      {form === 'JSON' &&
        jsonTokens(json ?? text).map((token, at) =>
          token.kind === 'plain' ? (
            token.text
          ) : (
            <bdi key={at} class={`rec-${token.kind}`}>
              <Visible text={token.text} />
            </bdi>
          ),
        )}
    </pre>
  );
}

interface ContentProps {
  readonly label: 'Key' | 'Value';
  readonly content: RecordContent | null;
  readonly downloadUrl: string;
  readonly schemaAddress: string | undefined;
}

export function ContentSection({ label, content, downloadUrl, schemaAddress }: ContentProps): JSX.Element {
  const [chosen, setChosen] = useState<ContentForm>();
  if (content === null || (content.sizeBytes === 0 && content.json === undefined))
    return (
      <div class="row">
        <h3>{label}</h3>
        <Preview content={content} />
      </div>
    );
  const { schema, sizeBytes, isShortened, decodeError } = content;
  const forms = formsOf(content);
  const form = chosen ?? forms[0]!;
  const name = label.toLowerCase();
  const copied =
    form === 'Hex' ? hexOf(bytesOf(content)) : (form === 'JSON' && content.json) || content.text!;
  return (
    <div class="rec-section">
      <div class="row spread">
        <div class="row">
          <h3>{label}</h3>
          <small class="muted">
            {formatBytes(sizeBytes)}
            {schema && schemaAddress !== undefined && (
              <>
                <Visible text={` · ${schema.type} ${schema.name ?? ''} · `} />
                <Link to={schemaAddress}>schema {schema.id ?? schema.guid}</Link>
              </>
            )}
          </small>
        </div>
        <div class="rec-tools" role="group" aria-label={`Form of the ${name}`}>
          {forms.map((one) => (
            <Button key={one} kind="quiet" pressed={one === form} onClick={() => setChosen(one)}>
              {one}
            </Button>
          ))}
          {!isShortened && <CopyButton text={copied} label={`Copy the ${name}`} />}
          <a
            class="button quiet square"
            href={downloadUrl}
            download
            aria-label={`Download the ${name}`}
            title={`Download the ${name}`}
          >
            <Icon name="download" />
          </a>
        </div>
      </div>
      {decodeError !== undefined && (
        <Notice tone="warn" title="Shown as bytes">
          <Visible text={decodeError} />
        </Notice>
      )}
      <Body content={content} form={form} label={label} />
      {isShortened && (
        <small class="muted">Only the start is shown. The download has all {formatBytes(sizeBytes)}.</small>
      )}
    </div>
  );
}
