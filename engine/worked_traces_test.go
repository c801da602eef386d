package engine_test

import (
	"fmt"
	"strings"
	"testing"

	"kstate/engine"
	"kstate/model"
)

// These tests spell out, in order, everything that the controller does in common situations. They run on a
// simulation (see simulation_test.go) with a single partition, T-0, on brokers 1, 2 and 3.
//
// A trace has one word for each transition, write and request. The digit after a letter is a broker.
//
//   P:Online      the partition changes its state
//   R2:Offline    the replica on broker 2 changes its state
//   Z(2;2,3;1)    the state znode is written, with (leader; ISR; leader epoch)
//   L2(1;0)       LeaderAndIsr is sent, with (leader; leader epoch); L2* also has the isNew flag
//   M2(1)         UpdateMetadata is sent, with (leader); a bare M2 has no partitions
//   S2(0)         StopReplica is sent, with (leader epoch)
//   D2(-2)        the same, with the delete flag
//
// Leader -1 means none. As a leader or an epoch, -2 means that the topic is being deleted.

// newTracedSimulation has topic T on the brokers 1, 2 and 3. Only the brokers in up are running
// when it is created.
func newTracedSimulation(t *testing.T, up ...int32) *simulation {
	s := newSimulation(t, nil, up...)
	s.putTopic("T", []int32{1, 2, 3})
	s.run()
	return s
}

func TestWorkedTraces(t *testing.T) {
	s := newSimulation(t, nil, 1, 2, 3)

	s.putTopic("T", []int32{1, 2, 3})
	s.runAndWantTrace("create with all up", `
		P:New R1:New R2:New R3:New
		Z(1;1,2,3;0) P:Online L1*(1;0) L2*(1;0) L3*(1;0) M1(1) M2(1) M3(1)
		R1:Online R2:Online R3:Online`)

	s.killBroker(1)
	s.runAndWantTrace("the leader dies", `
		P:Offline
		Z(2;2,3;1) P:Online L2(2;1) L3(2;1) M2(2) M3(2) R1:Offline L2(2;1) L3(2;1) M2(2) M3(2)`)

	s = newSimulation(t, nil, 2, 3)

	s.putTopic("T", []int32{1, 2, 3})
	s.runAndWantTrace("create with broker 1 down", `
		P:New R1:New R2:New R3:New
		Z(2;2,3;0) P:Online L2*(2;0) L3*(2;0) M2(2) M3(2) R1:Online R2:Online R3:Online`)

	s.startBroker(1)
	s.runAndWantTrace("broker 1 starts", `
		M2 M3 M1(2) R1:Online L1(2;0) M1(2) M2(2) M3(2)`)
}

func TestWorkedTracesWithoutCleanLeader(t *testing.T) {
	s := newTracedSimulation(t, 1, 2, 3)
	s.proposeISR(partition0("T"), []int32{1})
	s.run()

	s.killBroker(1)
	s.runAndWantTrace("the only member of the ISR dies", `
		P:Offline Z(-1;1;1) R1:Offline L2(-1;1) L3(-1;1) M2(-1) M3(-1)`)

	s.startBroker(1)
	s.runAndWantTrace("it returns", `
		M2 M3 M1(-1) R1:Online L1(-1;1) M1(-1) M2(-1) M3(-1)
		Z(1;1;2) P:Online L1(1;2) L2(1;2) L3(1;2) M1(1) M2(1) M3(1)`)
	s.killBroker(1)
	s.run()

	s.setTopicConfig("T", "unclean.leader.election.enable", "true")
	s.world.Push(&model.UncleanEnabled{Topic: "T"})
	s.runAndWantTrace("unclean is turned on", `
		Z(2;2;4)RECOVERING P:Online L2(2;4) L3(2;4) M2(2) M3(2)`)
	wantEqual(t, "unclean elections", engine.CountUncleanElections(s.steps), 1)
}

func TestWorkedTraceOfAFailover(t *testing.T) {
	s := newTracedSimulation(t, 1, 2, 3)
	s.world.Expire()
	s.run()
	s.killBroker(1)

	s.world.Renew()
	s.runAndWantTrace("failover with a dead leader", `
		M2 M3 R2:Online R3:Online L2(1;0) L3(1;0) M2(1) M3(1)
		Z(-1;2,3;1) R1:Offline L2(-1;1) L3(-1;1) M2(-1) M3(-1)
		Z(2;2,3;2) P:Online L2(2;2) L3(2;2) M2(2) M3(2)`)
}

func TestWorkedTracesOfShutdown(t *testing.T) {
	s := newTracedSimulation(t, 1, 2, 3)

	s.send(&model.ControlledShutdown{BrokerID: 1, BrokerEpoch: s.brokerEpoch(1)})
	s.runAndWantTrace("the leader shuts down", `
		Z(2;2,3;1) P:Online L1(2;1) L2(2;1) L3(2;1) M1(2) M2(2) M3(2)`)
	s = newTracedSimulation(t, 1, 2, 3)

	s.send(&model.ControlledShutdown{BrokerID: 3, BrokerEpoch: s.brokerEpoch(3)})
	s.runAndWantTrace("a follower shuts down", `
		S3(0) Z(1;1,2;1) R3:Offline L1(1;1) L2(1;1) M1(1) M2(1) M3(1) S3(0)`)
}

// deletionStarts is the beginning of a deletion if all replicas are on live brokers.
const deletionStarts = `P:Offline P:NonExistent M1(-2) M2(-2) M3(-2)
	Z(-1;2,3;1) R1:Offline Z(-1;3;2) R2:Offline Z(-1;3;3) R3:Offline S1(-2) S2(-2) S3(-2)
	R1:DeletionStarted R2:DeletionStarted R3:DeletionStarted D1(-2) D2(-2) D3(-2)`

func TestWorkedTracesOfDeletion(t *testing.T) {
	s := newTracedSimulation(t, 1, 2, 3)

	s.markForDeletion("T")
	s.runAndWantTrace("delete with all up", deletionStarts+`
		R1:DeletionSuccessful R2:DeletionSuccessful R3:DeletionSuccessful
		R1:NonExistent R2:NonExistent R3:NonExistent`)
	s.wantNoZnode(model.TopicPath("T"))
	s.wantNoZnode(model.DeleteTopicPath("T"))

	s = newTracedSimulation(t, 1, 2, 3)
	s.killBroker(3)
	s.run()

	s.markForDeletion("T")
	s.runAndWantTrace("delete with broker 3 down", `
		P:Offline P:NonExistent M1(-2) M2(-2) R3:DeletionIneligible
		Z(-1;2;2) R1:Offline Z(-1;2;3) R2:Offline S1(-2) S2(-2) R1:DeletionStarted R2:DeletionStarted D1(-2) D2(-2)
		R1:DeletionSuccessful R2:DeletionSuccessful R3:Offline`)

	s.startBroker(3)
	s.runAndWantTrace("broker 3 starts", `
		M1 M2 M3 R3:Online L3(-1;3) M1(-2) M2(-2) M3(-2) M1(-2) M2(-2) M3(-2) R3:Offline S3(-2) R3:DeletionStarted D3(-2)
		R3:DeletionSuccessful R1:NonExistent R2:NonExistent R3:NonExistent`)

	s = newTracedSimulation(t, 1, 2, 3)
	s.deletionErrors[2] = model.ErrKafkaStorageError

	s.markForDeletion("T")
	s.runAndWantTrace("broker 2 answers with an error", deletionStarts+`
		R1:DeletionSuccessful R2:DeletionIneligible R3:DeletionSuccessful
		R2:Offline S2(-2)`)
	wantEqual(t, "why T is ineligible", s.engine.View().IneligibleReason("T"), model.ReplicaDeletionFailed)
}

func TestWorkedTraceOfADeletionAcrossControllers(t *testing.T) {
	s := newTracedSimulation(t, 1, 2, 3)
	s.holdResponses = true
	s.markForDeletion("T")
	s.run()
	s.world.Expire()
	s.run()
	s.holdResponses = false

	s.world.Renew()
	s.runAndWantTrace("a new controller in the middle of a deletion", `
		M1 M2 M3 R1:Online R2:Online R3:Online L1(-1;3) L2(-1;3) L3(-1;3) M1(-2) M2(-2) M3(-2)
		P:Offline P:NonExistent M1(-2) M2(-2) M3(-2) R1:Offline R2:Offline Z(-1;3;4) R3:Offline S1(-2) S2(-2) S3(-2)
		R1:DeletionStarted R2:DeletionStarted R3:DeletionStarted D1(-2) D2(-2) D3(-2)
		R1:DeletionSuccessful R2:DeletionSuccessful R3:DeletionSuccessful R1:NonExistent R2:NonExistent R3:NonExistent`)
}

func TestWorkedTraceOfDeletionDuringReassignment(t *testing.T) {
	s := newSimulation(t, nil, 1, 2, 3, 4)
	s.putTopic("T", []int32{1, 2, 3})
	s.run()
	s.send(reassignRequest(partition0("T"), []int32{4, 1, 2}))
	s.run()

	s.markForDeletion("T")
	s.runAndWantTrace("delete amid a reassignment", `
		P:Offline P:NonExistent M1(-2) M2(-2) M3(-2) M4(-2)
		Z(-1;2,3;2) R1:Offline Z(-1;3;3) R2:Offline Z(-1;3;4) R3:Offline R4:Offline S1(-2) S2(-2) S3(-2) S4(-2)
		R1:DeletionStarted R2:DeletionStarted R3:DeletionStarted R4:DeletionStarted D1(-2) D2(-2) D3(-2) D4(-2)
		R1:DeletionSuccessful R2:DeletionSuccessful R3:DeletionSuccessful R4:DeletionSuccessful
		R1:NonExistent R2:NonExistent R3:NonExistent R4:NonExistent`)
	s.wantNoZnode(model.TopicPath("T"))
	s.wantReassigning(partition0("T"), true) // as in Kafka, the mark outlives the topic
}

// runAndWantTrace runs the controller, and compares the new steps with a trace. Line breaks don't matter.
func (s *simulation) runAndWantTrace(when, trace string) {
	s.t.Helper()
	start := len(s.steps)
	s.run()
	s.checkInvariants(when)

	want := strings.Join(strings.Fields(trace), " ")
	if got := s.traced(start); got != want {
		s.t.Errorf("%s:\n got %s\nwant %s", when, got, want)
	}
}

// traced returns the steps from the given index on, in the notation of the traces.
func (s *simulation) traced(start int) string {
	var out []string
	add := func(format string, args ...any) { out = append(out, fmt.Sprintf(format, args...)) }
	for _, step := range s.steps[start:] {
		switch step := step.(type) {
		case *model.MovePartition:
			add("P:%s", strings.TrimSuffix(step.To.String(), "Partition"))
		case *model.MoveReplica:
			add("R%d:%s", step.Broker, strings.TrimPrefix(strings.TrimSuffix(step.To.String(), "Replica"), "Replica"))
		case *model.Call:
			for i := range step.Ops {
				if step.Purpose == "create_state" || step.Purpose == "update_state" {
					stored, _, _ := model.DecodePartitionState(step.Ops[i].Path, step.Ops[i].Data)
					word := fmt.Sprintf("Z(%d;%s;%d)", stored.Leader, model.JoinIDs(stored.ISR), stored.LeaderEpoch)
					if stored.Recovery == model.Recovering {
						word += "RECOVERING"
					}
					out = append(out, word)
				}
			}
		case *model.Send:
			add("%s", requestWord(step))
		}
	}
	return strings.Join(out, " ")
}

func requestWord(step *model.Send) string {
	word := ""
	switch r := step.Request.(type) {
	case *model.LeaderAndIsrRequest:
		for _, entry := range r.Entries {
			isNew := ""
			if entry.IsNew {
				isNew = "*"
			}
			word += fmt.Sprintf("L%d%s(%d;%d)", step.Broker, isNew, entry.Leadership.Leader, entry.Leadership.LeaderEpoch)
		}
	case *model.StopReplicaRequest:
		for _, entry := range r.Entries {
			letter := "S"
			if entry.Delete {
				letter = "D"
			}
			word += fmt.Sprintf("%s%d(%d)", letter, step.Broker, entry.LeaderEpoch)
		}
	case *model.UpdateMetadataRequest:
		word = fmt.Sprintf("M%d", step.Broker)
		for _, entry := range r.Entries {
			word += fmt.Sprintf("(%d)", entry.Leadership.Leader)
		}
	}
	return word
}
