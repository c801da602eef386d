package cli

import (
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/util/term"
)

// Commands don't print their errors or exit. They return an error, which reportError prints and
// turns into an exit code. The error's type selects the code; see exitCodeOf.

// The exit codes. Scripts rely on them, so they must not change.
const (
	exitOK      = 0
	exitError   = 1
	exitFound   = 2 // the command found what it was looking for, such as a problem
	exitUnknown = 3 // the command could not find out, as with no connection or no permission
	exitUsage   = 64
)

// exitMeanings has the general descriptions of the exit codes in the help.
var exitMeanings = []struct {
	code    int
	meaning string
}{
	{exitOK, "success"},
	{exitError, "error"},
	{exitFound, "a problem was found, or a change is only partly complete"},
	{exitUnknown, "result unknown (connection failed, access denied or timed out)"},
	{exitUsage, "usage error"},
}

// exitCodeHelp maps exit codes to descriptions that are specific to one command.
type exitCodeHelp map[int]string

// annotations returns the descriptions as a cobra.Command.Annotations, where exitEntries finds them.
func (e exitCodeHelp) annotations() map[string]string {
	annotations := map[string]string{}
	for code, meaning := range e {
		annotations[strconv.Itoa(code)] = meaning
	}
	return annotations
}

// An exitCodeError makes kstate exit with a specific code.
type exitCodeError struct {
	code int
	err  error // nil if the command has printed its result and there is nothing to add
}

func (e *exitCodeError) Error() string {
	if e.err == nil {
		return fmt.Sprintf("exit code %d", e.code)
	}
	return e.err.Error()
}

func (e *exitCodeError) Unwrap() error { return e.err }

// isBareExitCode reports whether err only carries the exit code for a result that has been printed.
func isBareExitCode(err error) bool {
	e, ok := errors.AsType[*exitCodeError](err)
	return ok && e.err == nil
}

// A usageError reports an invalid command line. It carries only a short hint, because the full help
// would push the error off the screen.
type usageError struct {
	text string
	help string // where to read more, as whole lines
}

func (e *usageError) Error() string { return e.text }

// A notedError wraps an error with a note that is printed on a separate line.
type notedError struct {
	error
	note string
}

func (e *notedError) Unwrap() error { return e.error }

// reportError prints an error and returns the exit code.
func reportError(err error, stderr io.Writer) int {
	if err == nil {
		return exitOK
	}

	note := ""
	if noted, ok := errors.AsType[*notedError](err); ok {
		note = "\n(" + noted.note + ")"
	}

	if usage, ok := errors.AsType[*usageError](err); ok {
		printMessage(stderr, term.Bad, usage.text+note)
		fmt.Fprint(stderr, "\n", usage.help)
		return exitUsage
	}
	if !isBareExitCode(err) {
		printMessage(stderr, term.Bad, errorText(err)+note+labHint(err))
	}
	return exitCodeOf(err)
}

// exitCodeOf returns the exit code for an error that isn't nil.
func exitCodeOf(err error) int {
	if hasType[*usageError](err) {
		return exitUsage
	}
	if explicit, ok := errors.AsType[*exitCodeError](err); ok {
		return explicit.code
	}
	if hasType[*source.UnknownError](err) || hasType[*state.MissingFacts](err) {
		return exitUnknown
	}
	return exitError
}

// notify prints a message for the operator on standard error.
func (inv *invocation) notify(text string) { printMessage(inv.console.err, term.Faint, text) }

// warnIfError prints an error, if there is one, without making the command fail.
func warnIfError(inv *invocation, err error) {
	if err != nil {
		inv.notify(errorText(err))
	}
}

// printMessage prints a message of one or more lines after "kstate: ". The style applies only to
// that prefix.
func printMessage(w io.Writer, style term.Style, text string) {
	p := term.NewPrinter(w)
	lines := strings.Split(text, "\n")
	p.Line(style.Of("kstate: "), term.Plain.Of(lines[0]))

	for _, line := range lines[1:] {
		// A suggested command must not be wrapped, or it couldn't be pasted into a shell.
		isCommand := strings.HasPrefix(line, "  kstate ") || strings.HasPrefix(line, "  zkCli.sh ")
		if isCommand {
			p.Fields(term.Command.Of(line))
		} else {
			p.Line(term.Plain.Of(line))
		}
	}
	p.Flush() // there is nowhere left to report an error
}
