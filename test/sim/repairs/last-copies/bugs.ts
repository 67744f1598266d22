/** Bugs that leave the last intact copy of a batch unused, or take a wrong batch for it. */
import type { PlantedBug } from '../../../support/mutation/planted-bug.ts';

export const lastCopyBugs: readonly PlantedBug[] = [
  {
    name: 'a swap waits for the list of aborted transactions',
    file: 'broker/log/repair/segment-rewrite.ts',
    find: 'new KnownAborts(log)',
    replace: 'new CleanedTransactions(log)',
    expects: /the repair has failed/,
    words: ['a swap does not wait for a list'],
  },
  {
    name: 'a swap keeps an incomplete list of aborted transactions',
    file: 'broker/log/repair/segment-rewrite.ts',
    find: 'this.isComplete = false;',
    replace: '',
    expects: /the log has wrong records/,
    words: ['a swap does not wait for a list'],
  },
  {
    name: 'no checkpoint follows a cleaning',
    file: 'broker/log/cleaner/log-cleaner.ts',
    find: 'hasStoredAborts(next)',
    replace: 'false',
    expects: /the list is lost/,
    words: ['a crash after a cleaning'],
  },
  {
    name: 'a range includes the gaps within it',
    file: 'broker/log/repair/segment-scan.ts',
    find: '!canEnclose(rest, before)',
    replace: '(rest.position < gap.position && gap.position < end.position) || !canEnclose(rest, before)',
    expects: /the repair has failed/,
    words: ['a gap between two damaged batches'],
  },
  {
    name: 'an unconfirmed batch is never given',
    file: 'broker/log/repair/intact-batches.ts',
    find: 'wanted.takesUnconfirmed === true',
    replace: 'false',
    expects: /the repair has failed/,
    words: ['the last copy of a batch is used'],
  },
  {
    name: 'an unconfirmed batch is given like any other',
    file: 'broker/log/repair/intact-batches.ts',
    find: 'wanted.takesUnconfirmed === true',
    replace: 'true',
    expects: /the log has wrong records/,
    words: ['does not replace a confirmed copy'],
  },
  {
    name: 'an unconfirmed batch is taken while a replica is down',
    file: 'broker/log/repair/batch-source.ts',
    find: 'replicas.every(',
    replace: 'replicas.some(',
    expects: /a wrong batch is taken/,
    words: ['the last copy of a batch is used'],
  },
  {
    name: 'an unconfirmed batch may follow a gap',
    file: 'broker/log/repair/damage-scan.ts',
    find: 'found.offset !== offset || ',
    replace: '',
    expects: /a wrong batch is given/,
    words: ['does not stand for another offset'],
  },
];
