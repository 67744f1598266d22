/** Entry point of the page. */
import { render } from 'preact';

import { pages } from './pages.ts';
import { App } from './shell/app.tsx';
import { currentLocation, paramsOf } from './shell/router.tsx';

// The code of the first page loads beside the session, and not after it. The shell loads it again, and shows an error.
pages
  .find(({ path }) => paramsOf(path, currentLocation().path))
  ?.load()
  .catch(() => undefined);
render(<App pages={pages} />, document.body);
