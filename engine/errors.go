package engine

import (
	"errors"
	"fmt"

	"kstate/model"
)

// Where Kafka's controller throws an exception, the engine returns an error. The errors in this
// file have distinct types so that ExceptionClass can name the corresponding exception.

// ErrControllerMoved indicates that the engine lost the controller election or is no longer the
// active controller.
// Kafka: ControllerMovedException.
var ErrControllerMoved = errors.New("controller moved to another broker")

func isControllerMoved(err error) bool { return errors.Is(err, ErrControllerMoved) }

// A keeperError reports an unexpected ZooKeeper result code.
type keeperError struct {
	code      model.Code
	operation string // the operation that failed, such as "delete /controller"
}

func (e *keeperError) Error() string {
	return fmt.Sprintf("%s: ZooKeeper answered %s", e.operation, e.code)
}

// keeperCode returns the ZooKeeper result code in err, or CodeOK if err doesn't wrap a keeperError.
func keeperCode(err error) model.Code {
	if keeperErr, ok := errors.AsType[*keeperError](err); ok {
		return keeperErr.code
	}
	return model.CodeOK
}

// A stateChangeFailed error reports that a state transition failed for one partition.
// Kafka: StateChangeFailedException.
type stateChangeFailed struct {
	why      string
	noLeader string // why the election found no leader; empty if the failure has another cause
}

func (e *stateChangeFailed) Error() string { return e.why }

func stateChangeFailedf(format string, args ...any) error {
	return &stateChangeFailed{why: fmt.Sprintf(format, args...)}
}

// An illegalState error reports that an operation conflicts with the controller's in-memory state.
// Kafka: IllegalStateException.
type illegalState struct{ why string }

func (e *illegalState) Error() string { return "illegal state: " + e.why }

func illegalStatef(format string, args ...any) error {
	return &illegalState{why: fmt.Sprintf(format, args...)}
}

// A stateMissing error reports that a partition's leader epoch can't be incremented because its
// state znode does not exist. It wraps an illegalState.
type stateMissing struct{ tp model.TopicPartition }

func (e *stateMissing) Error() string { return e.Unwrap().Error() }

func (e *stateMissing) Unwrap() error {
	return illegalStatef("cannot update leader epoch for partition %s as leaderAndIsr path is empty", e.tp)
}

// An illegalArgument error reports an invalid argument in an internal controller call. It
// corresponds to an IllegalArgumentException.
type illegalArgument struct{ why string }

func (e *illegalArgument) Error() string { return "illegal argument: " + e.why }

// A missingValue error reports the absence of a value that Kafka's code assumes is present. It
// corresponds to a NoSuchElementException.
type missingValue struct{ what string }

func (e *missingValue) Error() string { return e.what + " is not known" }

// A neverLed error reports that a partition has never had a leader. It is a special case of missingValue.
type neverLed struct {
	missingValue
	tp model.TopicPartition
}

func (e *neverLed) Unwrap() error { return &e.missingValue }

// neverLedf returns a neverLed error for tp. The format and its arguments name the missing value.
func neverLedf(tp model.TopicPartition, format string, args ...any) error {
	return &neverLed{
		missingValue: missingValue{what: fmt.Sprintf(format, args...)},
		tp:           tp,
	}
}

// NeverLed reports whether err was caused by a partition that has never had a leader, and if so
// returns the partition. The controller fails in this way when a partition is reassigned before its
// first leader election.
func NeverLed(err error) (tp model.TopicPartition, ok bool) {
	if cause, found := errors.AsType[*stateMissing](err); found {
		return cause.tp, true
	}
	if cause, found := errors.AsType[*neverLed](err); found {
		return cause.tp, true
	}
	return model.TopicPartition{}, false
}

// An outOfBounds error reports that a notification znode's name is too short to contain the prefix
// that Kafka expects. It corresponds to a StringIndexOutOfBoundsException.
type outOfBounds struct{ path string }

func (e *outOfBounds) Error() string { return e.path + ": the name is too short for a notification" }

// kafkaErrorOf returns the error code that a client gets for err.
// Kafka: ApiError.fromThrowable.
func kafkaErrorOf(err error) model.KafkaError {
	if err == nil {
		return model.ErrNone
	}
	if isControllerMoved(err) {
		return model.ErrStaleControllerEpoch
	}
	if failure, ok := errors.AsType[*kafkaFailure](err); ok {
		return failure.code
	}
	return model.ErrUnknownServerError
}

// A kafkaFailure is an error that carries the Kafka error code to return to the client.
type kafkaFailure struct {
	code model.KafkaError
	why  string
}

func (e *kafkaFailure) Error() string { return e.code.String() + ": " + e.why }
