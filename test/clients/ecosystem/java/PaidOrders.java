// A Kafka Streams program that joins orders with their payments. It finds the key in the value, so both streams are repartitioned.
// Argument: a properties file.

import java.io.FileReader;
import java.time.Duration;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.KStream;

public class PaidOrders {
  public static void main(String[] args) throws Exception {
    var settings = new Properties();
    settings.load(new FileReader(args[0]));
    settings.put("default.key.serde", Serdes.StringSerde.class);
    settings.put("default.value.serde", Serdes.StringSerde.class);
    var builder = new StreamsBuilder();
    var window = JoinWindows.ofTimeDifferenceWithNoGrace(Duration.ofHours(1));
    byNumber(builder, "orders")
        .join(byNumber(builder, "payments"), (order, payment) -> order + " " + payment, window)
        .to("output");
    new KafkaStreams(builder.build(), settings).start();
  }

  private static KStream<String, String> byNumber(StreamsBuilder builder, String topic) {
    return builder.<String, String>stream(topic).selectKey((key, value) -> value.split("-")[1]);
  }
}
