// A Flink job that copies the topic `orders` to `output` exactly once. Arguments: bootstrap servers, the folder for checkpoints, and
// optionally a checkpoint to continue from. A fourth argument is a new uid for the sink, which then starts without its state in that
// checkpoint. When the folder has the file `stop`, the job ends with a savepoint. With the file `pooling`, the sink reuses its transactional ids.
// With the file `position`, the source has a new uid, and starts at that offset of partition 0. With the file `limited`, the job takes 20 records a second:
// Flink's Kafka source has no rate limit of its own.

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.serialization.SimpleStringSchema;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaRecordSerializationSchema;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.flink.connector.kafka.sink.TransactionNamingStrategy;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.connector.kafka.source.enumerator.initializer.OffsetsInitializer;
import org.apache.flink.core.execution.SavepointFormatType;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.kafka.common.TopicPartition;

public class CopyJob {
  public static void main(String[] args) throws Exception {
    var settings = Configuration.fromMap(Map.of(
        "execution.checkpointing.dir", "file://" + args[1],
        "execution.checkpointing.interval", "1 s",
        "rest.bind-address", "127.0.0.1",
        "jobmanager.bind-host", "127.0.0.1",
        "taskmanager.bind-host", "127.0.0.1"));
    if (args.length > 2) settings.setString("execution.state-recovery.path", "file://" + args[2]);
    var position = Path.of(args[1], "position");
    var isNewSource = Files.exists(position);
    var offsets = isNewSource
        ? OffsetsInitializer.offsets(Map.of(new TopicPartition("orders", 0), Long.parseLong(Files.readString(position))))
        : OffsetsInitializer.earliest();
    if (args.length > 3 || isNewSource) settings.setString("execution.state-recovery.ignore-unclaimed-state", "true");
    var source = KafkaSource.<String>builder()
        .setBootstrapServers(args[0])
        .setTopics("orders")
        .setStartingOffsets(offsets)
        .setValueOnlyDeserializer(new SimpleStringSchema())
        .build();
    var records = KafkaRecordSerializationSchema.<String>builder()
        .setTopic("output")
        .setValueSerializationSchema(new SimpleStringSchema())
        .build();
    var naming = Files.exists(Path.of(args[1], "pooling")) ? TransactionNamingStrategy.POOLING : TransactionNamingStrategy.INCREMENTING;
    var sink = KafkaSink.<String>builder()
        .setBootstrapServers(args[0])
        .setRecordSerializer(records)
        .setDeliveryGuarantee(DeliveryGuarantee.EXACTLY_ONCE)
        .setTransactionalIdPrefix("copy")
        .setTransactionNamingStrategy(naming)
        // Flink's default of one hour is above transaction.max.timeout.ms, as with Apache Kafka.
        .setProperty("transaction.timeout.ms", "900000")
        .build();
    var environment = StreamExecutionEnvironment.createLocalEnvironment(1, settings);
    var orders = environment.fromSource(source, WatermarkStrategy.noWatermarks(), "orders").uid(isNewSource ? "new-orders" : "orders");
    if (Files.exists(Path.of(args[1], "limited"))) orders = orders.map(CopyJob::paced);
    orders.sinkTo(sink).uid(args.length > 3 ? args[3] : "output");
    var job = environment.executeAsync();
    var result = job.getJobExecutionResult();
    while (!result.isDone() && !Files.deleteIfExists(Path.of(args[1], "stop"))) Thread.sleep(100);
    if (!result.isDone()) job.stopWithSavepoint(false, "file://" + args[1], SavepointFormatType.CANONICAL);
    result.get();
  }

  private static String paced(String value) throws InterruptedException {
    Thread.sleep(50);
    return value;
  }
}
