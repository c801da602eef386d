package observe

import (
	"fmt"

	"kstate/internal/cluster/shadow"
	"kstate/model"
)

// reorder is a drain, a balance or the like by another process. The log tells it as one event.
type reorder struct {
	last   int64 // when it was last seen to go on; 0 if there is none
	topics map[string]bool
	moved  int // leaders
}

// reorderCalm is in ms, and outlasts the usual pause between two batches.
const reorderCalm = 3_000

// noteReorder takes a topic's znode before it enters the tree.
func (o *Observer) noteReorder(z *model.Znode, now int64) {
	if o.admin.moving != nil || !shadow.Reorders(z.Path, o.tree.Znode(z.Path).Data, z.Data) {
		return
	}
	if o.reorder.last == 0 {
		o.reorder.topics = map[string]bool{}
		o.remark(&model.Remarked{Text: "replicas are being reordered", Leaders: model.Begins})
	}
	o.reorder.last, o.reorder.topics[z.Path] = now, true
}

func (r *reorder) noteLeader(was, is *model.LeaderIsrAndControllerEpoch, now int64) {
	if r.last != 0 && was != nil && is != nil && was.Leader != is.Leader && is.Leader != model.NoLeader {
		r.last = now
		r.moved++
	}
}

func (o *Observer) endReorder(now int64) {
	if r := o.reorder; r.last != 0 && now-r.last > reorderCalm {
		o.reorder = reorder{}
		text := fmt.Sprintf("replicas of %s reordered: %s moved", model.Plural(len(r.topics), "topic"), model.Plural(r.moved, "leader"))
		o.remark(&model.Remarked{Text: text, Leaders: model.Ends})
	}
}
