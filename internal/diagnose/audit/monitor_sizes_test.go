package audit

import (
	"reflect"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model/finding"
	"kstate/model/frame"
	"kstate/model/znode"
)

// These tests check the topic sizes on the dashboard, which a Monitor sums from the brokers' responses.
// c.response(id) edits a broker's response (see cluster_responses_test.go).

// polledCluster returns a healthy cluster whose brokers were polled at time 1. Topics t and u each
// have a replica of 1000 bytes on brokers 1, 2 and 3.
func polledCluster() *cluster {
	c := clusterWith(withBrokersQueried)
	c.Brokers.At = 1
	c.Brokers.NewestTopic = 1 // the zxid at which the newest topic was created
	return c
}

func sizeText(a *finding.Attention, topic string) string {
	if size, known := a.Sizes[topic]; known {
		return size.String()
	}
	return "unknown"
}

// withLogSizesDenied makes the brokers refuse to describe their logs.
func withLogSizesDenied(ids ...int32) func(*cluster) {
	return func(c *cluster) {
		for _, id := range ids {
			c.response(id).Logs = nil
			c.response(id).Gaps = []state.Gap{{About: state.AboutLogs, Why: "denied"}}
		}
	}
}

func TestTopicSizesCountTheAssignedReplicas(t *testing.T) {
	// The changes that concern one broker apply to broker 3.
	var (
		notQueried       = func(c *cluster) { c.Brokers = state.BrokerAnswers{} }
		brokerDown       = func(c *cluster) { c.removeBrokers(3) }
		noResponse       = func(c *cluster) { *c.response(3) = state.BrokerAnswer{Epoch: 1, Contact: state.Silent} }
		noSize           = func(c *cluster) { c.response(3).Logs["t"][0].Bytes = state.Unknown }
		noLog            = func(c *cluster) { c.deleteLogs("t", 3) }
		emptyOnBroker1   = func(c *cluster) { c.response(1).Logs["t"][0].Bytes = 0 }
		createdAfterPoll = func(c *cluster) { c.Znodes.Edit(znode.TopicPath("t")).Czxid++ }
		failedDir        = func(c *cluster) {
			c.response(3).Dirs = append(c.response(3).Dirs, state.LogDir{Path: "/other", Failed: true})
		}
	)
	tests := []struct {
		name   string
		change func(*cluster)
		want   string
	}{
		{"all responded", noChange, "3.0 kB"},
		{"unrelated directory failed", failedDir, "3.0 kB"},

		{"log was deleted", noLog, "2.0 kB"},
		{"log is no longer assigned", withReplicas("t", replicas(1, 2)), "2.0 kB"},

		{"broker is down", brokerDown, "at least 2.0 kB"},
		{"broker has restarted", withRestartOf(3), "at least 2.0 kB"},
		{"broker is silent", noResponse, "at least 2.0 kB"},
		{"one broker denies access", withLogSizesDenied(3), "at least 2.0 kB"},
		{"log has no size", noSize, "at least 2.0 kB"},
		{"log may be in a failed directory", allOf(failedDir, noLog), "at least 2.0 kB"},

		{"brokers were not queried", notQueried, "unknown"},
		{"all brokers deny access", withLogSizesDenied(1, 2, 3), "unknown"},
		{"only an empty log is known", allOf(emptyOnBroker1, withLogSizesDenied(2, 3)), "unknown"},
		{"topic is newer than the poll", createdAfterPoll, "unknown"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			c := polledCluster()
			tt.change(c)

			var m Monitor
			attention := m.Check(c.Snapshot, &frame.Frame{})

			wantEqual(t, "size of t", sizeText(attention, "t"), tt.want)
		})
	}
}

func TestTopicSizesAreSummedOncePerPoll(t *testing.T) {
	c := polledCluster()
	var m Monitor
	check := func() *finding.Attention { return m.Check(c.freeze(), &frame.Frame{}) }
	initial := check()

	// An ISR change reuses the same map.
	c.setState("t-0", leader(1), isr(1, 2))
	afterISRChange := check()
	if reflect.ValueOf(afterISRChange.Sizes).Pointer() != reflect.ValueOf(initial.Sizes).Pointer() {
		t.Error("an ISR change summed the sizes again")
	}

	// A recreated topic has no size until the next poll.
	c.Znodes.Edit(znode.TopicPath("t")).Czxid++
	afterRecreation := check()
	wantEqual(t, "size of the recreated t", sizeText(afterRecreation, "t"), "unknown")
	wantEqual(t, "size of u", sizeText(afterRecreation, "u"), "3.0 kB")

	c.Brokers.At++
	c.Brokers.NewestTopic++
	wantEqual(t, "size of t after the next poll", sizeText(check(), "t"), "3.0 kB")

	// The sizes disappear when polling stops.
	c.Brokers = state.BrokerAnswers{}
	if sizes := check().Sizes; len(sizes) > 0 {
		t.Errorf("without responses, got the sizes %v, want none", sizes)
	}
}
