// Who shares an account, and how the number of accounts is limited.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type MonotonicMs, offset } from '../../../common/base/brand.ts';
import { type QuotaEntity, quotaKey } from '../../core/metadata/client-quotas.ts';
import { MetadataDelta } from '../../core/metadata/delta.ts';
import { emptyImage } from '../../core/metadata/image.ts';
import { quotaAccountsMax } from '../../limits.ts';
import { canonicalAddress, QuotaLedger } from './quota-ledger.ts';

const at = (ms: number): MonotonicMs => ms as MonotonicMs;

function ledgerWithDefault(...types: readonly string[]): QuotaLedger {
  const entity: QuotaEntity = types.map((entityType) => ({ entityType, entityName: null }));
  const delta = new MetadataDelta(emptyImage);
  const value = { entity: [...entity], key: quotaKey.produce, value: 100, remove: false };
  delta.apply({ type: 'ClientQuotaRecord', value }, offset(0));
  const ledger = new QuotaLedger(quotaKey.produce, (perSecond) => ({ perSecond, burstMs: 1_000 }));
  ledger.load(delta.toImage());
  return ledger;
}

test('a quota of a user is shared by its client ids, and a quota of a client id by its users', () => {
  const accountsOf = (ledger: QuotaLedger): number => {
    for (const user of ['a', 'a b'])
      for (const clientId of ['', 'c', 'b c']) ledger.accountOf(user, clientId, at(0));
    return ledger.accounts().toArray().length;
  };
  assert.equal(accountsOf(ledgerWithDefault('user')), 2);
  assert.equal(accountsOf(ledgerWithDefault('client-id')), 3);
  assert.equal(accountsOf(ledgerWithDefault('user', 'client-id')), 6);
});

test('clients above the limit of accounts share one, until others have repaid their debts', () => {
  const ledger = ledgerWithDefault('client-id');
  for (let id = 0; id < quotaAccountsMax; id++)
    ledger.accountOf('a', `client-${id}`, at(0))!.allowance.take(id === 0 ? 10_000 : 300, at(0));
  assert.equal(ledger.accountOf('a', 'x', at(1_500)), ledger.accountOf('a', 'y', at(1_500)));
  assert.notEqual(ledger.accountOf('a', 'x', at(5_000)), ledger.accountOf('a', 'y', at(5_000)));
  assert.equal(ledger.accountOf('a', 'client-0', at(5_000))!.allowance.debtMs(at(5_000)), 94_000);
  assert.equal(ledger.accounts().toArray().length, 3);
});

test('all spellings of an address are one address', () => {
  assert.equal(canonicalAddress('::ffff:10.0.0.1'), '10.0.0.1');
  assert.equal(canonicalAddress('FD00::1'), canonicalAddress('fd00:0:0:0:0:0:0:01'));
});
