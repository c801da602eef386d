package audit

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// widen gives a topic a partition for each list of replicas. Broker 1 leads them, and all are in sync.
func (c *cluster) widen(topic string, replicas ...string) {
	var lists []string
	for n, ids := range replicas {
		lists = append(lists, fmt.Sprintf(`"%d":[%s]`, n, ids))
		c.put(model.TopicPartitionStatePath(model.TP(topic, int32(n))), `{"controller_epoch":1,"leader":1,"version":1,"leader_epoch":0,"isr":[`+ids+`]}`)
	}
	c.put(model.TopicPath(topic), fmt.Sprintf(`{"version":3,"topic_id":"%s","partitions":{%s}}`, model.Uuid{1, topic[0]}, strings.Join(lists, ",")))
}

func TestRefusedTopicsGetOnePlanEach(t *testing.T) {
	for _, unserved := range []bool{true, false} {
		c := healthy()
		leader := c.ask(1)
		for _, topic := range []string{"t", "u"} {
			c.widen(topic, slices.Repeat([]string{"1,2,3"}, 50)...)
			leader.Logs[topic] = nil
			for n := range int32(50) {
				leader.Logs[topic] = append(leader.Logs[topic], state.Log{Partition: n, End: state.Unknown, Unserved: unserved})
				leader.Refusals = append(leader.Refusals, state.Refusal{Observed: state.Observed{Topic: topic, Partition: n}, Code: model.ErrNotLeaderOrFollower})
			}
		}
		text := auditText(t, c.Snapshot)
		says(t, text, "t-0/partition.metadata", "u-0/partition.metadata")
		if strings.Count(text, "compare the topic id") != 2 || strings.Contains(text, "50 folders (u-0 to u-49)") != unserved {
			t.Errorf("unserved: %t\n%s", unserved, text)
		}
	}
}

func TestLostStatesOfATopicGetOnePlan(t *testing.T) {
	c := healthy()
	c.widen("t", slices.Repeat([]string{"1,2,3"}, 50)...)
	for n := range int32(49) {
		c.Znodes.Remove(model.TopicPartitionStatePath(model.TP("t", n+1)))
	}
	text := spoken(t, auditOf(t, c.Snapshot), "partition t-7")
	if strings.Count(text, "last leader and ISR") != 1 || !strings.Contains(text, "49 state znodes for t") {
		t.Error(text)
	}
}

func TestReplicaCountsNameTheMinority(t *testing.T) {
	const drop, add = "if t is meant to have 2 replicas", "if t is meant to have 3 replicas"
	for replicas, want := range map[string][]string{
		"1,2 1,2,3 1,3":   {"t-1 has 3 replicas while the other partitions in t have 2", drop, "reassign t-1 to drop", add},
		"1,2,3 1,2 1,3,2": {"t-1 has 2 replicas while the other partitions in t have 3", add, drop, "reassign t-0, t-2 to drop"},
	} {
		c := healthy()
		c.widen("t", strings.Fields(replicas)...)
		says(t, spoken(t, auditOf(t, c.Snapshot), "topic t"), want...)
	}
}

func TestSurplusReplicaOfALostBrokerIsNotReplaced(t *testing.T) {
	for isr, want := range map[string]string{"1,2": "--topic t --partition 0 --replicas 1,2", "1": "--replace-broker 9"} {
		c := healthy()
		c.Znodes.Remove(model.TopicPath("u"))
		c.widen("t", "1,9,2", "1,2", "1,3")
		c.put(model.TopicPath("t"), `{"version":1,"partitions":{"0":[1,9,2],"1":[1,2],"2":[1,3]}}`)
		c.lead("t", 1, 1, isr)
		c.running(model.IBP_2_2_IV0, model.IBP_2_2_IV1)
		text := spoken(t, auditOf(t, c.Snapshot), "broker 9")
		says(t, text, "gone for good", want)
		if isr == "1,2" && strings.Contains(text, "--replace-broker") {
			t.Error(text)
		}
	}
}
