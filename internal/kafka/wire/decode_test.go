package wire

import (
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// These tests alter responses that Kafka encoded. The golden frames, and the sample requests that
// they respond to, are defined in golden_test.go.

func TestDecodeResponseRejectsTruncatedFrame(t *testing.T) {
	request := leaderAndIsrRequest(7)
	frame := loadGoldenFrames(t).response(t, "LeaderAndIsr/7")

	// Cut off more than the last byte, which is only an empty list of tagged fields.
	for length := range len(frame) - 1 {
		if got, err := DecodeResponse(request, goldenCorrelationID, frame[:length]); err == nil {
			t.Errorf("%d of %d bytes: got %+v, want an error", length, len(frame), got)
		}
	}
}

func TestDecodeResponseRejectsWrongCorrelationID(t *testing.T) {
	frame := loadGoldenFrames(t).response(t, "LeaderAndIsr/7")
	_, err := DecodeResponse(leaderAndIsrRequest(7), goldenCorrelationID+1, frame)
	checkErrorContains(t, err, "correlation id 77")
}

func TestDecodeResponseSkipsHeaderTags(t *testing.T) {
	frame := loadGoldenFrames(t).response(t, "StopReplica/4")
	tags := []byte{
		2,         // two tagged fields
		0, 1, 'x', // tag 0, with one byte
		5, 0, // tag 5, which is empty
	}
	tagged := slices.Concat(frame[:correlationIDSize], tags, frame[correlationIDSize+emptyTagsSize:])

	got, err := DecodeResponse(stopReplicaRequest(4), goldenCorrelationID, tagged)
	if err != nil {
		t.Fatal(err)
	}
	checkEqual(t, "number of partitions", len(got.Partitions), 3)
}

func TestSkipTagsRejectsTruncatedFields(t *testing.T) {
	tests := map[string][]byte{
		"incomplete count": {0x80},
		"no tag":           {1},
		"no size":          {1, 0},
		"no data":          {1, 0, 200, 1},
	}
	for name, data := range tests {
		if _, err := skipTags(data); err == nil {
			t.Errorf("%s: skipTags(%x) succeeded, want an error", name, data)
		}
	}
}

func BenchmarkDecodeLeaderAndIsr(b *testing.B) {
	const correlationID = 1
	request := newLargeLeaderAndIsr(100_000)
	response := kmsg.NewPtrLeaderAndISRResponse()
	response.Version = request.Version
	for entries := range slices.Chunk(request.Entries, partitionsPerTopic) {
		topic := kmsg.LeaderAndISRResponseTopic{TopicID: entries[0].TopicID}
		for _, entry := range entries {
			topic.Partitions = append(topic.Partitions, kmsg.LeaderAndISRResponseTopicPartition{Partition: entry.Partition})
		}
		response.Topics = append(response.Topics, topic)
	}
	frame, err := encodeResponse(response, correlationID)
	if err != nil {
		b.Fatal(err)
	}
	frame = frame[lengthSize:]

	b.ReportAllocs()
	for b.Loop() {
		got, err := DecodeResponse(request, correlationID, frame)
		if err != nil || len(got.Partitions) != len(request.Entries) {
			b.Fatalf("got %d partitions, error %v; want %d", len(got.Partitions), err, len(request.Entries))
		}
	}
}
