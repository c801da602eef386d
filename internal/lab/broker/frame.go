package broker

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Kafka's messages travel in frames that start with a 32-bit length. This file handles the frames
// and headers, and leaves the bodies to kmsg. The layouts are:
//
//	request:  length, API key, API version, correlation ID, client ID, [tagged fields], body
//	response: length, correlation ID, [tagged fields], body
//
// Only the flexible versions of an API have tagged fields.

const (
	lengthBytes      = 4
	correlationBytes = 4
	noTaggedFields   = 0 // the encoding of an empty list of tagged fields
)

// A header is a decoded Kafka request header.
type header struct {
	key, version int16
	correlation  int32
	clientID     string
}

// errUnsupportedVersion means that the broker doesn't support a request's version.
var errUnsupportedVersion = errors.New("request is not served in that version")

// readFrame reads one frame of at most limit bytes, and returns it without its length prefix.
func readFrame(r io.Reader, limit int) ([]byte, error) {
	var prefix [lengthBytes]byte
	if _, err := io.ReadFull(r, prefix[:]); err != nil {
		return nil, err
	}
	size := int32(binary.BigEndian.Uint32(prefix[:]))
	if size < 0 || int(size) > limit {
		return nil, fmt.Errorf("frame claims %d bytes, the limit is %d", size, limit)
	}

	const maxPreallocated = 1 << 20
	if size <= maxPreallocated {
		frame := make([]byte, size)
		if _, err := io.ReadFull(r, frame); err != nil {
			return nil, unexpectedEOF(err)
		}
		return frame, nil
	}

	// The length may be false, so allocate the rest only as the bytes arrive.
	var buf bytes.Buffer
	buf.Grow(maxPreallocated)
	if _, err := io.CopyN(&buf, r, int64(size)); err != nil {
		return nil, unexpectedEOF(err)
	}
	return buf.Bytes(), nil
}

// unexpectedEOF converts io.EOF to io.ErrUnexpectedEOF, for a read in the middle of a frame.
func unexpectedEOF(err error) error {
	if errors.Is(err, io.EOF) {
		return io.ErrUnexpectedEOF
	}
	return err
}

// parseHeader splits a request frame, without its length prefix, into the header and the body.
func parseHeader(frame []byte) (h header, body []byte, err error) {
	const (
		fixedBytes        = 8 // the API key, the API version and the correlation ID
		stringLengthBytes = 2
		nullStringLength  = -1
	)

	if len(frame) < fixedBytes {
		return h, nil, fmt.Errorf("request of %d bytes has no complete header", len(frame))
	}
	h.key = int16(binary.BigEndian.Uint16(frame))
	h.version = int16(binary.BigEndian.Uint16(frame[2:]))
	h.correlation = int32(binary.BigEndian.Uint32(frame[4:]))
	rest := frame[fixedBytes:]
	if !hasClientID(h.key, h.version) {
		return h, rest, nil
	}

	if len(rest) < stringLengthBytes {
		return h, nil, errors.New("request header ends before the client id")
	}
	idLength := int(int16(binary.BigEndian.Uint16(rest)))
	rest = rest[stringLengthBytes:]
	if idLength > len(rest) || idLength < nullStringLength {
		return h, nil, fmt.Errorf("request header claims a client id of %d bytes, %d are left", idLength, len(rest))
	}
	if idLength > 0 {
		h.clientID = string(rest[:idLength])
		rest = rest[idLength:]
	}

	if !isFlexible(h.key, h.version) {
		return h, rest, nil
	}
	body, err = skipTags(rest)
	return h, body, err
}

// hasClientID reports whether a request's header has a client ID. Only ControlledShutdown version 0
// lacks one.
func hasClientID(key, version int16) bool {
	return key != keyControlledShutdown || version != 0
}

func isFlexible(key, version int16) bool {
	req := kmsg.RequestForKey(key)
	if req == nil {
		return false
	}
	req.SetVersion(version)
	return req.IsFlexible()
}

var errMalformedTags = errors.New("tagged fields of the request header are malformed")

// skipTags returns what follows the tagged fields at the start of b. These are encoded as a count,
// followed by a tag, a size and that many bytes for each field.
func skipTags(b []byte) ([]byte, error) {
	count, n := binary.Uvarint(b)
	if n <= 0 {
		return nil, errMalformedTags
	}
	b = b[n:]

	for range count {
		_, tagBytes := binary.Uvarint(b)
		if tagBytes <= 0 {
			return nil, errMalformedTags
		}
		b = b[tagBytes:]

		size, sizeBytes := binary.Uvarint(b)
		if sizeBytes <= 0 || size > uint64(len(b)-sizeBytes) {
			return nil, errMalformedTags
		}
		b = b[sizeBytes+int(size):]
	}
	return b, nil
}

// parseBody decodes the body of a request.
func parseBody(h header, body []byte) (kmsg.Request, error) {
	req := kmsg.RequestForKey(h.key)
	if req == nil {
		return nil, fmt.Errorf("request key %d: %w", h.key, errUnsupportedVersion)
	}
	req.SetVersion(h.version)

	if hasSwappedFields(req) {
		body = toKmsgOrder(body)
	}
	if err := req.ReadFrom(body); err != nil {
		return nil, fmt.Errorf("%s version %d: %w", kmsg.NameForKey(h.key), h.version, err)
	}
	return req, nil
}

// appendRequest appends the frame of a request to dst.
func appendRequest(dst []byte, req kmsg.Request, correlation int32, clientID string) []byte {
	start := len(dst)
	dst = binary.BigEndian.AppendUint32(dst, 0) // see setLength
	dst = binary.BigEndian.AppendUint16(dst, uint16(req.Key()))
	dst = binary.BigEndian.AppendUint16(dst, uint16(req.GetVersion()))
	dst = binary.BigEndian.AppendUint32(dst, uint32(correlation))
	if hasClientID(req.Key(), req.GetVersion()) {
		dst = binary.BigEndian.AppendUint16(dst, uint16(len(clientID)))
		dst = append(dst, clientID...)
	}
	if req.IsFlexible() {
		dst = append(dst, noTaggedFields)
	}

	body := req.AppendTo(nil)
	if hasSwappedFields(req) {
		body = toKafkaOrder(body)
	}
	dst = append(dst, body...)
	setLength(dst[start:])
	return dst
}

// appendResponse appends the frame of a response to dst. It returns nil if a string is too long for
// the protocol.
func appendResponse(dst []byte, resp kmsg.Response, correlation int32) []byte {
	start := len(dst)
	dst = binary.BigEndian.AppendUint32(dst, 0) // see setLength
	dst = binary.BigEndian.AppendUint32(dst, uint32(correlation))
	// The header of an ApiVersions response has no tagged fields in any version.
	if resp.IsFlexible() && resp.Key() != keyApiVersions {
		dst = append(dst, noTaggedFields)
	}

	dst = resp.AppendTo(dst)
	if dst == nil {
		return nil
	}
	setLength(dst[start:])
	return dst
}

// setLength fills in the length prefix of a frame that is otherwise complete.
func setLength(frame []byte) {
	binary.BigEndian.PutUint32(frame, uint32(len(frame)-lengthBytes))
}

// parseResponse decodes the response to req from a frame without its length prefix.
func parseResponse(frame []byte, req kmsg.Request, correlation int32) (kmsg.Response, error) {
	name := kmsg.NameForKey(req.Key())
	if len(frame) < correlationBytes {
		return nil, fmt.Errorf("%s response of %d bytes has no header", name, len(frame))
	}
	if got := int32(binary.BigEndian.Uint32(frame)); got != correlation {
		return nil, fmt.Errorf("%s response has correlation id %d, sent was %d", name, got, correlation)
	}

	body := frame[correlationBytes:]
	if req.IsFlexible() && req.Key() != keyApiVersions {
		var err error
		if body, err = skipTags(body); err != nil {
			return nil, fmt.Errorf("%s response: %w", name, err)
		}
	}

	resp := req.ResponseKind()
	if err := resp.ReadFrom(body); err != nil {
		return nil, fmt.Errorf("%s response version %d: %w", name, req.GetVersion(), err)
	}
	return resp, nil
}

// hasSwappedFields reports whether kmsg 1.15 has the fields of req in the wrong order. From version
// 4 on, the body of a StopReplica request starts with these nine bytes:
//
//	in Kafka: controller ID (4), KRaft flag (1), controller epoch (4)
//	in kmsg:  controller ID (4), controller epoch (4), KRaft flag (1)
//
// Kafka: StopReplicaRequest.json.
func hasSwappedFields(req kmsg.Request) bool {
	return req.Key() == keyStopReplica && req.GetVersion() >= 4
}

func toKmsgOrder(body []byte) []byte {
	if len(body) < 9 {
		return body
	}
	id, flag, epoch, rest := body[:4], body[4:5], body[5:9], body[9:]
	return slices.Concat(id, epoch, flag, rest)
}

func toKafkaOrder(body []byte) []byte {
	if len(body) < 9 {
		return body
	}
	id, epoch, flag, rest := body[:4], body[4:8], body[8:9], body[9:]
	return slices.Concat(id, flag, epoch, rest)
}
