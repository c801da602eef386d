package zkwatch

import (
	"time"

	"kstate/model"
)

// Size limits for bulk reads. The server doesn't limit the size of a multiRead response. It builds
// the response in a single growing array and may exit if it runs out of heap (ZooKeeper:
// ServerCnxn.serializeRecord).
const (
	// batchReads and batchBytes limit one batch: the number of reads, and the size of
	// the answers, which is estimated from earlier ones.
	maxBatchReads = 1000
	maxBatchBytes = 1 << 20
	// smallBatch is the size of a batch while there is no estimate, or while the bulk is cautious.
	smallBatchReads = 32
	// maxBatch has room for a read that belongs to the last one.
	batchCapacity = maxBatchReads + 1

	// Large znodes may follow small ones, so these two hold whatever the estimate is.
	maxUnknownPerBatch = 8  // of sizeUnknown in one batch
	maxLargePerRequest = 32 // of any class but sizeSmall in one request

	cautionPeriod = time.Minute
)

// A sizeClass is a rough estimate of how large the response to a read will be. It is based on the
// read's path and kind.
type sizeClass uint8

const (
	// sizeUnknown may be 1 MB each time, and such znodes may fill most of the server's heap.
	sizeUnknown sizeClass = iota
	// sizeGrowing grows with the number of other znodes, as a topic's assignment or a list of children does.
	// One answer may be large, but all together are a small part of the server's heap.
	sizeGrowing
	sizeSmall
)

func (r *read) classify(chroot string) sizeClass {
	switch r.kind {
	case readExists:
		return sizeSmall
	case readChildren:
		return sizeGrowing
	}
	path, _ := model.StripChroot(chroot, r.path)
	switch ref := model.ParsePath(path); ref.Kind {
	case model.TopicPartitionsZnode, model.TopicPartitionZnode, model.PartitionStateZnode:
		return sizeSmall
	case model.UnknownZnode, model.ConsumersZnode, model.ACLZnode, model.DelegationTokenZnode, model.ConfigTypeZnode:
		return sizeUnknown
	case model.ConfigEntityZnode:
		if ref.Topic == "" { // other programs use /config, too
			return sizeUnknown
		}
	}
	return sizeGrowing
}

// cautious tells that a multiRead was lost a short time ago. Its size may have been the cause, and the
// same request would then bring down the next server.
func (b *bulkReader) cautious() bool {
	return time.Since(time.UnixMilli(b.c.multiReadLostMillis.Load())) < cautionPeriod
}

// nextBatchSize is the number of reads in the next batch; 0 if one in flight must land first.
func (b *bulkReader) nextBatchSize() int {
	n := smallBatchReads
	if avg := b.scaledBytesPerRead.Load() / 16; avg > 0 {
		n = int(max(1, min(maxBatchReads, maxBatchBytes/avg)))
	}
	unknownLeft := maxUnknownPerBatch
	if b.cautious() {
		n, unknownLeft = min(n, smallBatchReads), 1
	}
	if b.inFlight >= minWindowBatches { // the answers of a wide window would wait in the server's heap
		unknownLeft = 0
	}
	n = min(n, b.c.readLimiter.burst())
	asked := 0
	for i := range b.queue {
		r := &b.queue[i]
		r.size = r.classify(b.c.address.Chroot)
		if r.size == sizeUnknown {
			unknownLeft--
		}
		full := i >= n || asked > maxBatchBytes/4 || unknownLeft < 0
		if i == batchCapacity || full && (i == 0 || !b.queue[i-1].keepWithNext) {
			return i
		}
		asked += len(r.path) + 14
	}
	return b.queued()
}

// nextRequestSize is how many of a batch's reads go into its next multiRead.
func (b *bulkReader) nextRequestSize(reads []read) int {
	largeLeft := maxLargePerRequest
	if b.cautious() {
		largeLeft = 1
	}
	for i := range reads {
		if reads[i].size != sizeSmall {
			largeLeft--
		}
		if largeLeft == 0 {
			return i + 1
		}
	}
	return len(reads)
}

// recordResponseSize updates the average size of an answer. Recent answers count more.
func (b *bulkReader) recordResponseSize(bytes int64, reads int) {
	now := bytes * 16 / int64(reads)
	if old := b.scaledBytesPerRead.Load(); old > 0 {
		now = (old + 3*now) / 4
	}
	b.scaledBytesPerRead.Store(max(now, 16))
}
