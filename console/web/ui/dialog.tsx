/** Modal dialogs. A dialog is open while it is rendered. The browser keeps the focus inside it, and closes it on Escape. */
import type { ComponentChildren, JSX } from 'preact';
import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks';

import { useAction } from '../data/hooks.ts';
import { Button, TextField } from './controls.tsx';
import { Notice } from './states.tsx';

interface DialogProps {
  readonly title: string;
  readonly onClose: () => void;
  /** The main button. The dialog shows an error of `run`, and closes after a success. */
  readonly submit?:
    | {
        readonly label: string;
        readonly run: () => Promise<unknown>;
        readonly danger?: boolean;
        readonly disabled?: boolean;
      }
    | undefined;
  readonly wide?: boolean;
  readonly children: ComponentChildren;
}

export function Dialog({ title, onClose, submit, wide, children }: DialogProps): JSX.Element {
  const element = useRef<HTMLDialogElement>(null);
  const id = useId();
  const action = useAction();
  useLayoutEffect(() => element.current?.showModal(), []);
  // Only this way returns the focus to the button that opened the dialog.
  const close = (): void => element.current?.close();
  const onSubmit = (event: Event): void => {
    event.preventDefault();
    if (submit && !submit.disabled) action.run(() => submit.run().then(close));
  };
  return (
    <dialog ref={element} class={wide ? 'wide' : undefined} aria-labelledby={id} onClose={onClose}>
      <form class="stack" onSubmit={onSubmit}>
        <h2 id={id}>{title}</h2>
        {children}
        {action.error && <Notice tone="bad">{action.error.message}</Notice>}
        <div class="row end">
          <Button onClick={close}>{submit ? 'Cancel' : 'Close'}</Button>
          {submit && (
            <Button
              type="submit"
              kind={submit.danger ? 'danger' : 'primary'}
              disabled={submit.disabled}
              busy={action.busy}
            >
              {submit.label}
            </Button>
          )}
        </div>
      </form>
    </dialog>
  );
}

interface ConfirmProps extends Omit<DialogProps, 'submit'> {
  readonly name: string;
  readonly label: string;
  readonly run: () => Promise<unknown>;
}

/** Confirms an action that cannot be undone. The button works only after the user has typed `name`. */
export function ConfirmByName({ name, label, run, children, ...dialog }: ConfirmProps): JSX.Element {
  const [typed, setTyped] = useState('');
  return (
    <Dialog {...dialog} submit={{ label, run, danger: true, disabled: typed !== name }}>
      {children}
      <TextField
        label="Type the name to confirm"
        hint={<code>{name}</code>}
        value={typed}
        onChange={setTyped}
        autofocus
      />
    </Dialog>
  );
}
