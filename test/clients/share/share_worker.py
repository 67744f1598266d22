"""A ShareConsumer of confluent-kafka. Arguments: bootstrap address, name of group and topic, number of deliveries.

It releases record 1 in its first delivery, rejects record 2, and accepts all others. It prints each delivery as number#count.
"""
import sys

from confluent_kafka import AcknowledgeType, KafkaException, ShareConsumer

bootstrap, name, remaining = sys.argv[1], sys.argv[2], int(sys.argv[3])
TYPES = {'1#1': AcknowledgeType.RELEASE, '2#1': AcknowledgeType.REJECT}

with ShareConsumer({'bootstrap.servers': bootstrap, 'group.id': name, 'share.acknowledgement.mode': 'explicit'}) as consumer:
    consumer.subscribe([name])
    while remaining > 0:
        for message in consumer.poll(0.2):
            if message.error() is not None:
                raise KafkaException(message.error())
            delivery = f'{message.value().decode().split()[0]}#{message.delivery_count()}'
            print(delivery)
            consumer.acknowledge(message, TYPES.get(delivery, AcknowledgeType.ACCEPT))
            remaining -= 1
        for error in consumer.commit_sync().values():
            if error is not None:
                raise error
