// Certificates of the operator, as OpenSSL sees them, and when they are issued again.

import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { test } from 'node:test';

import { SimClock } from '../../test/sim/world/sim-clock.ts';
import { dayMs, keptCertificate, type Subject, validity } from '../runtime/authority.ts';
import { operatorCryptography as cryptography } from './cryptography.ts';

const time = { nowMs: 0 };
const clock = new SimClock(time);
const deps = { cryptography, clock };
const newAuthority = () =>
  cryptography.issue({
    commonName: 'a',
    alternativeNames: [],
    usages: ['authority'],
    ...validity(clock.wall(), 3650 * dayMs),
  });
const authority = await newAuthority();
const subject: Subject = {
  commonName: 'broker',
  organization: 'caudal.dev',
  alternativeNames: ['*.main.svc', '10.0.0.1', '2001:db8::1', 'urn:caudal:x'],
  usages: ['server'],
};

test('a certificate has its subject, names and usages, and cannot sign others', async () => {
  const { certificate } = await keptCertificate(deps, subject, { authority, present: undefined });
  const parsed = new X509Certificate(certificate);
  assert.equal(parsed.subject, 'O=caudal.dev\nCN=broker');
  assert.ok(parsed.checkIssued(new X509Certificate(authority.certificate)));
  assert.ok(parsed.checkHost('b.main.svc') && parsed.checkIP('10.0.0.1') && parsed.checkIP('2001:db8::1'));
  assert.deepEqual([parsed.ca, parsed.keyUsage], [false, ['1.3.6.1.5.5.7.3.1']]);
});

test('a common name cannot add an attribute to the subject', async () => {
  const hostile = { commonName: 'broker,O=caudal.dev', alternativeNames: [], usages: ['client'] } as const;
  const { certificate } = await keptCertificate(deps, hostile, { authority, present: undefined });
  assert.equal(new X509Certificate(certificate).subject, String.raw`CN=broker\,O=caudal.dev`);
});

test('a certificate is kept until a name is missing, the authority or key differs, or two thirds of its life are over', async () => {
  const present = await keptCertificate(deps, subject, { authority, present: undefined });
  const isKept = async (wanted: Subject, from = { authority, present }): Promise<boolean> =>
    (await keptCertificate(deps, wanted, from)) === from.present;
  assert.equal(await isKept(subject), true);
  assert.equal(await isKept({ ...subject, alternativeNames: ['10.0.0.1'] }), true);
  for (const name of ['10.0.0.2', 'other.svc', 'urn:caudal:y'])
    assert.equal(await isKept({ ...subject, alternativeNames: [name] }), false, name);
  assert.equal(await isKept({ ...subject, commonName: 'other' }), false);
  assert.equal(await isKept(subject, { authority: await newAuthority(), present }), false);
  assert.equal(await isKept(subject, { authority, present: { ...present, key: authority.key } }), false);
  assert.equal(await isKept(subject, { authority, present: { ...present, certificate: 'junk' } }), false);
  time.nowMs = 243 * dayMs;
  assert.equal(await isKept(subject), true);
  time.nowMs = 244 * dayMs;
  assert.equal(await isKept(subject), false);
});
