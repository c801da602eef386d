package source

import (
	"errors"
	"fmt"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/zkwatch"
)

// An UnknownError means that a result couldn't be determined, for example because of a lost
// connection or a missing permission.
type UnknownError struct{ Err error }

func (e *UnknownError) Error() string { return e.Err.Error() }

func (e *UnknownError) Unwrap() error { return e.Err }

// Unknown wraps err in an UnknownError.
func Unknown(err error) error { return &UnknownError{err} }

// DialError wraps an error from zkwatch.Dial in an UnknownError that matches ErrNoConnection. A
// *zkwatch.WrongClusterError is returned unchanged, because it is a definite result.
func DialError(err error) error {
	if _, wrong := errors.AsType[*zkwatch.WrongClusterError](err); wrong {
		return err
	}
	return Unknown(Tag(ErrNoConnection, err))
}

// These are the causes that callers can tell apart with errors.Is. Tag attaches one to an error.
var (
	ErrNoConnection = errors.New("no connection")
	ErrNoPermission = errors.New("no permission")
	ErrWrongChroot  = errors.New("wrong chroot")
	ErrNotFound     = errors.New("no such topic, partition, broker or rack")
)

// Tag wraps err so that errors.Is also matches the given cause. The error message is unchanged.
func Tag(cause, err error) error { return &taggedError{error: err, cause: cause} }

type taggedError struct {
	error
	cause error
}

func (e *taggedError) Is(target error) bool { return target == e.cause }

func (e *taggedError) Unwrap() error { return e.error }

// rootCause returns the innermost error in err, for places that have no room for the full message.
func rootCause(err error) error {
	for errors.Unwrap(err) != nil {
		err = errors.Unwrap(err)
	}
	return err
}

// Unreadable returns an UnknownError if kstate lacks permission to read essential znodes, or if any
// read failed for another reason. The source argument identifies the cluster in the error message.
func Unreadable(source string, cluster *state.Cluster) error {
	for _, problem := range cluster.ZnodeErrors() {
		if problem.Failed {
			return Unknown(fmt.Errorf("%s: %s, so the answer is incomplete", source, problem.Err))
		}
	}

	if cluster.Refused() {
		err := fmt.Errorf("%s: no permission to read anything; perhaps only the brokers may read it", source)
		return Unknown(Tag(ErrNoPermission, err))
	}

	if unlistable := cluster.Coverage().Paths(state.Listings); len(unlistable) > 0 {
		paths := strings.Join(unlistable, ", ")
		err := fmt.Errorf("%s: no permission to read %s, so the answer is incomplete", source, paths)
		return Unknown(Tag(ErrNoPermission, err))
	}
	return nil
}

// CheckTrustworthy returns an UnknownError if the znodes can't be trusted to show the cluster's state,
// because they are unreadable or are no longer being updated.
func CheckTrustworthy(source string, cluster *state.Cluster) error {
	if err := Unreadable(source, cluster); err != nil {
		return err
	}
	if why := cluster.Outdated(); why != "" {
		return Unknown(fmt.Errorf(
			"%s: %s. Ask the brokers: kstate migrate status --bootstrap-server ... says how far the migration is",
			source, why))
	}
	return nil
}
