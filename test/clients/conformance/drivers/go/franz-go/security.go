package main

import (
	"caudal/conformance/driver"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

// newClient adds the security of the driver to the options.
func newClient(options ...kgo.Opt) (*kgo.Client, error) {
	security := driver.GivenSecurity()
	if config := security.TLS(); config != nil {
		options = append(options, kgo.DialTLSConfig(config))
	}
	user := scram.Auth{User: security.Username, Pass: security.Password}
	mechanisms := map[string]sasl.Mechanism{
		"PLAIN":         plain.Auth{User: user.User, Pass: user.Pass}.AsMechanism(),
		"SCRAM-SHA-256": user.AsSha256Mechanism(),
		"SCRAM-SHA-512": user.AsSha512Mechanism(),
		"OAUTHBEARER":   oauth.Auth{Token: security.Token}.AsMechanism(),
	}
	if mechanism, found := mechanisms[security.Mechanism]; found {
		options = append(options, kgo.SASL(mechanism))
	}
	return kgo.NewClient(options...)
}
