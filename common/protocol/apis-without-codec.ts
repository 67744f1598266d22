// The APIs of Kafka that Caudal neither serves nor sends: those of streams groups. They have no schema and no codec.
// Their versions are still needed by `kafka-broker-api-versions`, which may ask Apache Kafka, and by the reference page of APIs.

import { apiKey } from './api-keys.ts';
import type { ApiDescription } from './schema.ts';

function described(name: keyof typeof apiKey, minVersion: number, stableVersion: number): ApiDescription {
  return { key: apiKey[name], name, minVersion, stableVersion };
}

export const apisWithoutCodec: readonly ApiDescription[] = [
  described('StreamsGroupHeartbeat', 0, 1),
  described('StreamsGroupDescribe', 0, 1),
  described('StreamsGroupTopologyDescriptionUpdate', 0, 0),
];
