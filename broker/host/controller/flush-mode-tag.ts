// A tagged field that Caudal adds to BrokerRegistration: this broker obeys `flush.mode`. Brokers of Apache Kafka do not. They acknowledge
// records in the page cache, so an unclean stop may lose them. Kafka's controllers skip the field.

import type { UnknownTag } from '../../../common/protocol/reader.ts';

export const flushModeField: UnknownTag = { tag: 10_000, bytes: new Uint8Array(0) };

export const obeysFlushMode = (tags: readonly UnknownTag[] = []): boolean =>
  tags.some(({ tag }) => tag === flushModeField.tag);
