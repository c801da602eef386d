//go:build real

package control_test

import (
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/model"
)

// op is the operator rig of rig_test.go. op.press(key).waitFor(texts...) presses a key in
// kstate's dashboard, and waits until the screen shows the texts.

// Kafka's own tools send requests to a paused controller, and the operator abandons them. Each tool
// must fail with a message that says so, and the partition must stay as it was.
func TestRealControlRejectsAbandonedToolRequests(t *testing.T) {
	jars := realkafka.Require(t, "3.9.2")
	cluster := realkafka.StartCluster(t, jars, realkafka.Options{})
	op := newOperator(t, cluster)
	writes := op.createTopicWithProducer("tooled", []int32{1, 2})
	op.takeOver(pauseTimeoutFlag, "2m")
	op.showStepView()

	plan := mustWriteFile(t, "plan.json", reassignmentJSON(model.TP("tooled", 0), []int32{3}))
	reassignArgs := []string{"--execute", "--reassignment-json-file", plan}

	// Abandon a reassignment before its first write.
	tool := startToolDuringPause(op, jars, reassignTool, reassignArgs...)
	op.stepUntilNext("Add broker 3")
	abandonToolRequest(op, tool, "the reassignment of tooled-0")
	writes.waitForNewAcks()

	// Abandon it after its first write, and after the tool has timed out and sent its request again.
	tool = startToolDuringPause(op, jars, reassignTool, reassignArgs...)
	op.stepUntilNext("Add broker 3")
	op.press(keyStep)
	time.Sleep(35 * time.Second) // longer than the tool's request.timeout.ms
	abandonToolRequest(op, tool, "the reassignment of tooled-0")
	writes.waitForNewAcks()

	// Abandon a deletion.
	tool = startToolDuringPause(op, jars, topicsTool, "--delete", "--topic", "tooled")
	op.stepUntilNext("Take tooled-0 offline")
	abandonToolRequest(op, tool, "the deletion of tooled")
	writes.waitForNewAcks()

	// Abandon an election.
	op.reorderReplicas("tooled", "2,1")
	tool = startToolDuringPause(op, jars, electionTool, "--election-type", "preferred", "--all-topic-partitions")
	abandonToolRequest(op, tool, "the preferred election of tooled-0")
	writes.waitForNewAcks()

	op.waitForISR("tooled", 1, 2)
	op.waitForLogsOnDisk("tooled", 2) // the replica that was added on broker 3 is gone
	op.checkLeader("tooled", 1)
	writes.checkNothingLost()
}

// toolResult is how one of Kafka's tools has ended.
type toolResult struct {
	output string // standard output and standard error
	err    error
}

// startToolDuringPause pauses the controller, and starts a tool in the background. It steps through
// the tool's preliminary queries, up to the request that can be abandoned.
func startToolDuringPause(op *operator, jars *realkafka.Jars, tool string, args ...string) <-chan toolResult {
	op.t.Helper()
	op.waitUntilIdle("RUNNING")
	op.pause()

	result := make(chan toolResult, 1)
	go func() {
		stdout, stderr, err := jars.Run(op.t, "", tool, append(args, "--bootstrap-server", op.cluster.Bootstrap())...)
		result <- toolResult{output: stdout + stderr, err: err}
	}()

	op.Await(clitest.Timeout, "the request", func(screen string) bool {
		if strings.Contains(screen, "Q abandon") {
			return true
		}
		if strings.Contains(screen, "resuming in") {
			op.Keys(keyStep)
			time.Sleep(500 * time.Millisecond)
		}
		return false
	})
	return result
}

// abandonToolRequest abandons a request, checks that its tool reports that, and resumes the controller.
func abandonToolRequest(op *operator, tool <-chan toolResult, request string) {
	op.t.Helper()
	op.press(keyAbandon).waitFor("abandon " + request)
	op.confirmAbandon()

	result := <-tool
	if result.err == nil {
		op.t.Errorf("%s: the tool succeeded, want it to fail:\n%s", request, result.output)
	}
	checkContains(op.t, "the tool's output", result.output, "has abandoned "+request)

	op.resume()
}
