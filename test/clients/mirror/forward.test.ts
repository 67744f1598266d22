/** Forwarded writes with real clients and Apache Kafka. `forward.long.test.ts` has older versions of Kafka, and the refusals. */
import { test } from 'node:test';
import { skipWithout } from '../../support/toolchain.ts';
import { confluent, franz, java } from '../conformance/clients.ts';
import { assertProducersGoOn } from './forward/running-producers.ts';

test(
  'Java, librdkafka and franz-go write through Caudal to Kafka 3.9.1, and go on across the promotion with each record once',
  { skip: await skipWithout('java', 'python', 'go') },
  (context) => assertProducersGoOn(context, '3.9.1', [java, confluent, franz]),
);
