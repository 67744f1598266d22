// Keystores and truststores as OpenSSL and keytool write them, in their present and their older forms.

import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { Prng } from '../../../common/base/prng.ts';
import { TlsError } from '../../../common/port/network.ts';
import { Authority, keytool, openssl, storePassword, withoutKeyId } from '../../support/certificates.ts';
import { removeFolder, temporaryFolder } from '../../support/process.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { TlsContexts } from '../../../common/os/tls/contexts.ts';
import { loadIdentity, loadTrusted, readStoreBytes } from '../../../common/os/tls/stores.ts';
import { subjectName } from '../../../common/os/tls/subject-name.ts';

const skipJava = await skipWithout('java');
const folder = await temporaryFolder('stores');
after(() => removeFolder(folder));
const root = Authority.create(folder, 'root');
const intermediate = Authority.create(folder, 'intermediate', root);
const own = intermediate.issue('own');
const authorities = join(folder, 'authorities.crt');
writeFileSync(authorities, root.certificate + intermediate.certificate);
const wholeChain = ['CN=own', 'CN=intermediate', 'CN=root'];

type Settings = Readonly<Record<string, string>>;

function chainOf(given: Settings): readonly string[] | undefined {
  const settings = new Map(Object.entries(given));
  return loadIdentity(settings, readStoreBytes(settings))?.chain.map(subjectName);
}

function trustedOf(file: string, password?: string): readonly string[] | undefined {
  const settings = new Map([['ssl.truststore.location', file]]);
  if (password !== undefined) settings.set('ssl.truststore.password', password);
  return loadTrusted(settings, readStoreBytes(settings))?.map(subjectName);
}

const keystore = (file: string, password = storePassword): Settings => ({
  'ssl.keystore.location': file,
  'ssl.keystore.password': password,
});

const pkcs12Forms: Readonly<Record<string, readonly string[]>> = {
  'AES-256 and SHA-256': [],
  'RC2 and 3DES, the default of OpenSSL 1': ['-legacy'],
  '3DES only': ['-certpbe', 'PBE-SHA1-3DES', '-keypbe', 'PBE-SHA1-3DES', '-macalg', 'sha1'],
  'AES-128 and SHA-512': ['-certpbe', 'aes-128-cbc', '-macalg', 'sha512'],
  'no encryption': ['-certpbe', 'NONE', '-keypbe', 'NONE'],
};

for (const [form, args] of Object.entries(pkcs12Forms))
  test(`a PKCS12 keystore with ${form} has its chain in order, and refuses a wrong password`, () => {
    const file = own.pkcs12File('-certfile', authorities, ...args);
    assert.deepEqual(chainOf(keystore(file)), wholeChain);
    assert.throws(() => chainOf(keystore(file, 'guess')), {
      message: 'ssl.keystore.location: the password is wrong, or the file is damaged',
    });
  });

test('a PKCS12 keystore may have a password with any characters, or an empty one', () => {
  for (const password of ['contraseña €', ''])
    assert.deepEqual(chainOf(keystore(own.pkcs12File('-passout', `pass:${password}`), password)), ['CN=own']);
});

test('a JKS keystore has a password of its own for the key; as a truststore it does not trust the chain of that key', {
  skip: skipJava,
}, () => {
  const source = own.pkcs12File('-certfile', authorities, '-name', 'own');
  const file = join(folder, 'keystore.jks');
  const from = ['-srckeystore', source, '-srcstorepass', storePassword, '-srcalias', 'own'];
  const to = [
    '-destkeystore',
    file,
    '-deststoretype',
    'JKS',
    '-deststorepass',
    storePassword,
    '-destkeypass',
    'key-secret',
  ];
  keytool('-importkeystore', ...from, ...to);
  assert.deepEqual(chainOf({ ...keystore(file), 'ssl.key.password': 'key-secret' }), wholeChain);
  assert.throws(() => chainOf(keystore(file)), /cannot be read with ssl.key.password: the password is wrong/);
  assert.throws(() => trustedOf(file, 'guess'), /ssl.truststore.location: the password is wrong/);
  assert.deepEqual(trustedOf(file), ['CN=own']);
  assert.deepEqual(trustedOf(source, storePassword), ['CN=own']);
});

test('a PKCS12 truststore of OpenSSL trusts all its certificates', () => {
  const file = join(folder, 'trust.p12');
  openssl(
    'pkcs12',
    '-export',
    '-nokeys',
    '-in',
    authorities,
    '-passout',
    `pass:${storePassword}`,
    '-out',
    file,
  );
  assert.deepEqual(trustedOf(file, storePassword), ['CN=root', 'CN=intermediate']);
  assert.throws(() => chainOf(keystore(file)), /there is no private key/);
});

test('PEM is read from one file, from two files, and from settings whose lines were joined', () => {
  assert.deepEqual(chainOf({ 'ssl.keystore.location': own.pemFile }), ['CN=own']);
  assert.deepEqual(
    chainOf({ 'ssl.keystore.location': own.certificateFile, 'ssl.keystore.key.location': own.keyFile }),
    ['CN=own'],
  );
  const encrypted = openssl(
    'pkcs8',
    '-topk8',
    '-in',
    own.keyFile,
    '-v1',
    'PBE-SHA1-3DES',
    '-passout',
    'pass:key-secret',
  );
  for (const separator of ['\n', ' ', String.raw`\n`]) {
    const chain = chainOf({
      'ssl.keystore.key': encrypted.replaceAll('\n', separator),
      'ssl.key.password': 'key-secret',
      'ssl.keystore.certificate.chain': (own.certificate + intermediate.certificate).replaceAll(
        '\n',
        separator,
      ),
    });
    assert.deepEqual(chain, ['CN=own', 'CN=intermediate']);
  }
});

/** Runs the command in the error of `settings` on `file`, and returns the new file. */
function convertedAsTold(file: string, settings: Settings, cipher: string): string {
  let message = '';
  assert.throws(
    () => chainOf(settings),
    (error: Error) => (message = error.message).includes(`is encrypted with ${cipher}, `),
  );
  assert.doesNotMatch(message, /password/);
  const converted = join(folder, 'converted');
  const files: Settings = { OLD: file, NEW: converted };
  const args = /openssl (.*)$/.exec(message)![1]!.split(' ');
  const passwords = ['-passin', `pass:${storePassword}`, '-passout', `pass:${storePassword}`];
  openssl(...args.map((word) => files[word] ?? word), ...passwords);
  return converted;
}

test('a key with an outdated cipher is refused with its name, and with a command that converts it', () => {
  const legacy = ['-provider', 'legacy', '-provider', 'default'];
  const forms: Readonly<Record<string, readonly string[]>> = {
    'PBE-MD5-DES': ['pkcs8', '-topk8', '-v1', 'PBE-MD5-DES'],
    'PBE-SHA1-RC4-128': ['pkcs8', '-topk8', '-v1', 'PBE-SHA1-RC4-128'],
    'PBE-SHA1-RC2-40': ['pkcs8', '-topk8', '-v1', 'PBE-SHA1-RC2-40'],
    'RC2-CBC': ['pkcs8', '-topk8', '-v2', 'rc2-cbc'],
    'DES-CBC': ['ec', '-des'],
  };
  const file = join(folder, 'outdated.key');
  const withKey = (keyFile: string): Settings => ({
    ...keystore(own.certificateFile),
    'ssl.keystore.key.location': keyFile,
  });
  for (const [cipher, args] of Object.entries(forms)) {
    openssl(...args, ...legacy, '-in', own.keyFile, '-passout', `pass:${storePassword}`, '-out', file);
    assert.deepEqual(chainOf(withKey(convertedAsTold(file, withKey(file), cipher))), ['CN=own'], cipher);
  }
  for (const part of ['-keypbe', '-certpbe']) {
    const store = own.pkcs12File('-legacy', part, 'PBE-MD5-DES');
    assert.deepEqual(chainOf(keystore(convertedAsTold(store, keystore(store), 'PBE-MD5-DES'))), ['CN=own']);
  }
});

test('of two authorities with one name in a keystore, the chain has the one that has signed', () => {
  const namesake = Authority.create(folder, 'namesake', undefined, { subject: '/CN=root' });
  const { key, certificate } = root.issue('plain', withoutKeyId);
  const settings = new Map([
    ['ssl.keystore.key', key],
    ['ssl.keystore.certificate.chain', certificate + namesake.certificate + root.certificate],
  ]);
  const { chain } = loadIdentity(settings, readStoreBytes(settings))!;
  assert.deepEqual(chain.map(String), [certificate, root.certificate]);
});

test('spaces around a password are not part of it', () => {
  assert.deepEqual(chainOf(keystore(own.pkcs12File(), ` ${storePassword} `))?.[0], 'CN=own');
});

test('a truststore with a subject that is too large for patterns is refused with a TlsError', () => {
  const { certificate } = root.issue('large', { subject: '/OU=a'.repeat(33) });
  const settings = new Map([['ssl.truststore.certificates', certificate]]);
  assert.throws(() => new TlsContexts({ side: 'client', settings: () => settings }), {
    name: 'TlsError',
    message: /truststore cannot be read: the subject has more than/,
  });
});

test('a damaged keystore is read or refused with a TlsError', () => {
  const random = new Prng(1);
  const whole = readFileSync(own.pkcs12File('-nomac', '-noiter', '-certpbe', 'NONE', '-keypbe', 'NONE'));
  for (let run = 0; run < 300; run++) {
    const bytes = Buffer.from(whole);
    bytes[random.below(bytes.length)] = random.below(256);
    try {
      loadIdentity(new Map(), new Map([['ssl.keystore.location', bytes]]));
    } catch (error) {
      assert.ok(error instanceof TlsError, String(error));
    }
  }
});

test('subjects have the text that X500Principal of Java gives them', () => {
  const subjects: Readonly<Record<string, string>> = {
    '/C=ES/ST=Madrid/L=Alcalá/O=Acme, Inc./OU=a\\+b/CN=alice': String.raw`CN=alice,OU=a\+b,O=Acme\, Inc.,L=Alcalá,ST=Madrid,C=ES`,
    '/DC=org/DC=example/UID=7+CN=bob/emailAddress=b@x':
      '1.2.840.113549.1.9.1=#1603624078,CN=bob+UID=7,DC=example,DC=org',
    '/CN= x,CN=admin#; ': String.raw`CN=\ x\,CN\=admin\#\;\ `,
  };
  for (const [subject, text] of Object.entries(subjects))
    assert.deepEqual(chainOf({ 'ssl.keystore.location': root.issue('named', { subject }).pemFile }), [text]);
});
