// Loads the keystore and the truststore that Kafka's settings name. The content of a file decides its format: many files with the name .jks
// are PKCS12 inside, and Java reads those too. Errors name the setting, and never a password or the content.

import type { KeyObject, X509Certificate } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import type { SecuritySettings } from '../../base/security-protocol.ts';
import { TlsError } from '../../port/network.ts';
import { decodeText } from '../../base/text/text-decoding.ts';
import { isJks, readJks } from './jks.ts';
import { isSignedBy } from './namesakes.ts';
import { OutdatedCipherError } from './outdated-ciphers.ts';
import { isPem, readPem } from './pem.ts';
import { isPkcs12, readPkcs12 } from './pkcs12.ts';
import type { StoreContent } from './store-content.ts';

/** The public authorities of Java take 200 KB. */
const fileBytesMax = 4 * 1024 * 1024;

/** The settings with material for each store. Those that end in `.location` name a file, the others have PEM text. */
const sources = {
  keystore: [
    'ssl.keystore.location',
    'ssl.keystore.key.location',
    'ssl.keystore.key',
    'ssl.keystore.certificate.chain',
  ],
  truststore: ['ssl.truststore.location', 'ssl.truststore.certificates'],
} as const;

/** The bytes of each source that is set, by the name of its setting. */
export type StoreBytes = ReadonlyMap<string, Buffer>;

export interface Identity {
  readonly key: KeyObject;
  /** The own certificate is first. */
  readonly chain: readonly X509Certificate[];
}

/** Returns the value without spaces around it, as Kafka does. An empty value counts as not set. So a listener can remove a general setting. */
export function settingOf(settings: SecuritySettings, name: string): string | undefined {
  const text = settings.get(name)?.trim();
  return text === '' ? undefined : text;
}

/** Runs `step`, and turns its error into a TlsError about `what`. */
export function about<T>(what: string, step: () => T): T {
  try {
    return step();
  } catch (error) {
    throw new TlsError(`${what}: ${(error as Error).message}`);
  }
}

function readStoreFile(path: string): Buffer {
  const status = statSync(path);
  // A pipe or a device could block the event loop.
  if (!status.isFile() || status.size > fileBytesMax)
    throw new Error(`${path} is not a file of at most ${fileBytesMax} bytes`);
  return readFileSync(path);
}

/** Throws TlsError. */
export function readStoreBytes(settings: SecuritySettings): StoreBytes {
  const bytes = new Map<string, Buffer>();
  for (const name of [...sources.keystore, ...sources.truststore]) {
    const text = settingOf(settings, name);
    if (text === undefined) continue;
    bytes.set(name, name.endsWith('.location') ? about(name, () => readStoreFile(text)) : Buffer.from(text));
  }
  return bytes;
}

/** An administrator can set this text remotely. The binary formats would let it choose the cost of a key derivation. */
function readText(bytes: Buffer): StoreContent {
  if (!isPem(bytes)) throw new Error('it is not in the format PEM');
  return readPem(bytes.toString('latin1'));
}

function readFileContent(bytes: Buffer, password: string | undefined): StoreContent {
  if (isJks(bytes)) return readJks(bytes, password);
  if (isPkcs12(bytes)) return readPkcs12(bytes, password);
  const text = decodeText(bytes);
  if (isPem(Buffer.from(text))) return readPem(text);
  throw new Error('it is not in the format PEM, PKCS12 or JKS');
}

/** Returns the content of all sources of a store. Undefined if none is set. */
function contentOf(
  store: keyof typeof sources,
  settings: SecuritySettings,
  bytes: StoreBytes,
): (StoreContent & { readonly name: string }) | undefined {
  const names = sources[store].filter((name) => bytes.has(name));
  const [first] = names;
  if (first === undefined) return undefined;
  const other = names.find((name) => name.endsWith('.location') !== first.endsWith('.location'));
  if (other !== undefined) throw new TlsError(`only one of ${first} and ${other} may be set`);
  const password = settingOf(settings, `ssl.${store}.password`);
  const read = first.endsWith('.location') ? readFileContent : readText;
  const parts = names.map((name) => about(name, () => read(bytes.get(name)!, password)));
  return {
    name: names.join(' and '),
    keys: parts.flatMap(({ keys }) => keys),
    certificates: parts.flatMap(({ certificates }) => certificates),
    trusted: parts.flatMap(({ trusted }) => trusted),
  };
}

/** Returns the first key of the keystore with its chain. Undefined without a keystore. Throws TlsError. */
export function loadIdentity(settings: SecuritySettings, bytes: StoreBytes): Identity | undefined {
  const content = contentOf('keystore', settings, bytes);
  if (content === undefined) return undefined;
  const {
    name,
    certificates,
    keys: [decrypt],
  } = content;
  if (decrypt === undefined) throw new TlsError(`${name}: there is no private key`);
  const password = settingOf(settings, 'ssl.key.password') ?? settingOf(settings, 'ssl.keystore.password');
  let key: KeyObject;
  try {
    key = decrypt(password);
  } catch (error) {
    const what =
      error instanceof OutdatedCipherError ? '' : 'the private key cannot be read with ssl.key.password: ';
    throw new TlsError(`${name}: ${what}${(error as Error).message}`);
  }
  const chain: X509Certificate[] = [];
  let next = certificates.find((certificate) => certificate.checkPrivateKey(key));
  if (next === undefined) throw new TlsError(`${name}: no certificate belongs to the private key`);
  while (next !== undefined) {
    const last: X509Certificate = next;
    chain.push(last);
    next = certificates.find((one) => isSignedBy(last, one) && !chain.some(({ raw }) => raw.equals(one.raw)));
  }
  return { key, chain };
}

/** Undefined without a truststore. Throws TlsError. */
export function loadTrusted(
  settings: SecuritySettings,
  bytes: StoreBytes,
): readonly X509Certificate[] | undefined {
  const content = contentOf('truststore', settings, bytes);
  if (content?.trusted.length === 0) throw new TlsError(`${content.name}: there is no certificate`);
  return content?.trusted;
}
