// Starts an image with the Kafka module of Testcontainers for Go. See ../../testcontainers.test.ts for the protocol.
package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"os"

	"github.com/testcontainers/testcontainers-go"
	"github.com/testcontainers/testcontainers-go/modules/kafka"
)

func main() {
	if err := serve(context.Background(), os.Args[1]); err != nil {
		log.Fatal(err)
	}
}

func serve(ctx context.Context, image string) error {
	container, err := kafka.Run(ctx, image, kafka.WithClusterID("cluster-of-go"))
	// The module's shell is process 1 and ignores SIGTERM, so waiting would only take time.
	defer testcontainers.TerminateContainer(container, testcontainers.StopTimeout(0))
	if err != nil {
		return err
	}
	brokers, err := container.Brokers(ctx)
	if err != nil {
		return err
	}
	fmt.Println("bootstrap", brokers[0])
	_, err = io.Copy(io.Discard, os.Stdin)
	return err
}
