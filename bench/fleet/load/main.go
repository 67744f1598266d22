// Many small producers, and one consumer group for each topic. Producers send at random times with a fixed mean rate, and do not
// wait for earlier answers. Latency counts from the planned time.
//
// The program prints "ready" when all groups have their partitions. A line on stdin with a rate starts the load, and gets the answer
// "started". The next line stops it. When all records are acknowledged and read, the program prints their times as one line of JSON.
// The clients stay connected until stdin ends. A failed write or an unread record ends the program with exit code 1.
package main

import (
	"bufio"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"math/rand"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

const patience = 2 * time.Minute

var (
	servers       = flag.String("bootstrap", "", "addresses of the brokers, separated by commas")
	topicNames    = flag.String("topics", "", "empty topics, separated by commas")
	producerCount = flag.Int("producers", 100, "number of producers")
	recordBytes   = flag.Int("record-bytes", 500, "size of a value")
	authority     = flag.String("authority", "", "PEM file to trust; turns on TLS and SCRAM-SHA-256")
	user          = flag.String("user", "", "name for SCRAM")
	password      = flag.String("password", "", "password for SCRAM")
)

type write struct {
	PlannedMs float64 `json:"plannedMs"`
	LatencyMs float64 `json:"latencyMs"`
}

type fleet struct {
	producers, consumers []*kgo.Client
	// Counts since the start of the program.
	sent, acknowledged, read atomic.Int64
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func holdsInTime(condition func() bool) bool {
	for deadline := time.Now().Add(patience); time.Now().Before(deadline); time.Sleep(10 * time.Millisecond) {
		if condition() {
			return true
		}
	}
	return false
}

func newClient(options ...kgo.Opt) *kgo.Client {
	options = append(options,
		kgo.SeedBrokers(strings.Split(*servers, ",")...),
		// Connections must outlast the turn of the other side.
		kgo.ConnIdleTimeout(10*time.Minute),
		// All clients start together, so they would all refresh their metadata in the same moment.
		kgo.MetadataMaxAge(time.Hour),
	)
	if *authority != "" {
		pem, err := os.ReadFile(*authority)
		check(err)
		trusted := x509.NewCertPool()
		trusted.AppendCertsFromPEM(pem)
		options = append(options,
			kgo.DialTLSConfig(&tls.Config{RootCAs: trusted}),
			// A JVM is slow in its first hundreds of handshakes.
			kgo.DialTimeout(time.Minute),
			kgo.SASL(scram.Auth{User: *user, Pass: *password}.AsSha256Mechanism()),
		)
	}
	client, err := kgo.NewClient(options...)
	check(err)
	return client
}

func connect(topics []string) *fleet {
	f := &fleet{}
	var joined atomic.Int64
	for _, topic := range topics {
		onJoined := sync.OnceFunc(func() { joined.Add(1) })
		consumer := newClient(
			kgo.ConsumeTopics(topic),
			kgo.ConsumerGroup(topic),
			kgo.FetchMaxWait(500*time.Millisecond),
			kgo.OnPartitionsAssigned(func(context.Context, *kgo.Client, map[string][]int32) { onJoined() }),
		)
		f.consumers = append(f.consumers, consumer)
		go f.consume(consumer)
	}
	for n := range *producerCount {
		f.producers = append(f.producers, newClient(
			kgo.DefaultProduceTopic(topics[n%len(topics)]),
			kgo.ProducerLinger(0),
			// A cold broker can take long to create its partitions.
			kgo.UnknownTopicRetries(-1),
			kgo.ProducerBatchCompression(kgo.NoCompression()),
		))
	}
	if !holdsInTime(func() bool { return int(joined.Load()) == len(topics) }) {
		log.Fatalf("only %d of %d groups have partitions", joined.Load(), len(topics))
	}
	return f
}

// consume counts each offset once, because a consumer that has joined again repeats what it had not committed.
func (f *fleet) consume(consumer *kgo.Client) {
	next := map[int32]int64{}
	for {
		fetches := consumer.PollFetches(context.Background())
		if fetches.IsClientClosed() {
			return
		}
		fetches.EachError(func(topic string, _ int32, err error) { log.Print(topic, ": ", err) })
		fetches.EachRecord(func(record *kgo.Record) {
			if record.Offset >= next[record.Partition] {
				next[record.Partition] = record.Offset + 1
				f.read.Add(1)
			}
		})
	}
}

// produce sends all records that are planned before the stop, also if it is late. The stop is in nanoseconds since 1970, or still 0.
func (f *fleet) produce(rate float64, stop *atomic.Int64) []*write {
	writes := []*write{}
	value := make([]byte, *recordBytes)
	next := time.Now()
	fmt.Println("started")
	for stop.Load() == 0 || next.UnixNano() < stop.Load() {
		planned := next
		time.Sleep(time.Until(planned))
		one := &write{PlannedMs: float64(planned.UnixMicro()) / 1000}
		writes = append(writes, one)
		f.sent.Add(1)
		record := &kgo.Record{Key: strconv.AppendInt(nil, rand.Int63n(1e6), 10), Value: value}
		f.producers[rand.Intn(len(f.producers))].Produce(context.Background(), record, func(_ *kgo.Record, err error) {
			check(err)
			one.LatencyMs = float64(time.Since(planned).Microseconds()) / 1000
			f.acknowledged.Add(1)
		})
		next = planned.Add(time.Duration(rand.ExpFloat64() / rate * float64(time.Second)))
	}
	sent := f.sent.Load()
	if !holdsInTime(func() bool { return f.acknowledged.Load() == sent && f.read.Load() == sent }) {
		log.Fatalf("of %d records, %d are acknowledged and %d are read", sent, f.acknowledged.Load(), f.read.Load())
	}
	return writes
}

func main() {
	flag.Parse()
	if *servers == "" || *topicNames == "" {
		log.Fatal("-bootstrap and -topics are required")
	}
	f := connect(strings.Split(*topicNames, ","))
	fmt.Println("ready")
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		rate, err := strconv.ParseFloat(lines.Text(), 64)
		check(err)
		var stop atomic.Int64
		result := make(chan []*write)
		go func() { result <- f.produce(rate, &stop) }()
		lines.Scan()
		stop.Store(time.Now().UnixNano())
		check(json.NewEncoder(os.Stdout).Encode(<-result))
	}
	for _, consumer := range f.consumers {
		consumer.Close()
	}
}
