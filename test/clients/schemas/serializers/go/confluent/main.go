// Confluent's serializers for Go. ../../drivers.ts describes the requests and the replies.
package main

import (
	"encoding/json"
	"io"
	"os"
	"strings"

	"github.com/confluentinc/confluent-kafka-go/v2/kafka"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/serde"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/serde/avrov2"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/serde/jsonschema"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/serde/protobuf"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"
	"google.golang.org/protobuf/types/dynamicpb"
)

type request struct {
	Action, URL, Login, Topic, Type, Schema, Message, Mode string
	References                                             []schemaregistry.Reference
	Descriptors, Bytes, Header                             []byte
	Value                                                  json.RawMessage
	UsesHeader                                             bool
}

type reply struct {
	ID     int    `json:"id,omitempty"`
	Bytes  []byte `json:"bytes,omitempty"`
	Header []byte `json:"header,omitempty"`
	Value  any    `json:"value,omitempty"`
	Error  string `json:"error,omitempty"`
}

type Customer struct {
	Name string `avro:"name" json:"name"`
}

// The serializers for Avro and JSON Schema derive their schema from this type.
type Order struct {
	ID       string   `avro:"id" json:"id"`
	Count    int32    `avro:"count" json:"count"`
	Customer Customer `avro:"customer" json:"customer"`
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// orderOf returns an Order, or its incompatible version if the count is a string.
func orderOf(value json.RawMessage) (any, error) {
	if order := new(Order); json.Unmarshal(value, order) == nil {
		return order, nil
	}
	type Order struct {
		Count string `avro:"count" json:"count"`
	}
	changed := new(Order)
	return changed, json.Unmarshal(value, changed)
}

func newMessage(r request, name string) (proto.Message, error) {
	var files descriptorpb.FileDescriptorSet
	if err := proto.Unmarshal(r.Descriptors, &files); err != nil {
		return nil, err
	}
	found, err := must(protodesc.NewFiles(&files)).FindDescriptorByName(protoreflect.FullName(name))
	if err != nil {
		return nil, err
	}
	return dynamicpb.NewMessage(found.(protoreflect.MessageDescriptor)), nil
}

func write(client schemaregistry.Client, r request) (reply, error) {
	config := *serde.NewSerializerConfig()
	config.AutoRegisterSchemas = r.Mode == "register"
	config.UseLatestVersion = r.Mode == "latest"
	var writer serde.Serializer
	var base *serde.BaseSerializer
	var value any
	var err error
	switch r.Type {
	case "AVRO":
		made := must(avrov2.NewSerializer(client, serde.ValueSerde, &avrov2.SerializerConfig{SerializerConfig: config}))
		writer, base = made, &made.BaseSerializer
		value, err = orderOf(r.Value)
	case "JSON":
		made := must(jsonschema.NewSerializer(client, serde.ValueSerde, &jsonschema.SerializerConfig{SerializerConfig: config, EnableValidation: true}))
		writer, base = made, &made.BaseSerializer
		value, err = orderOf(r.Value)
	default:
		made := must(protobuf.NewSerializer(client, serde.ValueSerde, &protobuf.SerializerConfig{SerializerConfig: config}))
		writer, base = made, &made.BaseSerializer
		message := must(newMessage(r, r.Message))
		value, err = message, protojson.Unmarshal(r.Value, message)
	}
	if err != nil {
		return reply{}, err
	}
	if r.UsesHeader {
		base.SchemaIDSerializer = serde.HeaderSchemaIDSerializer
	}
	headers, bytes, err := writer.SerializeWithHeaders(r.Topic, value)
	if len(headers) == 0 {
		return reply{Bytes: bytes}, err
	}
	return reply{Bytes: bytes, Header: headers[0].Value}, err
}

func read(client schemaregistry.Client, r request) (reply, error) {
	var headers []kafka.Header
	if r.Header != nil {
		headers = []kafka.Header{{Key: "__value_schema_id", Value: r.Header}}
	}
	var reader serde.Deserializer
	switch r.Type {
	case "AVRO":
		reader = must(avrov2.NewDeserializer(client, serde.ValueSerde, avrov2.NewDeserializerConfig()))
	case "JSON":
		reader = must(jsonschema.NewDeserializer(client, serde.ValueSerde, &jsonschema.DeserializerConfig{EnableValidation: true}))
	default:
		return readProtobuf(client, r, headers)
	}
	var order Order
	err := reader.DeserializeWithHeadersInto(r.Topic, headers, r.Bytes, &order)
	return reply{Value: order}, err
}

// readProtobuf lets the record and the registry choose the message.
func readProtobuf(client schemaregistry.Client, r request, headers []kafka.Header) (reply, error) {
	reader := must(protobuf.NewDeserializer(client, serde.ValueSerde, protobuf.NewDeserializerConfig()))
	reader.MessageFactory = func(_ string, name string) (any, error) { return newMessage(r, name) }
	message, err := reader.DeserializeWithHeaders(r.Topic, headers, r.Bytes)
	if err != nil {
		return reply{}, err
	}
	text, err := protojson.Marshal(message.(proto.Message))
	return reply{Value: json.RawMessage(text)}, err
}

func answer(r request) (reply, error) {
	config := schemaregistry.NewConfig(r.URL)
	if user, password, found := strings.Cut(r.Login, ":"); found {
		config = schemaregistry.NewConfigWithBasicAuthentication(r.URL, user, password)
	}
	// An overloaded machine could reach the default of 10 seconds.
	config.RequestTimeoutMs = 300_000
	client := must(schemaregistry.NewClient(config))
	switch r.Action {
	case "write":
		return write(client, r)
	case "read":
		return read(client, r)
	}
	id, err := client.Register(r.Topic+"-value", schemaregistry.SchemaInfo{Schema: r.Schema, SchemaType: r.Type, References: r.References}, false)
	return reply{ID: id}, err
}

func main() {
	input := json.NewDecoder(os.Stdin)
	for {
		var r request
		if err := input.Decode(&r); err == io.EOF {
			return
		} else if err != nil {
			panic(err)
		}
		result, err := answer(r)
		if err != nil {
			result = reply{Error: err.Error()}
		}
		must(os.Stdout.Write(append(must(json.Marshal(result)), '\n')))
	}
}
