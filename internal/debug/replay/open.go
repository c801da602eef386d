package replay

import (
	"context"
	"errors"
	"fmt"
	"os"

	"kstate/internal/cluster/paste"
	"kstate/internal/debug/journal"
	"kstate/internal/logs/kafkalog"
	"kstate/internal/logs/triage"
	"kstate/internal/util/limit"
	"kstate/internal/util/text"
	"kstate/internal/util/userfile"
)

// ErrNotAlone reports that a journal or a bundle was given together with other files.
var ErrNotAlone = errors.New("a journal or a bundle is replayed by itself: give no other file")

// Open opens a journal or a bundle. It may have been put in another archive, extracted, or supplied
// through a pipe.
func Open(from userfile.Source) (*Source, error) {
	if s, err := openPlainJournal(from); err == nil {
		return s, nil
	}

	found := newRecordingFiles()
	if err := userfile.Walk(from, found.add); err != nil {
		return nil, fmt.Errorf("%s: %w", from.Name, err)
	}
	return found.open(from)
}

// openPlainJournal opens from itself as a journal, without searching it for one.
func openPlainJournal(from userfile.Source) (*Source, error) {
	return newJournalSource(from.Name, func() (*journal.Reader, error) {
		return journal.OpenFiles(resolveLink(from.Name), from.Beside)
	})
}

// openAny opens the given files as a journal, a bundle or a set of Kafka logs, depending on their
// contents. It reads each file only once, because a pipe can't be reread.
func openAny(ctx context.Context, files []userfile.Source, opt kafkalog.Options, say func(string)) (*Source, error) {
	if s, err := openPlainJournal(files[0]); err == nil && len(files) == 1 {
		return s, nil
	}

	// Parse the files as logs, but set aside those of a journal or bundle. Once such a recording
	// has turned up, the remaining files don't need to be parsed.
	found := newRecordingFiles()
	opt.Divert = func(f *userfile.File) (bool, error) {
		skip := isRecordingFile(f) || len(found.names()) > 0
		return skip, found.add(f)
	}
	logs, err := readLogs(ctx, files, opt)
	if err != nil {
		return nil, err
	}

	recordings := found.names()
	firstLineAt, _ := logs.Extent()
	looksLikeLogs := firstLineAt != 0 || len(files) > 1
	if len(recordings) == 0 && looksLikeLogs {
		return logs.source(ctx, say), nil
	}
	logs.Close()

	if len(files) > 1 {
		return nil, fmt.Errorf("%s: %w", recordings[0], ErrNotAlone)
	}
	if len(recordings) == 0 && found.readErr == nil {
		found.readErr = whyNoLines(logs)
	}
	return found.open(files[0])
}

// whyNoLines returns an error explaining why the logs contain no replayable lines, or nil if there
// is no specific reason. If they contain a known Kafka error message without a timestamp, the
// result also explains that message.
func whyNoLines(logs *parsedLogs) error {
	explanation := triage.Explain(logs.Untimed)
	switch {
	case logs.Unread() != "":
		return errors.New(logs.Unread())
	case explanation != "":
		message := logs.name + " has no line with a time, so it can't be replayed. " + explanation
		return errors.New(text.Printable(message))
	case logs.UntimedWarning:
		return fmt.Errorf("%s has no line with a time: give the log itself", logs.name)
	}
	return nil
}

// HoldsTree reports whether path looks like input for --tree: a tree file, a bundle or pasted tool
// output. It doesn't open a pipe, because that could block.
func HoldsTree(path string) bool {
	from := userfile.Path(path)
	if !isRegularFile(path) && !from.IsDir() {
		return false
	}

	recognized, err := userfile.Parse(TreeOf(from), limit.Tree, paste.Recognizes)
	return err == nil && recognized
}

func isRegularFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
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
