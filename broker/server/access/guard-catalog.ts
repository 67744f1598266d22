// The guards from which a route selects its own: the simple rules, and all exports of the `*-guards.ts` files. Routes import only the
// type. A guard imports no file of an API: its route passes what it needs, such as a version. The route of a feature builds its
// guard from these.

import * as cluster from './cluster-guards.ts';
import * as groups from './group-guards.ts';
import * as rules from './guard.ts';
import * as kept from './kept-guards.ts';
import * as records from './record-guards.ts';
import * as topics from './topic-guards.ts';
import * as transactions from './transaction-guards.ts';
import * as undelete from './undelete-guards.ts';

export type Guards = typeof rules &
  typeof cluster &
  typeof groups &
  typeof kept &
  typeof records &
  typeof topics &
  typeof transactions &
  typeof undelete;

export const guards: Guards = {
  ...rules,
  ...cluster,
  ...groups,
  ...kept,
  ...records,
  ...topics,
  ...transactions,
  ...undelete,
};
