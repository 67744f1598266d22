// Starts an image with a Kafka module of Testcontainers for Java. See ../../testcontainers.test.ts for the protocol.
import java.util.function.Supplier;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.kafka.ConfluentKafkaContainer;
import org.testcontainers.kafka.KafkaContainer;
import org.testcontainers.utility.DockerImageName;

public class Start {
  @SuppressWarnings("deprecation")
  public static void main(String[] args) throws Exception {
    DockerImageName image = DockerImageName.parse(args[0]);
    DockerImageName asConfluent = image.asCompatibleSubstituteFor("confluentinc/cp-kafka");
    switch (args[1]) {
      case "apache" -> {
        var kafka = new KafkaContainer(image.asCompatibleSubstituteFor("apache/kafka"));
        serve(kafka, kafka::getBootstrapServers);
      }
      case "confluent" -> {
        var kafka = new ConfluentKafkaContainer(asConfluent);
        serve(kafka, kafka::getBootstrapServers);
      }
      case "zookeeper" -> {
        var kafka = new org.testcontainers.containers.KafkaContainer(asConfluent);
        serve(kafka, kafka::getBootstrapServers);
      }
      case "kraft" -> {
        var kafka = new org.testcontainers.containers.KafkaContainer(asConfluent).withKraft();
        serve(kafka, kafka::getBootstrapServers);
      }
      default -> throw new IllegalArgumentException(args[1]);
    }
  }

  private static void serve(GenericContainer<?> container, Supplier<String> address) throws Exception {
    try (container) {
      container.start();
      System.out.println("bootstrap " + address.get().replace("PLAINTEXT://", ""));
      System.in.readAllBytes();
    }
  }
}
