// Checks the header Authorization of HTTP requests against the users of a SASL listener: Basic for PLAIN and SCRAM, Bearer for OAUTHBEARER.
//
// An HTTP client sends its password with each request, and the check against a SCRAM credential needs a slow hash. So a correct password is
// remembered as a keyed hash, together with the credential that it has matched. It counts only while the user still has that credential.

import { principalText, userPrincipal } from '../../../common/base/principal.ts';
import { misreadAsIso } from '../../../common/base/text/text-decoding.ts';
import { saltPassword } from '../../../common/peer/sasl/scram.ts';
import { base64Of, bytesOfBase64, textOf, utf8Of } from '../../../common/peer/sasl/text.ts';
import type { Cryptography } from '../../../common/port/cryptography.ts';
import {
  scramCredential,
  scramIterationsMin,
  type ScramMechanism,
  scramMechanisms,
} from '../../../common/protocol/scram-credential.ts';
import { AuditLog } from '../access/audit-log.ts';
import { type RefusedLogin, refused } from './exchange.ts';
import { configOf, offeredMechanisms, type SaslListenerOptions } from './listener.ts';
import { ScramUsers } from './scram-users.ts';
import type { OfferedMechanism } from './session.ts';

export interface HttpLoginOptions extends SaslListenerOptions {
  /** The name of the HTTP port in the audit log. */
  readonly portName: string;
}

export interface AcceptedHttpLogin {
  readonly kind: 'accepted';
  readonly user: string;
  readonly groups?: ReadonlySet<string> | undefined;
}

export type HttpLogin =
  | AcceptedHttpLogin
  | RefusedLogin
  /** Too many passwords from this address wait for their check. */
  | { readonly kind: 'busy' };

interface KnownLogin extends AcceptedHttpLogin {
  readonly isValid: () => boolean;
}

type CheckedLogin = KnownLogin | Exclude<HttpLogin, { kind: 'accepted' }>;

interface ScramCheck {
  readonly mechanism: ScramMechanism;
  readonly users: ScramUsers;
}

const knownLoginsMax = 10_000;
const checksPerAddressMax = 64;
/** A token is verified again after this time, because its key may have been withdrawn. */
const tokenMsMax = 60_000;

export class HttpLogins {
  /** The values for the header WWW-Authenticate. */
  readonly challenges: readonly string[];
  /** `connection.failed.authentication.delay.ms` of the listener. */
  readonly failureDelayMs: number;
  readonly #options: HttpLoginOptions;
  readonly #cryptography: Cryptography;
  readonly #plain: OfferedMechanism | undefined;
  readonly #tokens: OfferedMechanism | undefined;
  readonly #scram: readonly ScramCheck[];
  readonly #secret: string;
  readonly #audit: AuditLog;
  /** Both maps have the keyed hash of a header as key. */
  readonly #known = new Map<string, KnownLogin>();
  readonly #running = new Map<string, Promise<HttpLogin>>();
  readonly #checksByAddress = new Map<string, number>();
  #sweptAt = -Infinity;
  /** Slow hashes run one at a time, because the syncs of the disk need the same thread pool. */
  #lastHash: Promise<unknown> = Promise.resolve();

  private constructor(options: HttpLoginOptions, offered: readonly OfferedMechanism[]) {
    const { cryptography } = options.ports;
    const named = (wanted: string): OfferedMechanism | undefined =>
      offered.find(({ name }) => name === wanted);
    this.#options = options;
    this.#audit = new AuditLog(options.ports);
    this.#cryptography = cryptography;
    this.#plain = named('PLAIN');
    this.#tokens = named('OAUTHBEARER');
    this.#scram = Object.values(scramMechanisms)
      .filter(({ name }) => named(name) !== undefined)
      .map((mechanism) => ({
        mechanism,
        users: new ScramUsers({ ...options, cryptography, mechanism, own: undefined }),
      }));
    this.#secret = base64Of(cryptography.randomBytes(32));
    this.failureDelayMs = configOf(options.settings).connectionFailedAuthenticationDelayMs;
    const hasPasswords = this.#plain !== undefined || this.#scram.length > 0;
    this.challenges = [
      ...(hasPasswords ? ['Basic realm="Schema registry", charset="UTF-8"'] : []),
      ...(this.#tokens === undefined ? [] : ['Bearer']),
    ];
  }

  /** Rejects with SaslSettingsError. */
  static async of(options: HttpLoginOptions): Promise<HttpLogins> {
    return new HttpLogins(options, await offeredMechanisms(options));
  }

  /** Returns no promise for a header that was accepted before, and is still valid. */
  check(authorization: string, address: string): HttpLogin | Promise<HttpLogin> {
    const key = base64Of(this.#cryptography.hash('sha256', utf8Of(this.#secret + authorization)));
    const known = this.#known.get(key);
    if (known?.isValid() === true) return known;
    this.#known.delete(key);
    let running = this.#running.get(key);
    if (running === undefined) {
      running = this.#verify(authorization, address)
        .then((login) => this.#remember(key, login))
        .finally(() => this.#running.delete(key));
      this.#running.set(key, running);
    }
    return running;
  }

  #remember(key: string, login: CheckedLogin): HttpLogin {
    if (login.kind !== 'accepted') return login;
    this.#forgetInvalid();
    if (this.#known.size >= knownLoginsMax) this.#known.delete(this.#known.keys().next().value!);
    this.#known.set(key, login);
    return login;
  }

  /** A client never sends its old token again. Without this sweep, the map would fill up with such tokens, and with all their groups. */
  #forgetInvalid(): void {
    const now = this.#options.ports.clock.monotonic();
    if (now - this.#sweptAt < tokenMsMax) return;
    this.#sweptAt = now;
    for (const [key, login] of this.#known) if (!login.isValid()) this.#known.delete(key);
  }

  async #verify(authorization: string, address: string): Promise<CheckedLogin> {
    const [, scheme = '', value = ''] = /^(basic|bearer) +([\w.~+/=-]+)$/i.exec(authorization) ?? [];
    if (scheme.toLowerCase() === 'bearer') return this.#verifyToken(value, address);
    const bytes = bytesOfBase64(value);
    // A password may contain colons.
    const [, user, password] = /^([^:\0]+):([^\0]+)$/.exec((bytes && textOf(bytes)) ?? '') ?? [];
    if (user === undefined || password === undefined)
      return refused('the header Authorization is not valid for Basic or Bearer');
    const plain = await this.#plain?.begin()(`\0${user}\0${password}`);
    // The users of PLAIN change only with a restart.
    if (plain?.kind === 'accepted') return { kind: 'accepted', user: plain.user, isValid: () => true };
    const refusal = plain?.kind === 'refused' ? plain : refused('the listener has no passwords');
    if (this.#scram.length === 0) return refusal;
    const misread = misreadAsIso(password);
    let scram = await this.#inTurn(address, () => this.#verifyScram(user, password));
    if (scram.kind === 'refused' && misread !== password)
      scram = await this.#inTurn(address, () => this.#verifyScram(user, misread));
    return scram.kind === 'refused' && refusal.user !== undefined ? refusal : scram;
  }

  async #verifyToken(token: string, remoteAddress: string): Promise<CheckedLogin> {
    if (this.#tokens === undefined) return refused('the listener does not have OAUTHBEARER');
    const exchange = this.#tokens.begin();
    const first = await exchange(`n,,\x01auth=Bearer ${token}\x01\x01`);
    // The mechanism gives its reason only after the client has acknowledged the refusal.
    const verdict = first.kind === 'challenge' ? await exchange('\x01') : first;
    if (verdict.kind !== 'accepted') return verdict.kind === 'refused' ? verdict : refused('invalid token');
    const { clock } = this.#options.ports;
    const endsAt = clock.monotonic() + Math.min(verdict.lifetimeMs ?? tokenMsMax, tokenMsMax);
    const { user, groups } = verdict;
    const principal = userPrincipal(user, groups);
    this.#audit.loggedIn({
      principal: principalText(principal),
      groups: principal.groups,
      remoteAddress,
      listener: this.#options.portName,
      request: 'Bearer',
    });
    return { kind: 'accepted', user, groups: principal.groups, isValid: () => clock.monotonic() < endsAt };
  }

  async #inTurn(address: string, work: () => Promise<CheckedLogin>): Promise<CheckedLogin> {
    const counts = this.#checksByAddress;
    const count = counts.get(address) ?? 0;
    if (count >= checksPerAddressMax) return { kind: 'busy' };
    counts.set(address, count + 1);
    const result = this.#lastHash.then(work);
    this.#lastHash = result.catch(() => undefined);
    try {
      return await result;
    } finally {
      const left = counts.get(address)! - 1;
      if (left === 0) counts.delete(address);
      else counts.set(address, left);
    }
  }

  /** An unknown user causes the same work as a wrong password. */
  async #verifyScram(name: string, password: string): Promise<CheckedLogin> {
    const cryptography = this.#cryptography;
    for (const { mechanism, users } of this.#scram) {
      const decoy = users.decoy(name);
      const stored = users.get(name);
      const { salt, iterations } =
        stored !== undefined && stored.iterations >= scramIterationsMin ? stored : decoy;
      const salted = await saltPassword(cryptography, mechanism, { name, password, salt, iterations });
      const { storedKey } = scramCredential(cryptography, mechanism, salted);
      const isValid = (): boolean => {
        const current = users.get(name);
        return current !== undefined && cryptography.isEqual(current.storedKey, storedKey);
      };
      if (isValid()) return { kind: 'accepted', user: name, isValid };
    }
    const isKnown = this.#scram.some(({ users }) => users.get(name) !== undefined);
    return isKnown ? { kind: 'refused', reason: 'wrong password', user: name } : refused('unknown user');
  }
}
