# TLS with passwords from a JAAS file, in the form of the guides for the image confluentinc/cp-kafka.
services:
  broker:
    image: caudal
    volumes:
      - ./secrets:/etc/kafka/secrets
    environment:
      CLUSTER_ID: Z3VpZGVzLW9mLWNhdWRhbA
      KAFKA_BROKER_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LISTENERS: SASL_SSL://0.0.0.0:9093,CONTROLLER://broker:29093
      KAFKA_ADVERTISED_LISTENERS: SASL_SSL://localhost:9093
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: SASL_SSL:SASL_SSL,CONTROLLER:SSL
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@broker:29093
      KAFKA_SECURITY_INTER_BROKER_PROTOCOL: SASL_SSL
      KAFKA_SASL_ENABLED_MECHANISMS: PLAIN
      KAFKA_SASL_MECHANISM_INTER_BROKER_PROTOCOL: PLAIN
      KAFKA_SSL_KEYSTORE_FILENAME: server.keystore.jks
      KAFKA_SSL_KEYSTORE_CREDENTIALS: keystore_creds
      KAFKA_SSL_KEY_CREDENTIALS: key_creds
      KAFKA_SSL_TRUSTSTORE_FILENAME: client.truststore.jks
      KAFKA_SSL_TRUSTSTORE_CREDENTIALS: keystore_creds
      # As in Kafka, this applies to the controller's listener, and not to the one with SASL.
      KAFKA_SSL_CLIENT_AUTH: required
      KAFKA_OPTS: -Xss1m -Djava.security.auth.login.config=/etc/kafka/secrets/kafka_server_jaas.conf
      KAFKA_HEAP_OPTS: -Xmx1G -Xms1G
      KAFKA_JMX_PORT: 9101
      KAFKA_CONFLUENT_SUPPORT_METRICS_ENABLE: 'false'
      KAFKA_LOG_DIRS: /var/lib/kafka/data
