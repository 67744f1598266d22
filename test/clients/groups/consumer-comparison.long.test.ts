/** Apache Kafka gives the recorded answers about consumer groups and share groups. test/support/kafka-answers.ts says how to record them anew. */
process.env['CAUDAL_PEER'] = 'kafka';
await import('./consumer-comparison.test.ts');
