import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;

/**
 * The driver of the old Java clients. ../README.md describes the commands. It is compiled for each version, with the class Consuming
 * of one of the two folders: Kafka 0.8 has only the SimpleConsumer.
 */
public final class Driver {
  private static final Map<String, String> options = new HashMap<>();
  static volatile boolean inputHasEnded = false;

  public static void main(String[] arguments) {
    for (int index = 1; index < arguments.length; index++) {
      String[] parts = arguments[index].split("=", 2);
      options.put(parts[0], parts[1]);
    }
    new Thread(Driver::awaitEndOfInput).start();
    try {
      if (arguments[0].equals("produce")) Producing.run();
      else Consuming.run(arguments[0]);
    } catch (Throwable error) {
      fail(error);
    }
    System.exit(0);
  }

  private static void awaitEndOfInput() {
    try {
      System.in.transferTo(OutputStream.nullOutputStream());
      inputHasEnded = true;
    } catch (IOException error) {
      fail(error);
    }
  }

  static void fail(Throwable error) {
    error.printStackTrace();
    System.err.println("failed: " + error);
    Runtime.getRuntime().halt(1);
  }

  static String option(String name, String otherwise) {
    return options.getOrDefault(name, otherwise);
  }

  static long number(String name, long otherwise) {
    return options.containsKey(name) ? Long.parseLong(options.get(name)) : otherwise;
  }

  static String topic() {
    return options.get("topic");
  }

  static boolean prints() {
    return !"false".equals(options.get("print"));
  }

  static Properties connection() {
    Properties settings = new Properties();
    settings.put("bootstrap.servers", options.get("bootstrap"));
    settings.put("client.id", option("client", "old-java"));
    if (options.containsKey("user")) {
      settings.put("security.protocol", "SASL_PLAINTEXT");
      settings.put("sasl.mechanism", "PLAIN");
      PlainLogin.install(options.get("user"), options.get("password"));
    }
    return settings;
  }

  static void printRecord(int partition, long offset, byte[] key, byte[] value, long timestamp) {
    System.out.println("{\"partition\":" + partition + ",\"offset\":" + offset + ",\"key\":" + json(key)
        + ",\"value\":" + json(value) + ",\"timestamp\":" + timestamp + "}");
  }

  static void printNumber(String name, long value) {
    System.out.println("{\"" + name + "\":" + value + "}");
  }

  static void printTotal(long records, long startNanos) {
    System.out.println("{\"records\":" + records + ",\"elapsedMs\":" + (System.nanoTime() - startNanos) / 1_000_000 + "}");
  }

  /** The texts of the tests have no characters that JSON escapes. */
  static String json(byte[] text) {
    return text == null ? "null" : "\"" + new String(text, StandardCharsets.UTF_8) + "\"";
  }
}
