import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.consumer.*;

/** Workers of one share group, each with a thread and a KafkaShareConsumer. A worker polls, acknowledges each record, and commits. */
final class WorkerPool {
    /** See `Delivery` in share-driver.ts. */
    static final class Delivery {
        public int number, deliveryCount;
        public boolean isAccepted;
        public double producedAt, receivedAt, acknowledgedAt;
        public Double confirmedAt;
        int partition;
    }

    volatile boolean isPaused;
    private volatile boolean isStopped;
    private final int workMs, failEvery, releaseEvery;
    private final boolean keepsHistory;
    private final List<FutureTask<Void>> workers = new ArrayList<>();
    private final List<Delivery> history = new ArrayList<>();
    private final BitSet accepted = new BitSet();
    private double lastAcceptedAt;
    private int lastAttempts;

    WorkerPool(JsonNode request) {
        workMs = request.path("workMs").asInt();
        failEvery = request.path("failEvery").asInt();
        releaseEvery = request.path("releaseEvery").asInt();
        keepsHistory = request.path("keepsHistory").asBoolean(true);
        for (int index = 0; index < request.get("workers").asInt(); index++) {
            FutureTask<Void> worker = new FutureTask<>(() -> work(request));
            workers.add(worker);
            new Thread(worker).start();
        }
    }

    private Void work(JsonNode request) throws InterruptedException {
        try (ShareConsumer<String, String> consumer = ShareDriver.subscribe(request)) {
            while (!isStopped) {
                if (isPaused) Thread.sleep(5);
                else process(consumer, consumer.poll(Duration.ofMillis(200)));
            }
        }
        return null;
    }

    private void process(ShareConsumer<String, String> consumer, ConsumerRecords<String, String> records) throws InterruptedException {
        if (records.isEmpty()) return;
        double receivedAt = ShareDriver.now();
        List<Delivery> deliveries = new ArrayList<>();
        for (ConsumerRecord<String, String> record : records) {
            String[] words = record.value().split(" ", 3);
            Delivery delivery = new Delivery();
            delivery.number = Integer.parseInt(words[0]);
            if (keepsHistory && words.length > 1) delivery.producedAt = Double.parseDouble(words[1]);
            delivery.partition = record.partition();
            delivery.deliveryCount = record.deliveryCount().orElseThrow();
            delivery.receivedAt = receivedAt;
            delivery.isAccepted = !isHit(delivery, failEvery) && !(isHit(delivery, releaseEvery) && delivery.deliveryCount == 1);
            if (workMs > 0) Thread.sleep(workMs);
            consumer.acknowledge(record, delivery.isAccepted ? AcknowledgeType.ACCEPT : AcknowledgeType.RELEASE);
            deliveries.add(delivery);
        }
        double acknowledgedAt = ShareDriver.now();
        Set<Integer> confirmed = new HashSet<>();
        consumer.commitSync().forEach((partition, error) -> {
            if (error.isEmpty()) confirmed.add(partition.partition());
        });
        Double confirmedAt = ShareDriver.now();
        synchronized (this) {
            for (Delivery delivery : deliveries) {
                delivery.acknowledgedAt = acknowledgedAt;
                if (confirmed.contains(delivery.partition)) delivery.confirmedAt = confirmedAt;
                if (delivery.isAccepted) {
                    accepted.set(delivery.number);
                    lastAcceptedAt = confirmedAt;
                } else if (delivery.deliveryCount == 5) lastAttempts++;
            }
            if (keepsHistory) history.addAll(deliveries);
        }
    }

    private static boolean isHit(Delivery delivery, int every) {
        return every > 0 && delivery.number % every == every / 2;
    }

    synchronized Map<String, Object> progress() throws Exception {
        // Throws the exception that has ended a worker.
        for (FutureTask<Void> worker : workers) if (worker.isDone()) worker.get();
        return Map.of("accepted", accepted.cardinality(), "lastAcceptedAt", lastAcceptedAt, "lastAttempts", lastAttempts, "now", ShareDriver.now());
    }

    List<Delivery> stop() throws Exception {
        isStopped = true;
        for (FutureTask<Void> worker : workers) worker.get();
        return history;
    }
}
