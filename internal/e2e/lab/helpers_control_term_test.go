package lab_test

import (
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/testkit/requesttest"
	"kstate/internal/zk/server"
	"kstate/model/znode"
)

// These helpers play the brokers and a client of kstate in control_term_test.go. While kstate is the
// controller, it is registered as the broker kstateID, so brokers may assign new replicas to it.

// autoTopics creates topics as brokers would while kstate is the controller. Each has one partition,
// with one replica on a real broker and one on kstate's ID.
type autoTopics struct {
	store        *server.Store
	epochVersion int32        // the version of /controller_epoch during kstate's term
	count        atomic.Int32 // attempts so far
}

func autoTopicName(n int32) string { return fmt.Sprintf("auto%03d", n) }

// rememberTerm records kstate's current term as the controller. Once it ends, createNext creates nothing.
func (a *autoTopics) rememberTerm() {
	stat, _ := a.store.Exists(znode.ControllerEpochPath)
	a.epochVersion = stat.Version
}

// createSteadily creates a topic every millisecond, for a while.
func (a *autoTopics) createSteadily() {
	const attempts = 40
	for range attempts {
		a.createNext()
		time.Sleep(time.Millisecond)
	}
}

// createNext creates the next topic, unless kstate already has a successor.
func (a *autoTopics) createNext() {
	n := a.count.Load()
	topicID := byte(n + 10) // any ID will do that is unique and not zero
	realBroker := 1 + n%3   // brokers 1 to 3 in turn
	replicas := []int32{realBroker, kstateID}
	a.store.Multi(noSession, []server.Op{
		server.Check(znode.ControllerEpochPath, a.epochVersion),
		server.Create(znode.TopicPath(autoTopicName(n)), requesttest.TopicZnode(topicID, replicas), server.Persistent),
	})
	a.count.Add(1)
}

// partitionsOnKstate returns the partitions of the first count topics with a replica on kstate's ID.
func (a *autoTopics) partitionsOnKstate(count int32) []string {
	var partitions []string
	for n := range count {
		path := znode.TopicPath(autoTopicName(n))
		data, _, _ := a.store.Get(path)
		topic, _, _ := znode.DecodeTopic(path, data)
		if len(topic.Partitions) > 0 && slices.Contains(topic.Partitions[0].Replicas, kstateID) {
			partitions = append(partitions, autoTopicName(n)+"-0")
		}
	}
	return partitions
}

// wantInReport returns the phrases that kstate must print about the replicas left on its ID, if any.
func (a *autoTopics) wantInReport() []string {
	left := a.partitionsOnKstate(a.count.Load())
	if len(left) == 0 {
		return nil
	}
	return append(left, fmt.Sprint("kstate reassign --replace-broker ", kstateID))
}

// startMetadataPoller requests metadata from kstate until the test ends, and checks that each response
// is complete. It returns a counter of the responses.
func startMetadataPoller(t *testing.T, addr string) *atomic.Int32 {
	client, err := kgo.NewClient(kgo.SeedBrokers(addr))
	if err != nil {
		t.Fatal(err)
	}
	var responses atomic.Int32
	var polling sync.WaitGroup
	t.Cleanup(polling.Wait)

	polling.Go(func() {
		defer client.Close()
		for t.Context().Err() == nil {
			metadata, err := kmsg.NewPtrMetadataRequest().RequestWith(t.Context(), client.SeedBrokers()[0])
			if err == nil { // errors are expected, because kstate quits during the test
				responses.Add(1)
				if !checkMetadataIsComplete(t, metadata) {
					return
				}
			}
			time.Sleep(2 * time.Millisecond)
		}
	})
	return &responses
}

// checkMetadataIsComplete checks that a response has all of the lab's brokers and topics, and reports
// whether it does.
func checkMetadataIsComplete(t *testing.T, metadata *kmsg.MetadataResponse) bool {
	const wantBrokers = 4 // the lab's three, and kstate
	const minTopics = 3   // the lab's default topics
	complete := len(metadata.Brokers) == wantBrokers && len(metadata.Topics) >= minTopics
	if !complete {
		t.Errorf("got metadata with the brokers %v and %d topics, want %d brokers and at least %d topics",
			metadata.Brokers, len(metadata.Topics), wantBrokers, minTopics)
	}
	return complete
}
