// Producers of the Java client for an overload. flood.ts describes the arguments and the lines that this program reads and prints.
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

public class Flood {
  private static volatile long gapNs;

  public static void main(String[] args) {
    Map<String, Object> config = new HashMap<>(Map.of("bootstrap.servers", args[0], "acks", args[3]));
    if (args.length > 4) {
      config.put("security.protocol", "SASL_SSL");
      config.put("ssl.truststore.type", "PEM");
      config.put("ssl.truststore.location", args[4]);
      config.put("sasl.mechanism", "SCRAM-SHA-256");
      String login = "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\";";
      config.put("sasl.jaas.config", login.formatted(args[5], args[6]));
    }
    byte[] value = new byte[Integer.parseInt(args[2])];
    Scanner lines = new Scanner(System.in);
    int producers = 0;
    while (lines.hasNext()) {
      int count = lines.nextInt();
      gapNs = lines.nextLong();
      for (; producers < count; producers++) {
        var producer = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
        new Thread(() -> produce(producer, args[1], value)).start();
      }
      System.out.println("started");
    }
    System.exit(0);
  }

  private static void produce(KafkaProducer<byte[], byte[]> producer, String topic, byte[] value) {
    long due = System.nanoTime();
    for (long number = 0; ; number++) {
      long now = System.nanoTime();
      if (due > now) LockSupport.parkNanos(Math.max(due - now, 5_000_000));
      due = Math.max(due, now - 1_000_000_000) + gapNs;
      producer.send(new ProducerRecord<>(topic, ByteBuffer.allocate(8).putLong(number).array(), value));
    }
  }
}
