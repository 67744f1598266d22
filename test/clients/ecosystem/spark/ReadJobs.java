// Runs queries of Spark Structured Streaming that read from Kafka. Arguments: bootstrap servers, and a folder.
//
// The file NAME.options in that folder has the options of a source. It starts the query NAME from its checkpoint, or restarts it. The
// query appends each value to NAME.values. If it fails, NAME.error gets the messages. The options are deleted when the query has started.

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import org.apache.spark.api.java.function.VoidFunction2;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.streaming.StreamingQuery;
import org.apache.spark.sql.streaming.Trigger;

public class ReadJobs {
  public static void main(String[] args) throws Exception {
    var spark = SparkSession.builder()
        .master("local[8]")
        .config("spark.ui.enabled", "false")
        .config("spark.driver.host", "127.0.0.1")
        .config("spark.driver.bindAddress", "127.0.0.1")
        .config("spark.local.dir", args[1])
        .config("spark.sql.warehouse.dir", args[1])
        .getOrCreate();
    var folder = Path.of(args[1]);
    Map<String, StreamingQuery> queries = new HashMap<>();
    for (; ; Thread.sleep(100)) {
      try (var files = Files.newDirectoryStream(folder, "*.options")) {
        for (var file : files) {
          var name = file.getFileName().toString().replace(".options", "");
          if (queries.containsKey(name)) stopBetweenBatches(queries.get(name));
          Files.deleteIfExists(folder.resolve(name + ".error"));
          queries.put(name, start(spark, args[0], folder, name));
          Files.delete(file);
        }
      }
      for (var name : queries.keySet().toArray(String[]::new)) {
        var failure = queries.get(name).exception();
        if (failure.isEmpty()) continue;
        Files.writeString(folder.resolve(name + ".error"), failure.get().getMessage());
        queries.remove(name);
      }
    }
  }

  /** Spark would repeat an unfinished batch, and this sink would then have its values twice. */
  private static void stopBetweenBatches(StreamingQuery query) throws Exception {
    query.processAllAvailable();
    query.stop();
  }

  private static StreamingQuery start(SparkSession spark, String bootstrap, Path folder, String name) throws Exception {
    var source = spark.readStream().format("kafka").option("kafka.bootstrap.servers", bootstrap).option("startingOffsets", "earliest");
    for (var line : Files.readAllLines(folder.resolve(name + ".options"))) source.option(line.split("=")[0], line.split("=")[1]);
    VoidFunction2<Dataset<String>, Long> append = (batch, id) ->
        Files.write(folder.resolve(name + ".values"), batch.collectAsList(), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    return source.load()
        .selectExpr("CAST(value AS STRING)")
        .as(Encoders.STRING())
        .writeStream()
        .option("checkpointLocation", folder.resolve(name).toString())
        .trigger(Trigger.ProcessingTime(500))
        .foreachBatch(append)
        .start();
  }
}
