package main

import (
	"context"
	"log"
	"sync/atomic"
	"time"

	"github.com/Shopify/sarama"
)

func consume(config *sarama.Config) {
	config.Consumer.Return.Errors = true
	consumer := must(sarama.NewConsumerFromClient(connect(config)))
	count := int64(number("count", 1))
	prints := options["print"] != "false"
	start := time.Now()
	done := make(chan struct{})
	var records atomic.Int64
	for partition := range int32(number("partitions", 1)) {
		reader := must(consumer.ConsumePartition(options["topic"], partition, int64(number("offset", 0))))
		go func() { check(<-reader.Errors()) }()
		go func() {
			for message := range reader.Messages() {
				if prints {
					printRecord(message)
				}
				if records.Add(1) == count {
					close(done)
					return
				}
			}
		}()
	}
	<-done
	printLine(fields{"records": count, "elapsedMs": time.Since(start).Milliseconds()})
}

func printRecord(message *sarama.ConsumerMessage) {
	timestamp := int64(-1)
	if !message.Timestamp.IsZero() {
		timestamp = message.Timestamp.UnixMilli()
	}
	printLine(fields{
		"partition": message.Partition, "offset": message.Offset,
		"key": text(message.Key), "value": text(message.Value), "timestamp": timestamp,
	})
}

func text(bytes []byte) any {
	if bytes == nil {
		return nil
	}
	return string(bytes)
}

func member(config *sarama.Config) {
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.Group.Session.Timeout = time.Minute
	config.Consumer.Group.Heartbeat.Interval = 200 * time.Millisecond
	group := must(sarama.NewConsumerGroupFromClient(options["group"], connect(config)))
	running, stop := context.WithCancel(context.Background())
	go func() {
		<-endOfInput()
		stop()
	}()
	for running.Err() == nil {
		// Consume returns at each rebalance, and with an error while the coordinator moves.
		if err := group.Consume(running, []string{options["topic"]}, handler{}); err != nil {
			log.Println(err)
			time.Sleep(100 * time.Millisecond)
		}
	}
	check(group.Close())
}

type handler struct{}

func (handler) Setup(session sarama.ConsumerGroupSession) error {
	printLine(fields{"assigned": append([]int32{}, session.Claims()[options["topic"]]...)})
	return nil
}

func (handler) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (handler) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for message := range claim.Messages() {
		printRecord(message)
		session.MarkMessage(message, "")
	}
	return nil
}

func commit(config *sarama.Config) {
	client := connect(config)
	manage := func() (sarama.OffsetManager, sarama.PartitionOffsetManager) {
		manager := must(sarama.NewOffsetManagerFromClient(options["group"], client))
		return manager, must(manager.ManagePartition(options["topic"], 0))
	}
	writer, written := manage()
	written.MarkOffset(int64(number("offset", 0)), "")
	writer.Commit()
	// A new manager has no cached offset, so it asks the broker.
	_, read := manage()
	committed, _ := read.NextOffset()
	printLine(fields{"committed": committed})
}

func offset(config *sarama.Config) {
	found := must(connect(config).GetOffset(options["topic"], 0, int64(number("time", -1))))
	printLine(fields{"offset": found})
}
