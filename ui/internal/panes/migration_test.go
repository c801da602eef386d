package panes

import (
	"testing"

	"kstate/model"
	"kstate/ui/internal/sample"
)

func TestMigrationPane(t *testing.T) {
	for _, c := range []struct {
		what    string
		brokers map[string][]int32
		isTall  bool
		want    string
	}{
		{"tall", map[string][]int32{"kraft": {1}, "hybrid": {2}, "down": {3}}, true, `
─ Migration to KRaft ─ dual-write ──────────────────────────────
 KRaft is in charge
 ╭─ ZooKeeper ──╮   ╭─ hybrid ─────╮   ╭─ KRaft ──────╮
 │ 0            │──►│ 1  broker 2  │──►│ 1  broker 1  │ 1 down
 ╰──────────────╯   ╰──────────────╯   ╰──────────────╯
 Next: restart broker 2`},
		{"modes unknown", map[string][]int32{"unknown": {1}}, false, `
─ Migration to KRaft ─ dual-write ──────────────────────────────
 ╭─ ZooKeeper ──╮   ╭─ hybrid ─────╮   ╭─ KRaft ──────╮
 │ unknown      │──►│ unknown      │──►│ unknown      │
 ╰──────────────╯   ╰──────────────╯   ╰──────────────╯
 Next: restart broker 2`},
	} {
		f := sample.LabFrame()
		f.Attention = &model.Attention{Migration: &model.Migration{
			Exists: true, Phases: []string{"dual-write"}, Text: "KRaft is in charge", Next: "restart broker 2", Brokers: c.brokers,
		}}
		p := NewMigrationPane(f, 64, 20, c.isTall)
		checkPicture(t, c.what, pictureOf(64, p.Height(), p.Draw), c.want)
	}
}
