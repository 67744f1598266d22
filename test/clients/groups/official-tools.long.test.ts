/** The tools for groups print the recorded answers on Apache Kafka. test/support/kafka-answers.ts says how to record them anew. */
process.env['CAUDAL_PEER'] = 'kafka';
await import('./official-tools.test.ts');
