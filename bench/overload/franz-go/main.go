// Producers of franz-go for an overload. ../flood.ts describes the arguments and the lines that this program reads and prints.
// The key of a record is its number, so that the lines "stop" and "audit" can look for all acknowledged records in the topic.
package main

import (
	"bufio"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

const (
	bufferBytes = 32 << 20
	// The audit ends when it has read nothing for this time.
	patience = 30 * time.Second
)

var (
	servers, topic, recordBytes, acks = os.Args[1], os.Args[2], os.Args[3], os.Args[4]
	login                             = os.Args[5:]
	compresses                        = os.Getenv("FLOOD_COMPRESSES") != ""

	numbers, gapNs atomic.Int64

	ledger sync.Mutex
	// By the number of a record.
	acknowledged []bool
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func newClient(options ...kgo.Opt) *kgo.Client {
	options = append(options, kgo.SeedBrokers(strings.Split(servers, ",")...))
	if len(login) > 0 {
		pem, err := os.ReadFile(login[0])
		check(err)
		trusted := x509.NewCertPool()
		trusted.AppendCertsFromPEM(pem)
		options = append(options,
			kgo.DialTLSConfig(&tls.Config{RootCAs: trusted}),
			kgo.SASL(scram.Auth{User: login[1], Pass: login[2]}.AsSha256Mechanism()),
		)
	}
	client, err := kgo.NewClient(options...)
	check(err)
	return client
}

func newProducer() *kgo.Client {
	options := []kgo.Opt{
		kgo.ClientID("flood"),
		kgo.DefaultProduceTopic(topic),
		kgo.ProducerBatchCompression(kgo.NoCompression()),
		kgo.MaxBufferedBytes(bufferBytes),
		// Only the bytes limit the buffer.
		kgo.MaxBufferedRecords(bufferBytes),
	}
	if compresses {
		options = append(options, kgo.ProducerBatchCompression(kgo.Lz4Compression()))
	}
	switch acks {
	case "0":
		options = append(options, kgo.DisableIdempotentWrite(), kgo.RequiredAcks(kgo.NoAck()))
	case "1":
		options = append(options, kgo.DisableIdempotentWrite(), kgo.RequiredAcks(kgo.LeaderAck()))
	}
	return newClient(options...)
}

func note(record *kgo.Record, err error) {
	if err != nil {
		return
	}
	number := int(binary.BigEndian.Uint64(record.Key))
	ledger.Lock()
	defer ledger.Unlock()
	for len(acknowledged) <= number {
		acknowledged = append(acknowledged, false)
	}
	acknowledged[number] = true
}

// newValues returns one value of zeros, or more JSON values than the window of lz4 can hold.
func newValues(size int) [][]byte {
	if !compresses {
		return [][]byte{make([]byte, size)}
	}
	random := rand.New(rand.NewPCG(1, 2))
	values := make([][]byte, 1024)
	for at := range values {
		text := "["
		for len(text) < size {
			text += fmt.Sprintf(`{"order":%d,"customer":"%08x","status":"shipped","currency":"EUR","amount":%d},`,
				random.IntN(1e6), random.Uint32(), random.IntN(1e4))
		}
		values[at] = []byte(text[:size])
	}
	return values
}

func produce(ctx context.Context, producer *kgo.Client, values [][]byte) {
	for due := time.Now(); ctx.Err() == nil; due = due.Add(time.Duration(gapNs.Load())) {
		if ahead := time.Until(due); ahead > 0 {
			time.Sleep(max(ahead, 5*time.Millisecond))
		} else if ahead < -time.Second {
			due = time.Now().Add(-time.Second)
		}
		number := numbers.Add(1)
		key := binary.BigEndian.AppendUint64(nil, uint64(number))
		producer.Produce(ctx, &kgo.Record{Key: key, Value: values[int(number)%len(values)]}, note)
	}
}

// audit reads the topic, and prints how many records are acknowledged, and how many of those it has not found.
func audit() {
	ledger.Lock()
	defer ledger.Unlock()
	total := 0
	for _, is := range acknowledged {
		if is {
			total++
		}
	}
	missing := total
	consumer := newClient(kgo.ConsumeTopics(topic))
	for lastRead := time.Now(); missing > 0 && time.Since(lastRead) < patience; {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		consumer.PollFetches(ctx).EachRecord(func(record *kgo.Record) {
			lastRead = time.Now()
			if number := int(binary.BigEndian.Uint64(record.Key)); number < len(acknowledged) && acknowledged[number] {
				acknowledged[number] = false
				missing--
			}
		})
		cancel()
	}
	fmt.Printf(`{"acknowledged":%d,"missing":%d}`+"\n", total, missing)
}

func main() {
	size, err := strconv.Atoi(recordBytes)
	check(err)
	values := newValues(size)
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	var producers []*kgo.Client
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		switch lines.Text() {
		case "stop":
			stop()
			for _, producer := range producers {
				producer.Close()
			}
			fmt.Println("stopped")
			continue
		case "audit":
			audit()
			continue
		}
		var count, gap int64
		_, err := fmt.Sscan(lines.Text(), &count, &gap)
		check(err)
		gapNs.Store(gap)
		for int64(len(producers)) < count {
			producer := newProducer()
			producers = append(producers, producer)
			go produce(ctx, producer, values)
		}
		fmt.Println("started")
	}
}
