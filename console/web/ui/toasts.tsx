/** Short messages that confirm an action. Those about failures stay until they are dismissed. */
import type { JSX } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';

import { Icon } from './icons.tsx';

interface Toast {
  readonly text: string;
  readonly tone: 'good' | 'bad';
}

const toastEvent = 'caudal-toast';

export function toast(text: string, tone: Toast['tone'] = 'good'): void {
  dispatchEvent(new CustomEvent<Toast>(toastEvent, { detail: { text, tone } }));
}

export function Toasts(): JSX.Element {
  const [shown, setShown] = useState<readonly Toast[]>([]);
  const remove = (one: Toast): void => setShown((all) => all.filter((other) => other !== one));
  useLayoutEffect(() => {
    const add = (event: Event): void => {
      const { detail } = event as CustomEvent<Toast>;
      setShown((all) => [...all.slice(-3), detail]);
      if (detail.tone === 'good') setTimeout(() => remove(detail), 6000);
    };
    addEventListener(toastEvent, add);
    return () => removeEventListener(toastEvent, add);
  }, []);
  return (
    <div class="toasts" role="status">
      {shown.map((one) => (
        <div key={one} class={`toast ${one.tone}`}>
          <Icon name={one.tone} />
          <span>{one.text}</span>
          <button type="button" class="button quiet square" aria-label="Dismiss" onClick={() => remove(one)}>
            <Icon name="close" />
          </button>
        </div>
      ))}
    </div>
  );
}
