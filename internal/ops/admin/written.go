package admin

import (
	"errors"

	"kstate/internal/cluster/state"
	"kstate/internal/kafka/client"
)

// An afterWriteError reports a failure that has followed a write, such as that of the audit log, or of a
// reassignment whose throttle was set.
type afterWriteError struct{ error }

func (e afterWriteError) Unwrap() error { return e.error }

// WrittenDespite reports whether the write or request that has failed with err has reached the
// cluster all the same. That is undecided if its response was lost.
func WrittenDespite(err error) state.Verdict {
	if _, ok := errors.AsType[afterWriteError](err); ok {
		return state.Yes
	}
	if failure, ok := errors.AsType[*WriteError](err); ok && failure.Unknown {
		return state.Undecided
	}
	if errors.Is(err, client.ErrNoAnswer) {
		return state.Undecided
	}
	return state.No
}
