import java.util.Arrays;
import java.util.Properties;
import java.util.concurrent.Semaphore;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** The command `produce`. It uses only methods that the producer of Kafka 0.8.2 has. */
final class Producing {
  static void run() throws InterruptedException {
    long count = Driver.number("count", -1);
    int partitions = (int) Driver.number("partitions", 1);
    int size = (int) Driver.number("size", 0);
    boolean prints = Driver.prints();
    KafkaProducer<byte[], byte[]> producer =
        new KafkaProducer<>(settings(count < 0), new ByteArraySerializer(), new ByteArraySerializer());
    producer.partitionsFor(Driver.topic());
    Semaphore acknowledged = new Semaphore(0);
    long start = System.nanoTime();
    int sent = 0;
    for (; count < 0 ? !Driver.inputHasEnded : sent < count; sent++) {
      byte[] key = ("key-" + sent).getBytes();
      producer.send(new ProducerRecord<>(Driver.topic(), sent % partitions, key, value(sent, size)), (stored, error) -> {
        if (error != null) Driver.fail(error);
        if (prints) {
          System.out.println(
              "{\"partition\":" + stored.partition() + ",\"offset\":" + stored.offset() + ",\"key\":" + Driver.json(key) + "}");
        }
        acknowledged.release();
      });
      if (count < 0) Thread.sleep(5);
    }
    acknowledged.acquire(sent);
    Driver.printTotal(sent, start);
  }

  private static Properties settings(boolean isEndless) {
    Properties settings = Driver.connection();
    settings.put("acks", Driver.option("acks", "-1"));
    settings.put("compression.type", Driver.option("codec", "none"));
    settings.put("linger.ms", "5");
    // By default, these producers do not retry, so the death of a leader would end them.
    if (isEndless) {
      settings.put("retries", "1000");
      settings.put("request.timeout.ms", "120000");
    }
    return settings;
  }

  private static byte[] value(int number, int size) {
    byte[] text = ("value-" + number).getBytes();
    byte[] value = Arrays.copyOf(text, Math.max(size, text.length));
    Arrays.fill(value, text.length, value.length, (byte) '.');
    return value;
  }
}
