// With an authorizer, the record of a member has its principal in a tagged field. So the next coordinator knows the rights of the member
// before it hears from it. Apache Kafka and older releases ignore the field.

import type { UnknownTag } from '../../../common/protocol/reader.ts';

interface Tagged {
  readonly unknownTags?: UnknownTag[];
}

const principalTag = 10_000;
const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

export const principalFields = (principal: string | undefined): Tagged =>
  principal === undefined ? {} : { unknownTags: [{ tag: principalTag, bytes: encoder.encode(principal) }] };

export function principalIn({ unknownTags }: Tagged): string | undefined {
  const field = unknownTags?.find(({ tag }) => tag === principalTag);
  return field && decoder.decode(field.bytes);
}
