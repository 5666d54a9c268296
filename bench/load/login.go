package main

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"os"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

// login returns the client options for TLS, a client certificate and SASL, if configured.
func (o options) login() (opts []kgo.Opt, err error) {
	if o.authority != "" {
		config, err := o.tls()
		if err != nil {
			return nil, err
		}
		opts = append(opts, kgo.DialTLSConfig(config))
	}
	scrams := scram.Auth{User: o.user, Pass: o.password, IsToken: o.isToken}
	mechanisms := map[string]sasl.Mechanism{
		"PLAIN":         plain.Auth{User: o.user, Pass: o.password}.AsMechanism(),
		"SCRAM-SHA-256": scrams.AsSha256Mechanism(),
		"SCRAM-SHA-512": scrams.AsSha512Mechanism(),
		"OAUTHBEARER":   oauth.Auth{Token: o.token}.AsMechanism(),
	}
	if o.mechanism == "" {
		return opts, nil
	}
	mechanism, known := mechanisms[o.mechanism]
	if !known {
		return nil, fmt.Errorf("unknown mechanism %q", o.mechanism)
	}
	return append(opts, kgo.SASL(mechanism)), nil
}

func (o options) tls() (*tls.Config, error) {
	pem, err := os.ReadFile(o.authority)
	if err != nil {
		return nil, err
	}
	config := &tls.Config{RootCAs: x509.NewCertPool()}
	config.RootCAs.AppendCertsFromPEM(pem)
	if o.certificate == "" {
		return config, nil
	}
	own, err := tls.LoadX509KeyPair(o.certificate, o.certificate)
	config.Certificates = []tls.Certificate{own}
	return config, err
}
