import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.*;

/** The Java clients of Apache Kafka as users of a queue. share-driver.ts describes the requests. The argument is the bootstrap address. */
public final class ShareDriver {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final long ORIGIN = System.nanoTime();
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Map<String, ShareConsumer<String, String>> CONSUMERS = new ConcurrentHashMap<>();
    private static final Map<String, List<ConsumerRecord<String, String>>> POLLED = new ConcurrentHashMap<>();
    private static final Map<String, WorkerPool> POOLS = new ConcurrentHashMap<>();
    private static String bootstrap;
    private static Admin admin;

    public static void main(String[] args) throws Exception {
        bootstrap = args[0];
        admin = Admin.create(Map.of("bootstrap.servers", bootstrap));
        ExecutorService threads = Executors.newCachedThreadPool();
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            JsonNode request = JSON.readTree(line);
            threads.execute(() -> System.out.println(JSON.valueToTree(respond(request)).toString()));
        }
        Runtime.getRuntime().halt(0);
    }

    /** Milliseconds since the start of the driver. */
    static double now() {
        return (System.nanoTime() - ORIGIN) / 1000 / 1000.0;
    }

    static ShareConsumer<String, String> subscribe(JsonNode request) {
        Map<String, Object> config = clientConfig(request);
        config.put("group.id", request.get("group").asText());
        var consumer = new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(request.get("topic").asText()));
        return consumer;
    }

    private static Map<String, Object> respond(JsonNode request) {
        try {
            return Map.of("id", request.get("id"), "result", run(request));
        } catch (Throwable error) {
            StringWriter trace = new StringWriter();
            error.printStackTrace(new PrintWriter(trace));
            return Map.of("id", request.get("id"), "error", trace.toString());
        }
    }

    private static Object run(JsonNode request) throws Exception {
        String name = request.path("name").asText();
        String group = request.path("group").asText();
        String topic = request.path("topic").asText();
        switch (request.get("op").asText()) {
            case "configure" -> {
                List<AlterConfigOp> changes = new ArrayList<>();
                strings(request.get("config")).forEach((key, value) ->
                    changes.add(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET)));
                admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, group), changes)).all().get();
            }
            case "createTopic" -> {
                Map<Integer, List<Integer>> replicas = new HashMap<>();
                for (JsonNode ids : request.get("replicas")) replicas.put(replicas.size(), List.of(JSON.treeToValue(ids, Integer[].class)));
                admin.createTopics(List.of(new NewTopic(topic, replicas).configs(strings(request.path("config"))))).all().get();
            }
            case "produce" -> produce(request, topic);
            case "read" -> { return read(request, topic); }
            case "open" -> CONSUMERS.put(name, subscribe(request));
            case "poll" -> {
                List<ConsumerRecord<String, String>> records = new ArrayList<>();
                CONSUMERS.get(name).poll(POLL).forEach(records::add);
                POLLED.put(name, records);
                return records.stream().map(ShareDriver::describe).toList();
            }
            case "commit" -> { return commit(CONSUMERS.get(name), POLLED.get(name), request.get("types")); }
            case "acceptAll" -> {
                ShareConsumer<String, String> consumer = CONSUMERS.get(name);
                POLLED.get(name).forEach(consumer::acknowledge);
                var results = consumer.commitSync().values();
                return !results.isEmpty() && results.stream().allMatch(Optional::isEmpty);
            }
            case "close" -> CONSUMERS.remove(name).close();
            case "startWorkers" -> POOLS.put(name, new WorkerPool(request));
            case "pauseWorkers" -> POOLS.get(name).isPaused = request.get("isPaused").asBoolean();
            case "progress" -> { return POOLS.get(name).progress(); }
            case "stopWorkers" -> { return POOLS.remove(name).stop(); }
            case "listGroups" -> {
                return admin.listGroups(ListGroupsOptions.forShareGroups()).all().get().stream().map(GroupListing::groupId).toList();
            }
            case "describeGroup" -> {
                ShareGroupDescription found = admin.describeShareGroups(List.of(group)).all().get().get(group);
                var partitions = found.members().stream().map(member -> member.assignment().topicPartitions().size()).toList();
                return Map.of("state", found.groupState().toString(), "coordinator", found.coordinator().id(), "partitionsOfMembers", partitions);
            }
            case "offsets" -> {
                Map<Integer, Object> offsets = new TreeMap<>();
                admin.listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec())).all().get().get(group).forEach((partition, info) -> {
                    if (info != null) offsets.put(partition.partition(), Map.of("start", info.startOffset(), "lag", info.lag().orElse(-1L)));
                });
                return offsets.values();
            }
            case "reset" -> admin.alterShareGroupOffsets(group, Map.of(new TopicPartition(topic, 0), request.get("offset").asLong())).all().get();
            case "deleteOffsets" -> admin.deleteShareGroupOffsets(group, Set.of(topic)).all().get();
            case "deleteGroup" -> admin.deleteShareGroups(List.of(group)).all().get();
            default -> throw new IllegalArgumentException("unknown request " + request);
        }
        return true;
    }

    private static Map<String, String> strings(JsonNode object) {
        Map<String, String> strings = new HashMap<>();
        object.properties().forEach(entry -> strings.put(entry.getKey(), entry.getValue().asText()));
        return strings;
    }

    private static Map<String, Object> clientConfig(JsonNode request) {
        Map<String, Object> config = new HashMap<>(strings(request.path("config")));
        config.put("bootstrap.servers", bootstrap);
        return config;
    }

    private static Map<String, Object> describe(ConsumerRecord<String, String> record) {
        Map<String, String> headers = new HashMap<>();
        record.headers().forEach(header -> headers.put(header.key(), new String(header.value())));
        Map<String, Object> fields = new HashMap<>(Map.of("offset", record.offset(), "headers", headers));
        fields.put("deliveryCount", record.deliveryCount().orElse((short) 0));
        fields.put("key", record.key());
        fields.put("value", record.value());
        return fields;
    }

    private static List<String> commit(ShareConsumer<String, String> consumer, List<ConsumerRecord<String, String>> records, JsonNode types) {
        for (int index = 0; index < types.size(); index++)
            consumer.acknowledge(records.get(index), AcknowledgeType.valueOf(types.get(index).asText().toUpperCase(Locale.ROOT)));
        return consumer.commitSync().values().stream().flatMap(Optional::stream).map(error -> error.getClass().getSimpleName()).toList();
    }

    private static void produce(JsonNode request, String topic) throws Exception {
        Map<String, Object> config = clientConfig(request);
        String ending = request.path("transaction").asText();
        if (!ending.isEmpty()) config.put("transactional.id", topic);
        int from = request.path("from").asInt();
        int keys = request.path("keys").asInt();
        int partitions = request.path("partitions").asInt(1);
        String padding = "x".repeat(request.path("padding").asInt());
        AtomicReference<Exception> failure = new AtomicReference<>();
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            producer.partitionsFor(topic);
            if (!ending.isEmpty()) {
                producer.initTransactions();
                producer.beginTransaction();
            }
            for (int number = from; number < from + request.get("count").asInt(); number++) {
                String value = padding.isEmpty() ? "" + number : number + " " + now() + " " + padding;
                var record = new ProducerRecord<>(topic, number % partitions, keys == 0 ? null : "key-" + number % keys, value);
                producer.send(record, (metadata, error) -> failure.compareAndSet(null, error));
            }
            producer.flush();
            if (ending.equals("commit")) producer.commitTransaction();
            if (ending.equals("abort")) producer.abortTransaction();
        }
        if (failure.get() != null) throw failure.get();
    }

    /** Reads partition 0 to its end, with an ordinary consumer. */
    private static List<Object> read(JsonNode request, String topic) {
        try (var consumer = new KafkaConsumer<>(clientConfig(request), new StringDeserializer(), new StringDeserializer())) {
            TopicPartition partition = new TopicPartition(topic, 0);
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            List<Object> records = new ArrayList<>();
            while (consumer.position(partition) < end) consumer.poll(POLL).forEach(record -> records.add(describe(record)));
            return records;
        }
    }
}
