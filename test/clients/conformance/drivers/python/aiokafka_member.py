"""A group member of aiokafka. Everything runs on the event loop of the driver."""

import asyncio
import re

from aiokafka import AIOKafkaConsumer, ConsumerRebalanceListener
from aiokafka.abc import AbstractTokenProvider
from aiokafka.coordinator.assignors.range import RangePartitionAssignor
from aiokafka.coordinator.assignors.roundrobin import RoundRobinPartitionAssignor

from members import arguments, record, tell_failure, tell_ownership, tell_records
from security import GIVEN, security_arguments

ASSIGNORS = {"range": RangePartitionAssignor, "roundrobin": RoundRobinPartitionAssignor}
STOP_LIMIT = 10


class GivenToken(AbstractTokenProvider):
    async def token(self):
        return GIVEN["token"]


SECURITY = security_arguments(GivenToken())


def configuration(bootstrap, c):
    return {**arguments(bootstrap, c, ASSIGNORS), **SECURITY}


def told(message):
    headers = list(message.headers)
    place = (message.topic, message.partition, message.offset)
    return record(*place, message.timestamp, message.key, message.value, headers)


class Listener(ConsumerRebalanceListener):
    def __init__(self, member):
        self.member = member

    async def on_partitions_revoked(self, revoked):
        tell_ownership("revoked", self.member, revoked)

    async def on_partitions_assigned(self, assigned):
        tell_ownership("assigned", self.member, assigned)


class AiokafkaMember:
    @classmethod
    async def joined(cls, bootstrap, command):
        member = cls()
        member.name = command["member"]
        member.consumer = AIOKafkaConsumer(**configuration(bootstrap, command))
        subscription = {"pattern": command["pattern"]} if "pattern" in command else {"topics": command["topics"]}
        if "pattern" in command:
            re.compile(command["pattern"])
        await member.consumer.start()
        member.consumer.subscribe(listener=Listener(member.name), **subscription)
        member.reading = asyncio.create_task(member.read())
        return member

    async def read(self):
        while True:
            try:
                fetched = await self.consumer.getmany(timeout_ms=100)
            except Exception as error:
                tell_failure(self.name, error)
                await asyncio.sleep(0.1)
                continue
            tell_records(self.name, [told(message) for messages in fetched.values() for message in messages])

    async def commit(self):
        await self.consumer.commit()

    async def seek_to_time(self, time):
        found = await self.consumer.offsets_for_times({one: time for one in self.consumer.assignment()})
        for partition, place in found.items():
            if place is not None:
                self.consumer.seek(partition, place.offset)

    async def leave(self):
        """Tolerates two faults of stop() while a broker is down.

        Without a coordinator, it retries its last commit forever and does not look for a new coordinator.
        During the back-off of a failed fetch, it raises CancelledError.
        """
        self.reading.cancel()
        stopping = asyncio.create_task(self.consumer.stop())
        # The task is not cancelled: a stop() that is only slow must still end the heartbeats.
        await asyncio.wait([stopping], timeout=STOP_LIMIT)
        if stopping.done() and not stopping.cancelled():
            stopping.result()
        else:
            tell_failure(self.name, RuntimeError("stop() did not complete"))
