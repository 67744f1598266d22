// A principal in an Envelope request. The format is Kafka's, version 0: type, name, and whether a delegation token was used.

import type { Principal } from '../../../common/base/principal.ts';
import { ProtocolError } from '../../../common/protocol/protocol-error.ts';
import { Reader } from '../../../common/protocol/reader.ts';
import { Writer } from '../../../common/protocol/writer.ts';

export function principalBytes({ type, name }: Principal): Uint8Array {
  const writer = new Writer();
  writer.int16(0);
  writer.compactString(type);
  writer.compactString(name);
  writer.bool(false);
  writer.uvarint(0);
  return writer.toBytes();
}

/** Throws ProtocolError. */
export function principalIn(bytes: Uint8Array | null): Principal {
  if (bytes === null) throw new ProtocolError('the principal is missing');
  const reader = new Reader(bytes);
  const version = reader.int16();
  if (version !== 0) throw new ProtocolError(`version ${version} of a principal is not known`);
  return { type: reader.compactString(), name: reader.compactString() };
}
