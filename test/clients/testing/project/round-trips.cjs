// For each client: a function that sends a record, and returns its value as a group reads it.
const timeoutMs = 120_000;

async function viaKafkaJsApi(producer, consumer, subscription, topic) {
  try {
    await producer.connect();
    await producer.send({ topic, messages: [{ value: topic }] });
    await consumer.connect();
    await consumer.subscribe(subscription);
    let running = Promise.resolve();
    const value = await new Promise((resolve, reject) => {
      running = consumer.run({ eachMessage: async ({ message }) => resolve(String(message.value)) }).catch(reject);
    });
    await running;
    return value;
  } finally {
    await Promise.all([producer.disconnect(), consumer.disconnect()]);
  }
}

const roundTrips = {
  kafkajs({ Kafka, logLevel }, kafka, topic) {
    const client = new Kafka({ brokers: kafka.addresses, logLevel: logLevel.NOTHING, connectionTimeout: timeoutMs });
    const consumer = client.consumer({ groupId: topic, maxWaitTimeInMs: 50 });
    return viaKafkaJsApi(client.producer(), consumer, { topic, fromBeginning: true }, topic);
  },

  '@confluentinc/kafka-javascript'({ KafkaJS }, kafka, topic) {
    const client = new KafkaJS.Kafka({ 'bootstrap.servers': kafka.bootstrapServers, log_level: 0 });
    const consumer = client.consumer({ 'group.id': topic, 'auto.offset.reset': 'earliest' });
    return viaKafkaJsApi(client.producer(), consumer, { topic }, topic);
  },

  async '@platformatic/kafka'({ Producer, Consumer }, kafka, topic) {
    const options = { clientId: 'test', bootstrapBrokers: kafka.addresses, connectTimeout: timeoutMs };
    const producer = new Producer(options);
    const consumer = new Consumer({ ...options, groupId: topic, maxWaitTime: 50 });
    try {
      await producer.send({ messages: [{ topic, value: Buffer.from(topic) }] });
      const stream = await consumer.consume({ topics: [topic], mode: 'earliest', autocommit: false });
      for await (const { value } of stream) return String(value);
    } finally {
      await Promise.all([producer.close(), consumer.close(true)]);
    }
  },
};

module.exports = { roundTrips, timeoutMs, clients: process.env.CLIENTS.split(',') };
