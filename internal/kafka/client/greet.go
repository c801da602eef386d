package client

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/security"
	"kstate/model"
)

// ErrTLSOnly says that a server runs at an address, but answers only over a TLS connection that the client
// cannot make.
var ErrTLSOnly = errors.New("this listener uses TLS")

// APIVersionsBeforeLogin queries the API versions of the node at address without authenticating.
// SASL listeners allow one such request per connection. If the query fails over TLS, it is retried
// in plaintext, which is safe because it contains no secrets.
// Kafka: SaslServerAuthenticator.handleApiVersionsRequest.
func (c *Client) APIVersionsBeforeLogin(ctx context.Context, address string) (*kmsg.ApiVersionsResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, nodeTimeout)
	defer cancel()
	anonymous := c.how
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

// firstAPIVersions makes ApiVersions the only request of a connection. A client of franz-go would send its
// own first.
func firstAPIVersions(ctx context.Context, how security.Channel, address string) (*kmsg.ApiVersionsResponse, error) {
	const (
		version   = 3 // the first with the migration flag
		maxAnswer = 1 << 20
		tlsAlert  = 0x1503 // the record type and the major version
	)
	conn, err := how.Dial(ctx, address)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	stop := context.AfterFunc(ctx, func() { conn.Close() })
	defer stop()

	q := kmsg.NewPtrApiVersionsRequest()
	q.Version, q.ClientSoftwareName, q.ClientSoftwareVersion = version, "kstate", "1"
	if _, err := conn.Write(kmsg.NewRequestFormatter(kmsg.FormatterClientID("kstate")).AppendRequest(nil, q, 0)); err != nil {
		return nil, cmp.Or(ctx.Err(), err)
	}
	var head [4]byte
	if _, err := io.ReadFull(conn, head[:]); err != nil {
		return nil, cmp.Or(ctx.Err(), err)
	}
	size := binary.BigEndian.Uint32(head[:])
	if size>>16 == tlsAlert {
		return nil, ErrTLSOnly
	}
	const correlationID = 4
	if size < correlationID || size > maxAnswer {
		return nil, fmt.Errorf("the answer claims to have %d bytes: this is not Kafka", size)
	}
	body := make([]byte, size)
	if _, err := io.ReadFull(conn, body); err != nil {
		return nil, cmp.Or(ctx.Err(), err)
	}
	answer := q.ResponseKind().(*kmsg.ApiVersionsResponse)
	if err := answer.ReadFrom(body[correlationID:]); err != nil {
		return nil, err
	}
	if answer.ErrorCode != 0 {
		return nil, &NodeError{kmsg.ApiVersions, model.KafkaError(answer.ErrorCode)}
	}
	return answer, nil
}
