# Writes ten orders per second to the topic of topic.yaml. `make example-image` builds the image.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: order-producer
  labels: { app.kubernetes.io/name: order-producer }
spec:
  replicas: 1
  selector:
    matchLabels: { app.kubernetes.io/name: order-producer }
  template:
    metadata:
      labels: { app.kubernetes.io/name: order-producer }
    spec:
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: producer
          image: caudal-example:dev
          args: [producer.ts]
          env:
            - { name: KAFKA_BOOTSTRAP_SERVERS, value: "main-bootstrap:9092" }
            - { name: TOPIC, value: orders }
            - { name: RECORDS_PER_SECOND, value: "10" }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          resources:
            requests: { cpu: 20m, memory: 128Mi }
            limits: { memory: 256Mi }
