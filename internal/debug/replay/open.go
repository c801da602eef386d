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

// OpenJournalOrBundle opens a journal or a bundle. It may have been put in another archive, extracted, or supplied
// through a pipe.
func OpenJournalOrBundle(input userfile.Source) (*Source, error) {
	if source, err := openPlainJournal(input); err == nil {
		return source, nil
	}

	recordings := newRecordingFiles()
	if err := userfile.Walk(input, recordings.add); err != nil {
		return nil, fmt.Errorf("%s: %w", input.Name, err)
	}
	return recordings.open(input)
}

// openAnyFiles opens the given files as a journal, a bundle or a set of Kafka logs, depending on their
// contents. It passes notes about minor problems in the logs to notify.
func openAnyFiles(
	ctx context.Context, files []userfile.Source, opt kafkalog.Options, notify func(string),
) (*Source, error) {
	isOneFile := len(files) == 1
	if isOneFile {
		if source, err := openPlainJournal(files[0]); err == nil {
			return source, nil
		}
	}

	// A pipe can't be reread, so one pass both parses the logs and sets aside the files of any recording.
	recordings := newRecordingFiles()
	opt.Divert = recordings.divert
	logs, err := readLogs(ctx, files, opt)
	if err != nil {
		return nil, err
	}

	// Without a recording, several files can only be meant as logs, even if none has a timestamp.
	names := recordings.names()
	hasRecording := len(names) > 0
	if !hasRecording && (!isOneFile || logs.hasTimedLine()) {
		return logs.source(ctx, notify), nil
	}

	defer logs.Close()
	switch {
	case !hasRecording:
		return nil, whyNothingToReplay(files[0].Name, logs, recordings)
	case !isOneFile:
		return nil, fmt.Errorf("%s: %w", names[0], ErrNotAlone)
	}
	return recordings.open(files[0])
}

// hasTimedLine reports whether any line of the logs has a timestamp.
func (logs *parsedLogs) hasTimedLine() bool {
	firstLineAt, _ := logs.Extent()
	return firstLineAt != 0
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
	if !isSymlink(path) {
		return path
	}

	target, err := userfile.Target(path)
	if err != nil {
		return path
	}
	return target
}

func isSymlink(path string) bool {
	_, err := os.Readlink(path)
	return err == nil
}

// whyNothingToReplay returns the most specific error for a path that holds neither a recording nor a log.
func whyNothingToReplay(path string, logs *parsedLogs, recordings *recordingFiles) error {
	if recordings.readErr != nil {
		return recordings.readErr
	}
	if whyUnread := logs.Unread(); whyUnread != "" {
		return errors.New(whyUnread)
	}

	// The user may have pasted Kafka's warnings or errors without their timestamps.
	if explanation := triage.Explain(logs.Untimed); explanation != "" {
		message := fmt.Sprintf("%s has no line with a time, so it can't be replayed. %s", logs.name, explanation)
		return errors.New(text.Printable(message))
	}
	if logs.UntimedWarning {
		return fmt.Errorf("%s has no line with a time: give the log itself", logs.name)
	}
	return recordings.whyNoRecording(path)
}
