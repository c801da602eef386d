package engine_test

import (
	"fmt"
	"strings"
	"testing"

	"kstate/engine"
	"kstate/internal/zk/server"
	"kstate/model"
)

// This file has the traces S1 to S12. They show in order what each event writes, changes
// and sends, for a topic T with one partition on the brokers 1, 2 and 3.

// traced lists what has happened since mark, with one word for each step. P:Online is a
// new state of the partition, R2:Offline one of the replica on broker 2.
// Z(leader;isr;leader epoch) is a written state znode. The others are requests, with the
// number of the broker: L2(leader;epoch) is LeaderAndIsr, and L2*(...) the same with
// isNew. S2(epoch) is StopReplica, and D2(epoch) one that deletes. M(leader) is
// UpdateMetadata to all brokers.
func (s *simulation) traced(mark int) string {
	var out []string
	add := func(format string, args ...any) { out = append(out, fmt.Sprintf(format, args...)) }
	for _, x := range s.steps[mark:] {
		switch x := x.(type) {
		case *model.MovePartition:
			add("P:%s", strings.TrimSuffix(x.To.String(), "Partition"))
		case *model.MoveReplica:
			add("R%d:%s", x.Broker, strings.TrimPrefix(strings.TrimSuffix(x.To.String(), "Replica"), "Replica"))
		case *model.Call:
			for i := range x.Ops {
				if x.Purpose == "create_state" || x.Purpose == "update_state" {
					l, _, _ := model.DecodePartitionState(x.Ops[i].Path, x.Ops[i].Data)
					add("Z(%d;%s;%d)%s", l.Leader, model.JoinIDs(l.ISR), l.LeaderEpoch, map[model.RecoveryState]string{model.Recovering: "RECOVERING"}[l.Recovery])
				}
			}
		case *model.Send:
			add("%s", requestWord(x))
		}
	}
	return strings.Join(out, " ")
}

func requestWord(x *model.Send) string {
	word := ""
	switch r := x.Request.(type) {
	case *model.LeaderAndIsrRequest:
		for _, e := range r.Entries {
			isNew := map[bool]string{true: "*"}[e.IsNew]
			word += fmt.Sprintf("L%d%s(%d;%d)", x.Broker, isNew, e.Leadership.Leader, e.Leadership.LeaderEpoch)
		}
	case *model.StopReplicaRequest:
		for _, e := range r.Entries {
			word += fmt.Sprintf("%s%d(%d)", map[bool]string{false: "S", true: "D"}[e.Delete], x.Broker, e.LeaderEpoch)
		}
	case *model.UpdateMetadataRequest:
		word = fmt.Sprintf("M%d", x.Broker)
		for _, e := range r.Entries {
			word += fmt.Sprintf("(%d)", e.Leadership.Leader)
		}
	}
	return word
}

// newTracedSimulation has topic T on the brokers 1, 2 and 3. Only the brokers in up are running
// when it is created.
func newTracedSimulation(t *testing.T, up ...int32) *simulation {
	s := newSimulation(t, nil, up...)
	s.putTopic("T", []int32{1, 2, 3})
	s.run()
	return s
}

// wants lets something happen and compares the trace.
func (s *simulation) wants(t *testing.T, name, want string, happen func()) {
	t.Helper()
	mark := len(s.steps)
	happen()
	s.run()
	s.checkInvariants(name)
	if got := s.traced(mark); got != strings.Join(strings.Fields(want), " ") {
		t.Errorf("%s:\nhave %s\nwant %s", name, got, strings.Join(strings.Fields(want), " "))
	}
}

func TestWorkedTraces(t *testing.T) {
	s := newSimulation(t, nil, 1, 2, 3)
	s.wants(t, "S1, create with all up", `P:New R1:New R2:New R3:New Z(1;1,2,3;0) P:Online L1*(1;0) L2*(1;0) L3*(1;0) M1(1) M2(1) M3(1)
		R1:Online R2:Online R3:Online`, func() { s.putTopic("T", []int32{1, 2, 3}) })
	s.wants(t, "S3, the leader dies", `P:Offline Z(2;2,3;1) P:Online L2(2;1) L3(2;1) M2(2) M3(2) R1:Offline L2(2;1) L3(2;1) M2(2) M3(2)`, func() { s.killBroker(1) })

	s = newSimulation(t, nil, 2, 3)
	s.wants(t, "S2, create with 1 down", `P:New R1:New R2:New R3:New Z(2;2,3;0) P:Online L2*(2;0) L3*(2;0) M2(2) M3(2) R1:Online R2:Online R3:Online`,
		func() { s.putTopic("T", []int32{1, 2, 3}) })
	s.wants(t, "S2, 1 starts", `M2 M3 M1(2) R1:Online L1(2;0) M1(2) M2(2) M3(2)`, func() { s.startBroker(1) })
}

func TestWorkedTracesWithoutCleanLeader(t *testing.T) {
	s := newTracedSimulation(t, 1, 2, 3)
	s.proposeISR(partition0("T"), []int32{1})
	s.run()
	s.wants(t, "S4, the only member of the ISR dies", `P:Offline Z(-1;1;1) R1:Offline L2(-1;1) L3(-1;1) M2(-1) M3(-1)`, func() { s.killBroker(1) })
	s.wants(t, "S4, it returns", `M2 M3 M1(-1) R1:Online L1(-1;1) M1(-1) M2(-1) M3(-1) Z(1;1;2) P:Online L1(1;2) L2(1;2) L3(1;2) M1(1) M2(1) M3(1)`, func() { s.startBroker(1) })
	s.killBroker(1)
	s.run()
	s.wants(t, "S5, unclean is turned on", `Z(2;2;4)RECOVERING P:Online L2(2;4) L3(2;4) M2(2) M3(2)`, func() {
		s.setTopicConfig("T", "unclean.leader.election.enable", "true")
		s.world.Push(&model.UncleanEnabled{Topic: "T"})
	})
	if n := engine.CountUncleanElections(s.steps); n != 1 {
		t.Errorf("%d unclean elections", n)
	}
}

func TestWorkedTraceOfAFailover(t *testing.T) {
	s := newTracedSimulation(t, 1, 2, 3)
	s.world.Expire()
	s.run()
	s.killBroker(1)
	s.wants(t, "S6, failover with a dead leader", `M2 M3 R2:Online R3:Online L2(1;0) L3(1;0) M2(1) M3(1)
		Z(-1;2,3;1) R1:Offline L2(-1;1) L3(-1;1) M2(-1) M3(-1) Z(2;2,3;2) P:Online L2(2;2) L3(2;2) M2(2) M3(2)`, func() { s.world.Renew() })
}

func TestWorkedTracesOfShutdown(t *testing.T) {
	s := newTracedSimulation(t, 1, 2, 3)
	s.wants(t, "S7, the leader shuts down", `Z(2;2,3;1) P:Online L1(2;1) L2(2;1) L3(2;1) M1(2) M2(2) M3(2)`,
		func() { s.send(&model.ControlledShutdown{BrokerID: 1, BrokerEpoch: s.brokerEpoch(1)}) })
	s = newTracedSimulation(t, 1, 2, 3)
	s.wants(t, "S7, a follower shuts down", `S3(0) Z(1;1,2;1) R3:Offline L1(1;1) L2(1;1) M1(1) M2(1) M3(1) S3(0)`,
		func() { s.send(&model.ControlledShutdown{BrokerID: 3, BrokerEpoch: s.brokerEpoch(3)}) })
}

// deletionStarts is the beginning of a deletion if all replicas are on live brokers.
const deletionStarts = `P:Offline P:NonExistent M1(-2) M2(-2) M3(-2)
	Z(-1;2,3;1) R1:Offline Z(-1;3;2) R2:Offline Z(-1;3;3) R3:Offline S1(-2) S2(-2) S3(-2)
	R1:DeletionStarted R2:DeletionStarted R3:DeletionStarted D1(-2) D2(-2) D3(-2)`

func TestWorkedTracesOfDeletion(t *testing.T) {
	s := newTracedSimulation(t, 1, 2, 3)
	s.wants(t, "S8, delete with all up", deletionStarts+` R1:DeletionSuccessful R2:DeletionSuccessful R3:DeletionSuccessful
		R1:NonExistent R2:NonExistent R3:NonExistent`, func() { s.markForDeletion("T") })
	if s.exists(model.TopicPath("T")) || s.exists(model.DeleteTopicPath("T")) {
		t.Error("S8: znodes are left")
	}

	s = newTracedSimulation(t, 1, 2, 3)
	s.killBroker(3)
	s.run()
	s.wants(t, "S9, delete with 3 down", `P:Offline P:NonExistent M1(-2) M2(-2) R3:DeletionIneligible
		Z(-1;2;2) R1:Offline Z(-1;2;3) R2:Offline S1(-2) S2(-2) R1:DeletionStarted R2:DeletionStarted D1(-2) D2(-2)
		R1:DeletionSuccessful R2:DeletionSuccessful R3:Offline`, func() { s.markForDeletion("T") })
	s.wants(t, "S9, 3 starts", `M1 M2 M3 R3:Online L3(-1;3) M1(-2) M2(-2) M3(-2) M1(-2) M2(-2) M3(-2) R3:Offline S3(-2) R3:DeletionStarted D3(-2)
		R3:DeletionSuccessful R1:NonExistent R2:NonExistent R3:NonExistent`, func() { s.startBroker(3) })

	s = newTracedSimulation(t, 1, 2, 3)
	s.deletionErrors[2] = model.ErrKafkaStorageError
	s.wants(t, "S10, 2 answers with an error", deletionStarts+` R1:DeletionSuccessful R2:DeletionIneligible R3:DeletionSuccessful
		R2:Offline S2(-2)`, func() { s.markForDeletion("T") })
	if why := s.engine.View().IneligibleReason("T"); why != model.ReplicaDeletionFailed {
		t.Errorf("S10: ineligible for %q", why)
	}
}

func TestWorkedTraceOfADeletionAcrossControllers(t *testing.T) {
	s := newTracedSimulation(t, 1, 2, 3)
	s.holdResponses = true
	s.markForDeletion("T")
	s.run()
	s.world.Expire()
	s.run()
	s.holdResponses = false
	s.wants(t, "S11, a new controller in the middle of a deletion", `M1 M2 M3 R1:Online R2:Online R3:Online L1(-1;3) L2(-1;3) L3(-1;3) M1(-2) M2(-2) M3(-2)
		P:Offline P:NonExistent M1(-2) M2(-2) M3(-2) R1:Offline R2:Offline Z(-1;3;4) R3:Offline S1(-2) S2(-2) S3(-2)
		R1:DeletionStarted R2:DeletionStarted R3:DeletionStarted D1(-2) D2(-2) D3(-2)
		R1:DeletionSuccessful R2:DeletionSuccessful R3:DeletionSuccessful R1:NonExistent R2:NonExistent R3:NonExistent`, func() { s.world.Renew() })
}

func TestWorkedTraceOfADeletionAmidAReassignment(t *testing.T) {
	s := newSimulation(t, func(c *engine.Config) {}, 1, 2, 3, 4)
	s.putTopic("T", []int32{1, 2, 3})
	s.run()
	s.send(reassignRequest(partition0("T"), []int32{4, 1, 2}))
	s.run()
	s.wants(t, "S12, delete amid a reassignment", `P:Offline P:NonExistent M1(-2) M2(-2) M3(-2) M4(-2)
		Z(-1;2,3;2) R1:Offline Z(-1;3;3) R2:Offline Z(-1;3;4) R3:Offline R4:Offline S1(-2) S2(-2) S3(-2) S4(-2)
		R1:DeletionStarted R2:DeletionStarted R3:DeletionStarted R4:DeletionStarted D1(-2) D2(-2) D3(-2) D4(-2)
		R1:DeletionSuccessful R2:DeletionSuccessful R3:DeletionSuccessful R4:DeletionSuccessful
		R1:NonExistent R2:NonExistent R3:NonExistent R4:NonExistent`, func() { s.markForDeletion("T") })
	if _, code := s.store.Exists(model.TopicPath("T")); code != server.NoNode || !s.engine.View().IsBeingReassigned(partition0("T")) {
		t.Error("S12: the topic is left, or its mark is not")
	}
}
