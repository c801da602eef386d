package wire

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"kstate/model"
	"os"
	"testing"
)

var (
	idA = model.Uuid{1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1}
	idB = model.Uuid{2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2}
)

// kafkaFrames are frames encoded by Kafka 3.9.2's own classes; see
// testdata/KafkaFrames.java. They come without length prefix.
func kafkaFrames(t testing.TB) func(name string) []byte {
	t.Helper()
	raw, err := os.ReadFile("testdata/kafka-3.9.2-frames.json")
	if err != nil {
		t.Fatal(err)
	}
	var frames map[string]string
	if err := json.Unmarshal(raw, &frames); err != nil {
		t.Fatal(err)
	}
	return func(name string) []byte {
		t.Helper()
		b, err := hex.DecodeString(frames[name])
		if err != nil || len(b) == 0 {
			t.Fatalf("frame %s: %d bytes, %v", name, len(b), err)
		}
		return b
	}
}

func leadership(leader, epoch int32, isr []int32, zk int32) *model.LeaderIsrAndControllerEpoch {
	return &model.LeaderIsrAndControllerEpoch{ControllerEpoch: 4,
		LeaderAndIsr: model.LeaderAndIsr{Leader: leader, LeaderEpoch: epoch, ISR: isr, PartitionEpoch: zk}}
}

// controlRequests has each control request in each version.
func controlRequests() []model.ControlRequest {
	var out []model.ControlRequest
	for v := int16(0); v <= 7; v++ {
		out = append(out, leaderAndIsrRequest(v))
	}
	for v := int16(0); v <= 8; v++ {
		out = append(out, updateMetadataRequest(v))
	}
	for v := int16(0); v <= 4; v++ {
		out = append(out, stopReplicaRequest(v))
	}
	return out
}

func frameName(kind string, r model.ControlRequest) string {
	h, _ := headerOf(r)
	return fmt.Sprintf("%s/%s/%d", kind, r.Kind(), h.Version)
}

func send(t *testing.T, c *Channels, id int32, r model.ControlRequest) {
	t.Helper()
	if err := c.Send(id, r); err != nil {
		t.Fatal(err)
	}
}
