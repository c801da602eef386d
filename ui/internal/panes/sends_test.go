package panes

import (
	"testing"

	"kstate/model"
	"kstate/ui/internal/narration"
	"kstate/ui/internal/sample"
)

// stoppingStep tells brokers 1 and 2 to delete their replicas of three partitions.
func stoppingStep() *narration.ShownStep {
	origin := &model.Origin{
		"ControllerBrokerRequestBatch.sendRequestsToBrokers", "ZkReplicaStateMachine.handleStateChanges",
		"TopicDeletionManager.onTopicDeletion", "KafkaController.processTopicDeletion", "KafkaController.process",
	}
	request := &model.StopReplicaRequest{}
	for n := range int32(3) {
		request.Entries = append(request.Entries, model.StopReplicaEntry{TopicPartition: model.TP("orders", n), Delete: true})
	}
	s := &narration.ShownStep{Source: narration.StepSource{Tense: narration.Imperative}}
	for _, broker := range []int32{1, 2} {
		s.Add(&model.Record{Step: &model.Send{Broker: broker, Request: request}, Origin: origin})
	}
	return s
}

func TestSendsCountWhatDoesNotFit(t *testing.T) {
	step := stoppingStep()
	draw := func(a area) { DrawSends(a, sample.LabFrame(), step) }
	checkPicture(t, "a sender that is on the stack", pictureOf(52, 8, draw), `
─ Sends ────────────────────────────────────────────
 StopReplica delete=true to 1,2
   orders-0
   orders-1
   orders-2`)
	step.Origin = &model.Origin{"TopicDeletionManager.onTopicDeletion"}
	checkPicture(t, "with room", pictureOf(52, 8, draw), `
─ Sends ────────────────────────────────────────────
 StopReplica delete=true to 1,2
   orders-0
   orders-1
   orders-2
 sent by ZkReplicaStateMachine.handleStateChanges`)
	checkPicture(t, "four rows", pictureOf(52, 4, draw), `
─ Sends ────────────────────────────────────────────
 StopReplica delete=true to 1,2
   3 partitions each
 sent by ZkReplicaStateMachine.handleStateChanges`)
}

func TestEngineLineGetsShorter(t *testing.T) {
	for w, want := range map[int]string{
		80: "TopicDeletionManager.onTopicDeletion: no writes; StopReplica delete=true to 1,2",
		60: "onTopicDeletion: no writes; StopReplica delete=true to 1,2",
		50: "onTopicDeletion: no writes; StopReplica delete=true",
	} {
		checkPicture(t, itoa(w)+" columns", StepSummaryLine(sample.LabFrame(), stoppingStep(), w).Text(), want)
	}
}

func TestEventQueue(t *testing.T) {
	for _, c := range []struct {
		what  string
		frame *model.Frame
		want  string
	}{
		{"idle", sample.LabFrame(), `
─ Event queue ─ 0 waiting ──────────────
   no event is running`},
		{"busy", sample.DeletionFrame(), `
─ Event queue ─ 5 waiting ──────────────
 ► TopicDeletionStopReplicaResponse
     Received(broker 2, 1 partition)
   BrokerChange
   TopicDeletion`},
		{"observed", &model.Frame{Mode: model.ObserveMode}, `
─ Event queue ──────────────────────────
 only the controller can see it`},
	} {
		checkPicture(t, c.what, pictureOf(40, 6, func(a area) { DrawEventQueue(a, c.frame) }), c.want)
	}
}
