package engine

import (
	"errors"
	"fmt"

	"kstate/model"
)

// ErrControllerMoved means that this process is not the controller, or no longer.
// Kafka: ControllerMovedException.
var ErrControllerMoved = errors.New("controller moved to another broker")

// keeperError is a result code of ZooKeeper that was not expected.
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

// stateChangeFailed means that a transition failed for one partition.
// Kafka: StateChangeFailedException.
type stateChangeFailed struct {
	why      string
	noLeader string // why an election found none, if that is the cause
}

func (e *stateChangeFailed) Error() string { return e.why }

func failedf(format string, args ...any) error {
	return &stateChangeFailed{why: fmt.Sprintf(format, args...)}
}

// illegalState means that what the controller remembers contradicts what it is about to
// do.
// Kafka: IllegalStateException.
type illegalState struct{ why string }

func (e *illegalState) Error() string { return "illegal state: " + e.why }

func illegalf(format string, args ...any) error {
	return &illegalState{fmt.Sprintf(format, args...)}
}

// stateMissing is an illegal state: the leader epoch of a partition must be raised, but
// its state znode does not exist.
type stateMissing struct{ tp model.TopicPartition }

func (e *stateMissing) Error() string { return e.Unwrap().Error() }

func (e *stateMissing) Unwrap() error {
	return illegalf("cannot update leader epoch for partition %s as leaderAndIsr path is empty", e.tp)
}

// illegalArgument: code inside the controller passed an impossible argument.
type illegalArgument struct{ why string }

func (e *illegalArgument) Error() string { return "illegal argument: " + e.why }

// missingValue means that a value is missing which Kafka's code takes for granted. Kafka
// throws a NoSuchElementException then.
type missingValue struct{ what string }

func (e *missingValue) Error() string { return e.what + " is not known" }

// neverLed is a value that is missing because a partition never had a leader.
type neverLed struct {
	missingValue
	tp model.TopicPartition
}

func (e *neverLed) Unwrap() error { return &e.missingValue }

func neverLedf(tp model.TopicPartition, format string, args ...any) error {
	return &neverLed{missingValue{fmt.Sprintf(format, args...)}, tp}
}

// outOfBounds means that the name of a notification is shorter than the prefix that Kafka
// cuts off. Kafka throws a StringIndexOutOfBoundsException then.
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

// kafkaFailure is a failure with its own error code for the client.
type kafkaFailure struct {
	code model.KafkaError
	why  string
}

func (e *kafkaFailure) Error() string { return e.code.String() + ": " + e.why }

func isControllerMoved(err error) bool { return errors.Is(err, ErrControllerMoved) }
