package driver

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"os"
)

// Security is the optional second argument of a driver. See ../../README.md.
type Security struct {
	AuthorityFile, CertificateFile, KeyFile string
	Mechanism, Username, Password, Token    string
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// GivenSecurity reads the arguments of the process.
func GivenSecurity() (security Security) {
	if len(os.Args) > 2 {
		must(0, json.Unmarshal([]byte(os.Args[2]), &security))
	}
	return security
}

// TLS returns nil for connections without TLS.
func (s Security) TLS() *tls.Config {
	if s.AuthorityFile == "" {
		return nil
	}
	config := &tls.Config{RootCAs: x509.NewCertPool()}
	config.RootCAs.AppendCertsFromPEM(must(os.ReadFile(s.AuthorityFile)))
	if s.KeyFile != "" {
		config.Certificates = []tls.Certificate{must(tls.LoadX509KeyPair(s.CertificateFile, s.KeyFile))}
	}
	return config
}
