package wire

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"unsafe"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/testkit/cost"
	"kstate/model"
)

func TestWhatAVersionCannotSayIsAnError(t *testing.T) {
	custom := updateMetadataRequest(3)
	custom.Version = 2
	ssl := updateMetadataRequest(0)
	ssl.LiveBrokers[1].Endpoints = []model.Endpoint{{Listener: "SSL", Protocol: "SSL", Host: "two", Port: 9093}}
	odd := updateMetadataRequest(8)
	odd.LiveBrokers[0].Endpoints[0].Protocol = "QUIC"
	mixed := stopReplicaRequest(3)
	mixed.Version = 2
	bare := leaderAndIsrRequest(7)
	bare.Entries[1].Assignment = nil
	dark := updateMetadataRequest(8)
	dark.Entries[0].Leadership = nil
	long := leaderAndIsrRequest(7)
	long.LiveLeaders[0].Host = strings.Repeat("h", 40000)
	future, past := leaderAndIsrRequest(8), stopReplicaRequest(-1)
	for want, r := range map[string]model.ControlRequest{
		`"CLIENT" differs from its protocol SASL_SSL`: custom,
		"broker 2 has no PLAINTEXT endpoint":          ssl,
		`"QUIC" is not one of`:                        odd,
		"a-0 is to be deleted and a-1 is not":         mixed,
		"a-1 has no leadership or no assignment":      bare,
		"a-0 has no leadership":                       dark,
		"string of 40000 bytes":                       long,
		"LeaderAndIsr has no version 8":               future,
		"StopReplica has no version -1":               past,
	} {
		if _, err := EncodeRequest(r, 1); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v: error %v, want one with %q", r, err, want)
		}
	}
}

func TestEntriesAreSentInOrder(t *testing.T) {
	r := stopReplicaRequest(2)
	want, err := EncodeRequest(r, 1)
	if err != nil {
		t.Fatal(err)
	}
	slices.Reverse(r.Entries)
	got, err := EncodeRequest(r, 1)
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("reversed entries: %x, %v\nwant %x", got, err, want)
	}
	if r.Entries[0].Topic != "b" {
		t.Error("the request itself was sorted")
	}
}

func TestBadAnswersAreErrors(t *testing.T) {
	kafka := kafkaFrames(t)
	r := leaderAndIsrRequest(7)
	good := kafka("response/LeaderAndIsr/7")
	for n := range len(good) - 1 {
		if a, err := DecodeResponse(r, 77, good[:n]); err == nil {
			t.Errorf("%d of %d bytes: %+v", n, len(good), a)
		}
	}
	if _, err := DecodeResponse(r, 78, good); err == nil || !strings.Contains(err.Error(), "correlation id 77") {
		t.Errorf("another correlation id: %v", err)
	}
}

func TestHeaderTagsAreSkipped(t *testing.T) {
	r := stopReplicaRequest(4)
	frame := kafkaFrames(t)("response/StopReplica/4")
	tagged := slices.Concat(frame[:4], []byte{2, 0, 1, 'x', 5, 0}, frame[5:])
	a, err := DecodeResponse(r, 77, tagged)
	if err != nil || len(a.Partitions) != 3 {
		t.Errorf("%+v, %v", a, err)
	}
	for _, bad := range [][]byte{{1}, {1, 0}, {1, 0, 200, 1}, {0x80}} {
		if _, err := skipTags(bad); err == nil {
			t.Errorf("%x was taken for tagged fields", bad)
		}
	}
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

func TestEncodingGrowsLikeTheRequest(t *testing.T) {
	allocated := func(entries int) (objects, bytes int) {
		r := bigRequest(entries)
		return cost.Allocations(func() {
			if _, err := EncodeRequest(r, 1); err != nil {
				t.Fatal(err)
			}
		})
	}
	_, few := allocated(2000)
	objects, many := allocated(20_000)
	t.Logf("20,000 entries: %d allocations, %d bytes; 2,000 entries: %d bytes", objects, many, few)
	if many > 20*few || objects > 200 {
		t.Error("that is too much")
	}
}

func BenchmarkEncodeLeaderAndIsr(b *testing.B) {
	r := bigRequest(100_000)
	b.ReportAllocs()
	for b.Loop() {
		if _, err := EncodeRequest(r, 1); err != nil {
			b.Fatal(err)
		}
	}
}

func BenchmarkDecodeLeaderAndIsr(b *testing.B) {
	r := bigRequest(100_000)
	answer := kmsg.NewPtrLeaderAndISRResponse()
	answer.Version = 7
	for i := range r.Entries {
		if i%50 == 0 {
			answer.Topics = append(answer.Topics, kmsg.LeaderAndISRResponseTopic{TopicID: r.Entries[i].TopicID})
		}
		t := &answer.Topics[len(answer.Topics)-1]
		t.Partitions = append(t.Partitions, kmsg.LeaderAndISRResponseTopicPartition{Partition: r.Entries[i].Partition})
	}
	frame, err := encodeResponse(answer, 1)
	if err != nil {
		b.Fatal(err)
	}
	frame = frame[4:]
	b.ReportAllocs()
	for b.Loop() {
		if a, err := DecodeResponse(r, 1, frame); err != nil || len(a.Partitions) != len(r.Entries) {
			b.Fatal(len(a.Partitions), err)
		}
	}
}

func TestReceiversShareTheListOfPartitions(t *testing.T) {
	c := NewChannels(Options{})
	first := updateMetadataRequest(8)
	second := *first
	second.BrokerEpoch = 72
	older := *first
	older.Version = 7
	a, b := c.topicsCache.forRequest(first), c.topicsCache.forRequest(&second)
	if a != b {
		t.Error("the same entries for two brokers are encoded twice")
	}
	one, err1 := encodePayload(first, a)
	two, err2 := encodePayload(&second, b)
	if err1 != nil || err2 != nil || unsafe.SliceData(one.shared) != unsafe.SliceData(two.shared) {
		t.Errorf("errors %v, %v; the parts lie at %p and %p", err1, err2, one.shared, two.shared)
	}
	alone, err := encodePayload(&second, nil)
	if err != nil || !slices.Equal(alone.bytes(), two.bytes()) {
		t.Errorf("shared %x\n alone %x, %v", two.bytes(), alone.bytes(), err)
	}
	if c.topicsCache.forRequest(&older) == a {
		t.Error("another version shares the encoding")
	}
	fewer := *first
	fewer.Entries = fewer.Entries[:2]
	if c.topicsCache.forRequest(&fewer) == a {
		t.Error("fewer entries share the encoding")
	}
}
