package audit

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// halfUpgraded leaves broker 2 on Kafka 2.8, while the controller uses a protocol.
func halfUpgraded(protocol string) func(*cluster) {
	return func(c *cluster) {
		c.running(model.IBP_3_9_IV0, model.IBP_3_9_IV0)
		c.ask(1).Newest = model.IBP_3_9_IV0
		c.ask(1).Settings = map[string]string{config.Protocol: protocol}
		c.ask(2).Oldest = model.IBP_2_8_IV0
		c.ask(2).Newest = model.IBP_2_8_IV1
		c.ask(2).Stale = []state.ReportedPartition{{Observed: observedT0, Leader: 3}}
	}
}

func init() {
	oldDamage[rules.ProtocolUnsupported] = halfUpgraded("3.9")
	oldDamage[rules.TopicWithoutISRs] = func(c *cluster) {
		c.Config.Paste = state.Paste{Tool: "kafka-topics --describe"}
		c.lead("t", -1, 1, "")
	}
}

func TestWhatTheBrokersTellExplainsTheSymptom(t *testing.T) {
	disabled := func(c *cluster) {
		c.ask(1).Settings = map[string]string{config.DeleteTopicEnable: "false"}
		c.ask(2).Settings = map[string]string{config.DeleteTopicEnable: "true"}
		c.Snapshot = c.WithAnswers(c.Brokers)
	}
	foreign := func(c *cluster) {
		placedOn("1,9", 1, "1")(c)
		c.symptoms().ForeignBrokers = []state.ForeignBroker{{Broker: 9, Address: "a:9", ClusterID: "other"}}
	}
	checkSpoken(t, []spokenCase{
		{"protocol", halfUpgraded("3.9"), "", []string{"too old for inter.broker.protocol.version=3.9", "upgrade broker 2"}, []string{"connection"}},
		{"a proper upgrade", halfUpgraded("2.8"), "", []string{"connection"}, []string{"too old"}},
		{"deletion", disabled, "topic t", []string{"broker 1, will drop", "delete.topic.enable", "true on broker 2"}, []string{"nobody asked"}},
		{"chroot", foreign, "", []string{"has joined another cluster", "1. stop broker 9", "meta.properties"}, []string{"is down", "gone for good"}},
	})
}
