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

// Commands attach these causes to their errors with source.Tag, to select an errorCode.
var (
	errTimeout    = errors.New("timeout")
	errBadFile    = errors.New("unreadable file")
	errRefused    = errors.New("refused")
	errReadOnly   = errors.New("read-only")
	errUnfinished = errors.New("unfinished")
)

// errorCodes lists the codes in order of precedence: an error gets the first one that matches.
var errorCodes = []struct {
	code    errorCode
	meaning string // for the help
	matches func(error) bool
}{
	// How the command ended.
	{"usage", "the command line or the scenario is invalid", exitsWith(exitUsage)},
	{"partly-done", "a change can only be partly applied or needs action from you", exitsWith(exitFound)},
	{"unfinished", "a change was written, but kstate did not see it finish", causedBy(errUnfinished)},
	{"timeout", "there was no response within --timeout", causedBy(errTimeout)},
	{"interrupted", "the command was interrupted by a signal", causedBy(errInterrupted)},
	{"refused", "the plan failed a check or needs --accept-data-loss, so nothing was written",
		causedBy(errRefused, admin.ErrLossNotAccepted)},
	{"read-only", "the context or KSTATE_READ_ONLY forbids changes", causedBy(errReadOnly)},

	// The connection.
	{"authentication-failed", "kstate could not authenticate to ZooKeeper", hasType[*zkwatch.LoginError]},
	{"permission-denied", "ZooKeeper or a broker denied access", isPermissionDenied},
	{"wrong-cluster", "the cluster id doesn't match the context's", hasType[*zkwatch.WrongClusterError]},
	{"wrong-chroot", "there is no Kafka cluster under this chroot", isWrongChroot},
	{"no-connection", "kstate could not connect to ZooKeeper", causedBy(source.ErrNoConnection)},

	// Files and names.
	{"file-not-found", "a file or directory does not exist", causedBy(fs.ErrNotExist)},
	{"bad-file", "a file cannot be opened or parsed", causedBy(errBadFile, fs.ErrPermission, userfile.ErrDirectory)},
	{"not-found", "there is no such topic, partition, broker or rack", isNotFound},

	// Everything else.
	{"undetermined", "the result is unknown or incomplete for some other reason", exitsWith(exitUnknown)},
	{"failed", "any other error", func(error) bool { return true }},
}

func errorCodeOf(err error) errorCode {
	for _, candidate := range errorCodes {
		if candidate.matches(err) {
			return candidate.code
		}
	}
	panic("unreachable: the last error code matches every error")
}

// exitsWith returns a function that reports whether an error has the given exit code.
func exitsWith(code int) func(error) bool {
	return func(err error) bool { return exitCodeOf(err) == code }
}

// causedBy returns a function that reports whether an error wraps one of the causes.
func causedBy(causes ...error) func(error) bool {
	return func(err error) bool {
		return slices.ContainsFunc(causes, func(cause error) bool { return errors.Is(err, cause) })
	}
}

// hasType reports whether err is or wraps an error of type E.
func hasType[E error](err error) bool {
	_, ok := errors.AsType[E](err)
	return ok
}

func isWrongChroot(err error) bool {
	return hasType[*zkwatch.NoKafkaError](err) || errors.Is(err, source.ErrWrongChroot)
}

func isNotFound(err error) bool {
	return hasType[*rules.UnknownError](err) || errors.Is(err, source.ErrNotFound)
}

// isPermissionDenied reports whether ZooKeeper or a broker has denied access. Each layer reports
// that with an error type of its own.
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
