//go:build real

package control_test

import (
	"testing"

	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/requesttest"
)

// The comparison of e2e/lab/requests_test.go, with a real ZooKeeper.
func TestRealControlAsksWhatKafkaAsks(t *testing.T) {
	jars := realkafka.Require(t, realkafka.Versions[0])
	for _, r := range requesttest.RecordedRequests {
		t.Run(r.Release, func(t *testing.T) {
			requesttest.AsksAsKafka(t, realkafka.StartZooKeeper(t, jars).Addr, r.Release, r.Protocol)
		})
	}
}
