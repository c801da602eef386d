package shadow

import (
	"fmt"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/znode"
)

// reorderEndMillis is how long a reordering must be inactive to count as finished. It is longer
// than the usual pause between two batches of partitions.
const reorderEndMillis = 3_000

// A ReorderLog watches ZooKeeper writes for operations that reorder replicas, such as draining a
// broker or balancing leaders. It produces a start note and an end note so that the log can show
// the whole operation as one event. The zero value has no reordering in progress.
type ReorderLog struct {
	lastActiveAt int64           // the time of the reordering's latest write, in Unix milliseconds
	topicPaths   map[string]bool // the topic znodes that it has changed
	movedLeaders int
}

func (r *ReorderLog) inProgress() bool { return r.lastActiveAt != 0 }

// Note records a change to the znode at path. If the change begins a replica reordering, Note
// returns a message that the caller should log before logging the change. Otherwise it returns nil.
func (r *ReorderLog) Note(path string, before, after []byte, now int64) (begins *model.Remarked) {
	kind := znode.ParsePath(path).Kind
	switch {
	case kind == znode.TopicKind && reordersReplicas(path, before, after):
		if !r.inProgress() {
			r.topicPaths = map[string]bool{}
			begins = &model.Remarked{Text: "replicas are being reordered", Leaders: model.Begins}
		}
		r.lastActiveAt = now
		r.topicPaths[path] = true

	case kind == znode.PartitionStateKind && r.inProgress() && movesLeader(path, before, after):
		r.lastActiveAt = now
		r.movedLeaders++
	}
	return begins
}

// movesLeader reports whether a change to a partition state znode makes another broker the leader.
func movesLeader(path string, before, after []byte) bool {
	change, ok := decodeStateChange(path, before, after)
	return ok && change.electsNewLeader()
}

// End returns a summary note and resets r if a reordering has finished by the given time. Otherwise
// it returns nil.
func (r *ReorderLog) End(now int64) *model.Remarked {
	if !r.inProgress() || now-r.lastActiveAt <= reorderEndMillis {
		return nil
	}

	topics := text.Plural(len(r.topicPaths), "topic")
	leaders := text.Plural(r.movedLeaders, "leader")
	*r = ReorderLog{}
	return &model.Remarked{
		Text:    fmt.Sprintf("replicas of %s reordered: %s moved", topics, leaders),
		Leaders: model.Ends,
	}
}
