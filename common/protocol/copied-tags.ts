// The unknown tagged fields of a decoded message are views of a buffer that is used again. Code that needs them later takes a copy.

import type { UnknownTag } from './reader.ts';

export function withCopiedTags<Message extends object>(
  message: Message & { readonly unknownTags?: readonly UnknownTag[] },
): Message {
  if (message.unknownTags === undefined) return message;
  const unknownTags = message.unknownTags.map(({ tag, bytes }) => ({ tag, bytes: Uint8Array.from(bytes) }));
  return { ...message, unknownTags };
}
