/** Hooks that load data, run actions, and know the session. */
import { createContext } from 'preact';
import { useCallback, useContext, useLayoutEffect, useState } from 'preact/hooks';

import type { RouteWith } from '../../api/route-parts.ts';
import type { Session } from '../../api/session.ts';
import {
  addressOf,
  type AnyInput,
  getJson,
  type InputArgument,
  type InputOf,
  type ResponseOf,
  type RouteName,
} from './api.ts';

export interface Polled<T> {
  /** After an error, this is the last good response. */
  readonly data: T | undefined;
  readonly error: Error | undefined;
  readonly loadedAtMs: number | undefined;
  readonly refresh: () => void;
}

type PollInput<Name extends RouteName> = InputOf<Name> & {
  /** The pause between a response and the next request. The default is 5 seconds. With 0, the route is loaded once. */
  readonly everyMs?: number;
};

/** Loads a route again and again, but not in a hidden tab. With `'skip'` as its input, it loads nothing. */
export function usePoll<Name extends RouteWith<'response'> & `GET ${string}`>(
  route: Name,
  ...[given]: InputArgument<Name, PollInput<Name> | 'skip'>
): Polled<ResponseOf<Name>> {
  const input = (given ?? {}) as (AnyInput & { readonly everyMs?: number }) | 'skip';
  const address = input === 'skip' ? undefined : addressOf(route, input);
  const everyMs = input === 'skip' ? 0 : (input.everyMs ?? 5000);
  return usePolledAddress(address, everyMs);
}

/** The address identifies the data, so a caller may build a new input object in each render. */
function usePolledAddress<T>(address: string | undefined, everyMs: number): Polled<T> {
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
        const data = (await getJson(address, signal)) as T;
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
