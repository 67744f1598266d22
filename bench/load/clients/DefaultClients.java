// A producer and a consumer of Kafka's Java client with their default settings. Arguments and output are those of kafkajs.ts.

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

public class DefaultClients {
  static final int RECORD_BYTES = 1000;

  public static void main(String[] arguments) {
    Map<String, Object> settings = Map.of("bootstrap.servers", arguments[0]);
    String topic = arguments[1];
    long nanos = (long) (Double.parseDouble(arguments[2]) * 1e9);
    long rate = Long.parseLong(arguments[3]);
    var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    consumer.assign(List.of(new TopicPartition(topic, 0)));
    consumer.seek(new TopicPartition(topic, 0), 0);
    new Thread(() -> produce(producer, topic, rate)).start();
    consumer.poll(Duration.ofMinutes(1));
    // Otherwise the first collections copy the objects of the start, and each stops both clients for 30 ms.
    System.gc();
    consume(consumer, nanos);
    System.out.println("warm");
    List<Long> latencies = consume(consumer, nanos);
    latencies.sort(null);
    double p99Ms = latencies.get((int) (latencies.size() * 0.99)) / 1e6;
    System.out.println("{\"p99Ms\":" + p99Ms + ",\"megabytes\":" + latencies.size() / 1e6 * RECORD_BYTES + "}");
    Runtime.getRuntime().halt(0);
  }

  static void produce(KafkaProducer<byte[], byte[]> producer, String topic, long rate) {
    for (long next = System.nanoTime(); ; ) {
      if (rate > 0) LockSupport.parkNanos((next += 1_000_000_000 / rate) - System.nanoTime());
      producer.send(new ProducerRecord<>(topic, ByteBuffer.allocate(RECORD_BYTES).putLong(System.nanoTime()).array()));
    }
  }

  static List<Long> consume(KafkaConsumer<byte[], byte[]> consumer, long nanos) {
    List<Long> latencies = new ArrayList<>();
    for (long end = System.nanoTime() + nanos; System.nanoTime() < end; )
      for (var record : consumer.poll(Duration.ofMillis(100)))
        latencies.add(System.nanoTime() - ByteBuffer.wrap(record.value()).getLong());
    return latencies;
  }
}
