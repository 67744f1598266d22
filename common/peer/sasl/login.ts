// The client side of the SASL mechanisms, from Kafka's settings.

import { misreadAsIso } from '../../base/text/text-decoding.ts';
import type { Cryptography } from '../../port/cryptography.ts';
import { TokenError } from '../../port/tokens.ts';
import {
  type SaltedPassword,
  scramClientKey,
  scramCredential,
  scramIterationsMax,
  scramIterationsMin,
  type ScramMechanism,
  scramMechanisms,
} from '../../protocol/scram-credential.ts';
import { jaasOptions, tlsOptionsIn } from './jaas.ts';
import { mechanismNamed, type SaslMechanism, SaslSettingsError, settingsOfMechanism } from './mechanisms.ts';
import { iamProfileOf, usesIam } from './msk-iam.ts';
import { escapedName, exclusiveOr, randomWord, saltPassword, type ScramPassword } from './scram.ts';
import { base64Of, bytesOfBase64, utf8Of } from './text.ts';

/** The server has refused the login, or has not proven that it knows the password. */
export class LoginError extends Error {
  override readonly name = 'LoginError';
}

/** Sends a message of the mechanism, and returns the answer of the server. */
export type SaslStep = (message: string) => Promise<string>;

export interface SaslLogin {
  readonly mechanism: SaslMechanism;
  /** `host` is that of the server. Rejects with LoginError, TokenError and the errors of `step`. */
  run(step: SaslStep, host: string): Promise<void>;
  /** The login that Java and release 0.2.0 read from a file of Windows-1252, if it differs. A server may know only that one. */
  readonly misread?: SaslLogin;
  /** True if the next login can have another principal. A server refuses that on the same connection. */
  readonly changesPrincipal?: boolean;
}

/** Everybody knows this text of Kafka, so a hidden word in it would give a password away. */
const usualRefusal = 'Authentication failed: Invalid username or password';

/** A server may repeat the secret in the message with which it refuses a login, and that message goes into logs. */
function hiding(secret: string, step: SaslStep): SaslStep {
  return (message) =>
    step(message).catch((error: unknown) => {
      if (!(error instanceof LoginError) || secret === '' || error.message === usualRefusal) throw error;
      throw new LoginError(error.message.replaceAll(secret, '[hidden]'));
    });
}

/** `mechanismKey` is the setting that names the mechanism, such as `sasl.mechanism`. Rejects with SaslSettingsError. */
export async function loginOf(
  cryptography: Cryptography,
  given: ReadonlyMap<string, string>,
  mechanismKey: string,
): Promise<SaslLogin> {
  if (mechanismKey === 'sasl.mechanism' && usesIam(given)) {
    const profile = iamProfileOf(given);
    return {
      mechanism: 'OAUTHBEARER',
      run: bearerLogin((await cryptography.tokens()).iamSource(profile), []),
      // IRSA and Pod Identity give each session of a role another name.
      changesPrincipal: true,
    };
  }
  const mechanism = mechanismNamed(mechanismKey, given.get(mechanismKey));
  const settings = settingsOfMechanism(given, mechanism);
  const options = jaasOptions(settings, mechanism);
  if (mechanism === 'OAUTHBEARER') {
    const run = await tokenLogin(cryptography, settings, options).catch((error: unknown) => {
      throw error instanceof TokenError ? new SaslSettingsError(error.message) : error;
    });
    return { mechanism, run };
  }
  const name = options.get('username');
  const password = options.get('password');
  if (name === undefined || password === undefined)
    throw new SaslSettingsError(
      `${mechanismKey} is ${mechanism}: sasl.jaas.config needs username and password`,
    );
  const loginAs = (user: ScramPassword): SaslLogin => ({
    mechanism,
    run:
      mechanism === 'PLAIN' ? plainLogin(user) : scramLogin(cryptography, scramMechanisms[mechanism], user),
  });
  const misread = { name: misreadAsIso(name), password: misreadAsIso(password) };
  const differs = misread.name !== name || misread.password !== password;
  return { ...loginAs({ name, password }), ...(differs && { misread: loginAs(misread) }) };
}

function plainLogin({ name, password }: ScramPassword): SaslLogin['run'] {
  return async (step) => void (await hiding(password, step)(`\0${name}\0${password}`));
}

function scramLogin(
  cryptography: Cryptography,
  mechanism: ScramMechanism,
  user: ScramPassword,
): SaslLogin['run'] {
  // All brokers send the same salt, so the slow hash is computed once.
  let last: { readonly parameters: string; readonly salted: Promise<SaltedPassword> } | undefined;
  return async (step) => {
    const ownNonce = randomWord(cryptography);
    const first = `n=${escapedName(user.name)},r=${ownNonce}`;
    const challenge = await step(`n,,${first}`);
    const [, nonce = '', saltText = '', count] = /^r=([^,]+),s=([^,]*),i=(\d+)(?:,|$)/.exec(challenge) ?? [];
    const salt = bytesOfBase64(saltText);
    const iterations = Number(count);
    if (!nonce.startsWith(ownNonce) || salt === undefined)
      throw new LoginError('the first SCRAM message of the server is invalid');
    // With few iterations, a false server could guess the password from the proof.
    if (iterations < scramIterationsMin || iterations > scramIterationsMax)
      throw new LoginError(`the server asks for ${iterations} iterations`);
    const parameters = `${saltText},${iterations}`;
    if (last?.parameters !== parameters)
      last = { parameters, salted: saltPassword(cryptography, mechanism, { ...user, salt, iterations }) };
    const salted = await last.salted;
    const { storedKey, serverKey } = scramCredential(cryptography, mechanism, salted);
    const final = `c=biws,r=${nonce}`;
    const signed = (key: Uint8Array): Uint8Array =>
      cryptography.hmac(mechanism.hash, key, utf8Of(`${first},${challenge},${final}`));
    const proof = exclusiveOr(
      scramClientKey(cryptography, mechanism, salted.saltedPassword),
      signed(storedKey),
    );
    const [verifier] = (await step(`${final},p=${base64Of(proof)}`)).split(',');
    if (verifier !== `v=${base64Of(signed(serverKey))}`)
      throw new LoginError('the server does not know the password');
  };
}

/** `options` are those of the JAAS line. Rejects with SaslSettingsError and TokenError. */
export async function tokenSourceOf(
  cryptography: Cryptography,
  settings: ReadonlyMap<string, string>,
  options: ReadonlyMap<string, string>,
): Promise<() => Promise<string>> {
  const setting = (name: string): string | undefined => settings.get(`sasl.oauthbearer.${name}`)?.trim();
  const url = setting('token.endpoint.url') ?? '';
  if (!/^(file|https?):/.test(url) || url.includes('@'))
    throw new SaslSettingsError(
      'OAUTHBEARER needs sasl.oauthbearer.token.endpoint.url: a file, http or https URL without a password; tokens without a signature are not supported',
    );
  return (await cryptography.tokens()).source({
    url,
    tls: tlsOptionsIn(options),
    clientId: setting('client.credentials.client.id') ?? options.get('clientId'),
    clientSecret: setting('client.credentials.client.secret') ?? options.get('clientSecret'),
    scope: setting('scope') ?? options.get('scope'),
  });
}

async function tokenLogin(
  cryptography: Cryptography,
  settings: ReadonlyMap<string, string>,
  options: ReadonlyMap<string, string>,
): Promise<SaslLogin['run']> {
  const token = await tokenSourceOf(cryptography, settings, options);
  const extensions = [...options]
    .filter(([name]) => name.startsWith('extension_'))
    .map(([name, value]) => `${name.slice('extension_'.length)}=${value}\x01`);
  return bearerLogin(token, extensions);
}

function bearerLogin(
  token: (host: string) => Promise<string>,
  extensions: readonly string[],
): SaslLogin['run'] {
  return async (plainStep, host) => {
    const bearer = await token(host);
    const step = hiding(bearer, plainStep);
    const problem = await step(`n,,\x01auth=Bearer ${bearer}\x01${extensions.join('')}\x01`);
    if (problem === '') return;
    // The server ends the exchange with an error after this acknowledgement (RFC 7628, section 3.2.3).
    await step('\x01');
    throw new LoginError('the token was refused');
  };
}
