package audit

import (
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

func firstAdvice(t *testing.T, c *cluster) *model.Remedy {
	t.Helper()
	a := auditOf(t, c.Snapshot)
	list := a.Check()
	a.AddRemedies(list)
	return &rules.Advice(list)[0]
}

func withUnservedLog(c *cluster) {
	oldDamage[rules.LeaderNotServing](c)
	c.ask(1).Logs["t"] = []state.Log{{Bytes: 1000, End: state.Unknown, Unserved: true}}
}

// namingController lets these brokers name broker 3 in place of broker 1.
func namingController(ids ...int32) func(*cluster) {
	return func(c *cluster) {
		for _, id := range ids {
			c.ask(id).OtherController = new(int32(3))
		}
	}
}

func lackingPartition(c *cluster) {
	c.ask(1)
	c.Brokers.Disputes = []state.ReportedPartition{{Observed: observedT0, Missing: true, Leader: model.NoLeader, Epoch: state.Unknown}}
}

func TestTheFirstStepForASymptomNamesItsCausesAndTheirLog(t *testing.T) {
	const connection = "the network connection, TLS, authentication or a missing ClusterAction ACL"
	for name, test := range map[string]struct {
		change        func(*cluster)
		causes, where string
	}{
		"a follower fetches nothing":        {oldDamage[rules.FollowerNotFetching], connection, "broker 3's server.log"},
		"one of its logs stands still":      {oldDamage[rules.LogNotReplicating], "or a changed topic id", "broker 3's server.log"},
		"it stays out of the ISR":           {oldDamage[rules.ISRNotExpanding], connection, "broker 2's server.log"},
		"it is in the ISR, and stands":      {oldDamage[rules.HighWatermarkStuck], connection, "broker 2's server.log"},
		"a broker has old metadata":         {oldDamage[rules.BrokerMetadataStale], connection, "broker 1's controller.log and state-change.log"},
		"it names another controller":       {namingController(2), connection, "broker 1's controller.log and state-change.log"},
		"all name another controller":       {namingController(1, 2, 3), "a higher controller epoch", "broker 1's controller.log and state-change.log"},
		"all lack a partition":              {lackingPartition, "a higher controller epoch", "broker 1's controller.log and state-change.log"},
		"a broker is silent":                {oldDamage[rules.BrokerSilent], "a stalled disk", "broker 2's server.log"},
		"it takes no connection":            {oldDamage[rules.ListenerUnreachable], "check broker 2's process", "server.log"},
		"it rejects kstate":                 {func(c *cluster) { c.ask(2).Contact = state.Rejected }, "the certificate", "broker 2's server.log"},
		"a log directory has failed":        {oldDamage[rules.LogDirOffline], "full disk, its permissions, or too many open files", "broker 3's server.log"},
		"a leader refuses":                  {oldDamage[rules.LeaderNotServing], "a changed topic id", "broker 1's state-change.log"},
		"it has a log that it cannot serve": {withUnservedLog, "a changed topic id", "broker 1's state-change.log"},
	} {
		c := healthy()
		c.needing("1")
		test.change(c)
		r := firstAdvice(t, c)
		first := r.Order[0]
		if !strings.Contains(first.Do, test.causes) || !strings.Contains(first.Do, test.where) || first.Kind != model.ActionLook {
			t.Errorf("%s: the first step is to %s", name, first.Do)
		}
		line := first.CommandLine(" --zookeeper zk")
		if !strings.HasPrefix(line, "kstate replay ") || !strings.HasSuffix(line, ".log*") || r.Tested || r.Command == line {
			t.Errorf("%s: %q in %+v", name, line, r)
		}
	}
}

func TestNoLogIsMovedBeforeTheTopicIDsAreCompared(t *testing.T) {
	restore := []string{"If all replicas agree on a different topic id", "write /brokers/topics/t again", "kstate controller move"}
	compare := "compare the topic id in ZooKeeper, " + model.Uuid{1, 1}.String() + ", with t-0/partition.metadata on brokers 1, 2 and 3"
	c := healthy()
	withUnservedLog(c)
	says(t, auditText(t, c.Snapshot), slices.Concat([]string{"or the topic id in ZooKeeper has changed", compare, "move /data/t-0"}, restore)...)
	says(t, auditText(t, damaged(rules.LeaderNotServing)), slices.Concat([]string{compare, "restart broker 1 if the ids are the same"}, restore)...)

	c = &cluster{damaged(rules.LeaderNotServing)}
	c.put(model.TopicPath("t"), `{"version":1,"partitions":{"0":[1,2,3]}}`)
	c.Znodes.Remove(model.TopicPath("u"))
	if text := auditText(t, c.Snapshot); strings.Contains(text, "topic id") {
		t.Errorf("these topics have no ids:\n%s", text)
	}
}
