package replay

import (
	"context"
	"errors"
	"fmt"
	"os"

	"kstate/internal/debug/journal"
	"kstate/internal/logs/kafkalog"
	"kstate/internal/logs/triage"
	"kstate/internal/util/text"
	"kstate/internal/util/userfile"
)

// This file works out what the user has given kstate to replay: Kafka's logs, or a recording. A
// recording is a journal, which kstate writes as it runs, or a bundle of files collected from a cluster.

// ErrNotAlone reports that a journal or a bundle was given together with other files.
var ErrNotAlone = errors.New("a journal or a bundle is replayed by itself: give no other file")

// Open opens a journal or a bundle. It may have been put in another archive, extracted, or supplied
// through a pipe.
func Open(input userfile.Source) (*Source, error) {
	if source, err := openPlainJournal(input); err == nil {
		return source, nil
	}

	recordings := newRecordingFiles()
	if err := userfile.Walk(input, recordings.add); err != nil {
		return nil, fmt.Errorf("%s: %w", input.Name, err)
	}
	return recordings.open(input)
}

// openAny opens the given files as a journal, a bundle or a set of Kafka logs, depending on their
// contents. It passes notes about minor problems in the logs to warn.
func openAny(ctx context.Context, files []userfile.Source, opt kafkalog.Options, warn func(string)) (*Source, error) {
	if source, err := openPlainJournal(files[0]); err == nil && len(files) == 1 {
		return source, nil
	}

	// A pipe can't be reread, so one pass both parses the logs and sets aside the files of any
	// recording. Once a recording has turned up, the remaining files don't need to be parsed.
	recordings := newRecordingFiles()
	opt.Divert = func(f *userfile.File) (skipParsing bool, err error) {
		skipParsing = isRecordingFile(f) || len(recordings.names()) > 0
		return skipParsing, recordings.add(f)
	}
	logs, err := readLogs(ctx, files, opt)
	if err != nil {
		return nil, err
	}

	if names := recordings.names(); len(names) > 0 {
		logs.Close()
		if len(files) > 1 {
			return nil, fmt.Errorf("%s: %w", names[0], ErrNotAlone)
		}
		return recordings.open(files[0])
	}

	// Several files can only be meant as logs, even if none has a line with a timestamp.
	firstLineAt, _ := logs.Extent()
	if firstLineAt != 0 || len(files) > 1 {
		return logs.source(ctx, warn), nil
	}

	// The one file is neither a recording nor a log. Return the most specific error.
	defer logs.Close()
	if recordings.readErr == nil {
		if err := whyNoLines(logs); err != nil {
			return nil, err
		}
	}
	return recordings.open(files[0]) // fails with the read error, or else with a general one
}

// openPlainJournal opens input as a journal file, without looking for one inside an archive or a
// directory. The journal's rotated files are looked up beside it.
func openPlainJournal(input userfile.Source) (*Source, error) {
	return newJournalSource(input.Name, func() (*journal.Reader, error) {
		return journal.OpenFiles(resolveLink(input.Name), input.Beside)
	})
}

// resolveLink returns the target of path if it is a symbolic link, and path itself otherwise. A
// journal's rotated files are stored next to the target.
func resolveLink(path string) string {
	if _, err := os.Readlink(path); err != nil {
		return path
	}

	target, err := userfile.Target(path)
	if err != nil {
		return path
	}
	return target
}

// whyNoLines returns an error explaining why the logs contain no replayable lines, or nil if there
// is no specific reason.
func whyNoLines(logs *parsedLogs) error {
	if reason := logs.Unread(); reason != "" {
		return errors.New(reason)
	}

	// The user may have pasted a known Kafka error message without its timestamp.
	if explanation := triage.Explain(logs.Untimed); explanation != "" {
		message := fmt.Sprintf("%s has no line with a time, so it can't be replayed. %s", logs.name, explanation)
		return errors.New(text.Printable(message))
	}
	if logs.UntimedWarning {
		return fmt.Errorf("%s has no line with a time: give the log itself", logs.name)
	}
	return nil
}
