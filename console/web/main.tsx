/** Entry point of the page. */
import { render } from 'preact';

import { pages } from './pages.ts';
import { App } from './shell/app.tsx';

render(<App pages={pages} />, document.body);
