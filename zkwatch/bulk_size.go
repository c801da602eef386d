package zkwatch

import (
	"time"

	"kstate/model/znode"
)

// Size limits for bulk reads. The server doesn't limit the size of a multiRead response. It builds
// the response in a single growing array and may exit if it runs out of heap (ZooKeeper:
// ServerCnxn.serializeRecord).
const (
	// maxBatchReads limits the number of reads in a batch, and maxBatchBytes the total size of their
	// results, as estimated from earlier batches.
	maxBatchReads = 1000
	maxBatchBytes = 1 << 20
	// maxBatchRequestBytes limits the size of the encoded reads themselves.
	maxBatchRequestBytes = maxBatchBytes / 4
	// smallBatchReads limits a batch while there is no estimate, or while the reader is cautious.
	smallBatchReads = 32
	// batchCapacity leaves room for one more read, which must stay with the one before it.
	batchCapacity = maxBatchReads + 1

	// Large znodes may follow small ones, so these two limits apply whatever the estimate is.
	maxUnknownPerBatch = 8  // reads of class sizeUnknown
	maxLargePerRequest = 32 // reads of any class but sizeSmall

	// cautionPeriod is how long readers stay cautious after a multiRead was lost.
	cautionPeriod = time.Minute
)

// averageScale is the fixed-point factor of bulkReader.scaledBytesPerRead.
const averageScale = 16

// A sizeClass is a rough estimate of how large the response to a read will be. It is based on the
// read's path and kind.
type sizeClass uint8

const (
	// sizeUnknown is for znodes that may each hold 1 MB, and together fill most of the server's heap.
	sizeUnknown sizeClass = iota
	// sizeGrowing is for results that grow with the number of other znodes, such as a topic's
	// assignment or a list of children. One may be large, but together they are a small part of the heap.
	sizeGrowing
	// sizeSmall is for results of a small, nearly fixed size, such as a partition's state.
	sizeSmall
)

func (r *read) classify(chroot string) sizeClass {
	switch r.kind {
	case readExists:
		return sizeSmall
	case readChildren:
		return sizeGrowing
	}

	path, _ := znode.StripChroot(chroot, r.path)
	ref := znode.ParsePath(path)
	switch ref.Kind {
	case znode.TopicPartitionsKind, znode.TopicPartitionKind, znode.PartitionStateKind:
		return sizeSmall
	case znode.UnknownKind, znode.ConsumersKind, znode.ACLKind, znode.DelegationTokenKind, znode.ConfigTypeKind:
		return sizeUnknown
	case znode.ConfigEntityKind:
		// Other programs use /config too, so only a topic's config is certain to be Kafka's.
		if ref.Topic == "" {
			return sizeUnknown
		}
	}
	return sizeGrowing
}

// cautious reports whether a multiRead was lost recently. Its size may have crashed the server, and
// the same request would then crash the next one.
func (b *bulkReader) cautious() bool {
	lostAt := time.UnixMilli(b.c.multiReadLostMillis.Load())
	return time.Since(lostAt) < cautionPeriod
}

// batchLimits returns how many reads the next batch may have, in total and of class sizeUnknown.
func (b *bulkReader) batchLimits() (maxReads, maxUnknown int) {
	maxReads = smallBatchReads
	if bytesPerRead := b.scaledBytesPerRead.Load() / averageScale; bytesPerRead > 0 {
		maxReads = int(max(1, min(maxBatchReads, maxBatchBytes/bytesPerRead)))
	}

	maxUnknown = maxUnknownPerBatch
	if b.cautious() {
		maxReads = min(maxReads, smallBatchReads)
		maxUnknown = 1
	}
	// With a wide window, many large responses could pile up in the server's heap.
	if b.inFlight >= minWindowBatches {
		maxUnknown = 0
	}

	return min(maxReads, b.c.readLimiter.burst()), maxUnknown
}

// nextBatchSize returns how many of the queued reads form the next batch, and sets their size
// classes. It returns 0 if a batch in flight must complete first.
func (b *bulkReader) nextBatchSize() int {
	maxReads, maxUnknown := b.batchLimits()

	unknown := 0
	requestBytes := 0
	for i := range b.queue {
		r := &b.queue[i]
		r.size = r.classify(b.c.address.Chroot)
		if r.size == sizeUnknown {
			unknown++
		}

		// End the batch before r if it is full, unless r must stay with the previous read.
		full := i >= maxReads || requestBytes > maxBatchRequestBytes || unknown > maxUnknown
		staysWithPrevious := i > 0 && b.queue[i-1].keepWithNext
		if i == batchCapacity || (full && !staysWithPrevious) {
			return i
		}
		requestBytes += r.encodedSize()
	}
	return b.queued()
}

// nextRequestSize returns how many of a batch's remaining reads go into its next multiRead request.
func (b *bulkReader) nextRequestSize(reads []read) int {
	maxLarge := maxLargePerRequest
	if b.cautious() {
		maxLarge = 1
	}

	large := 0
	for i := range reads {
		if reads[i].size != sizeSmall {
			large++
		}
		if large == maxLarge {
			return i + 1
		}
	}
	return len(reads)
}

// recordResponseSize updates the average size of a result, given a batch's total response size and
// its number of reads. The new batch has three times the weight of all earlier ones.
func (b *bulkReader) recordResponseSize(bytes int64, reads int) {
	average := bytes * averageScale / int64(reads)
	if previous := b.scaledBytesPerRead.Load(); previous > 0 {
		average = (previous + 3*average) / 4
	}
	b.scaledBytesPerRead.Store(max(average, averageScale)) // at least one byte, since 0 means unknown
}
