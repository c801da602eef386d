package panes

import (
	"testing"

	"kstate/model"
	"kstate/ui/internal/narration"
	"kstate/ui/internal/story"
)

// setting is a write that replaces the content of a znode.
func setting(path, before, after string) story.Write {
	op := model.Op{Kind: model.OpSet, Path: path, Data: []byte(after)}
	return story.Write{Times: 1, ZnodeChange: model.ZnodeChange{Op: op, Before: model.Znode{Path: path, Data: []byte(before)}}}
}

func TestWritesShowTheMostDetailThatFits(t *testing.T) {
	s := &narration.ShownStep{Source: narration.StepSource{Tense: narration.Imperative}}
	for n := range int32(2) {
		path := model.TopicPartitionStatePath(model.TP("orders", n))
		s.Writes = append(s.Writes, setting(path, `{"leader":1,"isr":[1,2],"version":1}`, `{"leader":2,"isr":[2],"version":1}`))
	}
	draw := func(a area) { DrawWrites(a, s) }
	checkPicture(t, "with room", pictureOf(50, 9, draw), `
─ Writes ─ 2 znodes ──────────────────────────────
 set /brokers/topics/orders/partitions/0/state
   isr [1,2] → [2]  leader 1 → 2
 set /brokers/topics/orders/partitions/1/state
   isr [1,2] → [2]  leader 1 → 2`)
	checkPicture(t, "a small pane", pictureOf(36, 4, draw), `
─ Writes ─ 2 znodes ────────────────
 set …/orders/partitions/0/state
   isr [1,2] → [2]  leader 1 → 2
 … enter shows more`)
}

func TestWriteLines(t *testing.T) {
	refused := setting("/a", `{"x":1}`, `{"x":2}`)
	refused.Failure = model.CodeBadVersion
	for _, c := range []struct {
		what  string
		write story.Write
		want  string
	}{
		{"refused", refused, `
 set /a
   refused: BADVERSION`},
		{"a field comes, and one goes", setting("/a", `{"old":1}`, `{"new":{"x":2}}`), `
 set /a
   new.x none → 2  old 1 → none`},
		{"a secret", setting("/config/brokers/1", `{"version":1,"config":{}}`, `{"version":1,"config":{"ssl.key.password":"hunter2"}}`), `
 set /config/brokers/1
   config.ssl.key.password none → "***"`},
	} {
		rows, _ := WriteLines(&story.Effects{Writes: []story.Write{c.write}}, false, 60, 10)
		checkPicture(t, c.what, pictureOfLines(rows), c.want)
	}
}

func TestARefusedWriteIsNotCalledWritten(t *testing.T) {
	s := &narration.ShownStep{Source: narration.StepSource{Tense: narration.PastTense}}
	s.Writes = []story.Write{setting("/a", `{"x":1}`, `{"x":2}`)}
	s.Writes[0].Failure = model.CodeBadVersion
	checkPicture(t, "refused", pictureOf(36, 3, func(a area) { DrawWrites(a, s) }), `
─ Wrote ─ 0 of 1 znode ─────────────
 set /a
   refused: BADVERSION`)
}

func TestWritesOfISRReportsAreNotCalledNothing(t *testing.T) {
	s := &narration.ShownStep{Source: narration.StepSource{Tense: narration.Imperative}}
	s.Add(&model.Record{Step: &model.Log{}})
	s.Add(&model.Record{Step: &model.Call{Ops: []model.Op{{Kind: model.OpSet}}}, Passed: true, EventSeq: 2})
	checkPicture(t, "reports", pictureOf(24, 2, func(a area) { DrawWrites(a, s) }), `
─ Writes ───────────────
 only for 1 ISR report`)
}
