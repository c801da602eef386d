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
	"kstate/model"
	"kstate/zkwatch"
)

// A deletionTest deletes topics as a command does, on a ZooKeeper that has the topic "payments" but no
// running controller. It records the order in which Operation.Run calls back.
type deletionTest struct {
	t             *testing.T
	administrator *admin.Administrator
	store         *server.Store
	auditLog      string
	calls         []string // "show", "ask" and "wrote", for the latest run
}

func newDeletionTest(t *testing.T) *deletionTest {
	t.Helper()
	tree := labtest.LoadTree(t, "../../../cluster/state/testdata/reports/20-isr-only-member-dead.json")
	store, addr := labtest.ServeTree(t, tree)
	return &deletionTest{
		t:             t,
		administrator: connect(t, zkwatch.Options{Servers: addr}),
		store:         store,
		auditLog:      filepath.Join(t.TempDir(), "audit.log"),
	}
}

// withoutPrompt returns the options of an operator who has passed --yes, and doesn't wait for the outcome.
func (d *deletionTest) withoutPrompt() admin.RunOptions {
	return admin.RunOptions{
		AuditLog: d.auditLog,
		Show: func(*model.Plan) error {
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
	_, code := d.store.Exists(model.DeleteTopicPath(topic))
	return code == server.OK
}

// removeRequest removes a topic's deletion request, if there is one, and leaves the topic alone.
func (d *deletionTest) removeRequest(topic string) {
	if d.isMarkedForDeletion(topic) {
		d.store.Apply(0, server.Delete(model.DeleteTopicPath(topic), server.AnyVersion))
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

func TestRunWritesOnlyAfterConfirmation(t *testing.T) {
	d := newDeletionTest(t)
	zxidBefore := d.store.Zxid()

	// A refused plan is only shown.
	_, err := d.deleteTopic("nosuch", d.typing("nosuch"))
	checkError(t, err, "cannot delete topic nosuch: there is no topic nosuch")
	d.checkCalls("show")

	// So is the plan of a dry run.
	dryRun := d.typing("payments")
	dryRun.DryRun = true
	if _, err := d.deleteTopic("payments", dryRun); err != nil {
		t.Errorf("dry run: %v", err)
	}
	d.checkCalls("show")

	// "y" isn't enough to confirm a deletion.
	_, err = d.deleteTopic("payments", d.typing("y\n"))
	checkError(t, err, "you did not type payments, so nothing was written")
	d.checkCalls("show", "ask")

	d.checkAuditRecords(0)
	if d.store.Zxid() != zxidBefore {
		t.Fatal("ZooKeeper was written to without confirmation")
	}

	// The topic's name confirms it.
	end, err := d.deleteTopic("payments", d.typing("payments\n"))
	if err != nil {
		t.Fatal(err)
	}
	d.checkCalls("show", "ask", "wrote")
	d.checkAuditRecords(2) // intent and outcome
	if !d.isMarkedForDeletion("payments") {
		t.Error("the topic isn't marked for deletion")
	}
	if end != nil {
		t.Errorf("got the end %+v, want none for a change that isn't followed", end)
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

	end, err := d.deleteTopic("payments", options)

	// Depending on timing, the error says that the controller or that someone else has removed the request.
	const commonToBothErrors = " the request"
	checkError(t, err, commonToBothErrors)
	if end == nil || end.Result != admin.Refused {
		t.Errorf("got the end %+v, want Refused", end)
	}
	d.checkCalls("show", "wrote")
	d.checkAuditRecords(3) // intent, outcome and end
}
