package admin

import (
	"errors"

	"kstate/internal/cluster/state"
	"kstate/internal/kafka/client"
)

// An afterWriteError wraps an error that occurred after the cluster had been changed. For example, the
// audit log couldn't record a successful write, or a reassignment failed after its throttle was set.
type afterWriteError struct{ error }

func (e afterWriteError) Unwrap() error { return e.error }

// WrittenDespite reports whether an operation changed the cluster even though it failed with err. The
// answer is Undecided if the response from ZooKeeper or from the controller was lost.
func WrittenDespite(err error) state.Verdict {
	if _, ok := errors.AsType[afterWriteError](err); ok {
		return state.Yes
	}
	if failure, ok := errors.AsType[*WriteError](err); ok && failure.Unknown {
		return state.Undecided // a write to ZooKeeper
	}
	if errors.Is(err, client.ErrNoAnswer) {
		return state.Undecided // a request to the controller
	}
	return state.No
}
