/** Hooks that load data, run actions, and know the session. */
import { createContext } from 'preact';
import { useCallback, useContext, useLayoutEffect, useState } from 'preact/hooks';

import type { Session } from '../../api/session.ts';
import { request } from './api.ts';

export interface Polled<T> {
  /** After an error, this is the last good response. */
  readonly data: T | undefined;
  readonly error: Error | undefined;
  readonly loadedAtMs: number | undefined;
  readonly refresh: () => void;
}

/** Loads `address` again `everyMs` after each response, but not in a hidden tab. With 0, it loads once. */
export function usePoll<T>(address: string | undefined, everyMs = 5000): Polled<T> {
  const [state, setState] = useState<{ address?: string; data?: T; error?: Error; loadedAtMs?: number }>({});
  const [round, setRound] = useState(0);
  // A normal effect would wait for the next frame before it sends the request.
  useLayoutEffect(() => {
    if (address === undefined) return undefined;
    const end = new AbortController();
    const { signal } = end;
    let timer: ReturnType<typeof setTimeout> | undefined;
    const load = async (): Promise<void> => {
      try {
        const data = await request<T>(address, { signal });
        if (!signal.aborted) setState({ address, data, loadedAtMs: Date.now() });
      } catch (error) {
        if (!signal.aborted)
          setState((old) => ({ ...(old.address === address ? old : { address }), error: error as Error }));
      }
      if (!signal.aborted && everyMs > 0) timer = setTimeout(loadWhenVisible, everyMs);
    };
    const loadWhenVisible = (): void => {
      if (document.hidden)
        document.addEventListener('visibilitychange', loadWhenVisible, { once: true, signal });
      else void load();
    };
    void load();
    return () => {
      end.abort();
      clearTimeout(timer);
    };
  }, [address, everyMs, round]);
  const refresh = useCallback(() => setRound((old) => old + 1), []);
  const { data, error, loadedAtMs } = state.address === address ? state : ({} as typeof state);
  return { data, error, loadedAtMs, refresh };
}

export interface Action {
  readonly busy: boolean;
  readonly error: Error | undefined;
  readonly run: (work: () => Promise<unknown>) => void;
}

/** Tracks the work that a button starts. */
export function useAction(): Action {
  const [{ busy, error }, setState] = useState<{ busy: boolean; error?: Error }>({ busy: false });
  const run = (work: () => Promise<unknown>): void => {
    if (busy) return;
    setState({ busy: true });
    work().then(
      () => setState({ busy: false }),
      (failure: Error) => setState({ busy: false, error: failure }),
    );
  };
  return { busy, error, run };
}

export const SessionContext = createContext<Session | undefined>(undefined);

export const useSession = (): Session => useContext(SessionContext)!;
