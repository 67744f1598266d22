/** All pages. The first one whose path matches is shown. The navigation has the sections that have a page. */
import type { Page } from './shell/router.tsx';

export const pages: readonly Page[] = [
  // One line for each page.
];
