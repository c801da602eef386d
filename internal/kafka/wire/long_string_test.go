package wire

import (
	"bytes"
	"encoding/binary"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// withLongString encodes a flexible request, with 40,000 bytes in place of the string "long".
func withLongString(q kmsg.Request) []byte {
	const length = 40_000
	long := append(binary.AppendUvarint(nil, length+1), strings.Repeat("x", length)...)
	frame := kmsg.NewRequestFormatter().AppendRequest(nil, q, 1)[4:]
	return bytes.Replace(frame, []byte("\x05long"), long, 1)
}

func TestAStringThatIsTooLongEndsOnlyItsConnection(t *testing.T) {
	for name, q := range map[string]kmsg.Request{
		"in a response":          &kmsg.MetadataRequest{Version: 9, Topics: []kmsg.MetadataRequestTopic{{Topic: new("long")}}},
		"in a forwarded request": &kmsg.FindCoordinatorRequest{Version: 4, CoordinatorKeys: []string{"long"}},
	} {
		t.Run(name, func(t *testing.T) {
			ts := newTestServer(t, func(o *ServerOptions) { forwardToBroker1(o, new(atomic.Int32)) })
			c := ts.connect()
			c.write(withLongString(q))
			if c.read() != nil {
				t.Error("the request was answered")
			}
			if err := take(t, ts.failures, "the failure"); !strings.Contains(err.Error(), "too long") {
				t.Error(err)
			}
			ask[*kmsg.MetadataResponse](ts.connect(), kmsg.NewPtrMetadataRequest(), 9)
		})
	}
}
