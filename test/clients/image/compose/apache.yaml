# In the style of apache/kafka: three nodes without a cluster id, tools by their path, and the image's default data folder.
x-node: &node
  image: apache/kafka:4.1.0
  healthcheck:
    test: ./opt/kafka/bin/kafka-cluster.sh cluster-id --bootstrap-server localhost:19092 || exit 1
    interval: 2s
    timeout: 60s
    retries: 60
x-settings: &settings
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_LISTENERS: INTERNAL://:19092,HOST://:9092,CONTROLLER://:9093
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: INTERNAL:PLAINTEXT,HOST:PLAINTEXT,CONTROLLER:PLAINTEXT
  KAFKA_INTER_BROKER_LISTENER_NAME: INTERNAL
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka:9093,2@kafka-2:9093,3@kafka-3:9093
  KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: 0
  KAFKA_HEAP_OPTS: -Xmx512m

services:
  kafka:
    <<: *node
    ports: ["127.0.0.1:${PORT}:9092"]
    volumes: ["data:/tmp/kraft-combined-logs"]
    environment:
      <<: *settings
      KAFKA_NODE_ID: 1
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://kafka:19092,HOST://127.0.0.1:${PORT}
  kafka-2:
    <<: *node
    ports: ["127.0.0.1:${PORT_2}:9092"]
    volumes: ["data-2:/var/lib/kafka/data"]
    environment:
      <<: *settings
      KAFKA_NODE_ID: 2
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://kafka-2:19092,HOST://127.0.0.1:${PORT_2}
      KAFKA_LOG_DIRS: /var/lib/kafka/data
  kafka-3:
    <<: *node
    ports: ["127.0.0.1:${PORT_3}:9092"]
    volumes: ["data-3:/tmp/kraft-combined-logs"]
    environment:
      <<: *settings
      KAFKA_NODE_ID: 3
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://kafka-3:19092,HOST://127.0.0.1:${PORT_3}
      KAFKA_LOG_DIRS: /tmp/kraft-combined-logs
  init:
    image: apache/kafka:4.1.0
    depends_on:
      kafka: { condition: service_healthy }
      kafka-2: { condition: service_healthy }
      kafka-3: { condition: service_healthy }
    working_dir: /opt/kafka/bin
    command:
      - bash
      - -ec
      - |
        ./kafka-topics.sh --bootstrap-server kafka:19092 --create --topic orders --partitions 3 --replication-factor 3
        echo first | ./kafka-console-producer.sh --bootstrap-server kafka:19092 --topic orders

volumes:
  data:
  data-2:
  data-3:
