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

// The exit codes. Don't change them: scripts rely on them.
const (
	exitOK      = 0
	exitError   = 1
	exitFound   = 2 // found what it was looking for, such as a problem
	exitUnknown = 3 // could not find out: no connection, no permission
	exitUsage   = 64
)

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

// exitCodeHelp maps a command's exit codes to their descriptions in the help.
type exitCodeHelp map[int]string

// annotations are for cobra.Command.Annotations, where exitEntries finds them.
func (e exitCodeHelp) annotations() map[string]string {
	byText := map[string]string{}
	for code, meaning := range e {
		byText[strconv.Itoa(code)] = meaning
	}
	return byText
}

// An exitCodeError is an error that makes kstate exit with a specific code.
type exitCodeError struct {
	code int
	err  error // nil to print nothing
}

func (e *exitCodeError) Error() string {
	if e.err == nil {
		return fmt.Sprintf("exit code %d", e.code)
	}
	return e.err.Error()
}

func (e *exitCodeError) Unwrap() error { return e.err }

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

// isBareExitCode tells that an error is only the exit code of an answer that has been printed.
func isBareExitCode(err error) bool {
	e, ok := errors.AsType[*exitCodeError](err)
	return ok && e.err == nil
}

func exitCodeOf(err error) int {
	switch e, explicit := errors.AsType[*exitCodeError](err); {
	case hasType[*usageError](err):
		return exitUsage
	case explicit:
		return e.code
	case hasType[*source.UnknownError](err), hasType[*state.MissingFacts](err):
		return exitUnknown
	}
	return exitError
}

// notify prints a message for the operator on standard error.
func (inv *invocation) notify(text string) { printMessage(inv.console.err, term.Faint, text) }

// printMessage prints a text of one or more lines behind the program's name, which gets the style.
func printMessage(w io.Writer, style term.Style, text string) {
	p, lines := term.NewPrinter(w), strings.Split(text, "\n")
	p.Line(style.Of("kstate: "), term.Plain.Of(lines[0]))
	for _, line := range lines[1:] {
		if strings.HasPrefix(line, "  kstate ") || strings.HasPrefix(line, "  zkCli.sh ") { // a command must not be wrapped, or it cannot be pasted
			p.Fields(term.Command.Of(line))
		} else {
			p.Line(term.Plain.Of(line))
		}
	}
	p.Flush() // there is nowhere left to report an error
}
