package main

import (
	"caudal/conformance/driver"

	"github.com/IBM/sarama"
	"github.com/xdg-go/scram"
)

// secure adds the security of the driver to a configuration.
func secure(config *sarama.Config) {
	security := driver.GivenSecurity()
	config.Net.TLS.Config = security.TLS()
	config.Net.TLS.Enable = config.Net.TLS.Config != nil
	sasl := &config.Net.SASL
	sasl.Enable = security.Mechanism != ""
	sasl.Mechanism = sarama.SASLMechanism(security.Mechanism)
	sasl.User, sasl.Password = security.Username, security.Password
	sasl.TokenProvider = token(security.Token)
	hashes := map[string]scram.HashGeneratorFcn{"SCRAM-SHA-256": scram.SHA256, "SCRAM-SHA-512": scram.SHA512}
	sasl.SCRAMClientGeneratorFunc = func() sarama.SCRAMClient { return &login{hash: hashes[security.Mechanism]} }
}

type token string

func (t token) Token() (*sarama.AccessToken, error) {
	return &sarama.AccessToken{Token: string(t)}, nil
}

// login gives sarama the SCRAM of the package that its documentation recommends.
type login struct {
	*scram.ClientConversation
	hash scram.HashGeneratorFcn
}

func (l *login) Begin(user, password, actsAs string) error {
	client, err := l.hash.NewClient(user, password, actsAs)
	if err == nil {
		l.ClientConversation = client.NewConversation()
	}
	return err
}
