package narration

import (
	"strings"
	"testing"

	"kstate/model"
	"kstate/model/history"
	"kstate/model/znode"
)

func TestExplanationOfFailedWrite(t *testing.T) {
	tp := model.TP("orders", 0)
	statePath := znode.TopicPartitionStatePath(tp)
	tests := []struct {
		name string
		op   model.OpKind
		path string
		code model.Code
		want string // "" if the step hasn't failed
	}{
		{"the partitions' parent exists", model.OpCreate, znode.TopicPartitionsPath("orders"), model.CodeNodeExists, ""},
		{"the state's parent exists", model.OpCreate, znode.TopicPartitionPath(tp), model.CodeNodeExists, ""},
		{"the state exists", model.OpCreate, statePath, model.CodeNodeExists, "The znode was already there"},
		{"a parent is forbidden", model.OpCreate, znode.TopicPartitionPath(tp), model.CodeNoAuth, "znode's parent"},
		{"a delete is forbidden", model.OpDelete, statePath, model.CodeNoAuth, "znode's parent"},
		{"a set is forbidden", model.OpSet, statePath, model.CodeNoAuth, "The znode's ACL"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var step ShownStep
			result := &model.Result{Ops: []model.OpResult{{Code: tt.code}}}
			step.Add(&history.Record{Step: zkCall(tt.op, tt.path), Result: result})

			explanation, failed := step.explainFailure()

			got := strings.Join(explanation.Texts, " ")
			if failed != (tt.want != "") || !strings.Contains(got, tt.want) {
				t.Errorf("got failed=%t and the cause %q, want the cause %q", failed, got, tt.want)
			}
		})
	}
}

// Kafka also initializes a partition whose state znode has been deleted, as if it were new.
func TestReasonForInitialLeaderWarnsOfLostState(t *testing.T) {
	afterFailover := &model.CallStack{
		"ZkPartitionStateMachine.initializeLeaderAndIsrForPartitions",
		"KafkaController.onControllerFailover",
	}

	got := reasonAt(afterFailover, partitionsTo(model.OnlinePartition))

	if want := "if the znode was lost, so are the records"; !strings.Contains(got, want) {
		t.Errorf("got %q, want it to contain %q", got, want)
	}
}
