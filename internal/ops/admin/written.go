package admin

import (
	"errors"

	"kstate/internal/cluster/state"
	"kstate/internal/kafka/client"
)

// An unrecordedError reports a change that was made, but whose outcome is missing from the audit log.
type unrecordedError struct{ error }

func (e unrecordedError) Unwrap() error { return e.error }

// WrittenDespite reports whether the write or request that has failed with err has reached the
// cluster all the same. That is undecided if its response was lost.
func WrittenDespite(err error) state.Verdict {
	if _, ok := errors.AsType[unrecordedError](err); ok {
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
