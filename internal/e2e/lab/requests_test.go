package lab_test

import (
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/requesttest"
)

// kstate must send the same requests to brokers as Kafka's own controller, in each step.
// The order doesn't matter.
func TestControlAsksWhatKafkaAsks(t *testing.T) {
	t.Parallel()
	for _, r := range requesttest.RecordedRequests {
		t.Run(r.Release, func(t *testing.T) { requesttest.AsksAsKafka(t, clitest.Keeper(t).Addr(), r.Release, r.Protocol) })
	}
}
