/** Apache Kafka 3.9.1 gives the recorded answers to Fetch 0-3. test/support/kafka-answers.ts says how to record them anew. */
process.env['CAUDAL_PEER'] = 'kafka';
await import('./old-fetch.test.ts');
