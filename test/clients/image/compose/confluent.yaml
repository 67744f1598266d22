# In the style of confluentinc/cp-kafka with KRaft. The command edits the image's scripts, as files for its older versions do.
services:
  kafka:
    image: confluentinc/cp-kafka:7.3.0
    hostname: kafka
    ports: ["127.0.0.1:${PORT}:9092"]
    volumes: ["data:/var/lib/kafka/data"]
    command:
      - bash
      - -c
      - |
        sed -i '/KAFKA_ZOOKEEPER_CONNECT/d' /etc/confluent/docker/configure
        echo "kafka-storage format --ignore-formatted -t $$(kafka-storage random-uuid) -c /etc/kafka/kafka.properties" >> /etc/confluent/docker/ensure
        exec /etc/confluent/docker/run
    environment:
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LISTENERS: PLAINTEXT://kafka:29092,CONTROLLER://kafka:29093,PLAINTEXT_HOST://0.0.0.0:9092
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka:29092,PLAINTEXT_HOST://127.0.0.1:${PORT}
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT
      KAFKA_INTER_BROKER_LISTENER_NAME: PLAINTEXT
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka:29093
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_JMX_PORT: 9101
      KAFKA_CONFLUENT_SUPPORT_METRICS_ENABLE: "false"
    healthcheck:
      test: ["CMD", "kafka-broker-api-versions", "--bootstrap-server", "kafka:29092"]
      interval: 1s
      timeout: 60s
      retries: 120
  init:
    image: confluentinc/cp-kafka:7.3.0
    depends_on:
      kafka: { condition: service_healthy }
    entrypoint: ["/bin/sh", "-c"]
    command:
      - |
        set -e
        kafka-topics --bootstrap-server kafka:29092 --create --if-not-exists --topic orders --replication-factor 1 --partitions 3
        kafka-configs --bootstrap-server kafka:29092 --alter --entity-type topics --entity-name orders --add-config retention.ms=86400000
        [[ $$(kafka-topics --bootstrap-server kafka:29092 --list) == *orders* ]]
        echo -e 'first' > records.txt
        /usr/bin/kafka-console-producer --bootstrap-server kafka:29092 --topic orders < records.txt

volumes:
  data:
