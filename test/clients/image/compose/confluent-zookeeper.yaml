# In the style of confluentinc/cp-kafka with ZooKeeper. No registry has ZooKeeper's image here, so that service is missing.
services:
  kafka:
    image: confluentinc/cp-kafka:7.6.0
    ports: ["127.0.0.1:${PORT}:9092"]
    volumes: ["data:/var/lib/kafka"]
    environment:
      KAFKA_BROKER_ID: 1
      KAFKA_ZOOKEEPER_CONNECT: zookeeper:2181
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka:29092,PLAINTEXT_HOST://127.0.0.1:${PORT}
      KAFKA_LISTENERS: PLAINTEXT://0.0.0.0:29092,PLAINTEXT_HOST://0.0.0.0:9092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT
      KAFKA_INTER_BROKER_LISTENER_NAME: PLAINTEXT
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_LOG4J_ROOT_LOGLEVEL: WARN
    healthcheck:
      test: nc -z localhost 9092 || exit 1
      interval: 1s
      timeout: 60s
      retries: 120
  init:
    image: confluentinc/cp-kafka:7.6.0
    depends_on: [kafka]
    command: >
      bash -c 'cub kafka-ready -b kafka:29092 1 120 &&
      kafka-topics --create --bootstrap-server kafka:29092 --topic orders --partitions 3 &&
      echo first | kafka-console-producer --bootstrap-server kafka:29092 --topic orders'
    environment:
      KAFKA_BROKER_ID: ignored
      KAFKA_ZOOKEEPER_CONNECT: ignored

volumes:
  data:
