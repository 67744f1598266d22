// The driver of Shopify's sarama. ../README.md describes the commands.
package main

import (
	"encoding/json"
	"fmt"
	"io"
	"log"
	"os"
	"strconv"
	"strings"
	"sync"

	"github.com/Shopify/sarama"
)

var options = map[string]string{}

func main() {
	for _, argument := range os.Args[2:] {
		name, value, _ := strings.Cut(argument, "=")
		options[name] = value
	}
	sarama.Logger = log.New(os.Stderr, "", log.Lmicroseconds)
	commands := map[string]func(*sarama.Config){
		"produce": produce, "consume": consume, "member": member, "commit": commit, "offset": offset,
	}
	commands[os.Args[1]](configuration())
}

func configuration() *sarama.Config {
	config := sarama.NewConfig()
	if version := options["version"]; version != "" {
		config.Version = must(sarama.ParseKafkaVersion(version))
	}
	if id := options["client"]; id != "" {
		config.ClientID = id
	}
	config.Net.SASL.Enable = options["user"] != ""
	config.Net.SASL.User = options["user"]
	config.Net.SASL.Password = options["password"]
	return config
}

func connect(config *sarama.Config) sarama.Client {
	return must(sarama.NewClient(strings.Split(options["bootstrap"], ","), config))
}

func number(name string, otherwise int) int {
	if options[name] == "" {
		return otherwise
	}
	return must(strconv.Atoi(options[name]))
}

// endOfInput returns a channel that is closed when stdin ends.
func endOfInput() <-chan struct{} {
	ended := make(chan struct{})
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin)
		close(ended)
	}()
	return ended
}

type fields = map[string]any

var printing sync.Mutex

func printLine(line fields) {
	printing.Lock()
	defer printing.Unlock()
	check(json.NewEncoder(os.Stdout).Encode(line))
}

func check(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, "failed:", err)
		os.Exit(1)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}
