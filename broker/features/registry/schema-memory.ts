// The budget of the registry. Each broker charges its view. The leader also knows the clients, and decides which of them may add more.

import type { Budgets } from '../../budget/budgets.ts';
import { clientKey, unknownClient } from '../../budget/client-key.ts';
import { LogMemory, StoredMemory } from '../../budget/stored-memory.ts';
import type { RegistryChange } from './rules/changes.ts';
import type { RegistryRecord } from './rules/records.ts';

const addingKinds: ReadonlySet<RegistryChange['kind']> = new Set(['register', 'setConfig', 'setMode']);

export class SchemaMemory {
  readonly log: LogMemory;
  readonly #all: StoredMemory;

  constructor(budgets: Budgets) {
    this.#all = new StoredMemory(budgets, 'schemas');
    this.log = new LogMemory(this.#all);
  }

  slows(change: RegistryChange): boolean {
    const client = change.kind === 'register' ? change.client : undefined;
    if (client === undefined || this.#all.admit(0, client) !== 'slow') return false;
    this.#all.budget.note('slowed', client);
    return true;
  }

  /** Call it before the records are appended. Unless it refuses, their client pays for the next growth of the view. */
  refusalOf(change: RegistryChange, records: readonly RegistryRecord[]): string | undefined {
    if (!addingKinds.has(change.kind)) return undefined;
    const client = (change.kind === 'register' ? change.client : undefined) ?? clientKey('', '', change.kind);
    const bytes = records.reduce((sum, { value }) => sum + (value?.length ?? 0), 0);
    if (this.#all.admit(bytes, client) === 'refuse') {
      this.#all.budget.note('refused', client);
      return 'The budget for schemas is full. Delete old versions with permanent=true, or give the brokers more memory.';
    }
    this.log.payer = () => {
      this.log.payer = () => unknownClient;
      return client;
    };
    return undefined;
  }
}
