package source

import (
	"errors"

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

// Causes that a program may want to tell apart, for errors.Is.
var (
	ErrNoConnection = errors.New("no connection")
	ErrNoPermission = errors.New("no permission")
	ErrWrongChroot  = errors.New("wrong chroot")
	ErrNotFound     = errors.New("no such topic, partition, broker or rack")
)

// Tag wraps err so that errors.Is also matches the given cause. The error message is unchanged.
func Tag(cause, err error) error { return &taggedError{err, cause} }

type taggedError struct {
	error
	cause error
}

func (e *taggedError) Is(target error) bool { return target == e.cause }

func (e *taggedError) Unwrap() error { return e.error }

// rootCause returns the root cause of err, for places that have no room for the full message.
func rootCause(err error) error {
	for errors.Unwrap(err) != nil {
		err = errors.Unwrap(err)
	}
	return err
}
