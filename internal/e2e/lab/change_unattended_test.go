package lab_test

import (
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
)

// With --yes, a change prints its summary, its warnings and its result, and leaves out what went as planned.

func TestUnattendedChangeIsBrief(t *testing.T) {
	t.Parallel()
	cluster, op := startSkewedLab(t, 11)
	orderFile := tempPath(t, "order.json")

	// The summary takes four lines, and the write and the result one each.
	steps := []struct {
		line      string
		wantLines int
	}{
		{"elect drain 1 --save " + orderFile, 7}, // and the restore command
		{"elect restore " + orderFile, 6},
		{"topics create new --partitions 11 --replication-factor 2", 6},
	}
	for _, step := range steps {
		cluster.AwaitSettled()

		out := op.run(step.line + " --yes")

		checkStdout(t, out, clitest.ExitOK, "Tested on a copy: no data loss.", "done: 11 of 11 partitions")
		lines := strings.Count(out.Out+out.Err, "\n") - strings.Count(out.Out, "WARNING")
		if lines != step.wantLines {
			t.Errorf("%s: got %d lines besides warnings, want %d:\n%s", step.line, lines, step.wantLines, out.Out)
		}
	}

	// The leaders from before are what it takes to undo a change.
	checkContains(t, "the audit log", string(clitest.MustReadFile(t, op.Log)), `"expect":[`, "t-0: leader 1 ")
}

func TestUnattendedChangeKeepsWarningsAndUnknowns(t *testing.T) {
	t.Parallel()
	_, op := startSkewedLab(t, 1)

	out := op.run("topics delete t --yes --zookeeper-only")

	checkStdout(t, out, clitest.ExitOK,
		"WARNING: all records in the topic will be lost", "can't tell which consumer groups", "Kafka's ACLs")
	checkOmits(t, "stdout", out.Out, "checked:", "which must not exist")
}

func TestRefusedUnattendedChangeKeepsWholePlan(t *testing.T) {
	t.Parallel()
	_, op := startSkewedLab(t, 1)

	checkStdout(t, op.run("topics create t --partitions 1 --replication-factor 1 --yes"), clitest.ExitError, "checked:")
}
