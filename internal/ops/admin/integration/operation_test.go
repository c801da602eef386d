package integration_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kstate/internal/ops/admin"
	"kstate/internal/testkit/labtest"
	"kstate/internal/zk/server"
	"kstate/model/command"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// A deletionTest deletes topics as a command does, on a ZooKeeper that has the topic "payments" but no
// running controller. It records the order in which Operation.Run calls back.
type deletionTest struct {
	t             *testing.T
	administrator *admin.Administrator
	store         *server.Store
	initialZxid   int64 // once kstate has connected
	auditLog      string
	calls         []string // "show", "ask" and "wrote", for the latest run
}

func newDeletionTest(t *testing.T) *deletionTest {
	t.Helper()
	tree := labtest.LoadTree(t, "../../../cluster/state/testdata/reports/20-isr-only-member-dead.json")
	store, addr := labtest.ServeTree(t, tree)
	administrator := connect(t, zkwatch.Options{Servers: addr})
	return &deletionTest{
		t:             t,
		administrator: administrator,
		store:         store,
		initialZxid:   store.Zxid(),
		auditLog:      filepath.Join(t.TempDir(), "audit.log"),
	}
}

// withoutPrompt returns the options of an operator who has passed --yes, and doesn't wait for the outcome.
func (d *deletionTest) withoutPrompt() admin.RunOptions {
	return admin.RunOptions{
		AuditLog: d.auditLog,
		Show: func(*command.Plan) error {
			d.calls = append(d.calls, "show")
			return nil
		},
		Wrote:  func() { d.calls = append(d.calls, "wrote") },
		Report: func(admin.Progress) {},
	}
}

// typing is like withoutPrompt, but the operator is prompted, and types the given text.
func (d *deletionTest) typing(typed string) admin.RunOptions {
	options := d.withoutPrompt()
	options.Ask = func(string) (string, error) {
		d.calls = append(d.calls, "ask")
		return typed, nil
	}
	return options
}

func (d *deletionTest) deleteTopic(topic string, options admin.RunOptions) (*admin.Progress, error) {
	d.t.Helper()
	d.calls = nil
	return mustPrepare(d.t, d.administrator, planDeletion(topic)).Run(options)
}

func (d *deletionTest) isMarkedForDeletion(topic string) bool {
	_, code := d.store.Exists(znode.DeleteTopicPath(topic))
	return code == server.OK
}

// removeRequest removes a topic's deletion request, if there is one, and leaves the topic alone.
func (d *deletionTest) removeRequest(topic string) {
	if d.isMarkedForDeletion(topic) {
		const noSession = 0
		d.store.Apply(noSession, server.Delete(znode.DeleteTopicPath(topic), server.AnyVersion))
	}
}

func (d *deletionTest) checkCalls(want ...string) {
	d.t.Helper()
	if !slices.Equal(d.calls, want) {
		d.t.Errorf("got the calls %q, want %q", d.calls, want)
	}
}

func (d *deletionTest) checkAuditRecords(want int) {
	d.t.Helper()
	data, _ := os.ReadFile(d.auditLog) // a missing log has no records
	if got := strings.Count(string(data), "\n"); got != want {
		d.t.Errorf("got %d audit records, want %d:\n%s", got, want, data)
	}
}

// checkNothingWritten checks that the audit log is empty, and that ZooKeeper is as it was at the start.
func (d *deletionTest) checkNothingWritten() {
	d.t.Helper()
	d.checkAuditRecords(0)
	if got := d.store.Zxid(); got != d.initialZxid {
		d.t.Fatalf("ZooKeeper was written to: got zxid %d, want %d", got, d.initialZxid)
	}
}

// The attempts share one connection and one audit log, so the last also shows that the earlier ones have
// left them usable.
func TestRunWritesOnlyAfterConfirmation(t *testing.T) {
	d := newDeletionTest(t)

	// A refused plan is only shown.
	_, err := d.deleteTopic("nosuch", d.typing("nosuch"))
	checkError(t, err, "cannot delete topic nosuch: there is no topic nosuch")
	d.checkCalls("show")
	d.checkNothingWritten()

	// So is the plan of a dry run.
	dryRun := d.typing("payments")
	dryRun.DryRun = true
	if _, err := d.deleteTopic("payments", dryRun); err != nil {
		t.Errorf("dry run: %v", err)
	}
	d.checkCalls("show")
	d.checkNothingWritten()

	// "y" isn't enough to confirm a deletion.
	_, err = d.deleteTopic("payments", d.typing("y\n"))
	checkError(t, err, "you did not type payments, so nothing was written")
	d.checkCalls("show", "ask")
	d.checkNothingWritten()

	// The topic's name confirms it.
	finalProgress, err := d.deleteTopic("payments", d.typing("payments\n"))
	if err != nil {
		t.Fatal(err)
	}
	d.checkCalls("show", "ask", "wrote")
	d.checkAuditRecords(2) // intent and outcome
	if !d.isMarkedForDeletion("payments") {
		t.Error("the topic isn't marked for deletion")
	}
	if finalProgress != nil {
		t.Errorf("got the final progress %+v, want none, since Run doesn't wait without a timeout", finalProgress)
	}
}

// With a timeout, Run waits for the change to end, and reports how it did. No controller runs here, so the
// test ends the deletion the way a controller refuses one: the request disappears, and the topic stays.
func TestRunFollowsChangeToItsEnd(t *testing.T) {
	d := newDeletionTest(t)
	options := d.withoutPrompt()
	options.Timeout = labtest.Timeout
	// The first progress report shows that Run has written the request, and is waiting.
	options.Report = func(admin.Progress) { d.removeRequest("payments") }

	finalProgress, err := d.deleteTopic("payments", options)

	// Depending on timing, the error says that the controller or that someone else has removed the request.
	const commonToBothErrors = " the request"
	checkError(t, err, commonToBothErrors)
	if finalProgress == nil || finalProgress.Result != admin.Refused {
		t.Errorf("got the final progress %+v, want Refused", finalProgress)
	}
	d.checkCalls("show", "wrote")
	d.checkAuditRecords(3) // intent, outcome and end
}
