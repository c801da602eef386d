package cli

import (
	"kstate/internal/debug/journal"
)

var (
	journalFlag = fileFlag("journal", "FILE",
		"record all controller inputs and steps; an existing recording is renamed to FILE.1")
	journalSizeFlag = megabytesFlag("journal-size",
		"limit the total size of the recording and the three previous ones (default {default}); the oldest is deleted first").
		withDefault(1024)
	stateChangeLogFlag = fileFlag("state-change-log", "FILE",
		"append state changes in Kafka's state-change.log format (-: standard output, with --headless only)")
)

// recordingFlags say where to record the controller's work.
var recordingFlags = flags{journalFlag, journalSizeFlag, stateChangeLogFlag}

// journalOptions reads --journal and --journal-size.
func journalOptions(inv *invocation) journal.Options {
	return journal.Options{
		Path:     inv.get(journalFlag),
		MaxBytes: inv.get(journalSizeFlag).inBytes(),
		Header:   journal.Header{Kstate: version()},
	}
}
