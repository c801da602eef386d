package cli

import (
	"kstate/internal/debug/journal"
)

// defaultJournalMB is the default of --journal-size.
const defaultJournalMB = 1024

// recordingFlags returns the flags that say where to record the controller's work.
func recordingFlags() flags {
	return joinFlags(
		fileFlag("journal", "FILE", "record all controller inputs and steps; an existing recording is renamed to FILE.1"),
		megabytesFlag("journal-size", "limit the total size of the recording and the three previous ones (default 1024); the oldest is deleted first"),
		fileFlag("state-change-log", "FILE", "append state changes in Kafka's state-change.log format (-: standard output, with --headless only)"))
}

// journalOptions reads --journal and --journal-size.
func journalOptions(inv *invocation) journal.Options {
	return journal.Options{
		Path:     inv.text("journal"),
		MaxBytes: inv.sizeInBytes("journal-size", defaultJournalMB),
		Header:   journal.Header{Kstate: version()},
	}
}
