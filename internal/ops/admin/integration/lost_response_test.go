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
)

// If kstate loses its ZooKeeper connection during a change, what it then reports must be true: that the
// change was written, that it was not, or that kstate can't tell. For the kinds of outage, and the lab
// with its partitions t-0 and t-1, see link_test.go.

var preferredElection = model.RunElection{Strategy: model.PreferredStrategy}

// Each round breaks the connection at the first write of one change, just before or just after ZooKeeper
// applies it. The rounds cycle through the changes, with a random kind of outage.
func TestLostResponseGetsTrueOutcome(t *testing.T) {
	t.Parallel()
	changes := []model.Command{
		model.CreateTopic{Topic: "new", Partitions: 2, ReplicationFactor: 2},
		model.AddPartitions{Topic: "t", Total: 3},
		model.DeleteTopic{Topic: "t"},
		model.Reassign{TopicPartition: t0, Target: []int32{2, 3}},
		preferredElection,
		drainBroker1,
		model.MoveController{},
	}
	outages := []outage{linkReturns, linkReturns, sessionExpires, linkStaysDown}

	// A round mostly waits, so run more of them at once than t.Parallel would.
	var running sync.WaitGroup
	slots := make(chan struct{}, 3*len(changes))
	for seed := range rounds.Of(3, 12) * len(changes) {
		random := rand.New(rand.NewPCG(uint64(seed), 0))
		change := changes[seed%len(changes)]
		cycle := seed / len(changes)
		applied := cycle%2 == 0
		kind := outages[random.IntN(len(outages))]
		if cycle == 0 { // test each change once with a controller that finishes during the outage
			kind = linkReturns
		}

		slots <- struct{}{}
		running.Go(func() {
			defer func() { <-slots }()
			name := fmt.Sprintf("%d %T applied=%t %s", seed, change, applied, kind)
			t.Run(name, func(t *testing.T) { testLostResponse(t, change, applied, kind) })
		})
	}
	running.Wait()
}

func testLostResponse(t *testing.T, change model.Command, applied bool, kind outage) {
	cluster := startUnbalancedLab(t)
	administrator, _ := connectThroughLink(t, cluster, kind)
	operation := mustPlan(t, administrator, change)
	writes := operation.Plan().Writes
	firstWrite := slices.IndexFunc(writes, func(w model.PlannedWrite) bool { return w.Op.Kind.Writes() })
	cluster.Cluster().DropConnectionAt(administrator.Conn.State().SessionID, writes[firstWrite].Op, applied)

	reportedWritten := false
	options := newRunOptions(t)
	options.Wrote = func() { reportedWritten = true }
	if kind == linkStaysDown {
		options.Timeout = 100 * time.Millisecond
	}
	_, err := operation.Run(options)

	// kstate may give up if it can't reconnect. It may also be unable to tell who has removed /controller,
	// because the lab's controller is a kstate too, whose session may have expired in the same outage.
	_, movesController := change.(model.MoveController)
	mayBeUnknown := kind == linkStaysDown || (movesController && kind == sessionExpires)

	var wantRecorded string
	switch {
	case isUnknownError(err) && mayBeUnknown:
		if got := operation.StatusCommand(); !strings.HasPrefix(got, "kstate ") {
			t.Errorf("StatusCommand() = %q, want a kstate command", got)
		}
		wantRecorded = "whether the change was written"
	case applied:
		if err != nil || !reportedWritten {
			t.Fatalf("got error %v and written = %t, want success", err, reportedWritten)
		}
		wantRecorded = `"outcome":"written"`
	default:
		if isUnknownError(err) || reportedWritten {
			t.Fatalf("got error %v and written = %t, want a definite failure", err, reportedWritten)
		}
		checkError(t, err, "nothing was written")
		wantRecorded = "nothing was written"
	}

	// The audit log starts with the first write's intent and outcome. A write is never sent again.
	data, _ := os.ReadFile(options.AuditLog)
	records := slices.Collect(strings.Lines(string(data)))
	if len(records) < 2 || !strings.Contains(records[1], wantRecorded) {
		t.Errorf("got the audit log\n%swant %q in its second record", data, wantRecorded)
	}
	if !reportedWritten && len(records) != 2 {
		t.Errorf("got the audit log\n%swant only one attempt", data)
	}
}

// Without a connection, kstate can't see the change's progress, so it must not call it unfinished.
func TestOutageAfterWriteLeavesOutcomeUnknown(t *testing.T) {
	t.Parallel()
	for _, change := range []model.Command{model.DeleteTopic{Topic: "t"}, preferredElection} {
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

// An expiringSource fails the reads that follow a batch step, as if each session ended and was replaced
// at once.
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
	administrator.Planner.Source = expiringSource{administrator.Planner.Source}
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
		nextElection := model.Op{Kind: model.OpCreate, Path: model.PreferredReplicaElectionPath}
		cluster.Cluster().DropConnectionAt(administrator.Conn.State().SessionID, nextElection, applied)
	}

	_, err := mustPlan(t, administrator, preferredElection).Run(options)

	checkError(t, err, "this step was not written")
	if strings.Contains(fmt.Sprint(err), "nothing was written") {
		t.Errorf("got error %q, but the first step was written", err)
	}
}
