package wire

import (
	"crypto/x509/pkix"
	"encoding/binary"
	"net"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/security"
	"kstate/internal/testkit/testcert"
	"kstate/model"
)

// secured are settings of a listener X for which ann has a password in every
// mechanism, and of clients of it.
type secured struct{ server, client map[string]string }

func newSecured(t *testing.T) secured {
	ca := testcert.NewAuthority(t)
	cert, key := ca.Issue(t, pkix.Name{CommonName: "controller"}, "localhost")
	own, ownKey := ca.Issue(t, pkix.Name{CommonName: "ann's machine"}, "")
	trust := map[string]string{"ssl.truststore.type": "PEM", "ssl.truststore.certificates": ca.PEM, "ssl.keystore.type": "PEM"}
	s := secured{map[string]string{}, map[string]string{}}
	for k, v := range trust {
		s.server[k], s.client[k] = v, v
	}
	s.server["ssl.keystore.certificate.chain"], s.server["ssl.keystore.key"] = cert, key
	s.client["ssl.keystore.certificate.chain"], s.client["ssl.keystore.key"] = own, ownKey
	s.server["sasl.enabled.mechanisms"] = "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512"
	s.server["listener.name.x.plain.sasl.jaas.config"] = `org.apache.kafka.common.security.plain.PlainLoginModule required user_ann="secret";`
	return s
}

// listen opens listener X on a free port of the server.
func (s secured) listen(t *testing.T, ts *oldTestServer, p security.Protocol, more ...string) string {
	t.Helper()
	for i := 0; i < len(more); i += 2 {
		s.server[more[i]] = more[i+1]
	}
	l, err := security.NewListener("X", p, security.Settings{Values: s.server}, func(user string, m security.Mechanism) (security.ScramCredential, bool, error) {
		c, err := security.DeriveScram(m, "secret", []byte("salt"), security.MinScramIterations)
		return c, user == "ann", err
	})
	if err != nil {
		t.Fatal(err)
	}
	addr, err := ts.Listen("127.0.0.1:0", "X", l)
	if err != nil {
		t.Fatal(err)
	}
	return addr.String()
}

// Requests before the authentication, and what is out of turn in it, end the
// connection.
func TestNothingIsServedBeforeAuthentication(t *testing.T) {
	ts := newTestServer(t, func(o *ServerOptions) { o.MaxFrame = 2 << 20 })
	s := newSecured(t)
	addr := s.listen(t, ts, security.SASLPlaintext, "sasl.server.max.receive.size", "1000")
	connect := func() *client {
		c, err := net.Dial("tcp", addr)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { c.Close() })
		return &client{t: t, c: c}
	}
	hello := func(c *client, mechanism string, version int16) model.KafkaError {
		q := kmsg.NewPtrSASLHandshakeRequest()
		q.Mechanism = mechanism
		return model.KafkaError(ask[*kmsg.SASLHandshakeResponse](c, q, version).ErrorCode)
	}
	prove := func(c *client, message string, version int16) *kmsg.SASLAuthenticateResponse {
		q := kmsg.NewPtrSASLAuthenticateRequest()
		q.SASLAuthBytes = []byte(message)
		return ask[*kmsg.SASLAuthenticateResponse](c, q, version)
	}
	ends := func(what string, c *client) {
		t.Helper()
		if f := c.read(); f != nil {
			t.Errorf("%s: answered with %x", what, f)
		}
		take(t, ts.failures, "failure: "+what)
	}
	c := connect()
	c.send(kmsg.NewPtrMetadataRequest(), 1, 1)
	ends("Metadata first", c)
	c = connect()
	c.send(kmsg.NewPtrSASLAuthenticateRequest(), 1, 1)
	ends("SaslAuthenticate without SaslHandshake", c)
	c = connect()
	c.write(make([]byte, 1001))
	ends("a frame that is too long", c)
	c = connect()
	if a := ask[*kmsg.ApiVersionsResponse](c, kmsg.NewPtrApiVersionsRequest(), 0); a.ErrorCode != 0 || !slices.ContainsFunc(a.ApiKeys, func(k kmsg.ApiVersionsResponseApiKey) bool { return k.ApiKey == 36 }) {
		t.Errorf("ApiVersions first: %+v", a)
	}
	c.send(kmsg.NewPtrApiVersionsRequest(), 0, 2)
	ends("ApiVersions twice", c)
	c = connect()
	if e := hello(c, "GSSAPI", 1); e != errUnsupportedSaslMechanism {
		t.Errorf("GSSAPI: %v", e)
	}
	if f := c.read(); f != nil {
		t.Errorf("after an unknown mechanism: %x", f)
	}
	c = connect()
	hello(c, "PLAIN", 1)
	c.send(kmsg.NewPtrMetadataRequest(), 1, 1)
	ends("Metadata in the authentication", c)
	c = connect()
	hello(c, "PLAIN", 1)
	if a := prove(c, "\x00ann\x00wrong", 2); model.KafkaError(a.ErrorCode) != errSaslAuthenticationFailed || a.ErrorMessage == nil {
		t.Errorf("a wrong password: %+v", a)
	}
	ends("a wrong password", c)
	for v := range int16(3) {
		c = connect()
		hello(c, "PLAIN", 1)
		if a := prove(c, "\x00ann\x00secret", v); a.ErrorCode != 0 || a.SessionLifetimeMillis != 0 {
			t.Errorf("version %d: %+v", v, a)
		}
		if a := ask[*kmsg.MetadataResponse](c, kmsg.NewPtrMetadataRequest(), 1); a.ControllerID != 2 {
			t.Errorf("no metadata after version %d", v)
		}
		if a := prove(c, "\x00ann\x00secret", v); model.KafkaError(a.ErrorCode) != errIllegalSaslState {
			t.Errorf("authenticating twice: %+v", a)
		}
	}
	c = connect() // as in 0.10: no header around the messages
	hello(c, "PLAIN", 0)
	c.write([]byte("\x00ann\x00secret"))
	var empty [4]byte
	c.c.SetReadDeadline(time.Now().Add(deadline))
	if _, err := c.c.Read(empty[:]); err != nil || binary.BigEndian.Uint32(empty[:]) != 0 {
		t.Errorf("the answer to a bare message: %x, %v", empty, err)
	}
	if a := ask[*kmsg.MetadataResponse](c, kmsg.NewPtrMetadataRequest(), 1); a.ControllerID != 2 {
		t.Error("no metadata after a bare message")
	}
	c = connect()
	hello(c, "PLAIN", 0)
	c.write([]byte("\x00ann\x00wrong"))
	ends("a wrong password, bare", c)
	if n := len(ts.asked); n != 0 {
		t.Errorf("%d questions came through", n)
	}
}

func TestReauthentication(t *testing.T) {
	ts := newTestServer(t, nil)
	s := newSecured(t)
	addr := s.listen(t, ts, security.SASLPlaintext, "connections.max.reauth.ms", "60000")
	conn, err := net.Dial("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	c := &client{t: t, c: conn}
	as := func(user string) *kmsg.SASLAuthenticateResponse {
		q := kmsg.NewPtrSASLHandshakeRequest()
		q.Mechanism = "PLAIN"
		if a := ask[*kmsg.SASLHandshakeResponse](c, q, 1); a.ErrorCode != 0 {
			t.Fatalf("%+v", a)
		}
		p := kmsg.NewPtrSASLAuthenticateRequest()
		p.SASLAuthBytes = []byte("\x00" + user + "\x00secret")
		return ask[*kmsg.SASLAuthenticateResponse](c, p, 1)
	}
	for range 2 {
		if a := as("ann"); a.ErrorCode != 0 || a.SessionLifetimeMillis != 60000 {
			t.Fatalf("%+v", a)
		}
	}
	i := authState{user: "ann", expires: time.Now().Add(-time.Second)}
	if i.checkExpiry() == nil {
		t.Error("a session that is over goes on")
	}
	if a := as("bob"); model.KafkaError(a.ErrorCode) != errSaslAuthenticationFailed {
		t.Errorf("as somebody else: %+v", a)
	}
	if f := c.read(); f != nil {
		t.Errorf("after that: %x", f)
	}
}
