// The driver of segmentio/kafka-go. It only reads: one partition, or as a member of a group.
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
	driver.Serve(map[string]driver.Handler{"read": read, "join": join}, describe)
}
