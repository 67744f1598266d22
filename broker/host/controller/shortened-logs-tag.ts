// A tagged field that Caudal adds to BrokerRegistration: the shortened logs of the broker.
//
// Controllers of older releases and of Apache Kafka skip the field. So the rest of the request reports an
// unclean stop with a lost page cache, after which they trust no log of the broker. The field has the truth.

import type { BrokerRegistrationRequest } from '../../../common/protocol/generated/broker-registration.ts';
import type { ShortenedLogs } from '../../core/controller/brokers/shortened-logs.ts';

const shortenedTag = 10_010;

type ReturnFields = Pick<BrokerRegistrationRequest, 'previousBrokerEpoch' | 'unknownTags'>;

export function shortenedFields(logs: ShortenedLogs, previousBrokerEpoch: number): ReturnFields {
  const bytes = new TextEncoder().encode([previousBrokerEpoch, ...logs].join(' '));
  return { previousBrokerEpoch: -1, unknownTags: [{ tag: shortenedTag, bytes }] };
}

export function shortenedIn({
  unknownTags,
}: ReturnFields): { readonly logs: ShortenedLogs; readonly previousBrokerEpoch: number } | undefined {
  const field = unknownTags?.find(({ tag }) => tag === shortenedTag);
  if (field === undefined) return undefined;
  const [epoch, ...logs] = new TextDecoder().decode(field.bytes).split(' ');
  return { logs, previousBrokerEpoch: Number(epoch) };
}
