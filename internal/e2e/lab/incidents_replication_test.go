package lab_test

import (
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/model"
)

// A replica that can't follow is no sign that its broker replicates badly, and waiting would not help it.
func TestIncidentBehindForAKnownReason(t *testing.T) {
	t.Parallel()
	for fault, alarms := range map[string]string{
		"make broker 2 frozen":     "alarms broker-not-answering under-replicated",
		"fail log dir of broker 2": "alarms offline-log-dir under-replicated",
	} {
		t.Run(fault, func(t *testing.T) {
			causeInLab(t, "broker 2 dirs 2\n"+ordersOnTwo+fault+"\nexpect eventually isr orders-0 1").expect(clitest.ExitFound, alarms)
		})
	}
}

// Without broker 3, broker 1 would lead payments-0, and broker 2 could not follow it.
func TestIncidentNoStopBesideABrokenLink(t *testing.T) {
	x := causeInLab(t, "topic payments assignment 3,1,2\n"+ordersOnTwo+"wait idle")
	x.Do(model.ChangeSetting{Topic: "payments", Name: "min.insync.replicas", Value: "2"})
	x.broker(2).CutFromLeader(1, true)
	x.Do(model.Produce{TopicPartition: orders0, Records: 5, Size: 100})
	x.expect(clitest.ExitFound, "follower-not-fetching brokers=[2,1]")
	x.ask(&struct{}{}, "check", "--if-down", "3").Check(t, clitest.ExitFound, "broker 2 is fetching from broker 1 too slowly or not at all", "")
}
