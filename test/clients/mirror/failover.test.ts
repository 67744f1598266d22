/** Java, librdkafka and franz-go follow a failover without a restart, and read the log of a mirror. The long test has more cases. */
import { confluent, franz, java } from '../conformance/clients.ts';
import { describeGapReaders } from './failover/gap-readers.contract.ts';
import { describeFailover } from './failover/running-clients.contract.ts';

await describeFailover('the bootstrap address moves to the standby', {
  source: 'caudal',
  movesBrokerAddress: false,
});
await describeGapReaders([java, confluent, franz]);
