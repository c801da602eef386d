package lab_test

import (
	"os"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/znode"
)

// brokerPassword is in broker 1's dynamic config, beside the throttle's rates.
const brokerPassword = "encryptedPassword:c2VjcmV0"

// startThrottledMove starts a lab in which t-0 is being copied from broker 2 to broker 3, so slowly that it won't
// finish. It returns the output of the command that has stopped waiting for it.
func startThrottledMove(t *testing.T) (labCluster, operator, clitest.Output) {
	t.Helper()
	cluster, op := startLabWithTopicT(t)
	cluster.Do(command.Produce{TopicPartition: model.TP("t", 0), Records: 1000, Size: 10_000})
	secretConfig := znode.EncodeConfig(map[string]string{"listener.name.ssl.ssl.key.password": brokerPassword})
	cluster.Do(command.WriteZnode{Path: znode.BrokerConfigPath(1), Data: secretConfig})
	t.Cleanup(func() { checkPasswordIsKeptAndHidden(cluster, op) })

	const start = "reassign --topic t --partition 0 --replicas 1,3 --throttle 1kB --timeout 0"
	for _, flags := range []string{" --dry-run", " --dry-run --json"} {
		plan := op.run(start + flags)
		checkStdout(t, plan, clitest.ExitOK, "ssl.key.password")
		checkOmits(t, "the plan", plan.Out, brokerPassword)
	}

	out := op.run(start + " --yes")
	checkExit(t, out, clitest.ExitOK)
	cluster.Await("t-0 is moving", func(f *frame.Frame) bool { return f.View.IsBeingReassigned(model.TP("t", 0)) })
	return cluster, op, out
}

func checkPasswordIsKeptAndHidden(cluster labCluster, op operator) {
	data, _, _ := cluster.store().Get(znode.BrokerConfigPath(1))
	checkContains(op.T, "broker 1's config", string(data), brokerPassword)

	auditLog, _ := os.ReadFile(op.Log)
	checkContains(op.T, "the audit log", string(auditLog), "ssl.key.password")
	checkOmits(op.T, "the audit log", string(auditLog), brokerPassword)
}

func checkThrottled(cluster labCluster, want bool) {
	cluster.T.Helper()
	for _, path := range []string{znode.TopicConfigPath("t"), znode.BrokerConfigPath(1), znode.BrokerConfigPath(3)} {
		data, _, _ := cluster.store().Get(path)
		if got := strings.Contains(string(data), ".throttled."); got != want {
			cluster.T.Errorf("%s is %s, want a throttle: %t", path, data, want)
		}
	}
}

func TestThrottledMoveIsSpedUpAndCleanedUp(t *testing.T) {
	t.Parallel()
	cluster, op, started := startThrottledMove(t)
	const removal = "reassign --throttle none --topic t"
	checkContains(t, "stdout", started.Out, "copying 10.0 MB will take about 3 hours", "kstate "+removal)
	checkThrottled(cluster, true)
	saved := op.run("reassign --topic t --replication-factor 3 --out " + tempPath(t, "plan.json"))
	checkContains(t, "the instructions beside a running move", saved.Out, "kstate reassign --reassignment-json-file")
	checkStderr(t, op.run(removal+" --yes"), clitest.ExitError, "belongs to running reassignments")

	checkWritten(t, op.apply(clitest.ExitOK, "reassign --throttle 1GB"))
	waitForReplicas(cluster, model.TP("t", 0), "1,3")

	// Nobody has seen the end, so the throttle is left over.
	checkStdout(t, op.run("reassign --verify --topic t --partition 0 --replicas 1,3"), clitest.ExitOK, "kstate "+removal)
	checkStdout(t, runKstate(t, "audit --zookeeper "+op.Addr), clitest.ExitFound, "kstate "+removal)
	op.apply(clitest.ExitOK, removal)
	checkThrottled(cluster, false)
}

func TestRepeatedCommandChangesTheRateAndCleansUp(t *testing.T) {
	t.Parallel()
	cluster, op, _ := startThrottledMove(t)

	out := op.run("reassign --topic t --partition 0 --replicas 1,3 --throttle 1GB --yes")

	checkStdout(t, out, clitest.ExitOK, "overwrite the rate of 1.0 kB/s", "removed the throttle of t")
	checkThrottled(cluster, false)
}

// Neither command is given a broker's address.
func TestMoveIsReplacedAndCancelledThroughTheQueriedBrokers(t *testing.T) {
	t.Parallel()
	cluster, op, _ := startThrottledMove(t)
	checkStderr(t, op.run("reassign --cancel --all --yes --zookeeper-only"), clitest.ExitError, "--ask-brokers")

	replaced := op.apply(clitest.ExitOK, "reassign --topic t --partition 0 --replicas 3,2 --timeout 0")
	checkContains(t, "the warnings", strings.Join(replaced.Plan.Warnings, "\n"), "replace the running reassignment")
	checkThrottled(cluster, true)

	cancelled := op.apply(clitest.ExitOK, "reassign --cancel --all --timeout 0")
	checkWritten(t, cancelled)
	checkOmits(t, "the warnings", strings.Join(cancelled.Plan.Warnings, "\n"), "throttled")
	checkThrottled(cluster, false)
	cluster.Await("t-0 stays", func(f *frame.Frame) bool { return !f.View.IsBeingReassigned(model.TP("t", 0)) })
}

func TestMovesToADeadBrokerAreCancelledWithOneCommand(t *testing.T) {
	t.Parallel()
	cluster, op, _ := startThrottledMove(t)
	cluster.Do(command.Produce{TopicPartition: model.TP("t", 1), Records: 1000, Size: 10_000})
	op.apply(clitest.ExitOK, "reassign --topic t --partition 1 --replicas 1,3 --throttle 1kB --timeout 0")
	cluster.Await("both are moving", func(f *frame.Frame) bool { return f.View.ReassigningCount() == 2 })
	cluster.killBroker(3)

	audit := runKstate(t, "audit --zookeeper "+op.Addr)

	checkStdout(t, audit, clitest.ExitFound, "kstate reassign --cancel --topic t --bootstrap-server")
	checkOmits(t, "the audit", audit.Out, "--partition")
	why := runKstate(t, "why partition t-1 --zookeeper "+op.Addr)
	checkContains(t, "the explanation", why.Out, "kstate reassign --cancel --topic t --partition 1")

	cluster.Do(command.CancelReassignments{Topic: "t"})
	cluster.Await("neither is moving", func(f *frame.Frame) bool { return f.View.ReassigningCount() == 0 })
}

func TestLabRunsTheRemediesForThrottles(t *testing.T) {
	t.Parallel()
	cluster, _, _ := startThrottledMove(t)

	cluster.Do(command.SetThrottle{BytesPerSecond: 1e9})
	waitForReplicas(cluster, model.TP("t", 0), "1,3")
	cluster.Do(command.RemoveThrottle{Topic: "t"})

	checkThrottled(cluster, false)
}
