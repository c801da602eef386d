package security

import (
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"net"
	"strings"
	"testing"

	"kstate/internal/testkit/testcert"
)

func TestTheCertificateMustNameTheListenersHost(t *testing.T) {
	common := func(name string) x509.Certificate { return x509.Certificate{Subject: pkix.Name{CommonName: name}} }
	named := func(names ...string) x509.Certificate {
		return x509.Certificate{Subject: pkix.Name{CommonName: "kafka"}, DNSNames: names}
	}
	type store = []x509.Certificate
	for _, c := range []struct {
		store store
		host  string
		want  string
	}{
		{store{named("a.test", "b.test")}, "B.test", "<nil>"},
		{store{named("*.test")}, "c.test", "<nil>"},
		{store{common("a.test")}, "a.test", "<nil>"},
		{store{{IPAddresses: []net.IP{net.IPv6loopback}}}, "::1", "<nil>"},
		{store{named("a.test"), named("b.test")}, "b.test", "<nil>"},
		{store{named("a.test", "b.test")}, "c.test", "is for a.test, b.test, not for c.test"},
		{store{named("a.test")}, "kafka", "is for a.test, not for kafka"},
		{store{named("localhost")}, "127.0.0.1", "is for localhost, not for 127.0.0.1"},
		{store{common("127.0.0.1")}, "127.0.0.1", "only as its common name"},
		{store{named("a.test"), common("b.test")}, "b.test", "is for a.test, not for b.test"},
	} {
		l := &Listener{TLS: &tls.Config{}, hostMustMatch: true}
		for _, leaf := range c.store {
			l.TLS.Certificates = append(l.TLS.Certificates, tls.Certificate{Leaf: &leaf})
		}
		if err := l.CheckHost(c.host); !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%s: %v, want %s", c.host, err, c.want)
		}
	}
}

func TestAnotherHostIsOnlyAWarningIfTheBrokersCheckNoNames(t *testing.T) {
	cert, key := testcert.NewAuthority(t).Issue(t, pkix.Name{CommonName: "kafka"}, "a.test")
	for setting, refuses := range map[string]bool{
		identificationSetting:                      false,
		"listener.name.x." + identificationSetting: false,
		"listener.name.y." + identificationSetting: true,
	} {
		l, err := NewListener("X", SSL, given(listenerSettings{"ssl.keystore.certificate.chain": cert, "ssl.keystore.key": key, setting: ""}), nil)
		if err != nil {
			t.Fatal(err)
		}
		if err := l.CheckHost("b.test"); (err != nil) != refuses {
			t.Errorf("with an empty %s: %v", setting, err)
		}
		if other, own := l.HostWarning("b.test"), l.HostWarning("a.test"); !strings.Contains(other, "is for a.test") || own != "" {
			t.Errorf("warnings %q and %q", other, own)
		}
	}
}
