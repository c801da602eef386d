package zkwatch

import (
	"slices"
	"sync/atomic"
	"time"

	"kstate/model"
)

// This file implements multiRead, which ZooKeeper 3.6 added and go-zookeeper lacks. One request holds
// many getData and getChildren entries. The response has an entry for each, in the same order, and
// each entry succeeds or fails by itself.

// fetchByMultiRead sends a batch of reads, split into as many requests as it takes to keep each
// response small, and each request within maxReads. It calls done with the results when the last
// request has completed.
func (b *bulkReader) fetchByMultiRead(l *link, reads []read, maxReads int, done func([]readResult)) {
	sentAt := time.Now()
	results := newResults(len(reads))

	// These are atomic because a lost request may complete on another goroutine than the others.
	var completedReads, totalBytes atomic.Int64
	var anyFailed atomic.Bool

	for start := 0; start < len(reads); {
		n := min(b.nextRequestSize(reads[start:]), maxReads)
		end := start + n
		b.sendMultiRead(l, reads[start:end], results[start:end], func(responseBytes int, ok bool) {
			totalBytes.Add(int64(responseBytes))
			if !ok {
				anyFailed.Store(true)
			}
			completed := completedReads.Add(int64(n))
			if completed < int64(len(reads)) {
				return
			}

			// That was the last request. Only a successful batch says anything about sizes and speed.
			if !anyFailed.Load() {
				b.recordResponseSize(totalBytes.Load(), len(reads))
				b.window.recordRoundTrip(time.Since(sentAt))
			}
			done(results)
		})
		start = end
	}
}

// sendMultiRead sends one request. When that completes, it fills in results and calls done with the
// size of the response and whether the request as a whole succeeded.
func (b *bulkReader) sendMultiRead(l *link, reads []read, results []readResult, done func(size int, ok bool)) {
	encode := func(e *encoder) { encodeMultiRead(e, reads) }
	l.send(opMultiRead, encode, func(resp response) {
		ok := b.handleMultiReadResponse(l, resp, reads, results)
		done(len(resp.body), ok)
	})
}

// handleMultiReadResponse fills in results, and reports whether the request as a whole succeeded.
func (b *bulkReader) handleMultiReadResponse(l *link, resp response, reads []read, results []readResult) bool {
	err := decodeMultiRead(resp, reads, results)
	if err == nil && !resp.lost && resp.code == model.CodeOK {
		return true
	}

	// The request has failed, so all reads get the same result.
	failure := readResult{lost: resp.lost, code: resp.code, zxid: resp.zxid, seq: resp.seq}
	switch {
	case err != nil:
		l.closeMalformed(err)
		failure.lost = true
	case resp.lost && len(reads) > 1:
		b.c.multiReadLostMillis.Store(time.Now().UnixMilli()) // see cautious
	case resp.code == model.CodeUnimplemented:
		b.c.support.learn(l.server, resp)
		failure.lost = true // so that the reads are repeated, one request for each
	case !resp.lost && resp.code != model.CodeThrottledOp:
		l.multiReadLimit.lowerBelow(len(reads))
		failure.rejected = true
	}
	for i := range results {
		results[i] = failure
	}
	return false
}

// encodedSize returns the size of r's entry in a request: a header, the path and the watch flag.
func (r *read) encodedSize() int { return multiHeaderSize + lengthSize + len(r.path) + 1 }

func encodeMultiRead(e *encoder, reads []read) {
	size := multiHeaderSize // for the end of the list
	for i := range reads {
		size += reads[i].encodedSize()
	}
	e.b = slices.Grow(e.b, size)

	for _, r := range reads {
		op := opGetData
		if r.kind == readChildren {
			op = opGetChildren
		}
		e.multiEntry(op)
		e.str(r.path)
		e.bool(false) // no watch
	}
	e.multiEnd()
}

// decodeMultiRead decodes the response to reads into results, and returns an error if it is
// malformed. It does nothing if the response was lost or has an error code.
func decodeMultiRead(resp response, reads []read, results []readResult) error {
	if resp.lost || resp.code != model.CodeOK {
		return nil
	}

	// The data must be copied, because the frame's buffer will be reused. All of it goes into one
	// allocation. That is cheaper, and the data of one response is mostly dropped together too.
	arena := make([]byte, 0, estimateDataBytes(len(resp.body), reads))

	d := decoder{b: resp.body}
	entries := 0
	for d.err == nil {
		op, done, code := d.multiHeader()
		if done || d.err != nil {
			break
		}
		if entries == len(results) {
			d.fail("more than the %d entries that were asked for", entries)
			break
		}

		kind := reads[entries].kind
		res := &results[entries]
		res.code = code
		res.zxid = resp.zxid
		res.seq = resp.seq

		switch {
		case op == opError:
			res.code = model.Code(d.int32())
		case op == opGetData && kind == readData:
			if data := d.buffer(); data != nil {
				start := len(arena)
				arena = append(arena, data...)
				res.data = slices.Clip(arena[start:])
			}
			res.stat, res.dataLength = d.stat()
		case op == opGetChildren && kind == readChildren:
			res.children = d.sortedStrs()
		default:
			d.fail("an entry of type %d", op)
		}
		entries++
	}

	if d.err == nil && entries < len(results) {
		d.fail("%d entries instead of %d", entries, len(results))
	}
	if d.err != nil {
		return malformedResponseError(opMultiRead, d.err)
	}
	return nil
}

// estimateDataBytes estimates how much of a response's body is znode data, assuming that all reads
// have succeeded.
func estimateDataBytes(bodyBytes int, reads []read) int {
	size := bodyBytes
	for i := range reads {
		size -= multiHeaderSize + lengthSize
		if reads[i].kind == readData {
			size -= statSize
		}
	}
	return max(0, size)
}
