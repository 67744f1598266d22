/** Compares the live buffers of a broker with what it charges. The broker must run with `collectingOnScrape`. */
import assert from 'node:assert/strict';
import { budgetTable, workKinds } from '../../../broker/budget/budget-table.ts';
import type { CaudalPeer } from '../caudal.ts';

export const collectingOnScrape: Readonly<Record<string, string>> = {
  NODE_OPTIONS: `--import=${new URL('collect-on-scrape.ts', import.meta.url).href}`,
};

/** All in MiB, and from one scrape. */
export interface MemoryTruth {
  readonly live: number;
  /** The use of budgets and caches, and the reserves for peers and the log. */
  readonly charged: number;
  /** The buffers of the pool and of the write-ahead log. All other live buffers have no owner that counts them. */
  readonly owned: number;
}

export async function memoryTruthOf({ admin }: CaudalPeer, memoryMiB: number): Promise<MemoryTruth> {
  const lines = (await (await fetch(`http://${admin}/metrics`)).text()).split('\n');
  const mibOf = (...series: string[]): number => {
    let bytes = 0;
    for (const name of series) {
      const line = lines.find((one) => one.startsWith(`caudal_${name} `));
      assert.ok(line !== undefined, `the broker has no metric ${name}`);
      bytes += Number(line.split(' ')[1]);
    }
    return bytes / 2 ** 20;
  };
  const { peers, log } = budgetTable({
    memoryBytes: memoryMiB * 2 ** 20,
    heapBytes: 0,
    openFiles: 0,
  }).reserves;
  const budgets = ['requests', 'responses', ...workKinds].map((kind) => `budget_used{budget="${kind}"}`);
  return {
    live: mibOf('external_memory_bytes'),
    charged: mibOf(...budgets, 'tail_cache_bytes', 'pool_free_bytes') + (peers + log) / 2 ** 20,
    owned: mibOf('pool_used_bytes', 'pool_free_bytes', 'wal_pending_bytes', 'wal_free_buffer_bytes'),
  };
}
