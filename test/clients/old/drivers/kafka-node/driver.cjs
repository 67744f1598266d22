// The driver of kafka-node. ../README.md describes the commands. It runs in the folder in which the package is installed.
const { once } = require('node:events');
const { promisify } = require('node:util');
const kafka = require('kafka-node');

const [command, ...pairs] = process.argv.slice(2);
const options = Object.fromEntries(pairs.map((pair) => pair.split('=')));
const { topic, group } = options;
const number = (name, otherwise) => Number(options[name] ?? otherwise);
const print = (line) => console.log(JSON.stringify(line));
const call = (object, method, ...args) => promisify(object[method]).call(object, ...args);

const connection = {
  kafkaHost: options.bootstrap,
  clientId: options.client,
  // The default is 500 ms. After it, the client assumes Kafka 0.9, so a busy machine would change the versions.
  versions: { disabled: false, requestTimeout: 60_000 },
  ...(options.user && { sasl: { mechanism: 'plain', username: options.user, password: options.password } }),
};

function fail(error) {
  console.error('failed:', error);
  process.exit(1);
}

async function connect() {
  const client = new kafka.KafkaClient(connection).on('error', fail);
  await once(client, 'ready');
  return client;
}

async function produce() {
  const client = await connect();
  const producer = new kafka.Producer(client, { requireAcks: number('acks', -1), ackTimeoutMs: 60_000 });
  const attributes = ['none', 'gzip', 'snappy'].indexOf(options.codec ?? 'none');
  const count = number('count', 1);
  const partitions = number('partitions', 1);
  const start = Date.now();
  for (let partition = 0; partition < partitions; partition++) {
    const messages = [];
    for (let n = partition; n < count; n += partitions) {
      messages.push(new kafka.KeyedMessage(`key-${n}`, `value-${n}`.padEnd(number('size', 0), '.')));
    }
    const offsets = await call(producer, 'send', [{ topic, partition, messages, attributes }]);
    messages.forEach(({ key }, index) => print({ partition, offset: offsets[topic][partition] + index, key }));
  }
  print({ records: count, elapsedMs: Date.now() - start });
}

function printRecord({ partition, offset, key, value, timestamp }) {
  print({ partition, offset, key, value, timestamp: timestamp?.getTime() ?? -1 });
}

async function consume() {
  const offset = number('offset', 0);
  const count = number('count', 1);
  const partitions = Array.from({ length: number('partitions', 1) }, (_, partition) => ({ topic, partition, offset }));
  const consumer = new kafka.Consumer(await connect(), partitions, { autoCommit: false, fromOffset: true });
  consumer.on('error', fail).on('offsetOutOfRange', fail);
  const start = Date.now();
  let records = 0;
  await new Promise((resolve) => {
    consumer.on('message', (message) => {
      // A compressed message set can begin before the requested offset, and this class does not skip those records.
      if (message.offset < offset) return;
      if (records++ < count) printRecord(message);
      if (records === count) resolve();
    });
  });
  print({ records: count, elapsedMs: Date.now() - start });
}

async function member() {
  const settings = { id: options.client, groupId: group, fromOffset: 'earliest', heartbeatInterval: 200 };
  const onRebalance = (isMember, done) => (isMember ? consumer.commit(true, done) : done());
  const consumer = new kafka.ConsumerGroup({ ...connection, ...settings, onRebalance }, topic);
  consumer.on('message', printRecord).on('error', (error) => console.error(error));
  consumer.on('rebalanced', () => print({ assigned: consumer.topicPayloads.map(({ partition }) => Number(partition)) }));
  await once(process.stdin.resume(), 'end');
  await call(consumer, 'close', true);
}

async function commit() {
  const client = await connect();
  await call(new kafka.Offset(client), 'commit', group, [{ topic, partition: 0, offset: number('offset', 0) }]);
  // The class Consumer reads its offsets in this way. Both requests have version 0, for which Kafka uses ZooKeeper.
  const committed = await call(client, 'sendOffsetFetchRequest', group, [{ topic, partition: 0 }]);
  print({ committed: committed[topic][0] });
}

async function offset() {
  const offsets = new kafka.Offset(await connect());
  const found = await call(offsets, 'fetch', [{ topic, partition: 0, time: number('time', -1) }]);
  print({ offset: found[topic][0][0] });
}

const commands = { produce, consume, member, commit, offset };
commands[command]().then(() => process.stdout.write('', () => process.exit(0)), fail);
