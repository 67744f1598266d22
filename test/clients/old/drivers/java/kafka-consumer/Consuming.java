import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** The commands that read, with the KafkaConsumer of 0.9 and 0.10. Methods that 0.9 lacks are called by reflection. */
final class Consuming {
  private static final TopicPartition first = new TopicPartition(Driver.topic(), 0);
  private static final Method timestampOf = Arrays.stream(ConsumerRecord.class.getMethods())
      .filter(method -> method.getName().equals("timestamp")).findAny().orElse(null);

  static void run(String command) throws ReflectiveOperationException {
    switch (command) {
      case "consume" -> consume();
      case "member" -> member();
      case "commit" -> commit();
      case "offset" -> offset();
      default -> throw new IllegalArgumentException(command);
    }
  }

  private static KafkaConsumer<byte[], byte[]> consumer(String reset, boolean commitsAutomatically) {
    Properties settings = Driver.connection();
    settings.put("group.id", Driver.option("group", "never-commits"));
    settings.put("auto.offset.reset", reset);
    settings.put("enable.auto.commit", String.valueOf(commitsAutomatically));
    settings.put("auto.commit.interval.ms", "500");
    settings.put("heartbeat.interval.ms", "200");
    // The default of 0.10.2 is 10 s. On a busy machine, a member could expire, and its records would be read twice.
    settings.put("session.timeout.ms", "30000");
    return new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  private static void consume() throws ReflectiveOperationException {
    KafkaConsumer<byte[], byte[]> consumer = consumer("none", false);
    List<TopicPartition> partitions = new ArrayList<>();
    while (partitions.size() < Driver.number("partitions", 1)) partitions.add(new TopicPartition(Driver.topic(), partitions.size()));
    consumer.assign(partitions);
    for (TopicPartition partition : partitions) consumer.seek(partition, Driver.number("offset", 0));
    long count = Driver.number("count", 1);
    boolean prints = Driver.prints();
    long start = System.nanoTime();
    long records = 0;
    while (records < count) {
      for (ConsumerRecord<byte[], byte[]> record : consumer.poll(100)) {
        if (records++ < count && prints) print(record);
      }
    }
    Driver.printTotal(count, start);
  }

  private static void member() throws ReflectiveOperationException {
    KafkaConsumer<byte[], byte[]> consumer = consumer("earliest", true);
    consumer.subscribe(List.of(Driver.topic()), new ConsumerRebalanceListener() {
      @Override
      public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}

      @Override
      public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        System.out.println("{\"assigned\":" + partitions.stream().map(TopicPartition::partition).toList() + "}");
      }
    });
    while (!Driver.inputHasEnded) {
      for (ConsumerRecord<byte[], byte[]> record : consumer.poll(100)) print(record);
    }
    consumer.close();
  }

  private static void commit() {
    consumer("none", false).commitSync(Map.of(first, new OffsetAndMetadata(Driver.number("offset", 0))));
    Driver.printNumber("committed", consumer("none", false).committed(first).offset());
  }

  private static void offset() throws ReflectiveOperationException {
    long time = Driver.number("time", -1);
    KafkaConsumer<byte[], byte[]> consumer = consumer(time == -2 ? "earliest" : "latest", false);
    consumer.assign(List.of(first));
    if (time < 0) {
      Driver.printNumber("offset", consumer.position(first));
      return;
    }
    Method search = KafkaConsumer.class.getMethod("offsetsForTimes", Map.class);
    Object found = ((Map<?, ?>) search.invoke(consumer, Map.of(first, time))).get(first);
    Driver.printNumber("offset", (Long) found.getClass().getMethod("offset").invoke(found));
  }

  private static void print(ConsumerRecord<byte[], byte[]> record) throws ReflectiveOperationException {
    long timestamp = timestampOf == null ? -1 : (Long) timestampOf.invoke(record);
    Driver.printRecord(record.partition(), record.offset(), record.key(), record.value(), timestamp);
  }
}
