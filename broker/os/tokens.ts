// Tokens of OAuth 2 on Node. The package `jose` verifies them. Only public keys are used, so unsigned tokens and shared secrets are
// refused. No address in a token is ever read, and redirects are not followed.

import { readFile } from 'node:fs/promises';
import { createLocalJWKSet, errors, type JSONWebKeySet, jwtVerify, type JWTVerifyGetKey } from 'jose';
import {
  TokenError,
  type TokenRequest,
  type TokenRules,
  type Tokens,
  type VerifiedToken,
} from '../port/tokens.ts';
import { decodeText } from './text-file.ts';

const timeoutMs = 5_000;
/** Any client can name an unknown key. So the keys are loaded at most once in this time. */
const reloadPauseMs = 1_000;
/** The part of its lifetime for which a client uses a token again. */
const reusedPart = 0.5;

const isFile = (url: string): boolean => url.startsWith('file:');

/** Rejects with TokenError. */
async function textAt(url: string, request: RequestInit = {}): Promise<string> {
  try {
    if (isFile(url)) return decodeText(await readFile(new URL(url)));
    const response = await fetch(url, {
      ...request,
      redirect: 'error',
      signal: AbortSignal.timeout(timeoutMs),
    });
    const text = await response.text();
    if (!response.ok) throw new Error(`HTTP status ${response.status}`);
    return text;
  } catch (error) {
    const { cause, message } = error as Error;
    throw new TokenError(`cannot read ${url}: ${cause instanceof Error ? cause.message : message}`);
  }
}

/** The keys of an identity provider. They stay valid while their source fails, so that its outage locks nobody out. */
class KeySet {
  readonly #rules: TokenRules;
  #keys: JWTVerifyGetKey = createLocalJWKSet({ keys: [] });
  #loadedAt = -Infinity;
  #triedAt = -Infinity;
  /** After a failure, logins with known keys do not wait for the next attempt. */
  #isFailing = false;
  #loading: Promise<void> | undefined;

  constructor(rules: TokenRules) {
    this.#rules = rules;
  }

  /** Rejects with TokenError. */
  async load(): Promise<void> {
    const { keysUrl } = this.#rules;
    const text = await textAt(keysUrl);
    try {
      this.#keys = createLocalJWKSet(JSON.parse(text) as JSONWebKeySet);
    } catch {
      throw new TokenError(`${keysUrl} is not a JSON Web Key Set`);
    }
    this.#loadedAt = performance.now();
    this.#isFailing = false;
  }

  readonly keyOf: JWTVerifyGetKey = async (header, token) => {
    if (performance.now() - this.#loadedAt >= this.#rules.keysRefreshMs) {
      const reloading = this.#reload();
      if (!this.#isFailing) await reloading;
    }
    try {
      return await this.#keys(header, token);
    } catch (error) {
      if (!(error instanceof errors.JWKSNoMatchingKey)) throw error;
      await this.#reload();
      return this.#keys(header, token);
    }
  };

  async #reload(): Promise<void> {
    if (performance.now() - this.#triedAt < reloadPauseMs) return;
    this.#loading ??= this.load()
      .catch((error: TokenError) => {
        this.#isFailing = true;
        this.#rules.onKeysError(error);
      })
      .finally(() => {
        this.#triedAt = performance.now();
        this.#loading = undefined;
      });
    await this.#loading;
  }
}

async function verify(token: string, keys: KeySet, rules: TokenRules): Promise<VerifiedToken> {
  const { issuer, audiences, clockSkewSeconds, subjectClaim } = rules;
  const { payload } = await jwtVerify(token, keys.keyOf, {
    ...(issuer !== undefined && { issuer }),
    ...(audiences.length > 0 && { audience: [...audiences] }),
    clockTolerance: clockSkewSeconds,
    requiredClaims: ['exp'],
  }).catch((error: unknown) => {
    // Other messages of the package may repeat parts of the token.
    const isAboutClaim =
      error instanceof errors.JWTClaimValidationFailed || error instanceof errors.JWTExpired;
    if (isAboutClaim) throw new TokenError(error.message);
    throw new TokenError(
      error instanceof errors.JOSEError ? error.code : 'the key of the token cannot be used',
    );
  });
  const subject = payload[subjectClaim];
  if (typeof subject !== 'string' || subject.trim() === '')
    throw new TokenError(`the token has no claim "${subjectClaim}"`);
  return { subject, lifetimeMs: (payload.exp! + clockSkewSeconds) * 1000 - Date.now() };
}

/** The grant `client_credentials` (RFC 6749, section 4.4). */
async function grant(
  request: TokenRequest,
): Promise<{ readonly token: string; readonly lifetimeMs: number }> {
  const { url, clientId = '', clientSecret = '', scope } = request;
  const text = await textAt(url, {
    method: 'POST',
    headers: { authorization: `Basic ${Buffer.from(`${clientId}:${clientSecret}`).toString('base64')}` },
    body: new URLSearchParams({ grant_type: 'client_credentials', ...(scope !== undefined && { scope }) }),
  });
  try {
    const { access_token: token, expires_in: seconds } = JSON.parse(text) as Record<string, unknown>;
    if (typeof token === 'string')
      return { token, lifetimeMs: typeof seconds === 'number' ? seconds * 1000 : 0 };
  } catch {
    // The message of the parser would repeat the response.
  }
  throw new TokenError(`the response of ${url} has no access_token`);
}

export const nodeTokens: Tokens = {
  async verifier(rules) {
    const keys = new KeySet(rules);
    if (isFile(rules.keysUrl)) await keys.load();
    return (token) => verify(token, keys, rules);
  },
  source(request) {
    if (isFile(request.url)) return async () => (await textAt(request.url)).trim();
    let cached = { token: '', until: -Infinity };
    return async () => {
      const now = performance.now();
      if (now < cached.until) return cached.token;
      const { token, lifetimeMs } = await grant(request);
      cached = { token, until: now + reusedPart * lifetimeMs };
      return token;
    };
  },
};
