package leaders

import (
	"fmt"
	"strings"
	"testing"
)

// Broker 2 has been drained, so it is last in each list that it shares. Broker 1 is drained next.
func TestDrainAvoidsBrokerThatIsFirstInNoList(t *testing.T) {
	const (
		ledBy1 = "replicas=1,3,2 leader=1 isr=1,2,3"
		ledBy3 = "replicas=3,1,2 leader=3 isr=1,2,3"
	)
	tests := []struct {
		name       string
		partitions []string
		want       string // the new leaders
	}{
		{"another broker is in service", []string{ledBy1, ledBy1, ledBy3}, "[3]"},
		{"it still has an unreplicated partition", []string{ledBy1, ledBy3, "replicas=2 leader=2 isr=2"}, "[3]"},
		{"no other broker is in sync", []string{"replicas=1,3,2 leader=1 isr=1,2", ledBy3}, "[2]"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			plan := Plan(newCluster(t, tt.partitions...), drainBroker1)

			if got := fmt.Sprint(Targets(plan.Changes)); got != tt.want {
				t.Errorf("got the new leaders %s, want %s", got, tt.want)
			}
		})
	}
}

func TestDrainWarnsIfItMustUndoAnotherDrain(t *testing.T) {
	const ledBy3 = "replicas=3,4,2 leader=3 isr=2,3,4"
	const ledBy4 = "replicas=4,3,2 leader=4 isr=2,3,4"
	const onlyOn1And2 = "replicas=1,2 leader=1 isr=1,2"

	plan := Plan(newCluster(t, ledBy3, ledBy4, onlyOn1And2, onlyOn1And2), drainBroker1)

	if got, want := fmt.Sprint(plan.Warnings), "drain them together: --broker 2,1"; !strings.Contains(got, want) {
		t.Errorf("got the warnings %s, want %q", got, want)
	}
}
