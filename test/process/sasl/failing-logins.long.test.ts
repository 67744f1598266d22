/**
 * 10,000 failing logins a minute at most double the round trip of another client. It measures times, so only the
 * long form runs it. Quiet periods and attacks alternate, so that other load on the machine affects both.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { isMainThread } from 'node:worker_threads';
import { startCaudal } from '../../support/caudal.ts';
import { reservePort } from '../../support/reserved-port.ts';
import { loginCount, scramArguments } from '../../support/sasl.ts';
import { saslAuthenticateApi } from '../../../common/protocol/generated/sasl-authenticate.ts';
import { saslHandshakeApi } from '../../../common/protocol/generated/sasl-handshake.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { WireClient } from '../../support/wire/client.ts';
import { WireConnection } from '../../support/wire/connection.ts';

const periods = 10;
const periodMs = 6_000;
const loginsPerPeriod = 1_000;

/** SCRAM costs the broker most. The proof is wrong, so the attacker computes nothing. */
async function failOnce(address: string, user: string): Promise<void> {
  const connection = await WireConnection.connect(address);
  const step = async (text: string): Promise<string> =>
    Buffer.from(
      (await connection.request(saslAuthenticateApi, 2, { authBytes: Buffer.from(text) })).authBytes,
    ).toString();
  await connection.request(saslHandshakeApi, 1, { mechanism: 'SCRAM-SHA-512' });
  const [nonce] = (await step(`n,,n=${user},r=abc`)).split(',');
  await step(`c=biws,${nonce},p=${Buffer.alloc(64).toString('base64')}`);
  await connection.closed;
}

/** Times are those of `Date.now()`, which all threads share. */
interface Period {
  readonly from: number;
  readonly to: number;
}

/** Waits for a quiet period, then attacks. Returns the time of the attack. */
export async function attack(address: string): Promise<Period> {
  await sleep(periodMs);
  const from = Date.now();
  const logins: Promise<void>[] = [];
  for (let at = 0; at < loginsPerPeriod; at++) {
    const waitMs = from + (at * periodMs) / loginsPerPeriod - Date.now();
    if (waitMs > 0) await sleep(waitMs);
    logins.push(failOnce(address, at % 2 === 0 ? 'admin' : `user-${at}`));
  }
  await Promise.all(logins);
  return { from, to: Date.now() };
}

/** Returns the round trips until `work` has ended, by the time of their end. */
async function roundTrips(client: WireClient, work: Promise<unknown>): Promise<Map<number, number>> {
  const state = { isOver: false };
  const timesMs = new Map<number, number>();
  void Promise.allSettled([work]).then(() => (state.isOver = true));
  while (!state.isOver) {
    const began = performance.now();
    await client.append('witness', batchOf([record('value')]));
    timesMs.set(Date.now(), performance.now() - began);
    await sleep(2);
  }
  return timesMs;
}

const percentile = (timesMs: readonly number[], part: number): number =>
  timesMs.toSorted((a, b) => a - b)[Math.floor(part * timesMs.length)]!;

if (isMainThread)
  test('10,000 failing logins a minute at most double the latency of another client', async (context) => {
    // The thread imports this file while that module runs, so a static import would be a cycle.
    const { mapInOwnThread } = await import('../../support/own-thread.ts');
    const address = `127.0.0.1:${await reservePort()}`;
    const broker = await startCaudal({
      args: ['--listener', address, ...scramArguments('admin', 'admin-secret')],
      settings: {
        'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,PLAINTEXT2:SASL_PLAINTEXT',
        'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
      },
    });
    context.after(() => broker.remove());
    const client = await WireClient.connect(broker.bootstrap);
    await client.createTopic('witness');
    const quiet: number[] = [];
    const attacked: number[] = [];
    const attacking = mapInOwnThread(
      import.meta.url,
      attack,
      Array.from({ length: periods }, () => address),
    );
    const [attacks, timesMs] = await Promise.all([attacking, roundTrips(client, attacking)]);
    for (const [at, tookMs] of timesMs) {
      if (attacks.some(({ from, to }) => from <= at && at <= to)) attacked.push(tookMs);
      // The start of the thread comes before the first quiet period.
      else if (at >= attacks[0]!.from - periodMs) quiet.push(tookMs);
    }
    await client.close();
    assert.equal(await loginCount(broker.admin, { result: 'refused' }), periods * loginsPerPeriod);
    for (const part of [0.5, 0.99]) {
      const usualMs = percentile(quiet, part);
      const attackedMs = percentile(attacked, part);
      context.diagnostic(
        `p${part * 100}: ${usualMs.toFixed(2)} ms, ${attackedMs.toFixed(2)} ms under attack`,
      );
      assert.ok(attackedMs <= 2 * usualMs);
    }
  });
