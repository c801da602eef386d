package lab_test

import (
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/requesttest"
)

// At each step of a recorded session, kstate must send the brokers the same requests as Kafka's own
// controller did, in any order.
func TestControlSendsSameRequestsAsKafka(t *testing.T) {
	t.Parallel()
	for _, recording := range requesttest.RecordedRequests {
		t.Run(recording.Release, func(t *testing.T) {
			zooKeeper := clitest.StartEmptyZooKeeper(t)
			requesttest.CheckRequestsMatchKafka(t, zooKeeper.Addr(), recording.Release, recording.Protocol)
		})
	}
}
