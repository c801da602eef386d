package integration_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"kstate/internal/ops/admin"
	"kstate/internal/testkit/rounds"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// If kstate loses its ZooKeeper connection during a change, what it then reports must be true: that the
// change was written, that it was not, or that kstate can't tell. The tests run on a lab, which is a
// simulated cluster with the partitions t-0 and t-1. For that and the kinds of outage, see link_test.go.

var preferredElection = command.RunElection{Strategy: model.PreferredStrategy}

// A lostResponseCase breaks the connection at the first write of a change.
type lostResponseCase struct {
	change  command.Command
	applied bool // ZooKeeper applies the write just before the connection breaks
	outage  outage
}

// lostResponseCases returns several rounds of cases, each with one case for every kind of change. The write
// is applied in even rounds and lost in odd ones. After the first round, the kind of outage is random.
func lostResponseCases() []lostResponseCase {
	changes := []command.Command{
		command.CreateTopic{Topic: "new", Partitions: 2, ReplicationFactor: 2},
		command.AddPartitions{Topic: "t", Total: 3},
		command.DeleteTopic{Topic: "t"},
		command.Reassign{TopicPartition: t0, Target: []int32{2, 3}},
		preferredElection,
		drainBroker1,
		command.MoveController{},
	}

	// The first round tests each change with a controller that finishes it during the outage.
	var cases []lostResponseCase
	for _, change := range changes {
		cases = append(cases, lostResponseCase{change: change, applied: true, outage: linkReturns})
	}
	for round := 1; round < rounds.Of(3, 12); round++ {
		applied := round%2 == 0
		for _, change := range changes {
			seed := uint64(len(cases))
			cases = append(cases, lostResponseCase{change: change, applied: applied, outage: randomOutage(seed)})
		}
	}
	return cases
}

// randomOutage returns linkReturns half of the time, and otherwise one of the two other kinds.
func randomOutage(seed uint64) outage {
	choices := []outage{linkReturns, linkReturns, sessionExpires, linkStaysDown}
	return choices[rand.New(rand.NewPCG(seed, 0)).IntN(len(choices))]
}

// mayEndUnknown reports whether kstate may say that it can't tell the outcome. It may if it can't reconnect.
// It may also be unable to tell who has removed /controller, because the lab's controller is a kstate too,
// whose session may have expired in the same outage.
func (c lostResponseCase) mayEndUnknown() bool {
	_, movesController := c.change.(command.MoveController)
	return c.outage == linkStaysDown || (movesController && c.outage == sessionExpires)
}

func TestLostResponseGetsTrueOutcome(t *testing.T) {
	t.Parallel()

	// A case mostly waits, so run more of them at once than t.Parallel would.
	const maxAtOnce = 21
	slots := make(chan struct{}, maxAtOnce)
	var running sync.WaitGroup
	for i, c := range lostResponseCases() {
		slots <- struct{}{}
		running.Go(func() {
			defer func() { <-slots }()
			t.Run(fmt.Sprintf("%d %T applied=%t %s", i, c.change, c.applied, c.outage), c.test)
		})
	}
	running.Wait()
}

func (c lostResponseCase) test(t *testing.T) {
	cluster := startUnbalancedLab(t)
	administrator, _ := connectThroughLink(t, cluster, c.outage)
	operation := mustPlan(t, administrator, c.change)
	session := administrator.Conn.State().SessionID
	cluster.Cluster().DropConnectionAt(session, firstWriteOf(operation.Plan()), c.applied)

	reportedWritten := false
	options := newRunOptions(t)
	options.Wrote = func() { reportedWritten = true }
	if c.outage == linkStaysDown {
		options.Timeout = 100 * time.Millisecond // kstate will wait this long in vain
	}

	_, err := operation.Run(options)

	switch {
	case isUnknownError(err) && c.mayEndUnknown():
		// kstate can't tell, so it must offer a command with which the operator can find out.
		if got := operation.StatusCommand(); !strings.HasPrefix(got, "kstate ") {
			t.Errorf("StatusCommand() = %q, want a kstate command", got)
		}
		checkRecordedOutcome(t, options.AuditLog, "whether the change was written")

	case c.applied:
		if err != nil {
			t.Fatalf("the write was applied: got error %v, want success", err)
		}
		if !reportedWritten {
			t.Fatal("the write was applied, but kstate didn't report it as written")
		}
		checkRecordedOutcome(t, options.AuditLog, `"outcome":"written"`)

	default:
		if isUnknownError(err) {
			t.Fatalf("the write was lost: got the UnknownError %q, want a definite failure", err)
		}
		if reportedWritten {
			t.Fatalf("the write was lost, but kstate reported it as written; error: %v", err)
		}
		checkError(t, err, "nothing was written")
		checkRecordedOutcome(t, options.AuditLog, "nothing was written")
	}

	// After a successful write, a change may go on to further steps. Otherwise it must stop.
	if !reportedWritten {
		checkWriteWasNotRepeated(t, options.AuditLog)
	}
}

// firstWriteOf returns the plan's first operation that isn't just a version check.
func firstWriteOf(plan *command.Plan) model.Op {
	i := slices.IndexFunc(plan.Writes, func(w command.PlannedWrite) bool { return w.Op.Kind.Writes() })
	return plan.Writes[i].Op
}

// readAuditRecords returns the lines of an audit log. Each write leaves two: its intent, then its outcome.
func readAuditRecords(t *testing.T, path string) []string {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return slices.Collect(strings.Lines(string(data)))
}

// checkRecordedOutcome checks what the audit log says about the first write.
func checkRecordedOutcome(t *testing.T, auditLog, want string) {
	t.Helper()
	records := readAuditRecords(t, auditLog)
	if len(records) < 2 {
		t.Fatalf("got the audit records %q, want an intent and an outcome", records)
	}
	if outcome := records[1]; !strings.Contains(outcome, want) {
		t.Errorf("got the outcome %s, want it to contain %q", outcome, want)
	}
}

func checkWriteWasNotRepeated(t *testing.T, auditLog string) {
	t.Helper()
	if records := readAuditRecords(t, auditLog); len(records) != 2 {
		t.Errorf("got the audit records %q, want only one intent and its outcome", records)
	}
}

// Without a connection, kstate can't see the change's progress, so it must not call it unfinished.
func TestOutageAfterWriteLeavesOutcomeUnknown(t *testing.T) {
	t.Parallel()
	for _, change := range []command.Command{command.DeleteTopic{Topic: "t"}, preferredElection} {
		t.Run(fmt.Sprintf("%T", change), func(t *testing.T) {
			t.Parallel()
			administrator, link := connectThroughLink(t, startUnbalancedLab(t), linkStaysDown)
			options := newRunOptions(t)
			options.Timeout = 2 * time.Second
			options.Wrote = func() { link.PartitionSession(administrator.Conn.State().SessionID) }

			_, err := mustPlan(t, administrator, change).Run(options)

			if !isUnknownError(err) {
				t.Fatalf("got error %v, want an UnknownError", err)
			}
			if strings.Contains(err.Error(), "not finished") {
				t.Errorf("got error %q, want no claim that the change is unfinished", err)
			}
		})
	}
}

// An expiringSource fails the reads with which kstate waits for the controller to finish an election,
// as if each session ended and was replaced at once.
type expiringSource struct{ admin.Source }

func (s expiringSource) Do(call *model.Call) model.Result {
	if call.Purpose == "follow" {
		return model.Result{Code: model.CodeSessionExpired}
	}
	return s.Source.Do(call)
}

// kstate is connected when it times out, but none of its reads has succeeded.
func TestExpiringSessionsLeaveOutcomeOfStepUnknown(t *testing.T) {
	administrator, _ := connectThroughLink(t, startUnbalancedLab(t), linkReturns)
	administrator.Planner.Znodes = expiringSource{administrator.Planner.Znodes}
	options := newRunOptions(t)
	options.Timeout = 100 * time.Millisecond

	_, err := mustPlan(t, administrator, preferredElection).Run(options)

	checkError(t, err, "the outcome is unknown")
	if !isUnknownError(err) {
		t.Errorf("got error %v, want an UnknownError", err)
	}
}

// The election has two batches. The first is written, and the write of the second is lost.
func TestLostLaterStepDoesNotClaimThatNothingWasWritten(t *testing.T) {
	cluster := startUnbalancedLab(t)
	administrator, _ := connectThroughLink(t, cluster, linkReturns)
	options := newRunOptions(t)
	options.Wrote = func() {
		const applied = false
		nextElection := model.Op{Kind: model.OpCreate, Path: znode.PreferredReplicaElectionPath}
		cluster.Cluster().DropConnectionAt(administrator.Conn.State().SessionID, nextElection, applied)
	}

	_, err := mustPlan(t, administrator, preferredElection).Run(options)

	checkError(t, err, "this step was not written")
	if strings.Contains(fmt.Sprint(err), "nothing was written") {
		t.Errorf("got error %q, but the first step was written", err)
	}
}
