package migrate

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/client"
)

// In dual-write mode, the KRaft controller sends metadata to the brokers that still run in ZooKeeper
// mode. If that fails, nothing shows in ZooKeeper, but the next broker that stops leaves its
// partitions without a leader. So kstate asks each such broker for its metadata, and looks at:
//
//   - the controller that the broker names, which shows whether any KRaft controller has reached it;
//   - the topics that changed last in ZooKeeper, which show whether the broker lags;
//   - the topics that the active controller has created, which prove that it reaches the broker.
//
// metadata_sync_sample.go chooses those topics.

// A MetadataSync says whether a ZooKeeper-mode broker is receiving metadata from the KRaft
// controller that has taken over.
type MetadataSync int

const (
	SyncNotQueried   MetadataSync = iota
	SyncQueryFailed               // a request for metadata has failed
	SyncConfirmed                 // the broker lists a topic that the active controller has created
	SyncNeverStarted              // no KRaft controller has reached it since it started
	SyncLagging                   // it lacks a change that ZooKeeper has had for usualSyncDelay
	SyncOutdated                  // it lacks a change that ZooKeeper has had for maxSyncDelay
	SyncUnconfirmed               // it is up to date, but nothing shows that the active controller reaches it
)

const (
	// usualSyncDelay is how long a change normally takes to reach a broker.
	usualSyncDelay = 2 * time.Second

	// maxSyncDelay is how long it may take. A request to a broker that has just restarted first runs
	// into controller.socket.timeout.ms, which is 30 s.
	maxSyncDelay = 45 * time.Second

	// syncQueryTimeout limits all the queries of one broker together.
	syncQueryTimeout = 15 * time.Second
)

// runsInZooKeeperMode reports whether n is a broker in ZooKeeper mode, with or without the migration flag.
func (n *Node) runsInZooKeeperMode() bool { return n.Mode == ZooKeeperMode || n.Mode == HybridMode }

// queryMetadataSync sets MetadataSync for each broker in ZooKeeper mode. It queries them concurrently.
func queryMetadataSync(ctx context.Context, c *client.Client, nodes map[int32]*Node, sample *topicSample) {
	var wg sync.WaitGroup
	for _, n := range nodes {
		if n.runsInZooKeeperMode() {
			wg.Go(func() { n.MetadataSync = queryMetadataSyncAt(ctx, c, n.Address, sample) })
		}
	}
	wg.Wait()
}

// queryMetadataSyncAt determines the MetadataSync of the broker at address, by comparing its metadata
// with a sample of the topics in ZooKeeper.
func queryMetadataSyncAt(ctx context.Context, c *client.Client, address string, sample *topicSample) MetadataSync {
	ctx, cancel := context.WithTimeout(ctx, syncQueryTimeout)
	defer cancel()
	node, err := c.At(address)
	if err != nil {
		return SyncQueryFailed
	}
	defer node.Close()

	metadata, err := newMetadataRequest(sample.recent, sample.settled, sample.created).RequestWith(ctx, node)
	if err != nil {
		return SyncQueryFailed
	}
	sample.hideOldIncarnations(metadata)

	if metadata.ControllerID < 0 {
		return SyncNeverStarted
	}
	if sample.settled.areAheadOf(metadata) { // these changes are at least maxSyncDelay old
		return SyncOutdated
	}

	// Once a KRaft controller has reached a broker, the broker names a random live broker as the
	// controller, chosen anew for each request. Until then, it always names the same one. The
	// difference shows only if it has several to choose from. Kafka: KafkaApis.handleTopicMetadataRequest.
	if len(metadata.Brokers) > 1 {
		varies, err := controllerIDVaries(ctx, node, metadata.ControllerID)
		if err != nil {
			return SyncQueryFailed
		}
		if !varies {
			return SyncNeverStarted
		}
	}
	return sample.metadataSyncOf(metadata)
}

// controllerIDVaries asks a broker for the controller repeatedly, and reports whether it ever names
// another one than firstID.
func controllerIDVaries(ctx context.Context, node *client.Node, firstID int32) (bool, error) {
	// A random choice between two brokers repeats firstID this often with a chance of 1 in 500 million.
	const attempts = 29

	for range attempts {
		metadata, err := newMetadataRequest().RequestWith(ctx, node)
		if err != nil {
			return false, err
		}
		if metadata.ControllerID != firstID {
			return true, nil
		}
	}
	return false, nil
}

// metadataSyncOf classifies the metadata of a broker that some KRaft controller has reached, and that
// isn't outdated.
func (sample *topicSample) metadataSyncOf(metadata *kmsg.MetadataResponse) MetadataSync {
	switch {
	case sample.recent.areAheadOf(metadata): // these changes are at least usualSyncDelay old
		return SyncLagging
	case slices.ContainsFunc(metadata.Topics, sample.showsCreatedTopic):
		return SyncConfirmed
	}
	return SyncUnconfirmed
}

// newMetadataRequest returns a request for the topics in the given sets. It creates no topic.
func newMetadataRequest(sets ...leaderEpochs) *kmsg.MetadataRequest {
	union := leaderEpochs{}
	for _, topics := range sets {
		maps.Copy(union, topics)
	}

	request := kmsg.NewPtrMetadataRequest()
	request.AllowAutoTopicCreation = false
	request.Topics = []kmsg.MetadataRequestTopic{} // nil would ask for all topics
	for name := range union {
		request.Topics = append(request.Topics, kmsg.MetadataRequestTopic{Topic: &name})
	}
	return request
}
