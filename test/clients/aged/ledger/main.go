// Producers and groups of franz-go with a ledger. ../loads.ts describes the arguments and the answers.
//
// Each partition has one idempotent producer, so its n-th record must get the n-th offset. The content of a record follows
// from its place. So the ledger needs only a few counters for each partition.
package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

type place struct {
	topic     string
	partition int32
}

// The next offset of each partition.
type positions map[place]int64

type load struct {
	Name                    string
	Topics                  []string
	Partitions, RecordBytes int
	FirstOffset, Keys       int64
	BytesPerSecond          float64
	Expires                 bool

	sent, acked, read, readAgain positions
}

var (
	// Guards all positions, and the variables below.
	lock       sync.Mutex
	isFinished bool
	problems   = []string{}
	lastError  string
	noise      = make([]byte, 1<<20)
)

func problem(format string, args ...any) {
	if len(problems) < 20 {
		problems = append(problems, fmt.Sprintf(format, args...))
	}
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func newClient(options ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(strings.Split(os.Args[1], ",")...),
		kgo.RequestTimeoutOverhead(time.Minute), kgo.AlwaysRetryEOF())...)
	must(err)
	return client
}

func (l *load) placeOf(count int) place {
	return place{l.Topics[count/l.Partitions%len(l.Topics)], int32(count % l.Partitions)}
}

func (l *load) start() positions {
	all := positions{}
	for count := range l.Partitions * len(l.Topics) {
		all[l.placeOf(count)] = l.FirstOffset
	}
	return all
}

func (l *load) content(at place, offset int64) (key, value []byte) {
	from := int(offset*7919+int64(at.partition)) % (len(noise) - l.RecordBytes)
	if l.Keys > 0 {
		offset %= l.Keys
	}
	return strconv.AppendInt([]byte(at.topic+"/"), offset, 10), noise[from : from+l.RecordBytes]
}

// produce follows a schedule, so it catches up after a pause.
func (l *load) produce() {
	client := newClient(kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.MaxBufferedBytes(64<<20),
		kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.ProduceRequestTimeout(time.Minute),
		kgo.UnknownTopicRetries(-1), kgo.StopProducerOnDataLossDetected())
	began := time.Now()
	for count := 0; ; count++ {
		for float64(count*l.RecordBytes) > time.Since(began).Seconds()*l.BytesPerSecond {
			time.Sleep(250 * time.Millisecond)
		}
		at := l.placeOf(count)
		lock.Lock()
		if isFinished {
			lock.Unlock()
			return
		}
		offset := l.sent[at]
		l.sent[at]++
		lock.Unlock()
		key, value := l.content(at, offset)
		record := &kgo.Record{Topic: at.topic, Partition: at.partition, Key: key, Value: value}
		client.Produce(context.Background(), record, func(record *kgo.Record, err error) {
			lock.Lock()
			defer lock.Unlock()
			if err != nil || record.Offset != offset {
				problem("%v: the record for offset %d got offset %d, error %v", at, offset, record.Offset, err)
			}
			l.acked[at]++
		})
	}
}

// check allows a record to come again, as after a rebalance. It allows a gap only if later records have the same keys.
func (l *load) check(record *kgo.Record, next positions) {
	at := place{record.Topic, record.Partition}
	key, value := l.content(at, record.Offset)
	if record.Offset >= l.sent[at] || !bytes.Equal(record.Key, key) || !bytes.Equal(record.Value, value) {
		problem("%v: offset %d has a wrong record", at, record.Offset)
	}
	if record.Offset > next[at] && (l.Keys == 0 || record.Offset+l.Keys > l.sent[at]) {
		problem("%v: the offsets from %d to %d are missing", at, next[at], record.Offset-1)
	}
	next[at] = max(next[at], record.Offset+1)
}

func (l *load) consume(group string, next positions) {
	client := newClient(kgo.ConsumerGroup(group), kgo.ConsumeTopics(l.Topics...),
		kgo.ConsumeResetOffset(kgo.NewOffset().At(l.FirstOffset)), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	for {
		fetches := client.PollFetches(context.Background())
		lock.Lock()
		fetches.EachError(func(topic string, partition int32, err error) {
			// The client retries. An error that stays leaves records unread.
			lastError = fmt.Sprintf("%s, %s-%d: %v", group, topic, partition, err)
			if _, isLoss := errors.AsType[*kgo.ErrDataLoss](err); isLoss {
				problem("%s", lastError)
			}
		})
		fetches.EachRecord(func(record *kgo.Record) { l.check(record, next) })
		lock.Unlock()
	}
}

func status(id int, loads []*load) map[string]any {
	ackedBytes := map[string]int64{}
	var unacked, unread int64
	for _, l := range loads {
		for at, sent := range l.sent {
			ackedBytes[l.Name] += (l.acked[at] - l.FirstOffset) * int64(l.RecordBytes)
			unacked += sent - l.acked[at]
			unread += sent - l.read[at]
			if l.readAgain != nil {
				unread += sent - l.readAgain[at]
			}
		}
	}
	return map[string]any{"id": id, "ackedBytes": ackedBytes, "unacked": unacked, "unread": unread,
		"problems": problems, "lastError": lastError}
}

// finish ends the writes. New groups then read all records again that retention has not deleted.
func finish(loads []*load) {
	isFinished = true
	for _, l := range loads {
		if !l.Expires {
			l.readAgain = l.start()
			go l.consume(l.Name+"-again", l.readAgain)
		}
	}
}

func main() {
	var loads []*load
	must(json.Unmarshal([]byte(os.Args[2]), &loads))
	rand.New(rand.NewSource(1)).Read(noise)
	for _, l := range loads {
		l.sent, l.acked, l.read = l.start(), l.start(), l.start()
		go l.produce()
		go l.consume(l.Name, l.read)
		go l.consume(l.Name, l.read)
	}
	var request struct {
		ID     int
		Finish bool
	}
	for requests := json.NewDecoder(os.Stdin); requests.Decode(&request) == nil; {
		lock.Lock()
		if request.Finish && !isFinished {
			finish(loads)
		}
		must(json.NewEncoder(os.Stdout).Encode(status(request.ID, loads)))
		lock.Unlock()
	}
}
