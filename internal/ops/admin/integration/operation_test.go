package integration_test

import (
	"context"
	"errors"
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

// deleting is a clerk who deletes a topic on a ZooKeeper without a controller, and notes
// what happens.
type deleting struct {
	*admin.Administrator
	t     *testing.T
	store *server.Store
	log   string
	did   []string
}

func newDeleting(t *testing.T) *deleting {
	t.Helper()
	store, addr := labtest.ServeTree(t, labtest.LoadTree(t, "../../../cluster/state/testdata/reports/20-isr-only-member-dead.json"))
	d := &deleting{&admin.Administrator{Ctx: context.Background()}, t, store, filepath.Join(t.TempDir(), "audit.log"), nil}
	if err := d.Connect(zkwatch.Options{Servers: addr}, admin.Settings{}, false); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(d.Close)
	return d
}

// run deletes a topic for an operator who types this. It compares the error, and what has
// happened.
func (d *deleting) run(topic, typed string, change func(*admin.RunOptions), want string, did ...string) *admin.Progress {
	d.t.Helper()
	ch, err := d.Prepare(func(p *admin.Planner) (*admin.Plan, error) { return p.DeleteTopic(topic) })
	if err != nil {
		d.t.Fatal(err)
	}
	d.did = nil
	note := func(what string) { d.did = append(d.did, what) }
	opt := admin.RunOptions{Report: func(admin.Progress) {}, AuditLog: d.log, Show: func(*model.Plan) error { note("show"); return nil },
		Ask: func(string) (string, error) { note("ask"); return typed, nil }, Wrote: func() { note("wrote") }}
	if change != nil {
		change(&opt)
	}
	end, err := ch.Run(opt)
	if err == nil {
		err = errors.New("no error")
	}
	if !strings.Contains(err.Error(), want) || !slices.Equal(d.did, did) {
		d.t.Errorf("%q: %v, want %q; it did %q, want %q", typed, err, want, d.did, did)
	}
	return end
}

func (d *deleting) marked() bool {
	_, code := d.store.Exists(model.DeleteTopicPath("payments"))
	return code == server.OK
}

func (d *deleting) records() int {
	data, _ := os.ReadFile(d.log)
	return strings.Count(string(data), "\n")
}

// Nothing may be written before the operator has seen the plan and agreed.
func TestAChangeNeedsConsent(t *testing.T) {
	d := newDeleting(t)
	before := d.store.Zxid()
	d.run("nosuch", "nosuch", nil, "cannot delete topic nosuch: there is no topic nosuch", "show")
	d.run("payments", "payments", func(o *admin.RunOptions) { o.DryRun = true }, "no error", "show")
	d.run("payments", "y\n", nil, "you did not type payments, so nothing was written", "show", "ask")
	if d.store.Zxid() != before || d.records() != 0 {
		t.Fatalf("it was written without consent; %d records", d.records())
	}
	if end := d.run("payments", "payments\n", nil, "no error", "show", "ask", "wrote"); end != nil || !d.marked() || d.records() != 2 {
		t.Errorf("the end is %+v, the marker is there: %v, %d records", end, d.marked(), d.records())
	}
}

// The test removes the request. It depends on the time whether that looks like a controller or
// like somebody else.
func TestAChangeIsFollowedToItsEnd(t *testing.T) {
	d := newDeleting(t)
	end := d.run("payments", "", func(o *admin.RunOptions) {
		o.Ask, o.Timeout = nil, labtest.Timeout
		o.Report = func(admin.Progress) {
			if d.marked() {
				d.store.Apply(0, server.Delete(model.DeleteTopicPath("payments"), -1))
			}
		}
	}, " the request", "show", "wrote")
	if end == nil || end.Result != admin.Refused || d.records() != 3 {
		t.Errorf("the end is %+v; %d records, want intent, outcome and end", end, d.records())
	}
}
