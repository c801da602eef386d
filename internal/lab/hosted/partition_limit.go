package hosted

import (
	"time"

	"kstate/model"
	"kstate/model/znode"
)

// MaxPartitions is how many partitions a lab may have on a server that is not its own.
const MaxPartitions = 2000

// WithinLimit enforces the lab's limit of MaxPartitions partitions on a ZooKeeper call. If the call
// is within the limit, WithinLimit runs do to perform it and returns the result. Otherwise it fails
// every operation with QUOTAEXCEEDED.
func (c *Chroot) WithinLimit(call *model.Call, do func() model.Result) model.Result {
	writes := topicWritesIn(call)
	if len(writes) == 0 {
		return do()
	}
	if c.partitionsAfter(writes) > MaxPartitions {
		return model.Result{At: time.Now().UnixMilli(), Ops: failAll(call, model.CodeQuotaExceeded)}
	}

	r := do()

	c.mu.Lock()
	defer c.mu.Unlock()
	for _, w := range writes {
		if w.opIndex < len(r.Ops) && r.Ops[w.opIndex].Code == model.CodeOK {
			c.partitions[w.topic] = w.partitions
		}
	}
	return r
}

// A topicWrite is an operation that creates, changes or deletes a topic's znode.
type topicWrite struct {
	opIndex    int // its index in the call
	topic      string
	partitions int // how many the topic has afterward; 0 if the data is absent or invalid
}

func topicWritesIn(call *model.Call) []topicWrite {
	var writes []topicWrite
	for i, op := range call.Ops {
		if op.Kind.Writes() && znode.ParentPath(op.Path) == znode.TopicsPath {
			a, _, _ := znode.DecodeTopic(op.Path, op.Data)
			writes = append(writes,
				topicWrite{opIndex: i, topic: znode.ChildName(op.Path), partitions: len(a.Partitions)})
		}
	}
	return writes
}

// partitionsAfter returns how many partitions the lab would have after the writes.
func (c *Chroot) partitionsAfter(writes []topicWrite) int {
	c.mu.Lock()
	defer c.mu.Unlock()

	total := 0
	for _, n := range c.partitions {
		total += n
	}
	for _, w := range writes {
		total += w.partitions - c.partitions[w.topic]
	}
	return total
}
