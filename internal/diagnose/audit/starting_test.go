package audit

import (
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
)

func neverSays(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if strings.Contains(text, part) {
			t.Errorf("%q is in\n%s", part, text)
		}
	}
}

// homeAt returns the dashboard's findings with their remedies.
func homeAt(m *Monitor, snap *state.Snapshot, at time.Duration) string {
	if m.Check(snap.Fork(), observedAt(at)) != nil {
		m.Try()
	}
	return concernsText(m.last.Concerns)
}

func TestAStaleBrokerMayBeBusyAtFirst(t *testing.T) {
	for _, change := range []func(*cluster){oldDamage[rules.BrokerMetadataStale], namingController(2)} {
		c := healthy()
		change(c)
		snap := c.aged(0)
		var m Monitor
		young := homeAt(&m, snap, 10*time.Second)
		says(t, young, "wait 30 seconds")
		neverSays(t, young, "stop broker")
		old := homeAt(&m, snap, 40*time.Second)
		says(t, old, "is not hearing from the controller", "stop broker 2")
		neverSays(t, old, "busy")
	}
}
