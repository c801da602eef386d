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
	batchReads = 1000
	batchBytes = 1 << 20
	// smallBatch is the size of a batch while there is no estimate, or while the bulk is cautious.
	smallBatch = 32
	// maxBatch has room for a read that belongs to the last one.
	maxBatch = batchReads + 1

	// Large znodes may follow small ones, so these two hold whatever the estimate is.
	batchUnknownReads = 8  // of sizeUnknown in one batch
	requestLargeReads = 32 // of any class but sizeSmall in one request

	cautiousFor = time.Minute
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
func (b *bulk) cautious() bool {
	return time.Since(time.UnixMilli(b.c.multiReadLostMillis.Load())) < cautiousFor
}

// size is the number of reads in the next batch; 0 if one in flight must land first.
func (b *bulk) size() int {
	n := smallBatch
	if avg := b.bytesPerRead.Load() / 16; avg > 0 {
		n = int(max(1, min(batchReads, batchBytes/avg)))
	}
	unknownLeft := batchUnknownReads
	if b.cautious() {
		n, unknownLeft = min(n, smallBatch), 1
	}
	if b.flying >= nearBatches { // the answers of a wide window would wait in the server's heap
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
		full := i >= n || asked > batchBytes/4 || unknownLeft < 0
		if i == maxBatch || full && (i == 0 || !b.queue[i-1].withNext) {
			return i
		}
		asked += len(r.path) + 14
	}
	return b.queued()
}

// requestSize is how many of a batch's reads go into its next multiRead.
func (b *bulk) requestSize(reads []read) int {
	largeLeft := requestLargeReads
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

// measure updates the average size of an answer. Recent answers count more.
func (b *bulk) measure(bytes int64, reads int) {
	now := bytes * 16 / int64(reads)
	if old := b.bytesPerRead.Load(); old > 0 {
		now = (old + 3*now) / 4
	}
	b.bytesPerRead.Store(max(now, 16))
}
