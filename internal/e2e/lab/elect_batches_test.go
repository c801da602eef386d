package lab_test

import (
	"context"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/wait"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
	"kstate/model/frame"
)

// The elect commands move leaders in batches, and print their progress, such as "1 of 3 batches". These
// tests change the cluster or interrupt the command when it prints such a line (op.runWithHook).
//
// startSkewedLab has one topic, t, whose partitions are all on brokers 1,2,3 and led by broker 1.
// A perBroker value gives a number of partitions for each broker. A command that leaves part of its
// work undone ends with ExitFound.

func TestInterruptedDrainResumesAndKeepsOriginalOrder(t *testing.T) {
	t.Parallel()
	cluster, op := startSkewedLab(t, 6)
	orderFile := tempPath(t, "order.json")
	drain := "elect drain --broker 1 --batch-size 2 --pause 0 --save " + orderFile
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()

	// The batch that has begun is completed.
	out := op.runWithHook(ctx, drain, "0 of 3 batches", interrupt)
	checkStdout(t, out, clitest.ExitFound,
		"interrupted; after 1 of 3 batches, 2 of 6 partitions changed",
		"kstate elect restore "+finding.QuoteTopic(orderFile))
	cluster.waitForLeaders(perBroker{broker1: 4, broker2: 1, broker3: 1})

	op.apply(clitest.ExitOK, drain)
	cluster.waitForLeaders(perBroker{broker1: 0, broker2: 3, broker3: 3})

	op.apply(clitest.ExitOK, "elect restore "+orderFile)
	cluster.waitForLeaders(perBroker{broker1: 6, broker2: 0, broker3: 0})
}

func TestBatchesNoticeConcurrentChanges(t *testing.T) {
	t.Parallel()
	cluster, op := startSkewedLab(t, 4)

	reassignBetweenBatches(t, cluster, op)   // moves t-0 to t-2 to broker 2
	killBrokerBetweenBatches(t, cluster, op) // begins to move them back
}

// A partition that is reassigned before its batch is left alone.
func reassignBetweenBatches(t *testing.T, cluster labCluster, op operator) {
	const line = "elect run --leader 2 --topic t --batch-size 2 --pause 0"
	t3 := model.TP("t", 3)
	reassignT3 := func() {
		cluster.Do(command.Reassign{TopicPartition: t3, Target: []int32{1, 2}})
		cluster.Await("t-3 has been reassigned", func(f *frame.Frame) bool {
			return len(f.View.Assignment(t3).Replicas) == 2 && labtest.Idle(f)
		})
	}

	out := op.runWithHook(t.Context(), line, "1 of 3 batches", reassignT3)

	checkStdout(t, out, clitest.ExitFound, "not t-3: its replicas have changed since the plan")
	if replicas := cluster.Frame().View.Assignment(t3).Replicas; len(replicas) != 2 {
		t.Errorf("t-3 has the replicas %v, want the two that it was reassigned to", replicas)
	}
}

// A broker's death stops the command.
func killBrokerBetweenBatches(t *testing.T, cluster labCluster, op operator) {
	const line = "elect run --leader 1 --topic t --batch-size 1 --pause 0 --zookeeper-only"

	out := op.runWithHook(t.Context(), line, "1 of 3 batches", func() { cluster.killBroker(3) })

	checkStdout(t, out, clitest.ExitFound,
		"broker 3 has gone down; after 1 of 3 batches",
		"kstate can't query broker 1 between")
}

// A crashed broker stays registered and in the ISR until its session expires, so only querying it shows
// that it can't lead.
func TestBatchesStopIfNewLeaderStopsResponding(t *testing.T) {
	t.Parallel()
	t.Run("between batches", func(t *testing.T) {
		cluster, op := startSkewedLab(t, 3)

		out := electBroker2AndCrashIt(t, cluster, op, "1 of 3 batches")

		checkStdout(t, out, clitest.ExitFound, "broker 2 has stopped answering")
		checkStoppedBeforeSecondBatch(t, cluster, out)
	})
	t.Run("after an election was requested", func(t *testing.T) {
		// Broker 2 is already the preferred replica, so the command's first write is the election itself.
		cluster, op := startSkewedLab(t, 3)
		for n := range int32(3) {
			cluster.Do(command.Reassign{TopicPartition: model.TP("t", n), Target: []int32{2, 1, 3}})
		}
		leaders := perBroker{broker1: 3, broker2: 0, broker3: 0}
		preferred := perBroker{broker1: 0, broker2: 3, broker3: 0}
		cluster.waitForLeadersAndPreferred(leaders, preferred)

		out := electBroker2AndCrashIt(t, cluster, op, "0 of 3 batches")

		checkStdout(t, out, clitest.ExitFound,
			"kstate: t-0 may be unavailable because broker 2 did not respond after the election. "+
				"The run stopped after 1 of 3 batches, with 0 of 3 partitions elected. "+
				"For the cause, see: kstate why partition t-0\nTo give the leadership back:")
		if n := strings.Count(out.Out, "may be unavailable"); n != 1 {
			t.Errorf("the message was printed %d times, want once:\n%s", n, out.Out)
		}
		checkStoppedBeforeSecondBatch(t, cluster, out)
	})
}

// electBroker2AndCrashIt moves the leaders to broker 2 one by one, and kills that broker when the
// command prints crashAt.
func electBroker2AndCrashIt(t *testing.T, cluster labCluster, op operator, crashAt string) clitest.Output {
	const line = "elect run --leader 2 --topic t --batch-size 1 --pause 0 --ask-brokers"
	return op.runWithHook(t.Context(), line, crashAt, func() { cluster.Do(command.KillBroker{Broker: 2}) })
}

// checkStoppedBeforeSecondBatch checks that the command could query the brokers, and left t-1 alone.
func checkStoppedBeforeSecondBatch(t *testing.T, cluster labCluster, out clitest.Output) {
	t.Helper()
	checkOmits(t, "the output", out.Out, "can't query")
	if got := cluster.Frame().View.Partition(model.TP("t", 1)).Leader(); got != 1 {
		t.Errorf("t-1, of the second batch, has leader %d, want still 1", got)
	}
}

func TestElectReportsUnfinishedWork(t *testing.T) {
	t.Parallel()
	cluster, op := startSkewedLab(t, 2)

	// Draining all brokers leaves none to lead.
	op.apply(clitest.ExitFound, "elect drain --broker 1,2,3 --dry-run")

	// A command that is interrupted after its first write lists the partitions it didn't reach.
	result := interruptAfterFirstAuditRecord(t, op, "elect run --leader 2 --topic t --batch-size 1 --pause 1h")
	if len(result.Missed) != 1 || result.Missed["t-1"] == "" {
		t.Errorf("got not_done = %v, want only t-1, with a reason", result.Missed)
	}

	// With --timeout 0, it says that it hasn't waited for the result.
	out := op.run("elect run --leader 2 --topic t --yes --timeout 0")
	checkStdout(t, out, clitest.ExitOK, "requested: not followed")
	cluster.waitForLeaders(perBroker{broker1: 0, broker2: 2, broker3: 0})
}

// interruptAfterFirstAuditRecord runs a command line with --json and --yes, interrupts it once it has
// logged a write, and returns its result.
func interruptAfterFirstAuditRecord(t *testing.T, op operator, line string) clitest.ChangeOutput {
	ctx, interrupt := context.WithCancel(t.Context())
	go func() {
		defer interrupt()
		wait.Within(clitest.Timeout, func() bool { return op.AuditRecordCount() > 0 })
	}()
	out := runKstateContext(ctx, line+" --json --yes", "--zookeeper", op.Addr, "--audit-log", op.Log)

	var result clitest.ChangeOutput
	mustDecodeJSON(t, out, &result)
	return result
}

func TestDrainThatSkippedPartitionCanBeRepeated(t *testing.T) {
	t.Parallel()
	cluster, op := startSkewedLab(t, 2)
	t1 := model.TP("t", 1)
	orderFile := tempPath(t, "order.json")
	drain := "elect drain --broker 1 --batch-size 1 --pause 0 --save " + orderFile

	// The drain skips t-1, because somebody reorders its replicas before its batch.
	out := op.runWithHook(t.Context(), drain+" --ask-brokers", "1 of 2 batches", func() {
		cluster.Do(command.Reassign{TopicPartition: t1, Target: []int32{1, 3, 2}})
		cluster.Await("t-1 has been reordered", func(f *frame.Frame) bool {
			return f.View.Assignment(t1).Replicas[1] == 3 && labtest.Idle(f)
		})
	})
	checkExit(t, out, clitest.ExitFound)

	// The suggested restore command queries the brokers without a flag.
	_, suggestion, _ := strings.Cut(out.Out, "To restore")
	suggestion, _, _ = strings.Cut(suggestion, "\n")
	if !strings.HasSuffix(suggestion, " --zookeeper "+op.Addr) {
		t.Errorf("the suggested restore command does not end with the address:\n%s", out.Out)
	}

	op.apply(clitest.ExitOK, drain)
	op.apply(clitest.ExitOK, "elect restore "+orderFile)
	cluster.waitForLeaders(perBroker{broker1: 2, broker2: 0, broker3: 0})
}

// Finishing all batches isn't enough: at the end, the drained broker must lead nothing.
func TestDrainFailsIfBrokerRegainsLeadership(t *testing.T) {
	t.Parallel()
	tests := []struct{ name, concurrentCommand, want string }{
		{
			name:              "new topic",
			concurrentCommand: "topics create --topic new --replica-assignment 1:2",
			want:              "run it again for new-0 (led by broker 1)",
		},
		{
			name:              "drained partition is moved back",
			concurrentCommand: "elect run --leader 1 --topic t --partition 0",
			want:              "not t-0: it has changed again since its batch",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			_, op := startSkewedLab(t, 2)
			drain := "elect drain --broker 1 --batch-size 1 --pause 0 --save " + tempPath(t, "order.json")

			out := op.runWithHook(t.Context(), drain, "1 of 2 batches", func() {
				op.apply(clitest.ExitOK, tt.concurrentCommand)
			})
			checkStdout(t, out, clitest.ExitFound, tt.want)

			// A second run finishes the job.
			op.apply(clitest.ExitOK, drain)
		})
	}
}
