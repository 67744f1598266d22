/** Bugs that are planted in the cut of a restore point. */
import type { PlantedBug } from '../../support/mutation/planted-bug.ts';

const words = ['transactions', 'restore the newest point'];
const torn = /a restore has a part of a transaction/;

export const cutBugs: readonly PlantedBug[] = [
  {
    name: 'a cut does not wait for the markers of a decided commit',
    file: 'broker/host/transactions/txn-shard.ts',
    find: 'this.committing.add(record.transactionalId);',
    replace: '',
    expects: torn,
    words,
    seed: 2,
  },
  {
    name: 'newer objects extend a topic with transactions',
    file: 'broker/features/backups/restore/restore-plan.ts',
    find: 'isCut && isOwn(saved, image)',
    replace: 'false',
    expects: torn,
    words: ['tiered', ...words],
  },
  {
    name: 'a transaction that was open at the cut keeps the leader epoch of its objects',
    file: 'broker/features/backups/rules/restore/plan-draft.ts',
    find: 'const epochStart = newEpochStart(saved, image);',
    replace: 'const epochStart = saved.endOffset;',
    expects: /a restore aborts offset \d+ of \S+, but an object has it as committed/,
    words: ['tiered', ...words],
  },
  {
    name: 'a point has a time from before its cut',
    file: 'broker/features/backups/points/point-cut.ts',
    find: 'timeMs: nextTime(),',
    replace: 'timeMs: nextTime() - 200,',
    expects: /a restore has offset \d+ of \S+, from after its point/,
    words,
  },
  {
    name: 'a point has a time from long after its cut',
    file: 'broker/features/backups/points/point-cut.ts',
    find: 'return { timeMs: nextTime(), ofGroups, image };',
    replace:
      'while (ports.clock.monotonic() < beganAt + 1_500) await this.#context.catchUp(); return { timeMs: nextTime(), ofGroups, image };',
    expects: /a restore loses offset \d+ of \S+, and no command has named that/,
    words: ['restore the newest point'],
  },
  {
    name: 'a restored topic has a commit whose markers a cut has not waited for',
    file: 'broker/host/transactions/txn-shard.ts',
    find: 'this.committing.add(record.transactionalId);',
    replace: '',
    expects: torn,
    words: ['transactions', 'restore a topic'],
  },
];
