package security

import (
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"net"
	"strings"
	"testing"

	"kstate/internal/testkit/testcert"
)

// CheckHost must fail if a Java client that connects to the host would reject the certificate.
func TestCheckHostMatchesCertificate(t *testing.T) {
	type keyStore = []x509.Certificate
	withCommonName := func(name string) x509.Certificate {
		return x509.Certificate{Subject: pkix.Name{CommonName: name}}
	}
	withDNSNames := func(names ...string) x509.Certificate {
		return x509.Certificate{Subject: pkix.Name{CommonName: "kafka"}, DNSNames: names}
	}

	tests := []struct {
		name    string
		store   keyStore
		host    string
		wantErr string // empty if the host is accepted
	}{
		{name: "name in another case", store: keyStore{withDNSNames("a.test", "b.test")}, host: "B.test"},
		{name: "wildcard", store: keyStore{withDNSNames("*.test")}, host: "c.test"},
		{name: "common name", store: keyStore{withCommonName("a.test")}, host: "a.test"},
		{name: "IP address", store: keyStore{{IPAddresses: []net.IP{net.IPv6loopback}}}, host: "::1"},
		{name: "second certificate", store: keyStore{withDNSNames("a.test"), withDNSNames("b.test")}, host: "b.test"},
		{
			name:    "other names",
			store:   keyStore{withDNSNames("a.test", "b.test")},
			host:    "c.test",
			wantErr: "is for a.test, b.test, not for c.test",
		},
		{
			name:    "common name beside DNS names",
			store:   keyStore{withDNSNames("a.test")},
			host:    "kafka",
			wantErr: "is for a.test, not for kafka",
		},
		{
			name:    "address instead of name",
			store:   keyStore{withDNSNames("localhost")},
			host:    "127.0.0.1",
			wantErr: "is for localhost, not for 127.0.0.1",
		},
		{
			name:    "address as common name",
			store:   keyStore{withCommonName("127.0.0.1")},
			host:    "127.0.0.1",
			wantErr: "only as its common name",
		},
		{
			name:    "common name of second certificate",
			store:   keyStore{withDNSNames("a.test"), withCommonName("b.test")},
			host:    "b.test",
			wantErr: "is for a.test, not for b.test",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			listener := &Listener{TLS: &tls.Config{}, hostMustMatch: true}
			for _, leaf := range tt.store {
				listener.TLS.Certificates = append(listener.TLS.Certificates, tls.Certificate{Leaf: &leaf})
			}

			err := listener.CheckHost(tt.host)

			if tt.wantErr != "" {
				checkErrorContains(t, err, tt.wantErr)
			} else if err != nil {
				t.Errorf("CheckHost(%q) = %v, want nil", tt.host, err)
			}
		})
	}
}

// If the brokers don't verify host names on this listener, a wrong host is only worth a warning.
func TestWrongHostIsOnlyWarningWithoutEndpointIdentification(t *testing.T) {
	cert, key := testcert.NewAuthority(t).Issue(t, pkix.Name{CommonName: "kafka"}, "a.test")
	keyStore := properties{"ssl.keystore.certificate.chain": cert, "ssl.keystore.key": key}

	tests := []struct {
		name, settingPrefix string
		wantErr             bool
	}{
		{name: "disabled everywhere", settingPrefix: ""},
		{name: "disabled on this listener", settingPrefix: "listener.name.x."},
		{name: "disabled on another listener", settingPrefix: "listener.name.y.", wantErr: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			disabled := properties{tt.settingPrefix + identificationSetting: ""}
			listener, err := NewListener("X", SSL, newSettings(keyStore, disabled), nil)
			if err != nil {
				t.Fatal(err)
			}

			if err := listener.CheckHost("b.test"); (err != nil) != tt.wantErr {
				t.Errorf("CheckHost(b.test) = %v, want error: %v", err, tt.wantErr)
			}
			if got, want := listener.HostWarning("b.test"), "is for a.test"; !strings.Contains(got, want) {
				t.Errorf("HostWarning(b.test) = %q, want it to contain %q", got, want)
			}
			if got := listener.HostWarning("a.test"); got != "" {
				t.Errorf("HostWarning(a.test) = %q, want none", got)
			}
		})
	}
}
