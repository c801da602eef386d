package lab_test

import (
	"context"
	"fmt"
	"io"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/wait"
)

// These tests cover what stands between a plan and its write: confirmation, the audit log, ZooKeeper's
// permissions and Ctrl-C. No controller runs, so a topic's deletion marker stays once it is written.

func TestDeletionNeedsConfirmationAndAuditLog(t *testing.T) {
	store, op := servePlainCluster(t)
	topic, marker := clitest.PlainClusterTopic(t)
	deleteTopic := "topics delete --topic " + topic

	// A dry run writes nothing.
	zxidBefore := store.Zxid()
	checkStdout(t, op.run(deleteTopic+" --dry-run"), clitest.ExitOK, "--dry-run: nothing was written")
	if n := store.Zxid() - zxidBefore; n != 2 {
		t.Errorf("a dry run caused %d transactions, want only the 2 that open and close a session", n)
	}
	op.checkAuditRecords(0)

	// Only the topic's exact name confirms the deletion.
	for _, input := range []string{"", "\n", topic + "x\n", "y\n", strings.ToUpper(topic) + "\n"} {
		out := op.runAndType(deleteTopic, input)
		checkStdout(t, out, clitest.ExitError, "Type "+topic)
		checkContains(t, "stderr", out.Err, "nothing was written")
	}
	checkNoZnode(t, store, marker)
	op.checkAuditRecords(0)

	// A change that can't be recorded isn't made.
	out := runKstate(t, deleteTopic+" --yes", "--zookeeper", op.Addr, "--audit-log", uncreatablePath)
	checkStderr(t, out, clitest.ExitError, "audit log "+uncreatablePath)
	checkNoZnode(t, store, marker)

	// A confirmed change is written and recorded.
	checkStdout(t, op.runAndType(deleteTopic+" --timeout 0", topic+"\n"), clitest.ExitOK, "written")
	checkZnodeExists(t, store, marker)
	op.checkAuditRecords(2) // intent and outcome

	// A change that doesn't finish in time is still reported as written.
	out = op.run("controller move --yes --accept-data-loss --timeout 300ms")
	checkStdout(t, out, clitest.ExitUnknown, "written\n")
	checkContains(t, "stderr", out.Err, "written, but not finished within 300ms", "no broker has taken over yet")
}

func TestYesDoesNotAcceptUnnamedLoss(t *testing.T) {
	store, op := servePlainCluster(t)
	topic, marker := clitest.PlainClusterTopic(t)
	cancel := "topics delete --cancel --zookeeper-only --timeout 0 " + topic // the cluster has only znodes
	op.apply(clitest.ExitOK, "topics delete --timeout 0 "+topic)

	// No variable can stand in for the flag.
	t.Setenv("KSTATE_ACCEPT_DATA_LOSS", "true")

	for _, line := range []string{"controller move", cancel} {
		checkStderr(t, op.run(line+" --yes"), clitest.ExitError, "pass --accept-data-loss")
		checkExit(t, op.run(line+" --yes --dry-run"), clitest.ExitOK)

		out := op.run(line + " --yes --json")
		checkStdout(t, out, clitest.ExitError,
			`"verdict": "may-lose-data"`, `"written": false`, `"code": "refused"`, "--accept-data-loss")
	}
	checkZnodeExists(t, store, marker)
	op.checkAuditRecords(2) // the deletion's intent and outcome

	// The flag doesn't replace the prompt.
	out := op.runAndType(cancel+" --accept-data-loss", "y\n")
	checkStderr(t, out, clitest.ExitError, "you did not type "+topic)

	checkWritten(t, op.apply(clitest.ExitOK, cancel+" --accept-data-loss"))
	checkNoZnode(t, store, marker)
}

func TestDeletionNeedsWritePermission(t *testing.T) {
	store, op := servePlainCluster(t, worldReadable)
	topic, marker := clitest.PlainClusterTopic(t)

	out := op.run("topics delete --topic " + topic + " --yes")
	checkStderr(t, out, clitest.ExitUnknown, "NOAUTH: permission denied; nothing was written")
	checkNoZnode(t, store, marker)
	op.checkAuditRecords(2) // intent and outcome

	out = op.run("topics delete --topic " + topic + " --yes --timeout 0 --zookeeper-digest kafka:secret")
	checkStdout(t, out, clitest.ExitOK, "written")
}

func TestInterruptAtPromptWritesNothing(t *testing.T) {
	store, op := servePlainCluster(t)
	topic, marker := clitest.PlainClusterTopic(t)
	ctx, interrupt := context.WithCancel(context.Background())
	defer interrupt()
	stdin, keyboard := io.Pipe()
	var stdout, stderr clitest.SharedText
	exited := make(chan int, 1)
	go func() {
		exited <- clitest.Execute(ctx, op.args("topics delete --topic "+topic), stdin, &stdout, &stderr)
	}()
	wait.For(t, "the prompt", func() bool { return strings.Contains(stdout.String(), "Type "+topic) })

	interrupt()
	code := <-exited
	checkStderr(t, clitest.Output{Code: code, Err: stderr.String()}, clitest.ExitError, "interrupted: nothing was written")

	// A confirmation that is typed after the interrupt doesn't count.
	fmt.Fprintln(keyboard, topic)
	checkNoZnode(t, store, marker)
	op.checkAuditRecords(0)
}

func TestInterruptAfterWriteReportsUnfinishedChange(t *testing.T) {
	_, op := servePlainCluster(t)
	command := clitest.StartCommand(t, op.args("controller move --yes")...)
	wait.For(t, "the write", func() bool { return strings.Contains(command.Out.String(), "written\n") })

	command.Cancel()

	if code := command.Wait(); code != clitest.ExitUnknown {
		t.Errorf("got exit code %d, want %d", code, clitest.ExitUnknown)
	}
	checkContains(t, "stderr", command.Errs.String(), "kstate was stopped before it finished")
}
