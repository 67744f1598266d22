// The error with which a rule of the registry ends a request. `decideChange` and the service turn it into the response.

import { registryErrorCode } from '../../../../common/admin-api/schema-registry.ts';
import { printableJson } from '../../../../common/base/printable.ts';
import { registryError, type RegistryResponse } from './api.ts';

export class RegistryRefusal extends Error {
  override readonly name = 'RegistryRefusal';
  readonly response: RegistryResponse;

  constructor(reason: keyof typeof registryErrorCode, message: string) {
    super(message);
    this.response = registryError(registryErrorCode[reason], message);
  }
}

const quotedLengthMax = 200;

/** Quotes a client's text for a message. */
export const quoted = (text: string): string =>
  printableJson(JSON.stringify(text.length > quotedLengthMax ? `${text.slice(0, quotedLengthMax)}…` : text));
