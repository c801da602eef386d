package source

import (
	"errors"

	"kstate/zkwatch"
)

// UnknownError means that there is no answer, for example because of a lost connection or a
// missing permission.
type UnknownError struct{ Err error }

func (e *UnknownError) Error() string { return e.Err.Error() }

func (e *UnknownError) Unwrap() error { return e.Err }

// Unknown wraps an error in an UnknownError.
func Unknown(err error) error { return &UnknownError{err} }

// DialError is Unknown for an error of zkwatch.Dial, unless that has found another cluster: then it is known
// what is wrong.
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

// Tag makes an error match a cause, without changing its text.
func Tag(cause, err error) error { return &taggedError{err, cause} }

type taggedError struct {
	error
	cause error
}

func (e *taggedError) Is(target error) bool { return target == e.cause }

func (e *taggedError) Unwrap() error { return e.error }

// innermost is the cause of an error without what was being done, for a line with little room.
func innermost(err error) error {
	for errors.Unwrap(err) != nil {
		err = errors.Unwrap(err)
	}
	return err
}
