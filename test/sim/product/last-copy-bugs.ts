/** Bugs that destroy or skip a record where two features meet. Each brings back a fault that the product has had, or destroys what it must keep. */
import type { PlantedBug } from '../../support/mutation/planted-bug.ts';
import { atTarget, loseLeader, noDemotions } from './setup.ts';

const restore = 'restore the newest point';
const uncovered = /which no retention and no deletion at the source has covered/;
const destroyed = /is destroyed unasked/;

export const lastCopyBugs: readonly PlantedBug[] = [
  {
    name: 'a standby follows the start of a source that was restored without its records',
    file: 'broker/features/mirror/copy/source-check.ts',
    find: 'if (retained === undefined) return;',
    replace: 'return;',
    expects: uncovered,
    words: ['mirror', 'plain', 'uncopied topics', restore],
  },
  {
    name: 'a standby empties a closed partition before it has copied the keys in their new one',
    file: 'broker/features/mirror/rules/sync/layout-plan.ts',
    find: 'hasFailed || !hasCaughtUp',
    replace: 'hasFailed',
    expects: uncovered,
    words: ['mirror', 'compacted', 'lasting tombstones', 'fail over in a fold'],
    seed: 3,
  },
  {
    name: 'a restored standby overlooks the records below its start',
    file: 'broker/features/mirror/copy/log-starts.ts',
    find: 'if (range.start >= range.end) return [];',
    replace: 'return [];',
    expects: /a promotion loses offset|at rest, \S+ starts at/,
    words: ['mirror', 'plain', atTarget('uncopied topics'), atTarget(restore), 'promote all topics'],
  },
  {
    name: 'compaction at the source hides a new history from the standby',
    file: 'broker/features/mirror/copy/source-check.ts',
    find: 'if (asked.start >= asked.end) return;',
    replace: "if (asked.start >= asked.end || copy.topic.config.cleanupPolicy.includes('compact')) return;",
    expects: /differs from its source|a promotion loses offset|records that the source cluster has replaced/,
    words: ['mirror', 'compacted', 'lasting tombstones', 'absent standby', restore],
    seed: 2,
  },
  {
    name: 'a confirmed deletion acts on another history than its preview',
    file: 'client/admin/repair/record-deletion.ts',
    find: 'plan.partitions.filter((one) => one.partition === partition)',
    replace: '[]',
    expects: /has passed offset \d+, which is within retention/,
    words: ['plain', 'delete records late'],
  },
  {
    name: 'a confirmed reset acts on another history than its preview',
    file: 'client/groups/group-offsets.ts',
    find: 'await requireUnchanged(cluster, shown, offsets);',
    replace: 'shown = [];',
    expects: /the consumer group skips offset/,
    words: ['plain', 'group', 'reset the group late'],
  },
  {
    name: 'a standby copies the offset of a group from another history',
    file: 'broker/features/mirror/groups/offset-copier.ts',
    find: 'const verdict = histories.verdictOn(one);',
    replace: "const verdict = 'same';",
    expects: /after the mirror, the group readers skips offset/,
    words: ['mirror', 'plain', 'group', 'absent standby', restore],
  },
  {
    name: 'a second cluster takes the bucket of an owner that is alive',
    file: 'broker/features/backups/restore/owner-watch.ts',
    find: "{ kind: 'watched', fingerprint: await this.#untilSilent(owner) }",
    replace: "{ kind: 'confirmed' }",
    expects: /takes the bucket of a running one unasked/,
    words: ['tiered', 'start a second cluster'],
  },
  {
    name: 'an automatic election takes the first running replica',
    file: 'broker/core/controller/automatic-election.ts',
    find: 'compared.toSorted(furthestFirst)',
    replace: 'compared',
    expects: /the automatic election of \S+ loses \d+ records, and another running replica only/,
    words: ['automatic elections', noDemotions, loseLeader],
  },
  {
    name: 'a replica destroys the records that an election with loss takes from it',
    file: 'broker/core/removal/reasons.ts',
    find: "'unclean-election': 'keep'",
    replace: "'unclean-election': 'destroy'",
    expects: destroyed,
    words: ['automatic elections', noDemotions, loseLeader],
  },
  {
    name: 'a failback destroys the records that only the old primary has',
    file: 'broker/core/removal/reasons.ts',
    find: "'mirror-cut': 'keep'",
    replace: "'mirror-cut': 'destroy'",
    expects: destroyed,
    words: ['mirror', 'failback'],
  },
];
