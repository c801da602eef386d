package cli

import (
	"slices"

	"kstate/internal/debug/journal"
)

// recordingFlags say where to record what happens.
func recordingFlags() flags {
	return slices.Concat(
		fileFlag("journal", "FILE", "record all controller inputs and steps; an existing recording is renamed to FILE.1"),
		intFlag("journal-size", "MB", 1, 1<<20, "limit the total size of the recording and the three previous ones (default 1024); the oldest is deleted first"),
		fileFlag("state-change-log", "FILE", "append state changes in Kafka's state-change.log format (-: standard output, with --headless only)"))
}

// journalOptions reads the flags of the recording.
func journalOptions(inv *invocation) journal.Options {
	return journal.Options{Path: inv.text("journal"), MaxBytes: int64(inv.number("journal-size", 1024)) << 20, Header: journal.Header{Kstate: version()}}
}

// warnIfError prints an error, but doesn't make the command fail.
func warnIfError(inv *invocation, err error) {
	if err != nil {
		inv.notify(errorText(err))
	}
}
