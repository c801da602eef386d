package wire

import (
	"io"
	"net"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/security"
	"kstate/model"
)

// These tests go through the SASL exchange one request at a time, to check that the server accepts
// it only in the right order. The rig is in server_helpers_test.go. The number that follows a
// request is its version.

// Messages of the PLAIN mechanism. The only user is ann.
const (
	correctLogin     = "\x00ann\x00secret"
	wrongPassword    = "\x00ann\x00wrong"
	anotherUserLogin = "\x00bob\x00secret"
)

// startSASLServer starts a server with a SASL_PLAINTEXT listener, and returns that listener's
// address. No request may reach the controller.
func startSASLServer(t *testing.T, settings properties) (*testServer, net.Addr) {
	t.Helper()
	server := startServer(t, func(o *ServerOptions) { o.MaxFrame = 2 << 20 })
	t.Cleanup(func() { checkEqual(t, "requests to the controller", len(server.controllerRequests), 0) })
	return server, newSecuritySetup(t).listen(t, server, security.SASLPlaintext, settings)
}

// smallSASLFrames limits the frames of a client that hasn't authenticated yet.
var smallSASLFrames = properties{"sasl.server.max.receive.size": "1000"}

// saslHandshake selects a mechanism and returns the response's error code.
func (c *testClient) saslHandshake(mechanism string, version int16) int16 {
	c.t.Helper()
	request := kmsg.NewPtrSASLHandshakeRequest()
	request.Mechanism = mechanism
	return roundTrip[*kmsg.SASLHandshakeResponse](c, request, version).ErrorCode
}

func (c *testClient) saslAuthenticate(message string, version int16) *kmsg.SASLAuthenticateResponse {
	c.t.Helper()
	request := kmsg.NewPtrSASLAuthenticateRequest()
	request.SASLAuthBytes = []byte(message)
	return roundTrip[*kmsg.SASLAuthenticateResponse](c, request, version)
}

// checkAuthenticated checks that the server now responds to ordinary requests.
func (c *testClient) checkAuthenticated() {
	c.t.Helper()
	metadata := roundTrip[*kmsg.MetadataResponse](c, kmsg.NewPtrMetadataRequest(), 1)
	checkEqual(c.t, "controller in Metadata", metadata.ControllerID, 2)
}

func TestInvalidSASLExchangeClosesConnection(t *testing.T) {
	server, addr := startSASLServer(t, smallSASLFrames)

	exchanges := map[string]func(*testing.T, *testClient){
		"Metadata before handshake": func(t *testing.T, client *testClient) {
			client.send(kmsg.NewPtrMetadataRequest(), 1)
		},
		"SaslAuthenticate before handshake": func(t *testing.T, client *testClient) {
			client.send(kmsg.NewPtrSASLAuthenticateRequest(), 1)
		},
		"frame above the limit": func(t *testing.T, client *testClient) {
			client.writeFrame(make([]byte, 1001))
		},
		"ApiVersions twice": func(t *testing.T, client *testClient) {
			response := roundTrip[*kmsg.ApiVersionsResponse](client, kmsg.NewPtrApiVersionsRequest(), 0)
			checkCode(t, "first ApiVersions", response.ErrorCode, model.ErrNone)
			listed := slices.ContainsFunc(response.ApiKeys, func(api kmsg.ApiVersionsResponseApiKey) bool {
				return api.ApiKey == kmsg.SASLAuthenticate.Int16()
			})
			checkEqual(t, "SaslAuthenticate is listed", listed, true)

			client.send(kmsg.NewPtrApiVersionsRequest(), 0)
		},
		"Metadata after handshake": func(t *testing.T, client *testClient) {
			client.saslHandshake("PLAIN", 1)
			client.send(kmsg.NewPtrMetadataRequest(), 1)
		},
		"wrong password": func(t *testing.T, client *testClient) {
			client.saslHandshake("PLAIN", 1)
			response := client.saslAuthenticate(wrongPassword, 2)
			checkCode(t, "SaslAuthenticate", response.ErrorCode, errSaslAuthenticationFailed)
			if response.ErrorMessage == nil {
				t.Error("got no error message, want one")
			}
		},
		"wrong password in a raw token": func(t *testing.T, client *testClient) {
			client.saslHandshake("PLAIN", 0)
			client.writeFrame([]byte(wrongPassword))
		},
	}
	for name, exchange := range exchanges {
		t.Run(name, func(t *testing.T) {
			client := connectTo(t, addr)
			exchange(t, client)

			client.expectClosed()
			server.nextFailure(t)
		})
	}
}

func TestUnsupportedSASLMechanismClosesConnection(t *testing.T) {
	_, addr := startSASLServer(t, smallSASLFrames)
	client := connectTo(t, addr)

	checkCode(t, "SaslHandshake", client.saslHandshake("GSSAPI", 1), errUnsupportedSaslMechanism)
	client.expectClosed()
}

func TestSASLAuthenticateSucceedsOnce(t *testing.T) {
	_, addr := startSASLServer(t, smallSASLFrames)

	forEachVersion(t, 2, func(t *testing.T, version int16) {
		client := connectTo(t, addr)
		client.saslHandshake("PLAIN", 1)

		first := client.saslAuthenticate(correctLogin, version)
		checkCode(t, "first SaslAuthenticate", first.ErrorCode, model.ErrNone)
		checkEqual(t, "SessionLifetimeMillis", first.SessionLifetimeMillis, 0)
		client.checkAuthenticated()

		second := client.saslAuthenticate(correctLogin, version)
		checkCode(t, "second SaslAuthenticate", second.ErrorCode, errIllegalSaslState)
	})
}

// After version 0 of the handshake, as in Kafka 0.10, SASL messages have no request header.
func TestSASLHandshakeVersion0UsesRawTokens(t *testing.T) {
	_, addr := startSASLServer(t, smallSASLFrames)
	client := connectTo(t, addr)

	client.saslHandshake("PLAIN", 0)
	client.writeFrame([]byte(correctLogin))

	// The server confirms with an empty frame.
	var length [lengthSize]byte
	client.conn.SetReadDeadline(time.Now().Add(waitLimit))
	if _, err := io.ReadFull(client.conn, length[:]); err != nil {
		t.Fatal(err)
	}
	checkEqual(t, "length of the response", length, [lengthSize]byte{0, 0, 0, 0})
	client.checkAuthenticated()
}

func TestReauthentication(t *testing.T) {
	_, addr := startSASLServer(t, properties{"connections.max.reauth.ms": "60000"})
	client := connectTo(t, addr)

	// The same user can log in repeatedly.
	for range 2 {
		checkCode(t, "SaslHandshake", client.saslHandshake("PLAIN", 1), model.ErrNone)
		response := client.saslAuthenticate(correctLogin, 1)
		checkCode(t, "login as ann", response.ErrorCode, model.ErrNone)
		checkEqual(t, "SessionLifetimeMillis", response.SessionLifetimeMillis, 60000)
	}

	// A failed login ends the connection.
	checkCode(t, "SaslHandshake", client.saslHandshake("PLAIN", 1), model.ErrNone)
	checkCode(t, "login as bob", client.saslAuthenticate(anotherUserLogin, 1).ErrorCode, errSaslAuthenticationFailed)
	client.expectClosed()
}

func TestExpiredSessionIsRejected(t *testing.T) {
	session := authState{user: "ann", expires: time.Now().Add(-time.Second)}
	if err := session.checkExpiry(); err == nil {
		t.Error("checkExpiry() = nil, want an error")
	}
}
