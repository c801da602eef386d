package story

import (
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
)

// reorderProgress tracks the first stage of a leader change, such as a drain, which puts each
// partition's intended leader first among its replicas. A reorder is the write that does so for one
// partition. The record numbers are in ascending order.
type reorderProgress struct {
	requested       int   // the total in all batches so far
	records         []int // the reorders that the controller has sent to ZooKeeper
	rejectedRecords []int // the reorders that ZooKeeper has rejected
}

// Reordered returns the progress of a job that changes leaders by reordering replicas. The
// first result is the number of partitions reordered as of frame f. The second is the number of
// partitions for which a reordering has been requested so far.
func (job *Job) Reordered(f *frame.Frame) (done, requested int) {
	return countBefore(job.reorders.records, f.NextRecord()), job.reorders.requested
}

// RejectedReorders returns how many of the job's replica reorders ZooKeeper has rejected as of frame f.
func (job *Job) RejectedReorders(f *frame.Frame) int {
	return countBefore(job.reorders.rejectedRecords, f.NextRecord())
}

// checkLastReorder records whether ZooKeeper has rejected the latest reorder. This is a separate
// step because a write may get its result only after its record has been read.
func (job *Job) checkLastReorder(h history.View) {
	sent, rejected := job.reorders.records, job.reorders.rejectedRecords
	if len(sent) == 0 {
		return
	}
	last := sent[len(sent)-1]
	alreadyRecorded := len(rejected) > 0 && rejected[len(rejected)-1] == last
	if last < h.First || alreadyRecorded {
		return
	}

	write := h.Record(last)
	if write.Result != nil && firstFailure(write.Result) != model.CodeOK {
		job.reorders.rejectedRecords = append(rejected, last)
		tp := write.Step.(*model.Call).Intent.First
		job.findOrAdd(tp).rejectedRecord = last
	}
}
