package panes

import (
	"strings"
	"testing"

	"kstate/model"
	"kstate/ui/internal/sample"
)

func TestTopicGrid(t *testing.T) {
	for _, c := range []struct {
		what  string
		frame *model.Frame
		w, h  int
		want  string
	}{
		{"a dead broker and a failed disk", sample.OfflineFrame(), 66, 4, `
─ By broker ── broker 1 ─────── broker 2 (down)  broker 3 ────────
 orders-0      ● leader         ✗ down           ○ in sync
 orders-1      ◌ out of sync    ✗ down           ◌ out of sync
 orders-2      ○ in sync        ✗ down           ✗ down`},
		{"a deletion", sample.DeletionFrame(), 66, 4, `
─ By broker ── broker 1 ─────── broker 2 ─────── broker 3 ────────
 orders-0      ✓ deleted        ▾ deleting       ✓ deleted
 orders-1      ▾ deleting       ▾ deleting       ▾ deleting
 orders-2      ▾ deleting       ▾ deleting       ▾ deleting`},
		{"no room for words", sample.OfflineFrame(), 46, 5, `
─ By broker ─  1  2  3 ───────────────────────
 orders-0      ●  ✗  ○
 orders-1      ◌  ✗  ◌
 orders-2      ○  ✗  ✗
 ✗ down  ◌ out of sync  ● leader  ○ in sync`},
		{"no room for all partitions", sample.LabFrame(), 66, 3, `
─ 2 of 3 ───── broker 1 ─────── broker 2 ─────── broker 3 ────────
 orders-0      ● leader         ○ in sync        ○ in sync
 orders-1      ○ in sync        ● leader         ○ in sync`},
	} {
		got := pictureOf(c.w, c.h, func(a area) { DrawTopicGrid(a, c.frame, c.frame.View.Topic("orders")) })
		checkPicture(t, c.what, got, c.want)
	}
}

func TestWorstPartitionsPutErrorsBeforeWarnings(t *testing.T) {
	f := sample.OfflineFrame()
	f.Attention = &model.Attention{Concerns: []model.Concern{
		{Severity: model.SeverityWarning, Partitions: []model.TopicPartition{model.TP("unclean", 0)}},
		{Severity: model.SeverityError, Partitions: []model.TopicPartition{model.TP("orders", 1)}},
	}}
	checkPicture(t, "three of six", pictureOf(66, 5, func(a area) { DrawWorstPartitions(a, f) }), `
─ By broker ── broker 1 ─────── broker 2 (down)  broker 3 ────────
 orders-1      ◌ out of sync    ✗ down           ◌ out of sync
 unclean-0     ● leader         ✗ down           ·
 clicks-0      ● leader         ✗ down           ·
 and 3 more`)
}

func TestTopicGridNeverLeavesOutADeadBroker(t *testing.T) {
	c := sample.Cluster()
	c.RemoveBroker(3)
	f := sample.LabFrame()
	f.View = c.Freeze()
	f.Brokers[2].State = model.BrokerDown
	got := pictureOf(18, 5, func(a area) { DrawTopicGrid(a, f, f.View.Topic("orders")) })
	if !strings.Contains(got, " 1  3") || !strings.Contains(got, "2 of 3 brokers") {
		t.Errorf("want brokers 1 and 3:\n%s", got)
	}
}
