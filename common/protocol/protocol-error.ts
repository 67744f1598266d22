// Decoders throw ProtocolError for invalid bytes, encoders for a value that the version does not support. Code that handles a
// connection must catch it, since any peer can cause it.

export class ProtocolError extends Error {
  override readonly name = 'ProtocolError';
}

/** Throws because `version` of a message has no field for a value, and without the value the message would mean something else. */
export function refuseField(field: string, version: number): never {
  throw new ProtocolError(`version ${version} cannot carry this value of ${field}`);
}
