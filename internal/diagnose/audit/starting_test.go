package audit

import (
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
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

func (c *cluster) withUnservedFollower(topic string) {
	c.lead(topic, 2, 1, "2,3")
	c.ask(1).Logs[topic] = []state.Log{{Bytes: 1000, End: state.Unknown, Unserved: true}}
}

func TestAnUnservedLogIsSuspectOnlyOnceItsBrokerHasStarted(t *testing.T) {
	asFollower := func(c *cluster) { c.withUnservedFollower("t") }
	for _, change := range []func(*cluster){asFollower, withUnservedLog} {
		c := healthy()
		change(c)
		snap := c.aged(0)
		snap.Znodes.Edit(model.TopicPartitionStatePath(model.TP("t", 0))).Ctime -= time.Hour.Milliseconds()
		var m Monitor
		starting := homeAt(&m, snap, 10*time.Second)
		says(t, starting, "wait")
		neverSays(t, starting, "old log", "earlier topic", "was recreated")
		says(t, homeAt(&m, snap, 2*time.Minute), "an old log", "if all topic ids are the same", "reject writes", "delete the topic t")
	}
}

func TestAnUnservedLogNeverCostsAnInternalTopic(t *testing.T) {
	c := healthy()
	c.assign(model.GroupMetadataTopic, 9, `"0":[2,3,1]`)
	c.withUnservedFollower(model.GroupMetadataTopic)
	text := homeAt(&Monitor{}, c.aged(0), time.Hour)
	says(t, text, "an old log")
	neverSays(t, text, "delete the topic")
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
