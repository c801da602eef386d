package audit

import (
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
)

// ask gives the cluster the answers of brokers that have nothing to report, and returns that of one.
func (c *cluster) ask(id int32) *state.BrokerAnswer {
	if !c.Brokers.Asked() {
		c.Brokers = state.BrokerAnswers{ControllerEpoch: 1, Brokers: map[int32]*state.BrokerAnswer{}}
		for id := int32(1); id <= 3; id++ {
			log := []state.Log{{Bytes: 1000, End: 10}}
			c.Brokers.Brokers[id] = &state.BrokerAnswer{Epoch: 1, Listener: "PLAINTEXT", Address: "a:1", Contact: state.Answered,
				Dirs: []state.LogDir{{Path: "/data", Total: 1e9, Usable: 5e8}}, Logs: map[string][]state.Log{"t": log, "u": slices.Clone(log)}}
		}
	}
	return c.Brokers.Brokers[id]
}

func TestHowLongAFollowerNeeds(t *testing.T) {
	for name, test := range map[string]struct {
		change func(*cluster)
		want   string
	}{
		"two sizes are no estimate": {func(c *cluster) { c.ask(3).Logs["t"][0].Growth = 30 }, "400 B of 1.0 kB copied, 6 records behind"},
		"a leader that grows as fast as the throttle": {func(c *cluster) {
			c.set("topics/t", "follower.replication.throttled.replicas", "*")
			c.set("brokers/3", "follower.replication.throttled.rate", "10")
			c.ask(1).Logs["t"][0].Growth = 10
		}, "not currently catching up"},
		"throttled": {func(c *cluster) {
			c.set("topics/t", "follower.replication.throttled.replicas", "*")
			c.set("brokers/3", "follower.replication.throttled.rate", "10")
		}, "about 60 s left"},
		"a throttle that is shared with a replica that lacks 100 bytes": {func(c *cluster) {
			c.set("topics/t", "follower.replication.throttled.replicas", "*")
			c.set("topics/u", "follower.replication.throttled.replicas", "*")
			c.set("brokers/3", "follower.replication.throttled.rate", "10")
			c.lead("u", 2, 1, "2,1")
			c.ask(3).Logs["u"][0].Bytes = 900
		}, "about 70 s left"},
	} {
		c := healthy()
		c.lead("t", 1, 1, "1,2")
		c.ask(3).Logs["t"][0] = state.Log{Bytes: 400, End: 4}
		test.change(c)
		if f := rules.First(auditOf(t, c.Snapshot).Check(), rules.UnderReplicated); !strings.HasSuffix(f.Text, test.want) {
			t.Errorf("%s: %s", name, f.Text)
		}
	}
}
