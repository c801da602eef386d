package audit

import (
	"strings"
	"testing"

	"kstate/internal/config"
	"kstate/model"
)

// withoutBroker3 has only the topic t.
func withoutBroker3(leader int32, isr string) *cluster {
	c := healthy()
	c.Znodes.Remove(model.TopicPath("u"))
	c.Znodes.Remove(model.BrokerIDPath(3))
	c.lead("t", leader, 1, isr)
	c.set("topics/t", config.MinISR, "2")
	return c
}

func TestLogsAreSavedAfterAnUncleanElection(t *testing.T) {
	c := withoutBroker3(1, "1")
	c.put(model.TopicPartitionStatePath(model.TP("t", 0)), `{"controller_epoch":1,"leader":1,"version":1,"leader_epoch":2,"isr":[1],"leader_recovery_state":1}`)
	_, explained := why(t, c.Snapshot, model.PartitionSubject, "t-0")
	for _, text := range []string{explained, auditText(t, c.Snapshot)} {
		says(t, text, "acks=all", "1. save a copy of the logs for t-0 on broker 3", "2. start broker 3", "broker 3 may still have the records")
	}
	c.Znodes.Remove(model.BrokerIDPath(2))
	if text := auditText(t, c.Snapshot); strings.Count(text, "save a copy") != 1 {
		t.Error(text)
	}
	c.putEphemeral(model.BrokerIDPath(2), registration(2))
	c.putEphemeral(model.BrokerIDPath(3), registration(3))
	says(t, auditText(t, c.Snapshot), "has lost records", "Kafka can't recover them")
}

func TestAllReplicasStartBeforeAnEmptyISRGetsALeader(t *testing.T) {
	c := withoutBroker3(-1, "")
	_, explained := why(t, c.Snapshot, model.PartitionSubject, "t-0")
	audited := auditText(t, c.Snapshot)
	for _, text := range []string{explained, audited} {
		says(t, text, "enable=false for t", "start broker 3", "--ask-brokers", "DATA LOSS", "run an unclean election")
	}
	says(t, explained, "off by default (kstate can't see the actual setting)")
	if strings.Count(audited, "\nerror ") != 1 {
		t.Error(audited)
	}
}

func TestLogsAreComparedBeforeAnUncleanElection(t *testing.T) {
	says(t, auditText(t, withoutBroker3(-1, "3").Snapshot), "1. if you can, rerun with --ask-brokers", "2. run an unclean election")
}
