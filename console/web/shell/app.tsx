/** The shell: loads the session, asks for a sign-in if needed, and shows the page of the address. */
import type { ComponentType, JSX } from 'preact';
import { useErrorBoundary, useLayoutEffect, useRef, useState } from 'preact/hooks';

import { signedOutEvent } from '../data/api.ts';
import { SessionContext, usePoll } from '../data/hooks.ts';
import { PageHeader } from '../ui/layout.tsx';
import { Empty, ErrorState, Loading, Notice } from '../ui/states.tsx';
import { Toasts } from '../ui/toasts.tsx';
import { Navigation } from './navigation.tsx';
import { type Page, type PageProps, paramsOf, useLocation } from './router.tsx';
import { SignIn } from './sign-in.tsx';
import { applyTheme } from './theme.tsx';

const loaded = new WeakMap<Page, ComponentType<PageProps>>();

function PageView({ page, params }: PageProps & { page: Page }): JSX.Element {
  const [state, setState] = useState<{ error?: Error }>({});
  const [crash] = useErrorBoundary(reportError) as [Error | undefined, unknown];
  useLayoutEffect(() => {
    page.load().then(
      (module) => {
        loaded.set(page, module.default);
        setState({});
      },
      (error: Error) => setState({ error }),
    );
  }, [page]);
  const error = crash ?? state.error;
  if (error) return <ErrorState error={error} onRetry={() => location.reload()} />;
  const View = loaded.get(page);
  return View ? <View params={params} /> : <Loading />;
}

function Shell({ pages }: { pages: readonly Page[] }): JSX.Element {
  const { path } = useLocation();
  const cluster = usePoll('GET /cluster');
  const page = pages.find((one) => paramsOf(one.path, path) !== undefined);
  const main = useRef<HTMLElement>(null);
  const shownPath = useRef(path);
  // As after a real navigation, the keyboard and screen readers continue at the new content.
  useLayoutEffect(() => {
    if (shownPath.current === path) return;
    shownPath.current = path;
    main.current?.focus({ preventScroll: true });
    scrollTo(0, 0);
  }, [path]);
  return (
    <div class="shell">
      <button type="button" class="button skip" onClick={() => main.current?.focus()}>
        Skip to content
      </button>
      <Navigation pages={pages} section={page?.section} cluster={cluster} />
      <main ref={main} tabIndex={-1} class="stack">
        {cluster.error && (
          <Notice tone="bad" title="No connection">
            {cluster.error.message} This page keeps trying.
          </Notice>
        )}
        {page ? (
          <PageView key={path} page={page} params={paramsOf(page.path, path)!} />
        ) : (
          <>
            <PageHeader title="Page not found" />
            <Empty title="The console has no page at this address">
              Check the address, or choose a section in the navigation.
            </Empty>
          </>
        )}
      </main>
    </div>
  );
}

export function App({ pages }: { pages: readonly Page[] }): JSX.Element {
  const { data: session, error, refresh } = usePoll('GET /session', { everyMs: 0 });
  useLayoutEffect(() => {
    applyTheme();
    addEventListener(signedOutEvent, refresh);
    return () => removeEventListener(signedOutEvent, refresh);
  }, [refresh]);
  if (session === undefined)
    return <main class="alone">{error ? <ErrorState error={error} onRetry={refresh} /> : <Loading />}</main>;
  if (session.signInRequired && session.user === undefined)
    return <SignIn session={session} onDone={refresh} />;
  return (
    <SessionContext.Provider value={session}>
      <Shell key={session.user} pages={pages} />
      <Toasts />
    </SessionContext.Provider>
  );
}
