package security

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

// This file is the client side of Kafka's SASL login, which Channel.Dial performs before the
// connection carries any other request.

// A saslSession holds the client side of a SASL session and the first message to send.
type saslSession struct {
	mechanism    Mechanism
	session      sasl.Session
	firstMessage []byte
}

// beginSASL prepares to authenticate to the broker on host. For GSSAPI, this may contact the KDC.
func (c *Credential) beginSASL(ctx context.Context, host string) (login saslSession, err error) {
	start := plain.Auth{User: c.User, Pass: c.Password}.AsMechanism().Authenticate
	switch c.Mechanism {
	case GSSAPI:
		start = c.beginGSSAPI
	case ScramSHA256:
		start = scram.Auth{User: c.User, Pass: c.Password}.AsSha256Mechanism().Authenticate
	case ScramSHA512:
		start = scram.Auth{User: c.User, Pass: c.Password}.AsSha512Mechanism().Authenticate
	}

	login.mechanism = c.Mechanism
	login.session, login.firstMessage, err = start(ctx, host)
	return login, err
}

// authenticate logs in to a broker. A SaslHandshake request selects the mechanism, and
// SaslAuthenticate requests then carry the mechanism's messages. It uses versions 1 and 0 of these,
// which brokers support since Kafka 1.0. Kafka: SaslClientAuthenticator.
func authenticate(conn net.Conn, login saslSession) error {
	const noError = 0
	const handshakeID = 0 // the first correlation ID

	handshake := kmsg.NewPtrSASLHandshakeRequest()
	handshake.Version = 1
	handshake.Mechanism = string(login.mechanism)
	handshakeResponse := handshake.ResponseKind().(*kmsg.SASLHandshakeResponse)
	if err := roundTrip(conn, handshake, handshakeResponse, handshakeID); err != nil {
		return err
	}
	if handshakeResponse.ErrorCode != noError {
		supported := handshakeResponse.SupportedMechanisms
		if len(supported) == 0 {
			return errors.New("this listener does not use SASL")
		}
		return fmt.Errorf("the broker refuses the mechanism; it accepts %s", strings.Join(supported, ", "))
	}

	// A session that is done may still have a last message, which the broker must accept.
	var err error
	message := login.firstMessage
	for correlationID, done := int32(handshakeID+1), false; ; correlationID++ {
		if message == nil && done {
			return nil
		}

		request := kmsg.NewPtrSASLAuthenticateRequest()
		request.SASLAuthBytes = message
		response := request.ResponseKind().(*kmsg.SASLAuthenticateResponse)
		if err := roundTrip(conn, request, response, correlationID); err != nil {
			return err
		}
		if response.ErrorCode != noError {
			reason := fmt.Sprintf("error %d", response.ErrorCode)
			if response.ErrorMessage != nil {
				reason = *response.ErrorMessage
			}
			return fmt.Errorf("the broker refuses it: %s", reason)
		}
		if done {
			return nil
		}

		if done, message, err = login.session.Challenge(response.SASLAuthBytes); err != nil {
			return err
		}
	}
}

// maxHandshakeBytes is the size of the longest response that is read before authentication.
// Kafka: BrokerSecurityConfigs.SASL_SERVER_MAX_RECEIVE_SIZE.
const maxHandshakeBytes = 512 << 10

// roundTrip writes a request and reads its response. It reads nothing beyond the response, because
// the connection is handed on afterwards.
func roundTrip(conn net.Conn, request kmsg.Request, response kmsg.Response, correlationID int32) error {
	formatter := kmsg.NewRequestFormatter(kmsg.FormatterClientID("kstate"))
	if _, err := conn.Write(formatter.AppendRequest(nil, request, correlationID)); err != nil {
		return err
	}

	// A response starts with its size and its correlation ID. The size includes the ID.
	const sizeBytes, idBytes = 4, 4
	var header [sizeBytes + idBytes]byte
	if _, err := io.ReadFull(conn, header[:]); err != nil {
		if errors.Is(err, io.EOF) {
			return errors.New("the broker closed the connection: is this listener one with SASL?")
		}
		return err
	}
	size := int32(binary.BigEndian.Uint32(header[:sizeBytes]))
	if size < idBytes || size > maxHandshakeBytes {
		return fmt.Errorf("the answer claims to have %d bytes: this listener does not use SASL, or it uses TLS", size)
	}
	if id := int32(binary.BigEndian.Uint32(header[sizeBytes:])); id != correlationID {
		return fmt.Errorf("the broker answered request %d instead of %d", id, correlationID)
	}

	body := make([]byte, size-idBytes)
	if _, err := io.ReadFull(conn, body); err != nil {
		return err
	}
	response.SetVersion(request.GetVersion())
	return response.ReadFrom(body)
}
