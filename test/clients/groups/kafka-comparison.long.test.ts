/** Apache Kafka gives the recorded answers about classic groups. test/support/kafka-answers.ts says how to record them anew. */
process.env['CAUDAL_PEER'] = 'kafka';
await import('./kafka-comparison.test.ts');
