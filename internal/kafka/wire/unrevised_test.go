package wire

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"github.com/twmb/franz-go/pkg/kmsg"
	"kstate/model"
	"os"
	"slices"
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

// readBy decodes an encoded frame with kmsg and returns the header's fields too.
func readBy(t *testing.T, frame []byte, into kmsg.Request, v int16) {
	t.Helper()
	into.SetVersion(v)
	body := frame[4+2+2+4+2+len("1001"):]
	if into.IsFlexible() {
		body = body[1:]
	}
	if err := into.ReadFrom(body); err != nil {
		t.Fatalf("kmsg cannot read %T version %d: %v", into, v, err)
	}
}

func TestKmsgReadsLeaderAndIsr(t *testing.T) {
	for v := int16(0); v <= 7; v++ {
		frame, err := EncodeRequest(leaderAndIsrRequest(v), 1)
		if err != nil {
			t.Fatal(err)
		}
		r := kmsg.NewPtrLeaderAndISRRequest()
		readBy(t, frame, r, v)
		if r.ControllerID != 1001 || r.ControllerEpoch != 5 || r.IsKRaftController || r.Type != 0 || v >= 2 && r.BrokerEpoch != 71 {
			t.Errorf("version %d: header %+v", v, r)
		}
		flat := r.PartitionStates
		for _, topic := range r.TopicStates {
			if v >= 5 && topic.TopicID != map[string][16]byte{"a": idA, "b": idB}[topic.Topic] {
				t.Errorf("version %d: topic %s has id %v", v, topic.Topic, topic.TopicID)
			}
			for _, p := range topic.PartitionStates {
				p.Topic = topic.Topic
				flat = append(flat, p)
			}
		}
		if len(flat) != 3 || len(r.LiveLeaders) != 2 || r.LiveLeaders[1].Host != "two" || r.LiveLeaders[1].Port != 9092 {
			t.Fatalf("version %d: %d partitions, leaders %+v", v, len(flat), r.LiveLeaders)
		}
		p := flat[0]
		if p.Topic != "a" || p.Partition != 0 || p.ControllerEpoch != 4 || p.Leader != 1 || p.LeaderEpoch != 3 || p.ZKVersion != 5 ||
			!slices.Equal(p.ISR, []int32{1, 2}) || !slices.Equal(p.Replicas, []int32{3, 1, 2}) || p.IsNew != (v >= 1) ||
			v >= 3 && (!slices.Equal(p.AddingReplicas, []int32{3}) || !slices.Equal(p.RemovingReplicas, []int32{1})) {
			t.Errorf("version %d: a-0 is %+v", v, p)
		}
		if p := flat[1]; p.Partition != 1 || p.IsNew || (p.LeaderRecoveryState == 1) != (v >= 6) {
			t.Errorf("version %d: a-1 is %+v", v, p)
		}
		if p := flat[2]; p.Topic != "b" || p.Partition != 7 || p.Leader != -1 || p.LeaderEpoch != 9 || p.ZKVersion != 12 {
			t.Errorf("version %d: b-7 is %+v", v, p)
		}
	}
}

func TestKmsgReadsUpdateMetadata(t *testing.T) {
	for v := int16(0); v <= 8; v++ {
		frame, err := EncodeRequest(updateMetadataRequest(v), 1)
		if err != nil {
			t.Fatal(err)
		}
		r := kmsg.NewPtrUpdateMetadataRequest()
		readBy(t, frame, r, v)
		if r.ControllerID != 1001 || r.ControllerEpoch != 5 || r.IsKRaftController || v >= 5 && r.BrokerEpoch != 71 || r.UnknownTags.Len() != 0 {
			t.Errorf("version %d: header %+v", v, r)
		}
		flat := r.PartitionStates
		for _, topic := range r.TopicStates {
			if v >= 7 && topic.TopicID != map[string][16]byte{"a": idA, "b": idB}[topic.Topic] {
				t.Errorf("version %d: topic %s has id %v", v, topic.Topic, topic.TopicID)
			}
			for _, p := range topic.PartitionStates {
				p.Topic = topic.Topic
				flat = append(flat, p)
			}
		}
		if len(flat) != 3 {
			t.Fatalf("version %d: %d partitions", v, len(flat))
		}
		if p := flat[2]; p.Topic != "b" || p.Partition != 7 || p.Leader != -2 || p.LeaderEpoch != 0 || p.ZKVersion != 0 || p.ControllerEpoch != 4 ||
			v >= 4 && !slices.Equal(p.OfflineReplicas, []int32{2}) {
			t.Errorf("version %d: b-7 is %+v", v, p)
		}
		one, two := r.LiveBrokers[0], r.LiveBrokers[1]
		switch {
		case v == 0:
			if one.Host != "one" || one.Port != 9092 || two.Host != "two" {
				t.Errorf("version 0: brokers %+v", r.LiveBrokers)
			}
		case len(one.Endpoints) != map[bool]int{false: 2, true: 3}[v >= 3] || one.Endpoints[1].Host != "one" || one.Endpoints[1].Port != 9093 || one.Endpoints[1].SecurityProtocol != 1:
			t.Errorf("version %d: endpoints %+v", v, one.Endpoints)
		}
		if v >= 3 && (one.Endpoints[2].ListenerName != "CLIENT" || one.Endpoints[2].SecurityProtocol != 3) {
			t.Errorf("version %d: endpoint %+v", v, one.Endpoints[2])
		}
		if v >= 2 && (one.Rack == nil || *one.Rack != "r1" || two.Rack != nil) {
			t.Errorf("version %d: racks %v, %v", v, one.Rack, two.Rack)
		}
	}
}

func TestKmsgReadsStopReplica(t *testing.T) {
	for v := int16(0); v <= 4; v++ {
		frame, err := EncodeRequest(stopReplicaRequest(v), 1)
		if err != nil {
			t.Fatal(err)
		}
		r := kmsg.NewPtrStopReplicaRequest()
		readBy(t, asKmsgWantsIt(frame, v), r, v)
		if r.ControllerID != 1001 || r.ControllerEpoch != 5 || r.IsKRaftController || v >= 1 && r.BrokerEpoch != 71 || r.DeletePartitions != (v < 3) {
			t.Errorf("version %d: header %+v", v, r)
		}
		var flat []string
		for _, topic := range r.Topics {
			if v == 0 {
				flat = append(flat, fmt.Sprintf("%s-%d", topic.Topic, topic.Partition))
			}
			for _, p := range topic.Partitions {
				flat = append(flat, fmt.Sprintf("%s-%d", topic.Topic, p))
			}
			for _, p := range topic.PartitionStates {
				flat = append(flat, fmt.Sprintf("%s-%d %d %v", topic.Topic, p.Partition, p.LeaderEpoch, p.Delete))
			}
		}
		want := []string{"a-0", "a-1", "b-7"}
		if v >= 3 {
			want = []string{"a-0 -2 true", "a-1 3 false", "b-7 -1 false"}
		}
		if !slices.Equal(flat, want) {
			t.Errorf("version %d: %q", v, flat)
		}
	}
}
