/** Bugs of failbacks and recoveries: a cut removes too much or too little, or hides what it removes. */
import type { PlantedBug } from '../../../support/mutation/planted-bug.ts';

export const cutBugs: readonly PlantedBug[] = [
  {
    name: 'a cut removes records that nobody has agreed to',
    file: 'broker/features/mirror/rules/controller/cut/cut-decisions.ts',
    find: '|| endOffset > agreed.endOffset',
    replace: '',
    expects: /a cut with an outdated plan is refused/,
    words: ['cut/failback', 'plan lacks'],
  },
  {
    name: 'the export of a cut lacks a torn transaction',
    file: 'broker/features/mirror/cut/cut-search.ts',
    find: 'mayBeTorn ? await',
    replace: 'false ? await',
    expects: /- +'torn'/,
    words: ['cut/failback', 'torn and open'],
  },
  {
    name: 'a replica that was away keeps the records of an earlier cut',
    file: 'broker/features/mirror/rules/controller/cut/cut-decisions.ts',
    find: 'const cuts = before?.cuts ?? [];',
    replace: 'const cuts: never[] = [];',
    expects: /only the records below the first cut/,
    words: ['cut/replicas', 'away for two'],
  },
  {
    name: 'a replica applies a cut again after a restart',
    file: 'broker/features/mirror/leader/log-cuts.ts',
    find: 'latest < cut.leaderEpoch',
    replace: 'latest < leaderEpoch',
    expects: /- +'new'/,
    words: ['cut/replicas', 'power cuts'],
  },
  {
    name: 'a cut loses the value that compaction has replaced by a removed record',
    file: 'broker/features/mirror/leader/log-cuts.ts',
    find: 'isCompactedBeyond(stored, offset) ? Math.min',
    replace: 'false ? Math.min',
    expects: /- +'k-old'/,
    words: ['cut/replicas', 'a key keeps its old value'],
  },
  {
    name: 'a follower that a cut has emptied stays in the ISR',
    file: 'broker/features/mirror/rules/controller/cut/epoch-record.ts',
    find: 'isr: [before.leader], ',
    replace: '',
    expects: /- +'k-old'/,
    words: ['cut/emptied-logs', 'ISR is not elected after a cut has emptied its compacted'],
  },
  {
    name: 'a consumer of removed records does not learn of the cut',
    file: 'broker/features/mirror/rules/leader/source-epochs.ts',
    find: 'return cut.offset;',
    replace: 'return logEndOffset;',
    expects: /ends at the cut/,
    words: ['cut/replicas', 'learns of the cut'],
  },
];
