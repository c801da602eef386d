package broker

import "slices"

// records summarizes a log's contents with one entry per leader epoch, oldest first. Replicas share
// these slices, so a slice must be replaced rather than modified.
//
// Kafka: LeaderEpochFileCache.
type records []epochEnd

// An epochEnd records a log's offset and size at the end of a leader epoch.
type epochEnd struct {
	epoch         int32
	offset, bytes int64
	// The last record of the epoch has the time newest, and the others oldest; in ms since 1970.
	oldest, newest int64
}

// end is the length of the whole log.
func (rs records) end() epochEnd {
	if len(rs) == 0 {
		return epochEnd{}
	}
	return rs[len(rs)-1]
}

// appended adds n records of that size.
func (rs records) appended(epoch int32, n, size, now int64) records {
	last, oldest := rs.end(), now
	if len(rs) > 0 && last.epoch == epoch {
		rs, oldest = rs[:len(rs)-1], last.oldest
	}
	return append(slices.Clip(rs), epochEnd{epoch, last.offset + n, last.bytes + n*size, oldest, now})
}

// upTo is the log truncated to an offset. The records of one epoch count as equally large.
func (rs records) upTo(offset int64) records {
	var start epochEnd
	for i, e := range rs {
		switch {
		case offset <= start.offset:
			return rs[:i]
		case offset < e.offset:
			share := float64(offset-start.offset) / float64(e.offset-start.offset)
			return append(rs[:i:i], epochEnd{e.epoch, offset, start.bytes + int64(share*float64(e.bytes-start.bytes)+0.5), e.oldest, e.oldest})
		}
		start = e
	}
	return rs
}

// findByTimestamp finds the first record from a time on. Kafka: UnifiedLog.fetchOffsetByTimestamp.
func (rs records) findByTimestamp(from int64) (offset, timestamp int64, epoch int32) {
	var start int64
	for _, e := range rs {
		switch {
		case e.oldest >= from:
			return start, e.oldest, e.epoch
		case e.newest >= from:
			return e.offset - 1, e.newest, e.epoch
		}
		start = e.offset
	}
	return noOffset, noOffset, noOffset
}

// commonOffset is the offset up to which two logs have the same records.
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

func (rs records) ranges() (all []Range) {
	var start int64
	for _, e := range rs {
		all = append(all, Range{e.epoch, start, e.offset})
		start = e.offset
	}
	return all
}
