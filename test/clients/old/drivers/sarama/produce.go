package main

import (
	"strconv"
	"strings"
	"time"

	"github.com/Shopify/sarama"
)

func produce(config *sarama.Config) {
	count := number("count", -1)
	config.Producer.Return.Successes = true
	config.Producer.Partitioner = sarama.NewManualPartitioner
	config.Producer.RequiredAcks = sarama.RequiredAcks(number("acks", -1))
	if codec := options["codec"]; codec != "" {
		check(config.Producer.Compression.UnmarshalText([]byte(codec)))
	}
	if count < 0 {
		// The default retries end before a new leader is elected.
		config.Producer.Retry.Max = 1000
	} else {
		config.Producer.Flush.Frequency = 5 * time.Millisecond
	}
	producer := must(sarama.NewAsyncProducerFromClient(connect(config)))
	start := time.Now()
	go send(producer, count)
	hasNoErrors := make(chan struct{})
	go func() {
		defer close(hasNoErrors)
		for failure := range producer.Errors() {
			check(failure)
		}
	}()
	prints := options["print"] != "false"
	records := 0
	for sent := range producer.Successes() {
		records++
		if prints {
			printLine(fields{"partition": sent.Partition, "offset": sent.Offset, "key": sent.Key})
		}
	}
	<-hasNoErrors
	printLine(fields{"records": records, "elapsedMs": time.Since(start).Milliseconds()})
}

func send(producer sarama.AsyncProducer, count int) {
	defer producer.AsyncClose()
	ended := endOfInput()
	topic := options["topic"]
	partitions := number("partitions", 1)
	dots := strings.Repeat(".", number("size", 0))
	for n := 0; n != count; n++ {
		value := "value-" + strconv.Itoa(n)
		producer.Input() <- &sarama.ProducerMessage{
			Topic:     topic,
			Partition: int32(n % partitions),
			Key:       sarama.StringEncoder("key-" + strconv.Itoa(n)),
			Value:     sarama.StringEncoder(value + dots[min(len(value), len(dots)):]),
		}
		if count < 0 {
			select {
			case <-ended:
				return
			case <-time.After(5 * time.Millisecond):
			}
		}
	}
}
