package engine

import (
	"errors"
	"fmt"

	"kstate/model"
)

// ErrControllerMoved indicates that the engine lost the controller election or is no longer the
// active controller.
// Kafka: ControllerMovedException.
var ErrControllerMoved = errors.New("controller moved to another broker")

// A keeperError reports an unexpected ZooKeeper result code.
type keeperError struct {
	code  model.Code
	doing string
}

func (e *keeperError) Error() string {
	return fmt.Sprintf("%s: ZooKeeper answered %s", e.doing, e.code)
}

// keeperCode is the ZooKeeper code in err, or CodeOK if there is none.
func keeperCode(err error) model.Code {
	if k, ok := errors.AsType[*keeperError](err); ok {
		return k.code
	}
	return model.CodeOK
}

// A stateChangeFailed error reports that a state transition failed for one partition.
// Kafka: StateChangeFailedException.
type stateChangeFailed struct {
	why      string
	noLeader string // why an election found none, if that is the cause
}

func (e *stateChangeFailed) Error() string { return e.why }

func failedf(format string, args ...any) error {
	return &stateChangeFailed{why: fmt.Sprintf(format, args...)}
}

// An illegalState error reports that an operation conflicts with the controller's in-memory state.
// Kafka: IllegalStateException.
type illegalState struct{ why string }

func (e *illegalState) Error() string { return "illegal state: " + e.why }

func illegalf(format string, args ...any) error {
	return &illegalState{fmt.Sprintf(format, args...)}
}

// A stateMissing error reports that a partition's leader epoch can't be incremented because its
// state znode does not exist. It wraps an illegalState.
type stateMissing struct{ tp model.TopicPartition }

func (e *stateMissing) Error() string { return e.Unwrap().Error() }

func (e *stateMissing) Unwrap() error {
	return illegalf("cannot update leader epoch for partition %s as leaderAndIsr path is empty", e.tp)
}

// An illegalArgument error reports an invalid argument in an internal controller call.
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

func neverLedf(tp model.TopicPartition, format string, args ...any) error {
	return &neverLed{missingValue{fmt.Sprintf(format, args...)}, tp}
}

// An outOfBounds error reports that a notification znode's name is too short to contain the prefix
// that Kafka expects. It corresponds to a StringIndexOutOfBoundsException.
type outOfBounds struct{ path string }

func (e *outOfBounds) Error() string { return e.path + ": the name is too short for a notification" }

// kafkaErrorOf is the error code that a client gets for a failure.
// Kafka: ApiError.fromThrowable.
func kafkaErrorOf(err error) model.KafkaError {
	var ke *kafkaFailure
	switch {
	case err == nil:
		return model.ErrNone
	case errors.Is(err, ErrControllerMoved):
		return model.ErrStaleControllerEpoch
	case errors.As(err, &ke):
		return ke.code
	}
	return model.ErrUnknownServerError
}

// A kafkaFailure is an error that carries the Kafka error code to return to the client.
type kafkaFailure struct {
	code model.KafkaError
	why  string
}

func (e *kafkaFailure) Error() string { return e.code.String() + ": " + e.why }

func isControllerMoved(err error) bool { return errors.Is(err, ErrControllerMoved) }
