import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import kafka.api.FetchRequestBuilder;
import kafka.api.PartitionOffsetRequestInfo;
import kafka.common.ErrorMapping;
import kafka.common.OffsetAndMetadata;
import kafka.common.TopicAndPartition;
import kafka.javaapi.FetchResponse;
import kafka.javaapi.OffsetCommitRequest;
import kafka.javaapi.OffsetFetchRequest;
import kafka.javaapi.OffsetRequest;
import kafka.javaapi.OffsetResponse;
import kafka.javaapi.consumer.SimpleConsumer;
import kafka.message.MessageAndOffset;

/** The commands that read, with the SimpleConsumer of Kafka 0.8. It talks only to the first broker of `bootstrap`. */
final class Consuming {
  private static final String topic = Driver.topic();
  private static final String clientId = Driver.option("client", "old-java");
  private static final TopicAndPartition first = new TopicAndPartition(topic, 0);

  static void run(String command) {
    String[] address = Driver.option("bootstrap", "").split("[:,]");
    SimpleConsumer consumer = new SimpleConsumer(address[0], Integer.parseInt(address[1]), 120_000, 1 << 20, clientId);
    switch (command) {
      case "consume" -> consume(consumer);
      case "commit" -> commit(consumer);
      case "offset" -> offset(consumer);
      default -> throw new IllegalArgumentException(command);
    }
  }

  private static void consume(SimpleConsumer consumer) {
    long[] positions = new long[(int) Driver.number("partitions", 1)];
    Arrays.fill(positions, Driver.number("offset", 0));
    long count = Driver.number("count", 1);
    boolean prints = Driver.prints();
    long start = System.nanoTime();
    long records = 0;
    while (records < count) {
      FetchRequestBuilder request = new FetchRequestBuilder().clientId(clientId).maxWait(500).minBytes(1);
      for (int partition = 0; partition < positions.length; partition++) request.addFetch(topic, partition, positions[partition], 1 << 20);
      FetchResponse response = consumer.fetch(request.build());
      for (int partition = 0; partition < positions.length; partition++) {
        ErrorMapping.maybeThrowException(response.errorCode(topic, partition));
        for (MessageAndOffset entry : response.messageSet(topic, partition)) {
          // A compressed message set can begin before the requested offset.
          if (entry.offset() < positions[partition]) continue;
          positions[partition] = entry.nextOffset();
          entry.message().ensureValid();
          if (records++ < count && prints) {
            Driver.printRecord(partition, entry.offset(), bytes(entry.message().key()), bytes(entry.message().payload()), -1);
          }
        }
      }
    }
    Driver.printTotal(count, start);
  }

  private static byte[] bytes(ByteBuffer buffer) {
    if (buffer == null) return null;
    byte[] bytes = new byte[buffer.remaining()];
    buffer.get(bytes);
    return bytes;
  }

  /** These constructors choose version 0, for which Kafka keeps the offsets in ZooKeeper. */
  private static void commit(SimpleConsumer consumer) {
    String group = Driver.option("group", "");
    OffsetAndMetadata offset = new OffsetAndMetadata(Driver.number("offset", 0), "", -1);
    ErrorMapping.maybeThrowException(
        consumer.commitOffsets(new OffsetCommitRequest(group, Map.of(first, offset), 1, clientId)).errorCode(first));
    OffsetFetchRequest request = new OffsetFetchRequest(group, List.of(first), 2, clientId);
    Driver.printNumber("committed", consumer.fetchOffsets(request).offsets().get(first).offset());
  }

  private static void offset(SimpleConsumer consumer) {
    PartitionOffsetRequestInfo asked = new PartitionOffsetRequestInfo(Driver.number("time", -1), 1);
    OffsetResponse response = consumer.getOffsetsBefore(new OffsetRequest(Map.of(first, asked), (short) 0, clientId));
    ErrorMapping.maybeThrowException(response.errorCode(topic, 0));
    Driver.printNumber("offset", response.offsets(topic, 0)[0]);
  }
}
