package wire

import (
	"encoding/binary"
	"errors"
	"fmt"
	"strings"
	"unicode"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/security"
)

// This file decodes the requests that a Server receives, and encodes its responses. The layout of
// the frames is described in frame.go.

// A call is a client request together with the context that its handler needs.
type call struct {
	conn          *serverConn
	request       kmsg.Request
	correlationID int32
	clientID      string

	user    string          // the client's user name
	rules   *security.Rules // nil allows everything
	cluster Cluster         // as it was when the request arrived
}

// parse decodes a request frame and looks up its api. If the server doesn't support the request or
// its version, parse returns unsupportedAPI and leaves the body undecoded.
func (sc *serverConn) parse(frame []byte) (*call, api, error) {
	key := requestKey(frame)
	version := int16(binary.BigEndian.Uint16(frame[keySize:]))
	correlationID := int32(binary.BigEndian.Uint32(frame[keySize+versionSize:]))
	rest := frame[minRequestFrame:]

	c := &call{conn: sc, request: kmsg.RequestForKey(key), correlationID: correlationID, user: sc.auth.user}
	if sc.server.opt.Rules != nil {
		c.rules = sc.server.opt.Rules()
	}
	if c.request == nil {
		return nil, unsupportedAPI, fmt.Errorf("request with key %d, which Kafka does not have", key)
	}
	c.request.SetVersion(version)
	a, found := sc.server.findAPI(key)

	var err error
	hasClientID := key != controlledShutdownKey || version != 0
	if hasClientID {
		rest, err = c.readClientID(rest)
		if err != nil {
			return nil, unsupportedAPI, fmt.Errorf("%s version %d: %w", kmsg.NameForKey(key), version, err)
		}
	}
	if !found || version < a.minVersion || version > a.maxVersion {
		return c, unsupportedAPI, nil
	}

	if c.request.IsFlexible() {
		rest, err = skipTags(rest)
		if err != nil {
			return nil, unsupportedAPI, fmt.Errorf("%s version %d: %w", kmsg.NameForKey(key), version, err)
		}
	}
	if err := c.request.ReadFrom(rest); err != nil {
		return nil, unsupportedAPI, fmt.Errorf("%s version %d (%d bytes) cannot be decoded: %w",
			kmsg.NameForKey(key), version, len(frame), err)
	}
	return c, a, nil
}

// readClientID sets c.clientID from the start of b and returns the remaining bytes. Even in
// flexible versions, the ID has a two-byte length, which is -1 for null.
func (c *call) readClientID(b []byte) ([]byte, error) {
	if len(b) < stringLengthSize {
		return nil, errors.New("the header ends before the client id")
	}
	length := int(int16(binary.BigEndian.Uint16(b)))
	b = b[stringLengthSize:]

	if length > len(b) {
		return nil, fmt.Errorf("the client id claims to have %d bytes, more than the %d left", length, len(b))
	}
	if length > 0 {
		c.clientID = string(b[:length])
		b = b[length:]
	}
	return b, nil
}

// maxShownClientID is how many characters of a client ID are displayed.
const maxShownClientID = 64

// describeClient describes the client by its ID and address, as in "admin-1@10.0.0.7:51234". Because the
// client chooses the ID, unprintable characters are replaced and a long ID is truncated.
func (c *call) describeClient() string {
	if c.clientID == "" {
		return c.conn.peer()
	}

	id := strings.ToValidUTF8(c.clientID, "?")
	id = strings.Map(func(r rune) rune {
		if !unicode.IsGraphic(r) {
			return '?'
		}
		return r
	}, id)
	if runes := []rune(id); len(runes) > maxShownClientID {
		id = string(runes[:maxShownClientID]) + "..."
	}
	return id + "@" + c.conn.peer()
}

// errLongString is the reason why kmsg encodes a message as nil. A client can provoke it, because
// kmsg decodes strings that are too long for it to encode.
var errLongString = errors.New("a string is too long for Kafka's protocol")

// encodeResponse returns r's complete frame, including the length prefix.
func encodeResponse(r kmsg.Response, correlationID int32) ([]byte, error) {
	frame := make([]byte, lengthSize, 256) // the length is filled in last
	frame = binary.BigEndian.AppendUint32(frame, uint32(correlationID))

	// A flexible header ends with a count of tagged fields. ApiVersions is the exception, because
	// every client must be able to read it.
	if r.IsFlexible() && r.Key() != apiVersionsKey {
		frame = append(frame, 0)
	}

	frame = r.AppendTo(frame)
	if frame == nil {
		return nil, fmt.Errorf("answer %s: %w", kmsg.NameForKey(r.Key()), errLongString)
	}
	binary.BigEndian.PutUint32(frame, uint32(len(frame)-lengthSize))
	return frame, nil
}
