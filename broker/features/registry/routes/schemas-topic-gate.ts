// Refuses Produce for `_schemas` while the registry owns it. A second writer could give one id to two schemas.

import { errorCode } from '../../../../common/protocol/error-codes.ts';
import type { MetadataImage } from '../../../core/metadata/image.ts';
import {
  isOwnedByRegistry,
  ownedByRegistryMessage,
  schemasTopicName,
} from '../../../core/metadata/feature-records/schemas-topic.ts';
import type { ChainedGate } from '../../../server/api/produce/gate-chain.ts';

export const schemasTopicGate = (image: () => MetadataImage): ChainedGate => ({
  stage: 'cluster',
  isRedirected: () => false,
  mustWait: () => false,
  untilReady: () => undefined,
  intercept(produce, topic, _, data) {
    if (topic.name !== schemasTopicName || !isOwnedByRegistry(image(), topic.name)) return undefined;
    // Kafka refuses its internal topics with this code, and no producer retries it.
    const message = ownedByRegistryMessage('take records from producers');
    return produce.refuse(topic, data, errorCode.INVALID_TOPIC_EXCEPTION, message);
  },
});
