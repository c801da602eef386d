package wire

import (
	"bytes"
	"encoding/binary"
	"net"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// A malformed request must close its own connection and be reported, and must not affect other
// clients. These tests use the rig in server_helpers_test.go.

func TestMalformedFrameClosesOnlyItsConnection(t *testing.T) {
	server := startServer(t, func(o *ServerOptions) { o.MaxFrame = 1 << 20 })
	bystander := server.connect(t)

	// frameWithHeader returns a frame with a valid start: an API key, a version and correlation ID 1.
	frameWithHeader := func(key kmsg.Key, version byte, rest ...byte) []byte {
		header := append(binary.BigEndian.AppendUint16(nil, uint16(key)), 0, version, 0, 0, 0, 1)
		return withLengthPrefix(append(header, rest...))
	}
	golden := loadGoldenFrames(t)
	metadata := golden.request(t, "Metadata/12")
	election := golden.request(t, "ElectLeaders/2")
	hugeLength := []byte{0xff, 0xff, 0xff, 0xff, 0x0f} // 2^32 - 1 as a varint
	hugeArray := slices.Concat(election[:len(election)-20], hugeLength)

	tests := []struct {
		name       string
		data       []byte
		closeWrite bool // the client closes its side after the data
		wantErr    string
	}{
		{name: "negative length", data: []byte{0xff, 0xff, 0xff, 0xff}, wantErr: "frame size"},
		{name: "too long", data: []byte{0, 0x10, 0, 1}, wantErr: "1048577 bytes announced"},
		{name: "too short", data: withLengthPrefix([]byte{1, 2, 3, 4, 5, 6, 7}), wantErr: "7 bytes announced"},
		{name: "incomplete", data: []byte{0, 0, 0, 20, 0, 18}, closeWrite: true, wantErr: "unexpected EOF"},
		{name: "HTTP", data: []byte("GET / HTTP/1.1\r\n\r\n"), wantErr: "frame size"},
		{name: "TLS client hello", data: []byte{0x16, 3, 1, 2, 0, 1, 0, 1, 0xfc, 3, 3}, wantErr: "frame size"},

		{name: "unknown key", data: frameWithHeader(28672, 0, 0, 0), wantErr: "key 28672"},
		{name: "no client ID", data: frameWithHeader(kmsg.Metadata, 0), wantErr: "ends before the client id"},
		{
			name:    "truncated client ID",
			data:    frameWithHeader(kmsg.Metadata, 0, 0, 9, 'x'),
			wantErr: "client id claims to have 9 bytes",
		},
		{
			name:    "truncated header tags",
			data:    frameWithHeader(kmsg.Metadata, 12, 0xff, 0xff, 9), // a null client ID, and nine missing tags
			wantErr: "tagged fields",
		},

		{name: "truncated body", data: withLengthPrefix(metadata[:len(metadata)-3]), wantErr: "cannot be decoded"},
		{name: "array of 4 GB", data: withLengthPrefix(hugeArray), wantErr: "cannot be decoded"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			client := server.connect(t)
			client.writeRaw(tt.data)
			if tt.closeWrite {
				client.conn.(*net.TCPConn).CloseWrite()
			}

			client.expectClosed()
			checkErrorContains(t, server.nextFailure(t), tt.wantErr)
		})
	}

	response := roundTrip[*kmsg.ApiVersionsResponse](bystander, kmsg.NewPtrApiVersionsRequest(), 0)
	if len(response.ApiKeys) == 0 {
		t.Error("the other client got an empty ApiVersions response")
	}
}

// A flexible request can carry a string that is longer than Kafka's limit of 32,767 bytes. The
// server must survive having to encode that string again.
func TestOversizedStringClosesOnlyItsConnection(t *testing.T) {
	topics := []kmsg.MetadataRequestTopic{{Topic: new("long")}}
	requests := map[string]kmsg.Request{
		"in a response":          &kmsg.MetadataRequest{Version: 9, Topics: topics},
		"in a forwarded request": &kmsg.FindCoordinatorRequest{Version: 4, CoordinatorKeys: []string{"long"}},
	}
	for name, request := range requests {
		t.Run(name, func(t *testing.T) {
			server := startServer(t, withRelayTo(new(fakeUpstream)))
			client := server.connect(t)

			client.writeFrame(encodeWithOversizedString(request))

			client.expectClosed()
			checkErrorContains(t, server.nextFailure(t), "too long")
			roundTrip[*kmsg.MetadataResponse](server.connect(t), kmsg.NewPtrMetadataRequest(), 9)
		})
	}
}

// encodeWithOversizedString encodes a flexible request, with 40,000 bytes in place of the string
// "long". A flexible string starts with its length plus one.
func encodeWithOversizedString(request kmsg.Request) []byte {
	const length = 40_000
	oversized := append(binary.AppendUvarint(nil, length+1), strings.Repeat("x", length)...)
	frame := kmsg.NewRequestFormatter().AppendRequest(nil, request, 1)[lengthSize:]
	return bytes.Replace(frame, []byte("\x05long"), oversized, 1)
}
