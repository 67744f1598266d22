# In the style of bitnami/kafka, with that image's user. The topic gets its partitions from the broker's default.
services:
  kafka:
    image: bitnami/kafka:3.9
    user: "1001"
    ports: ["127.0.0.1:${PORT}:9094"]
    volumes: ["data:/bitnami"]
    environment:
      - ALLOW_PLAINTEXT_LISTENER=yes
      - KAFKA_KRAFT_CLUSTER_ID=q1Sh-9_ISia_zwGINzRvyQ
      - KAFKA_CFG_NODE_ID=0
      - KAFKA_CFG_PROCESS_ROLES=controller,broker
      - KAFKA_CFG_CONTROLLER_QUORUM_VOTERS=0@kafka:9093
      - KAFKA_CFG_CONTROLLER_LISTENER_NAMES=CONTROLLER
      - KAFKA_CFG_LISTENERS=PLAINTEXT://:9092,CONTROLLER://:9093,EXTERNAL://:9094
      - KAFKA_CFG_ADVERTISED_LISTENERS=PLAINTEXT://kafka:9092,EXTERNAL://127.0.0.1:${PORT}
      - KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP=CONTROLLER:PLAINTEXT,EXTERNAL:PLAINTEXT,PLAINTEXT:PLAINTEXT
      - KAFKA_CFG_NUM_PARTITIONS=3
    healthcheck:
      test: ["CMD-SHELL", "kafka-topics.sh --bootstrap-server localhost:9092 --list"]
      interval: 1s
      timeout: 60s
      retries: 120
  init:
    image: bitnami/kafka:3.9
    depends_on:
      kafka: { condition: service_healthy }
    command:
      - /bin/bash
      - -ec
      - |
        /opt/bitnami/kafka/bin/kafka-topics.sh --bootstrap-server kafka:9092 --create --topic orders
        echo first | kafka-console-producer.sh --bootstrap-server kafka:9092 --topic orders
        kafka-console-consumer.sh --bootstrap-server kafka:9092 --topic orders --group check --from-beginning --max-messages 1 | grep -x first
        kafka-consumer-groups.sh --bootstrap-server kafka:9092 --list | grep -x check

volumes:
  data:
