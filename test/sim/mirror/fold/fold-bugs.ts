/** Bugs of a mirror whose source folds a topic or has an order barrier. */
import type { PlantedBug } from '../../../support/mutation/planted-bug.ts';

export const foldBugs: readonly PlantedBug[] = [
  {
    name: 'a closed partition is emptied before its target has caught up',
    file: 'broker/features/mirror/rules/sync/layout-plan.ts',
    find: 'hasFailed || !hasCaughtUp',
    replace: 'hasFailed',
    expects: /- +'b=old'/,
    words: ['fold/failover', 'keeps the keys that the source has copied'],
  },
  {
    name: 'the copy takes folded records before it knows the fold',
    file: 'broker/features/mirror/rules/copy/layout-watch.ts',
    find: 'isAwaited || this.hasEnded',
    replace: 'this.hasEnded',
    expects: /\+ +'b=old'/,
    words: ['fold/failover', 'a failover 0 ms'],
  },
  {
    name: "a standby's barrier overlooks the records that are not copied yet",
    file: 'broker/features/protection/unread-records.ts',
    find: 'Math.max(log.logEndOffset, sourceEnd)',
    replace: 'log.logEndOffset',
    expects: /no consumer gets d=third yet/,
    words: ['fold/barrier', 'not copied yet'],
  },
];
