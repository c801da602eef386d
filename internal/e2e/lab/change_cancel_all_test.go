package lab_test

import (
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

func TestCancelAllGoesAheadIfOneReassignmentEndsAtThePrompt(t *testing.T) {
	t.Parallel()
	cluster := startBusyCluster(t, 0)
	t0 := model.TP("t", 0)
	cluster.Do(command.Reassign{TopicPartition: t0, Target: []int32{1, 4}})
	cluster.Await("t-0 is being reassigned", func(f *frame.Frame) bool { return f.View.IsBeingReassigned(t0) })
	cluster.AwaitSettled()

	code, output := cluster.op.ConfirmAfter(cluster.expand("reassign --cancel --all --bootstrap-server $BROKER4"), func() {
		cluster.op.apply(clitest.ExitOK, cluster.expand("reassign --cancel --topic t --bootstrap-server $BROKER4"))
	})

	checkStdout(t, clitest.Output{Code: code, Out: output}, clitest.ExitFound, "t-0, because the reassignment ended")
	if cluster.readWhenSettled().View().IsBeingReassigned(model.TP("moving", 0)) {
		t.Error("moving-0 is still being reassigned")
	}
}
