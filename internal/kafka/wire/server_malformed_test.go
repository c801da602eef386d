package wire

import (
	"bytes"
	"encoding/binary"
	"math"
	"net"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// A malformed request must close its own connection and be reported, and must not affect other
// clients. These tests use the rig in server_helpers_test.go.

func TestMalformedFrameClosesOnlyItsConnection(t *testing.T) {
	const maxFrame = 1 << 20
	server := startServer(t, func(o *ServerOptions) { o.MaxFrame = maxFrame })
	bystander := server.connect(t)

	// These are pieces of a request. In a flexible version, an array or string starts with its length plus one.
	var (
		nullClientID    = int16Bytes(-1)
		noTags          = uvarintBytes(0)
		uncleanElection = []byte{1}
		twoTopics       = uvarintBytes(2 + 1)
		topicName       = append(uvarintBytes(1+1), 'b')
		onePartition    = append(uvarintBytes(1+1), int32Bytes(7)...)
	)
	electionUpToTopic := slices.Concat(
		headerStart(kmsg.ElectLeaders, 2), nullClientID, noTags, uncleanElection, twoTopics, topicName)
	validMetadata := loadGoldenFrames(t).request(t, "Metadata/12")

	tests := []struct {
		name       string
		data       []byte
		closeWrite bool // the client closes its side after the data
		wantErr    string
	}{
		// The length prefix is wrong.
		{name: "negative length", data: int32Bytes(-1), wantErr: "frame size"},
		{name: "too long", data: int32Bytes(maxFrame + 1), wantErr: "1048577 bytes announced"},
		{name: "too short for a header", data: frameOfParts([]byte("7 bytes")), wantErr: "7 bytes announced"},
		{
			name:       "fewer bytes than announced",
			data:       append(int32Bytes(20), int16Bytes(kmsg.ApiVersions.Int16())...),
			closeWrite: true,
			wantErr:    "unexpected EOF",
		},
		{name: "HTTP", data: []byte("GET / HTTP/1.1\r\n\r\n"), wantErr: "frame size"},
		{name: "TLS client hello", data: []byte{0x16, 3, 1, 2, 0, 1, 0, 1, 0xfc, 3, 3}, wantErr: "frame size"},

		// The header is wrong.
		{
			name:    "unknown API key",
			data:    frameOfParts(headerStart(kmsg.Key(28672), 0), int16Bytes(0)), // with an empty client ID
			wantErr: "key 28672",
		},
		{
			name:    "no client ID",
			data:    frameOfParts(headerStart(kmsg.Metadata, 0)),
			wantErr: "ends before the client id",
		},
		{
			name:    "truncated client ID",
			data:    frameOfParts(headerStart(kmsg.Metadata, 0), int16Bytes(9), []byte("x")),
			wantErr: "client id claims to have 9 bytes",
		},
		{
			name:    "nine header tags are announced and missing",
			data:    frameOfParts(headerStart(kmsg.Metadata, 12), nullClientID, uvarintBytes(9)),
			wantErr: "tagged fields",
		},

		// The body is wrong.
		{
			name:    "last three bytes are missing",
			data:    frameOfParts(validMetadata[:len(validMetadata)-3]),
			wantErr: "cannot be decoded",
		},
		{
			name:    "topic announces four billion partitions",
			data:    frameOfParts(electionUpToTopic, uvarintBytes(math.MaxUint32)),
			wantErr: "cannot be decoded",
		},
		{
			name:    "topic announces 262,143 tags",
			data:    frameOfParts(electionUpToTopic, onePartition, uvarintBytes(262_143)),
			wantErr: "cannot be decoded",
		},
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

// frameOfParts joins the parts, and puts their correct total length in front.
func frameOfParts(parts ...[]byte) []byte { return withLengthPrefix(slices.Concat(parts...)) }

// headerStart returns the part of a request header that precedes the client ID.
func headerStart(key kmsg.Key, version int16) []byte {
	const correlationID = 1
	return slices.Concat(int16Bytes(key.Int16()), int16Bytes(version), int32Bytes(correlationID))
}

func int16Bytes(n int16) []byte    { return binary.BigEndian.AppendUint16(nil, uint16(n)) }
func int32Bytes(n int32) []byte    { return binary.BigEndian.AppendUint32(nil, uint32(n)) }
func uvarintBytes(n uint64) []byte { return binary.AppendUvarint(nil, n) }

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

			// The server still answers a new client.
			roundTrip[*kmsg.MetadataResponse](server.connect(t), kmsg.NewPtrMetadataRequest(), 9)
		})
	}
}

// encodeWithOversizedString encodes a flexible request, with 40,000 bytes in place of the string
// "long". A flexible string starts with its length plus one.
func encodeWithOversizedString(request kmsg.Request) []byte {
	const length = 40_000
	oversized := append(uvarintBytes(length+1), strings.Repeat("x", length)...)
	frame := kmsg.NewRequestFormatter().AppendRequest(nil, request, 1)[lengthSize:]
	return bytes.Replace(frame, []byte("\x05long"), oversized, 1)
}
