package panes

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"kstate/internal/testkit/sample"
	"kstate/model"
	"kstate/model/history"
	"kstate/model/znode"
	"kstate/ui/internal/narration"
	"kstate/ui/internal/story"
)

// These tests check the pane that lists a step's ZooKeeper writes. The step's tense says whether it
// is the next step (Imperative) or the last one (PastTense).

// newSetWrite returns a write that replaces the content of a znode.
func newSetWrite(path, before, after string) story.Write {
	op := model.Op{Kind: model.OpSet, Path: path, Data: []byte(after)}
	old := model.Znode{Path: path, Data: []byte(before)}
	return story.Write{Times: 1, ZnodeChange: history.ZnodeChange{Op: op, Before: old}}
}

func TestWritesShowMostDetailThatFits(t *testing.T) {
	const (
		before = `{"leader":1,"isr":[1,2],"version":1}`
		after  = `{"leader":2,"isr":[2],"version":1}`
	)
	step := &narration.ShownStep{Source: narration.StepSource{Tense: narration.Imperative}}
	for n := range int32(2) {
		path := znode.TopicPartitionStatePath(model.TP("orders", n))
		step.Writes = append(step.Writes, newSetWrite(path, before, after))
	}
	draw := func(a area) { DrawWrites(a, sample.LabFrame(), step) }

	checkScreen(t, render(50, 9, draw), `
─ Writes ─ 2 znodes ──────────────────────────────
 set /brokers/topics/orders/partitions/0/state
   isr [1,2] → [2]  leader 1 → 2
 set /brokers/topics/orders/partitions/1/state
   isr [1,2] → [2]  leader 1 → 2`)

	checkScreen(t, render(36, 4, draw), `
─ Writes ─ 2 znodes ────────────────
 set …/orders/partitions/0/state
   isr [1,2] → [2]  leader 1 → 2
 … enter shows more`)
}

func TestWriteLines(t *testing.T) {
	refused := newSetWrite("/feature", `{"x":1}`, `{"x":2}`)
	refused.Failure = model.CodeBadVersion
	tests := []struct {
		name  string
		write story.Write
		want  string
	}{
		{
			name:  "refused",
			write: refused,
			want: `
 set /feature
   refused: BADVERSION`,
		},
		{
			name:  "one field added and one removed",
			write: newSetWrite("/feature", `{"old":1}`, `{"new":{"x":2}}`),
			want: `
 set /feature
   new.x none → 2  old 1 → none`,
		},
		{
			name: "secret is masked",
			write: newSetWrite("/config/brokers/1",
				`{"version":1,"config":{}}`, `{"version":1,"config":{"ssl.key.password":"hunter2"}}`),
			want: `
 set /config/brokers/1
   config.ssl.key.password none → "***"`,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			const foldTopics, width, height = false, 60, 10
			lines, _ := WriteLines(nil, &story.StepIO{Writes: []story.Write{tt.write}}, foldTopics, width, height)
			checkScreen(t, renderLines(lines), tt.want)
		})
	}
}

func TestRefusedWriteIsNotCountedAsWritten(t *testing.T) {
	step := &narration.ShownStep{Source: narration.StepSource{Tense: narration.PastTense}}
	step.Writes = []story.Write{newSetWrite("/feature", `{"x":1}`, `{"x":2}`)}
	step.Writes[0].Failure = model.CodeBadVersion

	checkScreen(t, render(36, 3, func(a area) { DrawWrites(a, sample.LabFrame(), step) }), `
─ Wrote ─ 0 of 1 znode ─────────────
 set /feature
   refused: BADVERSION`)
}

// A step may pass over the writes that leaders' ISR updates cause. The pane doesn't list those, but
// it must not claim that nothing is written.
func TestWritesMentionSteppedOverISRUpdates(t *testing.T) {
	step := &narration.ShownStep{Source: narration.StepSource{Tense: narration.Imperative}}
	step.Add(&history.Record{Step: &model.Log{}})
	step.Add(&history.Record{Step: &model.Call{Ops: []model.Op{{Kind: model.OpSet}}}, SteppedOver: true, EventSeq: 2})

	checkScreen(t, render(24, 2, func(a area) { DrawWrites(a, sample.LabFrame(), step) }), `
─ Writes ───────────────
 only for 1 ISR report`)
}

func TestWritesToSimilarTopicsNeverLookTheSame(t *testing.T) {
	const topicCount, minPaneWidth = 8, 30
	for seed := range 100 {
		random := rand.New(rand.NewPCG(uint64(seed), 162))
		var stepIO story.StepIO
		for _, topic := range sample.SimilarTopicNames(random, topicCount) {
			for _, path := range []string{znode.TopicPartitionStatePath(model.TP(topic, 0)), znode.DeleteTopicPath(topic)} {
				stepIO.Writes = append(stepIO.Writes, story.Write{Op: model.Op{Kind: model.OpDelete, Path: path}})
			}
		}
		width := minPaneWidth + random.IntN(50)

		const foldTopics = false
		lines, _ := WriteLines(nil, &stepIO, foldTopics, width, 2*topicCount)

		picture := render(width, len(lines), func(a area) { a.PutLines(lines) })
		rows := slices.Sorted(strings.Lines(picture))
		if len(slices.Compact(rows)) != 2*topicCount {
			t.Fatalf("seed %d: got equal rows in:\n%s", seed, picture)
		}
	}
}
