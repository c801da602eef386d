package wire

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"kstate/model"
	"os"
	"testing"
)

// since is empty before the version from which on a field is sent.
func since(version, first int16, field any) string {
	if version < first {
		return ""
	}
	return fmt.Sprint(" ", field)
}

// bigRequest has n partitions in topics of 50, three replicas each.
func bigRequest(n int) *model.LeaderAndIsrRequest {
	r := &model.LeaderAndIsrRequest{RequestHeader: header(7), LiveLeaders: []model.LiveLeader{{ID: 1, Host: "one", Port: 9092}}}
	for i := range n {
		r.Entries = append(r.Entries, model.LeaderAndIsrEntry{
			TopicPartition: model.TP(fmt.Sprintf("topic-%06d", i/50), int32(i%50)),
			TopicID:        model.Uuid{byte(i / 50), byte(i / 50 >> 8), 1},
			Leadership:     leadership(1, 3, []int32{1, 2, 3}, 5),
			Assignment:     &model.ReplicaAssignment{Replicas: []int32{1, 2, 3}},
		})
	}
	return r
}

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

func header(v int16) model.RequestHeader {
	return model.RequestHeader{Version: v, ControllerID: 1001, ControllerEpoch: 5, BrokerEpoch: 71}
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
