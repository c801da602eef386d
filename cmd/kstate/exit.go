package main

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"kstate/internal/cluster/source"
	"kstate/model"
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
	{exitFound, "found a problem, or a change is only partly done"},
	{exitUnknown, "could not find out: no connection, no permission, or not finished in time"},
	{exitUsage, "usage error"},
}

// exitCode is an error with an exit code of its own.
type exitCode struct {
	code int
	err  error // nil to print nothing
}

func (e *exitCode) Error() string {
	if e.err == nil {
		return fmt.Sprintf("exit code %d", e.code)
	}
	return e.err.Error()
}

func (e *exitCode) Unwrap() error { return e.err }

// usageError is an invalid command line. Its help is short, because the full help would
// push the error off the screen.
type usageError struct {
	text string
	help string // where to read more, as whole lines
}

func (e *usageError) Error() string { return e.text }

// reportError prints an error and returns the exit code. Parts of the error may come from the
// command line or a server, so it removes control characters.
func reportError(err error, stderr io.Writer) int {
	if err == nil {
		return exitOK
	}
	if usage, ok := errors.AsType[*usageError](err); ok {
		fmt.Fprintf(stderr, "kstate: %s\n\n%s", visible(usage.text), usage.help)
		return exitUsage
	}
	code := exitError
	if _, ok := errors.AsType[*source.UnknownError](err); ok {
		code = exitUnknown
	}
	if e, ok := errors.AsType[*exitCode](err); ok {
		if code = e.code; e.err == nil {
			return code
		}
	}
	fmt.Fprintf(stderr, "kstate: %s\n", visible(err.Error()))
	return code
}

// say prints a message for the operator on standard error.
func (inv *invocation) say(text string) { fmt.Fprintf(inv.console.err, "kstate: %s\n", visible(text)) }

// visible replaces control characters, but keeps line breaks.
func visible(text string) string {
	lines := strings.Split(text, "\n")
	for i := range lines {
		lines[i] = model.Printable(lines[i])
	}
	return strings.Join(lines, "\n")
}
