/** Clients follow a failover from Apache Kafka, and one that moves the address of the broker. All clients read the log of a mirror. */
import { clientKinds } from '../conformance/clients.ts';
import { describeGapReaders } from './failover/gap-readers.contract.ts';
import { describeFailover } from './failover/running-clients.contract.ts';

await describeFailover('the address of the broker moves to the standby', {
  source: 'caudal',
  movesBrokerAddress: true,
});
await describeFailover('the source is Apache Kafka', { source: 'kafka', movesBrokerAddress: false });
await describeFailover('the topics have other ids in the standby', {
  source: 'caudal',
  movesBrokerAddress: false,
  changesTopicIds: true,
});
await describeGapReaders(clientKinds);
