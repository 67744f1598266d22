/** What a page shows instead of its data, or above it. Each state says what to do. */
import type { ComponentChildren, JSX } from 'preact';

import { RequestError } from '../data/api.ts';
import type { Polled } from '../data/hooks.ts';
import { Button } from './controls.tsx';
import { Icon, type IconName } from './icons.tsx';
import { CodeBlock, Time, type Tone } from './layout.tsx';

interface NoticeProps {
  readonly tone?: Exclude<Tone, 'neutral'>;
  readonly title?: string;
  readonly children?: ComponentChildren;
}

export const Notice = ({ tone = 'info', title, children }: NoticeProps): JSX.Element => (
  <div class={`notice ${tone}`} role={tone === 'bad' ? 'alert' : undefined}>
    <Icon name={tone} />
    <div>
      {title && <strong>{title}</strong>}
      {children}
    </div>
  </div>
);

export const Loading = ({ label = 'Loading' }: { label?: string }): JSX.Element => (
  <div class="state loading muted" role="status">
    <span class="spinner" />
    {label}…
  </div>
);

interface EmptyProps {
  readonly title: string;
  readonly icon?: IconName;
  readonly action?: ComponentChildren;
  readonly children?: ComponentChildren;
}

export const Empty = ({ title, icon = 'empty', action, children }: EmptyProps): JSX.Element => (
  <div class="state">
    <Icon name={icon} />
    <strong>{title}</strong>
    {children && <div class="muted">{children}</div>}
    {action}
  </div>
);

const advice: Readonly<Record<number, readonly [string, string]>> = {
  0: ['No connection to the console', 'Check that it still runs, and your network.'],
  403: ['You have no access to this', 'Ask an administrator of the cluster for the right.'],
  404: ['This does not exist', 'It may have been deleted. Check the name.'],
  501: ['This cluster does not offer this', 'It needs another version or setting of the brokers.'],
  503: ['The cluster is not available', 'Check that the brokers run.'],
  504: ['The cluster did not answer in time', 'The brokers may be overloaded.'],
};

export function ErrorState({ error, onRetry }: { error: Error; onRetry?: () => void }): JSX.Element {
  const status = error instanceof RequestError ? error.status : -1;
  const [title, next] = advice[status] ?? ['This could not be loaded', ''];
  return (
    <div role="alert">
      <Empty
        icon={status === 403 ? 'lock' : 'warn'}
        title={title}
        action={
          onRetry && (
            <Button icon="refresh" onClick={onRetry}>
              Try again
            </Button>
          )
        }
      >
        <p>{error.message}</p>
        <p>{next}</p>
      </Empty>
    </div>
  );
}

/** Shows the result of `usePoll`. After an error, old data stays and is marked, unless the thing is gone or forbidden. */
export function Loaded<T>({
  from,
  children,
}: {
  from: Polled<T>;
  children: (data: T) => ComponentChildren;
}): JSX.Element {
  const { data, error, loadedAtMs, refresh } = from;
  const isGone = error instanceof RequestError && [403, 404].includes(error.status);
  if (data === undefined || isGone)
    return error ? <ErrorState error={error} onRetry={refresh} /> : <Loading />;
  return (
    <>
      {error && (
        <Notice tone="warn">
          This data is from <Time ms={loadedAtMs} />. {error.message}
        </Notice>
      )}
      {children(data)}
    </>
  );
}

interface OwnedProps {
  readonly owner: { readonly kind: string; readonly name: string; readonly namespace?: string | undefined };
  /** The change, as a part of the resource. */
  readonly yaml?: string | undefined;
}

/** For a topic or group that a Kubernetes resource owns. */
export const OwnedNotice = ({ owner: { kind, name, namespace }, yaml }: OwnedProps): JSX.Element => (
  <Notice title="Managed by Kubernetes">
    The {kind} <code>{namespace === undefined ? name : `${namespace}/${name}`}</code> owns this. The operator
    would undo a direct change, so change that resource.
    {yaml !== undefined && <CodeBlock text={yaml} label="YAML of the change" />}
  </Notice>
);
