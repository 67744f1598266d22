// The driver of segmentio/kafka-go. It reads one partition, or as a member of a group. It writes only with the class Conn.
package main

import (
	"context"
	"errors"
	"io"
	"os"
	"strings"
	"time"

	"caudal/conformance/driver"
	"github.com/segmentio/kafka-go"
)

func readerConfig() kafka.ReaderConfig {
	return kafka.ReaderConfig{Brokers: strings.Split(os.Args[1], ","), MaxWait: 2 * time.Second}
}

func recordOf(message kafka.Message) driver.Record {
	timestamp := message.Time.UnixMilli()
	headers := []driver.Header{}
	for _, header := range message.Headers {
		headers = append(headers, driver.Header{Name: header.Key, Value: header.Value})
	}
	return driver.Record{
		Topic: message.Topic, Partition: int32(message.Partition), Offset: message.Offset,
		Timestamp: &timestamp, Key: message.Key, Value: message.Value, Headers: headers,
	}
}

func read(command *driver.Command) (driver.Result, error) {
	config := readerConfig()
	config.Topic = command.Topic
	config.Partition = int(command.Partition)
	reader := kafka.NewReader(config)
	defer reader.Close()
	if err := reader.SetOffset(command.Offset); err != nil {
		return nil, err
	}
	limited, cancel := context.WithTimeout(context.Background(), time.Duration(command.TimeoutMs)*time.Millisecond)
	defer cancel()
	records := []driver.Record{}
	for len(records) < command.Count {
		message, err := reader.ReadMessage(limited)
		if errors.Is(err, context.DeadlineExceeded) {
			break
		}
		if err != nil {
			return nil, err
		}
		records = append(records, recordOf(message))
	}
	return driver.Result{"records": records}, nil
}

// produce writes one compressed batch. All commands share one connection, to the partition of the first one.
func produce() driver.Handler {
	var connection *kafka.Conn
	return func(command *driver.Command) (driver.Result, error) {
		if connection == nil {
			address, partition := readerConfig().Brokers[0], int(command.Records[0].Partition)
			opened, err := kafka.DialLeader(context.Background(), "tcp", address, command.Topic, partition)
			if err != nil {
				return nil, err
			}
			connection = opened
		}
		var codec kafka.Compression
		if err := codec.UnmarshalText([]byte(command.Codec)); err != nil {
			return nil, err
		}
		var messages []kafka.Message
		for _, record := range command.Records {
			messages = append(messages, kafka.Message{Value: record.Value, Time: time.UnixMilli(*record.Timestamp)})
		}
		_, _, first, _, err := connection.WriteCompressedMessagesAt(codec.Codec(), messages...)
		offsets := make([]int64, len(messages))
		for at := range offsets {
			offsets[at] = first + int64(at)
		}
		return driver.Result{"offsets": offsets}, err
	}
}

// join starts a member that lives as long as the driver. The client reports no assignments.
func join(command *driver.Command) (driver.Result, error) {
	config := readerConfig()
	config.GroupID = command.GroupID
	config.GroupTopics = command.Topics
	config.CommitInterval = time.Second
	reader := kafka.NewReader(config)
	go func() {
		for {
			message, err := reader.ReadMessage(context.Background())
			if errors.Is(err, io.EOF) {
				return
			} else if err != nil {
				driver.TellFailure(command.Member, err)
			} else {
				driver.TellRecords(command.Member, []driver.Record{recordOf(message)})
			}
		}
	}()
	return nil, nil
}

func describe(err error) (string, int, bool) {
	var known kafka.Error
	ok := errors.As(err, &known)
	return known.Title(), int(known), ok
}

func main() {
	driver.Serve(map[string]driver.Handler{"read": read, "join": join, "produce": produce()}, describe)
}
