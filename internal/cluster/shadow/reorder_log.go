package shadow

import (
	"fmt"

	"kstate/model"
)

// A ReorderLog watches ZooKeeper writes for operations that reorder replicas, such as draining a
// broker or balancing leaders. It produces a start note and an end note so that the log can show
// the whole operation as one event.
type ReorderLog struct {
	last   int64 // when it was last seen to go on; 0 if there is none
	topics map[string]bool
	moved  int // leaders
}

// reorderEndMillis outlasts the usual pause between two batches.
const reorderEndMillis = 3_000

// Note records a change to the znode at path. If the change begins a replica reordering, Note
// returns a message that the caller should log before logging the change. Otherwise it returns nil.
func (r *ReorderLog) Note(path string, before, after []byte, now int64) (begins *model.Remarked) {
	switch kind := model.ParsePath(path).Kind; {
	case kind == model.TopicZnode && reordersReplicas(path, before, after):
		if r.last == 0 {
			r.topics = map[string]bool{}
			begins = &model.Remarked{Text: "replicas are being reordered", Leaders: model.Begins}
		}
		r.last, r.topics[path] = now, true
	case kind == model.PartitionStateZnode && r.last != 0 && movesLeader(path, before, after):
		r.last = now
		r.moved++
	}
	return begins
}

func movesLeader(path string, before, after []byte) bool {
	was, hadState, errWas := model.DecodePartitionState(path, before)
	now, hasState, errNow := model.DecodePartitionState(path, after)
	return hadState && hasState && errWas == nil && errNow == nil && was.Leader != now.Leader && now.Leader != model.NoLeader
}

// End returns a summary note if a reordering has finished by the given time, and nil otherwise.
func (r *ReorderLog) End(now int64) *model.Remarked {
	if r.last == 0 || now-r.last <= reorderEndMillis {
		return nil
	}
	text := fmt.Sprintf("replicas of %s reordered: %s moved", model.Plural(len(r.topics), "topic"), model.Plural(r.moved, "leader"))
	*r = ReorderLog{}
	return &model.Remarked{Text: text, Leaders: model.Ends}
}
