package client

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/security"
	"kstate/model"
)

// ErrTLSOnly means that a server is listening at an address, but responds only over a TLS
// connection that the client can't make.
var ErrTLSOnly = errors.New("this listener uses TLS")

// APIVersionsBeforeLogin queries the API versions of the node at address without authenticating.
// SASL listeners allow one such request per connection. If the query fails over TLS, it is retried
// in plaintext, which is safe because it contains no secrets.
// Kafka: SaslServerAuthenticator.handleApiVersionsRequest.
func (c *Client) APIVersionsBeforeLogin(ctx context.Context, address string) (*kmsg.ApiVersionsResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, temporaryNodeTimeout)
	defer cancel()

	anonymous := c.channel
	anonymous.Credential = nil
	answer, err := firstAPIVersions(ctx, anonymous, address)
	if err == nil || anonymous.TLS == nil {
		return answer, err
	}

	answer, plainErr := firstAPIVersions(ctx, security.Channel{Protocol: security.Plaintext}, address)
	if plainErr == nil || errors.Is(plainErr, ErrTLSOnly) {
		return answer, plainErr
	}
	return nil, err
}

// firstAPIVersions opens a connection and sends ApiVersions as its only request. It doesn't use a
// franz-go client, which would send an ApiVersions request of its own first.
func firstAPIVersions(ctx context.Context, channel security.Channel, address string) (*kmsg.ApiVersionsResponse, error) {
	conn, err := channel.Dial(ctx, address)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	stop := context.AfterFunc(ctx, func() { conn.Close() })
	defer stop()

	q := kmsg.NewPtrApiVersionsRequest()
	q.Version = 3 // the first version whose response has the migration flag
	q.ClientSoftwareName = "kstate"
	q.ClientSoftwareVersion = "1"
	const correlationID = 0
	formatter := kmsg.NewRequestFormatter(kmsg.FormatterClientID("kstate"))
	if _, err := conn.Write(formatter.AppendRequest(nil, q, correlationID)); err != nil {
		return nil, ioError(ctx, err)
	}

	body, err := readResponseBody(ctx, conn)
	if err != nil {
		return nil, err
	}
	resp := q.ResponseKind().(*kmsg.ApiVersionsResponse)
	if err := resp.ReadFrom(body); err != nil {
		return nil, err
	}
	if resp.ErrorCode != 0 {
		return nil, &NodeError{Request: kmsg.ApiVersions, Code: model.KafkaError(resp.ErrorCode)}
	}
	return resp, nil
}

// readResponseBody reads a response from a server that may not be Kafka, and returns the bytes
// after the correlation ID.
func readResponseBody(ctx context.Context, conn io.Reader) ([]byte, error) {
	const (
		correlationIDSize = 4
		maxResponseSize   = 1 << 20
		tlsAlertPrefix    = 0x1503 // the record type "alert", and the major version
	)

	var prefix [4]byte
	if _, err := io.ReadFull(conn, prefix[:]); err != nil {
		return nil, ioError(ctx, err)
	}
	// A TLS listener rejects plaintext with an alert, which arrives in place of the length prefix.
	if binary.BigEndian.Uint16(prefix[:]) == tlsAlertPrefix {
		return nil, ErrTLSOnly
	}
	size := binary.BigEndian.Uint32(prefix[:])
	if size < correlationIDSize || size > maxResponseSize {
		return nil, fmt.Errorf("the answer claims to have %d bytes: this is not Kafka", size)
	}

	frame := make([]byte, size)
	if _, err := io.ReadFull(conn, frame); err != nil {
		return nil, ioError(ctx, err)
	}
	return frame[correlationIDSize:], nil
}

// ioError returns the cause of a failed read or write. That is ctx's error if ctx is done, because
// the connection is closed at that point.
func ioError(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return err
}
