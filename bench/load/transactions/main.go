// transactions: producers commit one transaction after the other. Prints one line of JSON, and fails at the first error.
//
// The client is franz-go, because it has transaction version 2 and needs no warm-up. The first transaction of each producer opens the
// connections, and is not counted.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"os"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

var (
	port        = flag.Int("port", 9092, "port of a broker on 127.0.0.1")
	topic       = flag.String("topic", "", "a topic without earlier transactions")
	partitions  = flag.Int("partitions", 1, "partitions that get the records of a transaction in turn")
	producers   = flag.Int("producers", 1, "producers, each with its own transactional id")
	records     = flag.Int("records", 1, "records of a transaction")
	recordBytes = flag.Int("record-bytes", 100, "size of a record")
	seconds     = flag.Float64("seconds", 3, "duration")
	maxBytes    = flag.Float64("max-bytes", 1e9, "the run ends early after so many bytes")
	consume     = flag.Bool("consume", false, "a commit lasts until a read_committed consumer has all records; for one producer")
)

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func connect(options ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(fmt.Sprintf("127.0.0.1:%d", *port)))...)
	must(err)
	return client
}

// Returns the duration of the commit, which begins when all records are acknowledged.
func transact(producer, consumer *kgo.Client, value []byte) time.Duration {
	ctx := context.Background()
	must(producer.BeginTransaction())
	for at := range *records {
		record := &kgo.Record{Topic: *topic, Partition: int32(at % *partitions), Value: value}
		producer.Produce(ctx, record, func(_ *kgo.Record, err error) { must(err) })
	}
	must(producer.Flush(ctx))
	began := time.Now()
	must(producer.EndTransaction(ctx, kgo.TryCommit))
	for missing := *records; consumer != nil && missing != 0; {
		fetches := consumer.PollFetches(ctx)
		must(fetches.Err())
		fetches.EachRecord(func(record *kgo.Record) {
			if record.Attrs.IsTransactional() {
				missing--
			}
		})
		if missing < 0 {
			log.Fatal("the consumer got more records than were committed")
		}
	}
	return time.Since(began)
}

func cpuSeconds() float64 {
	var usage syscall.Rusage
	must(syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return float64(usage.Utime.Nano()+usage.Stime.Nano()) / 1e9
}

func main() {
	flag.Parse()
	var consumer *kgo.Client
	if *consume {
		consumer = connect(kgo.ConsumeTopics(*topic), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	}
	value := make([]byte, *recordBytes)
	clients := make([]*kgo.Client, *producers)
	for at := range clients {
		clients[at] = connect(
			kgo.TransactionalID(fmt.Sprintf("%s-%d", *topic, at)),
			kgo.RecordPartitioner(kgo.ManualPartitioner()),
			kgo.ProducerBatchCompression(kgo.NoCompression()),
		)
		transact(clients[at], consumer, value)
	}

	transactionBytes := float64(*records * *recordBytes)
	transactionsMax := max(1, int(*maxBytes/transactionBytes) / *producers)
	commits := make([][]time.Duration, *producers)
	began, cpuBefore := time.Now(), cpuSeconds()
	var running sync.WaitGroup
	for at, producer := range clients {
		running.Go(func() {
			for range transactionsMax {
				commits[at] = append(commits[at], transact(producer, consumer, value))
				if time.Since(began).Seconds() >= *seconds {
					return
				}
			}
		})
	}
	running.Wait()
	took := time.Since(began).Seconds()

	all := slices.Concat(commits...)
	slices.Sort(all)
	must(json.NewEncoder(os.Stdout).Encode(map[string]any{
		"transactionsPerSecond": float64(len(all)) / took,
		"payloadMBPerSecond":    float64(len(all)) * transactionBytes / 1e6 / took,
		"p50Us":                 all[len(all)/2].Microseconds(),
		"p99Us":                 all[len(all)*99/100].Microseconds(),
		"clientCpu":             (cpuSeconds() - cpuBefore) / took,
	}))
}
