/** Bugs that are planted in ranges of files, and in the trust in their verification. */
import type { PlantedBug } from '../../support/mutation/planted-bug.ts';

const ranges = 'broker/log/segment/segment-ranges.ts';
const spans = 'broker/log/segment/verified-spans.ts';
const reads = 'broker/log/read/range-reads.ts';

export const mutants: readonly PlantedBug[] = [
  {
    name: 'trust survives an eviction',
    file: ranges,
    find: '#onEviction(port: FileRanges): void { this.endTrust();',
    replace: '#onEviction(port: FileRanges): void {',
    expects: /a damaged batch is served/,
  },
  {
    name: 'a range is trusted without a look at the page cache',
    file: reads,
    find: '!ranges.isCached(file, port, from, check.to - from) ||',
    replace: '',
    expects: /a damaged batch is served/,
  },
  {
    name: 'other reads load evicted pages unnoticed',
    file: ranges,
    find: 'void this.isCached(file, port, position, length)',
    replace: '{}',
    expects: /a damaged batch is served/,
  },
  {
    name: 'trust survives the close of its file',
    file: ranges,
    find: 'this.endTrust(); this.#file = file;',
    replace: 'this.#file = file;',
    expects: /a damaged batch is served/,
  },
  {
    name: 'trust survives a truncation',
    file: ranges,
    find: 'revokeFrom(position: number): void { this.endTrust();',
    replace: 'revokeFrom(position: number): void {',
    expects: /a truncated segment is trusted/,
  },
  {
    name: 'trust never expires',
    file: spans,
    find: 'atMs > oldestMs',
    replace: 'true',
    expects: /a damaged batch is served/,
  },
  {
    name: 'an append renews the trust in older batches',
    file: spans,
    find: 'span.isDense &&= added.isDense;',
    replace: 'span.isDense &&= added.isDense; span.atMs = added.atMs;',
    expects: /a damaged batch is served/,
  },
  {
    name: 'a use renews the trust',
    file: spans,
    find: 'reached.to = next.to;',
    replace: 'reached.to = next.to; next.atMs = oldestMs + 100_001;',
    expects: /a damaged batch is served/,
  },
  {
    name: 'an unsent range survives the reload of its page',
    file: ranges,
    find: 'range.mustBeCached &&',
    replace: 'false &&',
    expects: /an unsent range has a page from the device/,
  },
  {
    name: 'a running send is not recalled',
    file: ranges,
    find: 'range.onEviction?.();',
    replace: '',
    expects: /the stream does not hear of an eviction/,
  },
  {
    name: 'the copy of a range is not verified',
    file: 'broker/log/read/range-copy.ts',
    find: 'checkBatches(check,',
    replace: 'checkBatches({ ...check, isTrusted: true },',
    expects: /a damaged copy is served/,
  },
  {
    name: 'trust survives a failed copy',
    file: reads,
    find: 'if (bytes === undefined) segment.ranges.endTrust();',
    replace: '',
    expects: /a damaged batch is served/,
  },
  {
    name: 'a range is not verified',
    file: 'common/protocol/stored/check-batches.ts',
    find: '!isTrusted && crc32c(',
    replace: 'false && crc32c(',
    expects: /a damaged batch is served/,
  },
  {
    name: 'a range passes the high watermark',
    file: reads,
    find: 'visibleEnd, fileRangeBelow, nextOffset',
    replace: 'visibleEnd, nextOffset',
    expects: /a range exceeds its limits/,
  },
  {
    name: 'offsets without records count as records',
    file: reads,
    find: 'isDense ?',
    replace: 'true ?',
    expects: /a range has a wrong summary/,
    seed: 5,
  },
  {
    name: 'a range has no lease',
    file: reads,
    find: 'segment.ranges.add(range);',
    replace: 'segment.ranges.add(range); lease.release();',
    expects: /file is closed/,
  },
  {
    name: 'a truncation leaves the connection open',
    file: ranges,
    find: 'range.onRevoke?.();',
    replace: '',
    expects: /a client gets replaced bytes/,
  },
  {
    name: 'a revoked range is passed to its stream',
    file: 'broker/server/connection/response-sender.ts',
    find: 'if (part.isRevoked) close();',
    replace: '',
    expects: /a client gets replaced bytes/,
  },
];
