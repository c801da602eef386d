package integration_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/ops/admin"
	"kstate/model"
)

func TestDeletionSizeCostsNoExtraRequest(t *testing.T) {
	d, a := twoBatches(t)
	d.Settled()
	plan := func(c model.Command) (outcome string, requests int) {
		before := d.Received(kmsg.DescribeLogDirs)
		change, err := a.Plan(c)
		if err != nil {
			t.Fatal(err)
		}
		return change.Plan().Outcome, d.Received(kmsg.DescribeLogDirs) - before
	}
	if outcome, requests := plan(model.DeleteTopic{Topic: "t"}); requests > 0 || strings.Contains(outcome, "erase") {
		t.Errorf("with queries off, %d requests: %s", requests, outcome)
	}
	a.Probe = patientProber()
	_, usual := plan(model.AddPartitions{Topic: "t", Total: 3})
	if outcome, requests := plan(model.DeleteTopic{Topic: "t"}); usual == 0 || requests != usual || !strings.Contains(outcome, "erase 0 B") {
		t.Errorf("%d requests, and %d for another plan: %s", requests, usual, outcome)
	}
}

func TestDeletionSizeMayChangeBeforeTheConfirmation(t *testing.T) {
	d, a := twoBatches(t)
	d.Settled()
	a.Probe = patientProber()
	change, err := a.Prepare(func(p *admin.Planner) (*admin.Plan, error) { return p.DeleteTopic("t") })
	if err != nil {
		t.Fatal(err)
	}
	confirmed := change.Plan().Outcome
	produceAndConfirm := func(string) (string, error) {
		d.Do(model.Produce{TopicPartition: model.TP("t", 0), Records: 5, Size: 10})
		return "t", nil
	}
	_, err = change.Run(admin.RunOptions{AuditLog: filepath.Join(t.TempDir(), "audit.log"), Ask: produceAndConfirm,
		Show: func(*model.Plan) error { return nil }, Wrote: func() {}, Report: func(admin.Progress) {}})
	if err != nil {
		t.Fatal(err)
	}
	if change.Plan().Outcome == confirmed {
		t.Errorf("the size has not changed: %s", confirmed)
	}
}
