//go:build real

package control_test

import (
	"testing"

	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/requesttest"
)

// kstate must send brokers the same requests as were recorded from Kafka's own controller. This is
// the comparison of e2e/lab/requests_test.go, but with a real ZooKeeper.
func TestRealControlSendsSameRequestsAsKafka(t *testing.T) {
	jars := realkafka.Require(t, realkafka.Versions[0])
	for _, recording := range requesttest.RecordedRequests {
		t.Run(recording.Release, func(t *testing.T) {
			zooKeeper := realkafka.StartZooKeeper(t, jars)
			requesttest.CheckRequestsMatchKafka(t, zooKeeper.Addr, recording.Release, recording.Protocol)
		})
	}
}
