package zkwatch

import (
	"cmp"
	"context"
	"time"

	"kstate/model"
)

// Failed reads are retried with exponential backoff. One cause of failures is THROTTLEDOP, which a
// busy server returns if zookeeper.throttled_op_wait_time is set (ZooKeeper: RequestThrottler).
const (
	maxReadTries    = 10
	firstRetryPause = 25 * time.Millisecond
)

// isReadFailure reports whether code means that a read has failed and is worth retrying. NONODE and
// NOAUTH aren't failures, because they describe the znode.
func isReadFailure(code model.Code) bool {
	return code != model.CodeOK && code != model.CodeNoNode && code != model.CodeNoAuth
}

// retryPause returns how long to wait after the given number of tries. Together, the pauses stay well
// below the session timeout, after which the caller would give up without learning the error code.
func (c *Conn) retryPause(tries int) time.Duration {
	longest := cmp.Or(c.opt.maxRetryPause, c.opt.SessionTimeout/16)
	return min(firstRetryPause<<(tries-1), longest)
}

// sleep waits until d has elapsed or ctx is done.
func sleep(ctx context.Context, d time.Duration) {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
	case <-ctx.Done():
	}
}

var readKindNames = [...]string{readData: "get", readChildren: "children", readExists: "exists"}

// failure returns a *PathError if the server responded to r with a failure (see isReadFailure). It
// returns nil otherwise, even if the response was lost.
func (r read) failure(res *readResult) error {
	if res.lost || !isReadFailure(res.code) {
		return nil
	}
	return &PathError{Op: readKindNames[r.kind], Path: r.path, Code: res.code}
}

// fetch sends a batch of reads without waiting for the responses, and retries the reads that fail.
// It calls done once, with the last result of each read. try is the number of this attempt, from 1.
func (b *bulkReader) fetch(l *link, reads []read, try int, done func([]readResult)) {
	onResults := func(results []readResult) { b.retryFailed(l, reads, results, try, done) }
	maxReads := l.multiReadLimit.get()
	if l.multiRead && !b.noMultiRead && maxReads > 0 {
		b.fetchByMultiRead(l, reads, maxReads, onResults)
	} else {
		go b.fetchSingly(reads, onResults)
	}
}

// retryFailed completes an attempt of fetch. If some reads have failed and tries remain, it fetches
// those reads again and merges their new results into results before it calls done.
//
// An attempt in which a multiRead was rejected costs neither a try nor a pause. It has lowered the
// link's limit, which can happen only a few times.
func (b *bulkReader) retryFailed(l *link, reads []read, results []readResult, try int, done func([]readResult)) {
	var failed []read
	var failedIndexes []int
	anyRejected := false
	for i, r := range reads {
		res := &results[i]
		anyRejected = anyRejected || res.rejected
		if res.rejected || r.failure(res) != nil {
			failed = append(failed, r)
			failedIndexes = append(failedIndexes, i)
		}
	}

	nextTry := try + 1
	pause := b.c.retryPause(try)
	if anyRejected {
		nextTry = try
		pause = 0
	}
	if len(failed) == 0 || nextTry > maxReadTries {
		done(results)
		return
	}

	// The caller may be the goroutine that reads the socket, which must neither sleep nor send.
	go func() {
		sleep(b.s.ctx, pause)
		b.fetch(l, failed, nextTry, func(retried []readResult) {
			for k, i := range failedIndexes {
				results[i] = retried[k]
			}
			done(results)
		})
	}()
}
