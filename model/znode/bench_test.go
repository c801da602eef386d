package znode

import (
	"strings"
	"testing"

	"kstate/model"
)

func BenchmarkDecodePartitionState(b *testing.B) {
	data := []byte(`{"controller_epoch":7,"leader":1,"version":1,"leader_epoch":3,"isr":[1,2,3]}`)

	b.ReportAllocs()
	for b.Loop() {
		if _, ok, err := DecodePartitionState("/s", data); !ok || err != nil {
			b.Fatalf("got present = %t and error %v, want true and nil", ok, err)
		}
	}
}

func BenchmarkDecodeTopic100Partitions(b *testing.B) {
	var topic TopicAssignment
	for n := range int32(100) {
		assignment := model.ReplicaAssignment{Replicas: []int32{n, n + 1, n + 2}}
		topic.Partitions = append(topic.Partitions, PartitionAssignment{n, assignment})
	}
	topic.ID = model.Uuid{3: 7}
	data := EncodeTopic(topic)

	b.ReportAllocs()
	for b.Loop() {
		if _, ok, err := DecodeTopic("/t", data); !ok || err != nil {
			b.Fatalf("got present = %t and error %v, want true and nil", ok, err)
		}
	}
}

// Kafka doesn't write JSON like this, so DecodeTopic falls back to parsing it into a tree.
func BenchmarkDecodeTopicTree(b *testing.B) {
	data := []byte(`{"version": 3,"partitions":{` + strings.Repeat(`"0":[1,2,3],`, 99) + `"1":[1]}}`)

	b.ReportAllocs()
	for b.Loop() {
		if _, ok, err := DecodeTopic("/t", data); !ok || err != nil {
			b.Fatalf("got present = %t and error %v, want true and nil", ok, err)
		}
	}
}

func BenchmarkParsePath(b *testing.B) {
	b.ReportAllocs()
	for b.Loop() {
		if got := ParsePath("/brokers/topics/orders/partitions/17/state").Partition; got != 17 {
			b.Fatalf("got partition %d, want 17", got)
		}
	}
}
