package engine

import (
	"testing"

	"kstate/model/znode"
)

// As in Kafka, the write that gives a topic its ID is unconditional, so it undoes a change that was
// made after the controller read the topic's znode. For the fixture, see fixture_test.go.
func TestAddingTopicIDOverwritesConcurrentChange(t *testing.T) {
	path := znode.TopicPath("t")
	topicWithoutID := func(partitions ...znode.PartitionAssignment) []byte {
		return znode.EncodeTopic(znode.TopicAssignment{Version: 3, Partitions: partitions})
	}
	first := AssignPartition(0, onBrokers(1)...)
	second := AssignPartition(1, onBrokers(1)...)

	f := newFixture(t, DefaultConfig(5))
	f.setControllerEpoch(1)
	f.ctx.AddTopic("t")
	f.putZnode(path, topicWithoutID(first))

	// Another client adds a partition between the controller's read and its write.
	f.mustRunEvent(func() error {
		topics, err := f.controller.registerPartitionModificationsHandlers([]string{"t"})
		if err != nil {
			return err
		}
		f.setZnode(path, topicWithoutID(first, second))
		return f.controller.processTopicIds(topics)
	})

	data, _, _ := f.store.Get(path)
	topic, _, err := znode.DecodeTopic(path, data)
	if err != nil {
		t.Fatalf("decoding %s: %v", data, err)
	}
	wantEqual(t, "partitions", len(topic.Partitions), 1)
	if topic.ID.IsZero() {
		t.Errorf("got %s, want a topic ID", data)
	}
}
