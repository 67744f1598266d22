// The guards from which a route selects its own: the simple rules, and all exports of the `*-guards.ts` files. Routes import only the
// type. A guard imports no file of an API: its route passes what it needs, such as a version.

import * as cluster from './cluster-guards.ts';
import * as groups from './group-guards.ts';
import * as rules from './guard.ts';
import * as kept from './kept-guards.ts';
import * as mirrors from '../../features/mirror/routes/guards.ts';
import * as records from './record-guards.ts';
import * as shareGroups from '../../features/share-groups/routes/guards.ts';
import * as topics from './topic-guards.ts';
import * as transactions from './transaction-guards.ts';
import * as undelete from './undelete-guards.ts';

export type Guards = Pick<typeof rules, 'onCluster' | 'onGroup' | 'onTransaction'> &
  typeof cluster &
  typeof groups &
  typeof kept &
  typeof mirrors &
  typeof records &
  typeof shareGroups &
  typeof topics &
  typeof transactions &
  typeof undelete;

export const guards: Guards = {
  ...rules,
  ...cluster,
  ...groups,
  ...kept,
  ...mirrors,
  ...records,
  ...shareGroups,
  ...topics,
  ...transactions,
  ...undelete,
};
