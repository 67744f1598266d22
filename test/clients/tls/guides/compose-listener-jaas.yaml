# A JAAS line for one listener, and the environment as a list.
services:
  broker:
    image: caudal
    environment:
      - KAFKA_ADVERTISED_LISTENERS=SASL_HOST://localhost:9093
      - KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=SASL_HOST:SASL_PLAINTEXT
      - KAFKA_LISTENER_NAME_SASL__HOST_SASL_ENABLED_MECHANISMS=PLAIN
      - KAFKA_LISTENER_NAME_SASL__HOST_PLAIN_SASL_JAAS_CONFIG=org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="alice-secret";
      - KAFKA_LOG_DIRS=/var/lib/kafka/data
      - KAFKA_LISTENERS=SASL_HOST://:9093
