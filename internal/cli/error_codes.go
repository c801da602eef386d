package cli

import (
	"errors"
	"io/fs"
	"slices"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/kafka/client"
	"kstate/internal/ops/admin"
	"kstate/internal/util/userfile"
	"kstate/model"
	"kstate/zkwatch"
)

// An errorCode is a machine-readable reason for a command's failure. Scripts depend on the values,
// so they must not change.
type errorCode string

// Causes for source.Tag.
var (
	errTimeout    = errors.New("timeout")
	errBadFile    = errors.New("unreadable file")
	errRefused    = errors.New("refused")
	errReadOnly   = errors.New("read-only")
	errUnfinished = errors.New("unfinished")
)

// errorCodes are tried in this order. The last one matches every error.
var errorCodes = []struct {
	code    errorCode
	meaning string
	matches func(error) bool
}{
	{"usage", "the command line or the scenario is invalid", exitsWith(exitUsage)},
	{"partly-done", "a change can only be partly applied or needs action from you", exitsWith(exitFound)},
	{"unfinished", "a change was written, but kstate did not see it finish", causedBy(errUnfinished)},
	{"timeout", "there was no response within --timeout", causedBy(errTimeout)},
	{"interrupted", "the command was interrupted by a signal", causedBy(errInterrupted)},
	{"refused", "the plan failed a check, so nothing was written", causedBy(errRefused)},
	{"read-only", "the context or KSTATE_READ_ONLY forbids changes", causedBy(errReadOnly)},
	{"authentication-failed", "kstate could not authenticate to ZooKeeper", hasType[*zkwatch.LoginError]},
	{"permission-denied", "ZooKeeper or a broker denied access", isPermissionDenied},
	{"wrong-cluster", "the cluster id doesn't match the context's", hasType[*zkwatch.WrongClusterError]},
	{"wrong-chroot", "there is no Kafka cluster under this chroot", func(err error) bool {
		return hasType[*zkwatch.NoKafkaError](err) || errors.Is(err, source.ErrWrongChroot)
	}},
	{"no-connection", "kstate could not connect to ZooKeeper", causedBy(source.ErrNoConnection)},
	{"file-not-found", "a file or directory does not exist", causedBy(fs.ErrNotExist)},
	{"bad-file", "a file cannot be opened or parsed", causedBy(errBadFile, fs.ErrPermission, userfile.ErrDirectory)},
	{"not-found", "there is no such topic, partition, broker or rack", func(err error) bool {
		return hasType[*rules.UnknownError](err) || errors.Is(err, source.ErrNotFound)
	}},
	{"undetermined", "the result is unknown or incomplete for some other reason", exitsWith(exitUnknown)},
	{"failed", "any other error", func(error) bool { return true }},
}

func errorCodeOf(err error) errorCode {
	i := 0
	for !errorCodes[i].matches(err) {
		i++
	}
	return errorCodes[i].code
}

func exitsWith(code int) func(error) bool {
	return func(err error) bool { return exitCodeOf(err) == code }
}

func causedBy(causes ...error) func(error) bool {
	return func(err error) bool {
		return slices.ContainsFunc(causes, func(cause error) bool { return errors.Is(err, cause) })
	}
}

func hasType[E error](err error) bool {
	_, ok := errors.AsType[E](err)
	return ok
}

func isPermissionDenied(err error) bool {
	if e, ok := errors.AsType[*state.MissingFacts](err); ok {
		return e.Reason == state.PermissionDenied
	}
	if e, ok := errors.AsType[*zkwatch.PathError](err); ok {
		return e.Code == model.CodeNoAuth
	}
	if e, ok := errors.AsType[*admin.ReadError](err); ok {
		return e.Code == model.CodeNoAuth
	}
	if e, ok := errors.AsType[*admin.WriteError](err); ok {
		return e.Code == model.CodeNoAuth
	}
	if e, ok := errors.AsType[*client.Refusal](err); ok {
		return e.Unauthorized()
	}
	return errors.Is(err, source.ErrNoPermission)
}
