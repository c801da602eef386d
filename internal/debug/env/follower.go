package env

import (
	"context"

	"kstate/model"
)

// A follower keeps some ZooKeeper data up to date by rereading it whenever it is notified. It shares
// the controller's ZooKeeper session, but runs on a goroutine of its own.
type follower interface {
	// watches reports whether a watch on path belongs to the follower instead of the controller.
	watches(path string) bool
	// notify makes the follower reread its data soon. It doesn't block.
	notify()
	// run follows the data until the context is done.
	run(context.Context)
}

// A notifier wakes a follower's goroutine. Multiple pending notifications are coalesced into one.
type notifier chan struct{}

func newNotifier() notifier { return make(notifier, 1) }

// notify wakes the goroutine without blocking.
func (n notifier) notify() {
	select {
	case n <- struct{}{}:
	default:
	}
}

// onEach calls reload after every notification until ctx is done.
func (n notifier) onEach(ctx context.Context, reload func()) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-n:
			reload()
		}
	}
}

// A zkCaller performs a ZooKeeper call and waits for its result.
type zkCaller func(*model.Call) model.Result

// single performs a call that has one operation.
func (do zkCaller) single(purpose string, op model.Op) model.Result {
	return do(&model.Call{Purpose: purpose, Ops: []model.Op{op}})
}

// firstErrorCode returns the code of the first failed operation in r, or r.Code if no operation failed.
func firstErrorCode(r model.Result) model.Code {
	for i := range r.Ops {
		if r.Ops[i].Code != model.CodeOK {
			return r.Ops[i].Code
		}
	}
	return r.Code
}
