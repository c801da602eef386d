package history

// These helpers build a History for the tests of its episodes, and examine the episodes.

import (
	"testing"

	"kstate/model"
)

// A recorder appends records to a history, one millisecond apart.
type recorder struct {
	*History
	nowMillis int64
	added     int // the number of calls to add
}

func newRecorder() *recorder { return &recorder{History: New(0)} }

func (h *recorder) add(r Record) {
	h.nowMillis++
	r.At = h.nowMillis
	h.Append(r)
	h.added++
}

// addEvent records that the controller processed an event by taking the given steps.
func (h *recorder) addEvent(event model.Event, steps ...model.Step) {
	h.add(Record{Step: &model.Begin{Event: model.QueuedEvent{Event: event}}})
	for _, step := range steps {
		h.add(Record{Step: step})
	}
	h.add(Record{Step: &model.End{}})
}

// addNote records a remark by kstate, which makes an episode of its own.
func (h *recorder) addNote(text string) { h.add(Record{Input: &model.Remarked{Text: text}}) }

// lastRecord returns the number of the record that was added last.
func (h *recorder) lastRecord() int { return h.added - 1 }

// addZnodeChange records that kstate saw a znode change.
func (h *recorder) addZnodeChange(path string) { h.add(Record{Input: &model.ZnodeSeen{Path: path}}) }

// mustHaveEpisodes returns h's episodes, and stops the test unless there are exactly n.
func mustHaveEpisodes(t *testing.T, h *History, n int) []*Episode {
	t.Helper()
	all := h.Snapshot().Episodes
	if all.Len() != n {
		t.Fatalf("got %d episodes, want %d: %+v", all.Len(), n, all)
	}
	var episodes []*Episode
	for i := range n {
		episodes = append(episodes, all.At(i))
	}
	return episodes
}

// znodeWrite is a step that writes some znode.
var znodeWrite = &model.Call{Ops: []model.Op{{Kind: model.OpSet}}}

// firstEffect returns an episode's first effect, which must summarize steps of type S. For example,
// firstEffect[*MoveReplica](t, episode).Count is a number of moved replicas.
func firstEffect[S model.Step](t *testing.T, episode *Episode) Effect {
	t.Helper()
	if len(episode.Effects) == 0 {
		t.Fatalf("got no effects in %+v", episode)
	}
	effect := episode.Effects[0]
	if want, ok := effect.Step.(S); !ok {
		t.Fatalf("got a first effect of %T, want %T", effect.Step, want)
	}
	return effect
}
