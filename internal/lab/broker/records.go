package broker

import "slices"

// records summarizes a log's contents with one entry per leader epoch, oldest first. For example, a
// log with 10 records from epoch 0 and 5 from epoch 2 has the entries {epoch: 0, offset: 10} and
// {epoch: 2, offset: 15}. Replicas share these slices, so a slice must be replaced rather than modified.
//
// Kafka: LeaderEpochFileCache.
type records []epochEnd

// An epochEnd records a log's end offset and total size at the end of a leader epoch.
type epochEnd struct {
	epoch  int32
	offset int64
	bytes  int64

	// Only two timestamps are kept, in Unix milliseconds. The epoch's last record has the timestamp
	// lastMillis, and its other records count as having the timestamp firstMillis.
	firstMillis, lastMillis int64
}

// end returns the end of the whole log, which is zero if the log is empty.
func (rs records) end() epochEnd {
	if len(rs) == 0 {
		return epochEnd{}
	}
	return rs[len(rs)-1]
}

// appended returns the log with n more records of size bytes each.
func (rs records) appended(epoch int32, n, size, nowMillis int64) records {
	last := rs.end()
	next := epochEnd{
		epoch:       epoch,
		offset:      last.offset + n,
		bytes:       last.bytes + n*size,
		firstMillis: nowMillis,
		lastMillis:  nowMillis,
	}

	// If the epoch already has an entry, the new one replaces it.
	if len(rs) > 0 && last.epoch == epoch {
		next.firstMillis = last.firstMillis
		rs = rs[:len(rs)-1]
	}
	return append(slices.Clip(rs), next)
}

// upTo returns the log truncated to an offset.
func (rs records) upTo(offset int64) records {
	var start epochEnd // the end of the previous epoch
	for i, end := range rs {
		if offset <= start.offset {
			return rs[:i]
		}
		if offset < end.offset {
			return append(slices.Clip(rs[:i]), truncateEpoch(start, end, offset))
		}
		start = end
	}
	return rs
}

// truncateEpoch returns the entry for an epoch that ran from start to end, after truncating it to an
// offset in between. It assumes that the epoch's records are of equal size.
func truncateEpoch(start, end epochEnd, offset int64) epochEnd {
	keptFraction := float64(offset-start.offset) / float64(end.offset-start.offset)
	keptBytes := int64(keptFraction*float64(end.bytes-start.bytes) + 0.5) // rounded
	return epochEnd{
		epoch:       end.epoch,
		offset:      offset,
		bytes:       start.bytes + keptBytes,
		firstMillis: end.firstMillis,
		lastMillis:  end.firstMillis,
	}
}

// A recordInfo describes one record, as a ListOffsets response does.
type recordInfo struct {
	offset    int64
	timestamp int64 // in Unix milliseconds
	epoch     int32
}

// noRecord has the values with which ListOffsets reports that it found nothing.
var noRecord = recordInfo{offset: noOffset, timestamp: -1, epoch: -1}

// findByTimestamp returns the first record whose timestamp is at least fromMillis, or noRecord.
//
// Kafka: UnifiedLog.fetchOffsetByTimestamp.
func (rs records) findByTimestamp(fromMillis int64) recordInfo {
	var start int64
	for _, e := range rs {
		switch {
		case e.firstMillis >= fromMillis:
			return recordInfo{offset: start, timestamp: e.firstMillis, epoch: e.epoch}
		case e.lastMillis >= fromMillis:
			return recordInfo{offset: e.offset - 1, timestamp: e.lastMillis, epoch: e.epoch}
		}
		start = e.offset
	}
	return noRecord
}

// commonOffset returns the offset up to which two logs have the same records.
//
// Kafka: AbstractFetcherThread.getOffsetTruncationState.
func (rs records) commonOffset(other records) (offset int64) {
	for i := range min(len(rs), len(other)) {
		if rs[i].epoch != other[i].epoch {
			break
		}
		offset = min(rs[i].offset, other[i].offset)
		if rs[i].offset != other[i].offset {
			break
		}
	}
	return offset
}

// A Range identifies the records written in one leader epoch, from offset Start up to but not
// including End.
type Range struct {
	Epoch      int32
	Start, End int64
}

func (rs records) ranges() []Range {
	var ranges []Range
	var start int64
	for _, e := range rs {
		ranges = append(ranges, Range{Epoch: e.epoch, Start: start, End: e.offset})
		start = e.offset
	}
	return ranges
}
