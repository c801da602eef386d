package broker

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"os"
	"strconv"
	"strings"
	"testing"

	"kstate/model"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// loadKafkaFrames returns messages that Kafka 3.9.2's own classes encoded, without their length
// prefixes. The keys look like "request/StopReplica/4" or "response/StopReplica/4", where the
// number is the version.
func loadKafkaFrames(t testing.TB) map[string][]byte {
	data, err := os.ReadFile("testdata/kafka-3.9.2-frames.json")
	if err != nil {
		t.Fatal(err)
	}
	var hexFrames map[string]string
	if err := json.Unmarshal(data, &hexFrames); err != nil {
		t.Fatal(err)
	}

	frames := map[string][]byte{}
	for name, text := range hexFrames {
		frames[name] = mustDecodeHex(t, text)
	}
	return frames
}

// mustDecodeHex decodes hexadecimal text, ignoring spaces.
func mustDecodeHex(t testing.TB, text string) []byte {
	t.Helper()
	data, err := hex.DecodeString(strings.ReplaceAll(text, " ", ""))
	if err != nil {
		t.Fatalf("decoding %q: %v", text, err)
	}
	return data
}

func TestKafkaRequestsRoundTrip(t *testing.T) {
	requests := 0
	for name, frame := range loadKafkaFrames(t) {
		apiAndVersion, isRequest := strings.CutPrefix(name, "request/")
		if !isRequest {
			continue
		}
		requests++

		t.Run(name, func(t *testing.T) {
			h, req := mustParseRequest(t, frame)
			_, wantVersion, _ := strings.Cut(apiAndVersion, "/")
			mustEqual(t, "version", strconv.Itoa(int(h.version)), wantVersion)

			got := withoutLength(appendRequest(nil, req, h.correlation, h.clientID))
			if !bytes.Equal(got, frame) {
				t.Errorf("encoded again:\n got %x\nwant %x", got, frame)
			}
		})
	}

	if requests < 50 {
		t.Errorf("got %d request frames from testdata, want at least 50", requests)
	}
}

func TestKafkaResponsesRoundTrip(t *testing.T) {
	frames := loadKafkaFrames(t)
	for name, frame := range frames {
		apiAndVersion, isResponse := strings.CutPrefix(name, "response/")
		if !isResponse {
			continue
		}

		t.Run(name, func(t *testing.T) {
			// A response can only be decoded with the help of its request.
			requestFrame, ok := frames["request/"+apiAndVersion]
			if !ok {
				t.Skip("no request of that version")
			}
			_, req := mustParseRequest(t, requestFrame)
			correlation := int32(binary.BigEndian.Uint32(frame))
			resp, err := parseResponse(frame, req, correlation)
			must(t, err)

			got := withoutLength(appendResponse(nil, resp, correlation))
			if !bytes.Equal(got, frame) {
				t.Errorf("encoded again:\n got %x\nwant %x", got, frame)
			}
		})
	}
}

// kmsg and Kafka order the fields of StopReplica version 4 differently (see hasSwappedFields), which
// a round trip wouldn't reveal. Kafka's frames for versions 3 and 4 have the same epochs.
func TestStopReplicaVersion4DecodesInKafkaFieldOrder(t *testing.T) {
	frames := loadKafkaFrames(t)
	_, version3 := mustParseRequest(t, frames["request/StopReplica/3"])
	_, version4 := mustParseRequest(t, frames["request/StopReplica/4"])

	got := version4.(*kmsg.StopReplicaRequest)
	want := version3.(*kmsg.StopReplicaRequest)
	checkEqual(t, "controller epoch", got.ControllerEpoch, want.ControllerEpoch)
	checkEqual(t, "broker epoch", got.BrokerEpoch, want.BrokerEpoch)
}

func TestReadFrameRejectsBadLength(t *testing.T) {
	tests := map[string]string{
		"length over the limit":      "7fffffff",
		"negative length":            "ffffffff",
		"truncated":                  "00000010 0012",
		"truncated and claims 50 MB": "03000000 0012",
	}
	for name, text := range tests {
		frame, err := readFrame(bytes.NewReader(mustDecodeHex(t, text)), maxRequestBytes)
		if err == nil {
			t.Errorf("%s: got frame %x, want an error", name, frame)
		}
	}
}

func TestParseRejectsMalformedRequests(t *testing.T) {
	// A header has the API key, the version, the correlation ID and the length of the client ID.
	tests := map[string]string{
		"empty":                            "",
		"no correlation ID":                "00120000",
		"client ID past the end":           "0012 0000 00000001 7fff 61",
		"client ID of negative length":     "0012 0000 00000001 8000",
		"tags past the end":                "0004 0007 00000001 ffff 01",
		"tag size past the end":            "0004 0007 00000001 ffff 01 00 ffffffff0f",
		"huge number of tags":              "0004 0007 00000001 ffff ffffffffffffffffff01",
		"more partitions than bytes":       "0004 0001 00000001 ffff 00000001 00000001 7fffffff",
		"more topics than bytes":           "0006 0008 00000001 ffff 00 00000001 00 00000001 0000000000000001 ffffffff07",
		"StopReplica without a body":       "0005 0004 00000001 ffff 00 00",
		"StopReplica cut off in the epoch": "0005 0004 00000001 ffff 00 00000001 00 0000",
	}
	for name, text := range tests {
		h, body, err := parseHeader(mustDecodeHex(t, text))
		if err == nil {
			_, err = parseBody(h, body)
		}
		if err == nil {
			t.Errorf("%s: parsing succeeded, want an error", name)
		}
	}
}

// FuzzRequest checks that no frame makes the parser or the request handlers panic.
func FuzzRequest(f *testing.F) {
	for _, frame := range loadKafkaFrames(f) {
		f.Add(frame)
	}
	f.Fuzz(func(t *testing.T, frame []byte) {
		h, body, err := parseHeader(frame)
		if err != nil {
			return
		}
		highest, served := maxVersion(model.LatestIBP, h.key)
		if !served || h.version < 0 || h.version > highest {
			return
		}
		req, err := parseBody(h, body)
		if err != nil {
			return
		}

		NewReplicas(1, NewDisk("d", 1), 0).Handle(startTime, req)
	})
}

// The length of a string must fit in an int16.
func TestResponseWithOverlongStringIsNotEncoded(t *testing.T) {
	resp := kmsg.NewPtrMetadataResponse()
	resp.Topics = []kmsg.MetadataResponseTopic{{Topic: new(strings.Repeat("x", 40_000))}}

	if frame := appendResponse(nil, resp, 1); frame != nil {
		t.Errorf("got a frame of %d bytes, want nil", len(frame))
	}
}
