/**
 * Authorities, certificates and keystores for tests. OpenSSL and keytool create them, so they are independent of the code that reads them.
 * Keys use the curve P-256 by default, because RSA keys take long to create.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export const storePassword = 'store-secret';

export const openssl = (...args: string[]): string =>
  execFileSync('openssl', args, { encoding: 'utf8', stdio: 'pipe' });

export const keytool = (...args: string[]): string =>
  execFileSync('keytool', ['-J-XX:TieredStopAtLevel=1', '-J-XX:+UseSerialGC', ...args], {
    encoding: 'utf8',
    stdio: 'pipe',
  });

export interface IssueOptions {
  /** In the form of OpenSSL, such as `/O=Example/CN=alice`. Default: the name as CN. */
  readonly subject?: string;
  /** Host names and IP addresses. Default: localhost and 127.0.0.1. */
  readonly hosts?: readonly string[];
  /** -1: the certificate has expired. */
  readonly days?: number;
  readonly isRsa?: boolean;
  /** The name of the curve in OpenSSL. Default: P-256. */
  readonly curve?: string;
  /** Default: 2048. */
  readonly rsaBits?: number;
  /** Of the signature. Default: sha256. */
  readonly digest?: string;
  /** Further lines for the extension file of OpenSSL. They replace the usual ones with their names. */
  readonly extensions?: readonly string[];
}

/** OpenSSL 3 adds the id of the issuer's key to a certificate. Older tools do not. */
export const withoutKeyId: IssueOptions = { extensions: ['authorityKeyIdentifier=none'] };

/** A private key with its certificate, for clients and servers. */
export class Certified {
  /** PKCS8 without a password. */
  readonly keyFile: string;
  readonly certificateFile: string;
  /** The key followed by the certificate: Kafka's keystore of the type PEM. */
  readonly pemFile: string;
  /** The password of `pkcs12File` and `jksFile`. */
  readonly password: string = storePassword;
  readonly #path: string;

  constructor(path: string) {
    this.#path = path;
    this.keyFile = `${path}.key`;
    this.certificateFile = `${path}.crt`;
    this.pemFile = `${path}.pem`;
  }

  get key(): string {
    return readFileSync(this.keyFile, 'utf8');
  }

  get certificate(): string {
    return readFileSync(this.certificateFile, 'utf8');
  }

  /** Creates the file. `more` are further arguments of `openssl pkcs12`. */
  pkcs12File(...more: string[]): string {
    const file = `${this.#path}.p12`;
    openssl(
      'pkcs12',
      '-export',
      '-in',
      this.pemFile,
      '-passout',
      `pass:${this.password}`,
      '-out',
      file,
      ...more,
    );
    return file;
  }

  /** Creates the file. It starts a JVM. */
  jksFile(): string {
    const file = `${this.#path}.jks`;
    const source = ['-srckeystore', this.pkcs12File(), '-srcstorepass', this.password];
    keytool(
      '-importkeystore',
      '-noprompt',
      ...source,
      '-destkeystore',
      file,
      '-deststoretype',
      'JKS',
      '-deststorepass',
      this.password,
    );
    return file;
  }
}

function certify(
  path: string,
  options: IssueOptions,
  extensions: readonly string[],
  issuer?: Certified,
): Certified {
  const made = new Certified(path);
  const algorithm =
    options.isRsa === true
      ? [`rsa:${options.rsaBits ?? 2048}`]
      : ['ec', '-pkeyopt', `ec_paramgen_curve:${options.curve ?? 'P-256'}`];
  const subject = ['-utf8', '-multivalue-rdn', '-subj', options.subject ?? '/CN=test'];
  openssl(
    'req',
    '-new',
    '-newkey',
    ...algorithm,
    '-nodes',
    ...subject,
    '-keyout',
    made.keyFile,
    '-out',
    `${path}.csr`,
  );
  writeFileSync(`${path}.ext`, [...extensions, ...(options.extensions ?? [])].join('\n'));
  const signer =
    issuer === undefined ? ['-key', made.keyFile] : ['-CA', issuer.certificateFile, '-CAkey', issuer.keyFile];
  const terms = [
    '-days',
    String(options.days ?? 30),
    '-extfile',
    `${path}.ext`,
    `-${options.digest ?? 'sha256'}`,
  ];
  openssl('x509', '-req', '-in', `${path}.csr`, ...signer, ...terms, '-out', made.certificateFile);
  writeFileSync(made.pemFile, made.key + made.certificate);
  return made;
}

export class Authority extends Certified {
  readonly #folder: string;

  private constructor(folder: string, name: string) {
    super(join(folder, name));
    this.#folder = folder;
  }

  /** With `issuer`, it is an intermediate authority. */
  static create(
    folder: string,
    name = 'authority',
    issuer?: Authority,
    options: IssueOptions = {},
  ): Authority {
    mkdirSync(folder, { recursive: true });
    const extensions = ['basicConstraints=critical,CA:TRUE', 'keyUsage=critical,keyCertSign'];
    certify(join(folder, name), { subject: `/CN=${name}`, days: 365, ...options }, extensions, issuer);
    return new Authority(folder, name);
  }

  /** Replaces the files of an earlier certificate with this name. */
  issue(name: string, options: IssueOptions = {}): Certified {
    const names = (options.hosts ?? ['localhost', '127.0.0.1']).map(
      (host) => `${/^[\d.]+$/.test(host) ? 'IP' : 'DNS'}:${host}`,
    );
    return certify(
      join(this.#folder, name),
      { subject: `/CN=${name}`, ...options },
      [`subjectAltName=${names.join()}`],
      this,
    );
  }
}

/** Kafka's settings for a broker or a client that trusts `authority`, and has `own` as its certificate. */
export const pemSettings = (authority: Certified, own?: Certified): Record<string, string> => ({
  'ssl.truststore.type': 'PEM',
  'ssl.truststore.location': authority.certificateFile,
  ...(own && { 'ssl.keystore.type': 'PEM', 'ssl.keystore.location': own.pemFile }),
});
