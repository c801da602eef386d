package cli

import (
	"strings"
	"testing"

	"kstate/zkwatch"
)

// A ZooKeeper server without Kafka's znodes may have lost them. The operator must read that warning
// before the offer to run a simulated cluster on that server.
func TestLabHintWarnsOfLostDataFirst(t *testing.T) {
	hint := labHint(&zkwatch.NoKafkaError{})

	beforeOffer, _, found := strings.Cut(hint, "kstate lab")
	if !found {
		t.Fatalf("got hint %q, want it to offer kstate lab", hint)
	}
	checkContains(t, "the text before the offer", beforeOffer, "lost its data")
}
