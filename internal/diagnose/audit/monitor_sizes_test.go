package audit

import (
	"reflect"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// measured returns a healthy cluster whose replicas each hold 1000 bytes.
func measured() *cluster {
	c := healthy()
	c.ask(1)
	c.Brokers.At = 1
	c.Brokers.NewestTopic = 1
	return c
}

func sizeText(a *model.Attention, topic string) string {
	if size, known := a.Sizes[topic]; known {
		return size.String()
	}
	return "unknown"
}

func TestTopicSizesCountTheAssignedReplicas(t *testing.T) {
	denyLogs := func(c *cluster, ids ...int32) {
		for _, id := range ids {
			c.ask(id).Logs = nil
			c.ask(id).Gaps = []state.Gap{{About: state.AboutLogs, Why: "denied"}}
		}
	}
	failDir := func(c *cluster) {
		c.ask(3).Dirs = append(c.ask(3).Dirs, state.LogDir{Path: "/other", Failed: true})
	}
	for name, test := range map[string]struct {
		change func(*cluster)
		want   string
	}{
		"all responded":     {func(*cluster) {}, "3.0 kB"},
		"not queried":       {func(c *cluster) { c.Brokers = state.BrokerAnswers{} }, "unknown"},
		"broker down":       {func(c *cluster) { c.Znodes.Remove(model.BrokerIDPath(3)) }, "at least 2.0 kB"},
		"broker restarted":  {func(c *cluster) { c.Znodes.Edit(model.BrokerIDPath(3)).Czxid++ }, "at least 2.0 kB"},
		"broker silent":     {func(c *cluster) { *c.ask(3) = state.BrokerAnswer{Epoch: 1, Contact: state.Silent} }, "at least 2.0 kB"},
		"one denies":        {func(c *cluster) { denyLogs(c, 3) }, "at least 2.0 kB"},
		"all deny":          {func(c *cluster) { denyLogs(c, 1, 2, 3) }, "unknown"},
		"log without size":  {func(c *cluster) { c.ask(3).Logs["t"][0].Bytes = state.Unknown }, "at least 2.0 kB"},
		"log in failed dir": {func(c *cluster) { failDir(c); delete(c.ask(3).Logs, "t") }, "at least 2.0 kB"},
		"other dir failed":  {failDir, "3.0 kB"},
		"log deleted":       {func(c *cluster) { delete(c.ask(3).Logs, "t") }, "2.0 kB"},
		"leftover log":      {func(c *cluster) { c.assign("t", 1, `"0":[1,2]`) }, "2.0 kB"},
		"only empty logs": {func(c *cluster) {
			c.ask(1).Logs["t"][0].Bytes = 0
			denyLogs(c, 2, 3)
		}, "unknown"},
		"created later": {func(c *cluster) { c.Znodes.Edit(model.TopicPath("t")).Czxid++ }, "unknown"},
	} {
		c := measured()
		test.change(c)
		if got := sizeText(new(Monitor).Check(c.Snapshot, &model.Frame{}), "t"); got != test.want {
			t.Errorf("%s: %s, want %s", name, got, test.want)
		}
	}
}

func TestTopicSizesAreSummedOncePerPoll(t *testing.T) {
	c := measured()
	var m Monitor
	look := func() *model.Attention {
		snap := c.Snapshot
		c.Snapshot = snap.Fork() // the monitor keeps snap
		return m.Check(snap, &model.Frame{})
	}
	first := look()
	c.lead("t", 1, 1, "1,2")
	if reflect.ValueOf(look().Sizes).Pointer() != reflect.ValueOf(first.Sizes).Pointer() {
		t.Error("an ISR change summed the sizes again")
	}
	c.Znodes.Edit(model.TopicPath("t")).Czxid++
	if a := look(); sizeText(a, "t") != "unknown" || sizeText(a, "u") != "3.0 kB" {
		t.Errorf("after t was recreated: %v", a.Sizes)
	}
	c.Brokers.At++
	c.Brokers.NewestTopic++
	if got := sizeText(look(), "t"); got != "3.0 kB" {
		t.Errorf("after the next poll: %s", got)
	}
	c.Brokers = state.BrokerAnswers{}
	if sizes := look().Sizes; len(sizes) > 0 {
		t.Errorf("after the queries stopped: %v", sizes)
	}
}
