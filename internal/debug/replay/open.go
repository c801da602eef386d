package replay

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"kstate/internal/cluster/paste"
	"kstate/internal/debug/journal"
	"kstate/internal/logs/kafkalog"
	"kstate/internal/logs/triage"
	"kstate/internal/util/limit"
	"kstate/internal/util/shell"
	"kstate/internal/util/userfile"
	"kstate/model"
)

// Open opens the bundle or journal at path.
func Open(path string) (*Source, error) { return OpenSource(userfile.Path(path)) }

// A keptFile holds the readable part of a file and the error, if any, that cut the read short.
type keptFile struct {
	userfile.Source
	damage error
}

// OpenSource is like Open, but takes a userfile.Source. The journal or bundle may have been put in
// another archive, extracted, or supplied through a pipe.
func OpenSource(from userfile.Source) (*Source, error) {
	if s, err := plainJournal(from); err == nil {
		return s, nil
	}
	c := newContents()
	if err := userfile.Walk(from, c.take); err != nil {
		return nil, fmt.Errorf("%s: %w", from.Name, err)
	}
	return c.source(from)
}

func plainJournal(from userfile.Source) (*Source, error) {
	return newJournalSource(from.Name, func() (*journal.Reader, error) { return journal.OpenFiles(behindLink(from.Name), from.Beside) })
}

// openAny opens the given files as a journal, a bundle or a set of Kafka logs, depending on their
// contents. It reads each file only once, because a pipe can't be reread.
func openAny(ctx context.Context, files []userfile.Source, opt kafkalog.Options, say func(string)) (*Source, error) {
	if s, err := plainJournal(files[0]); err == nil && len(files) == 1 {
		return s, nil
	}
	c := newContents()
	opt.Divert = func(f *userfile.File) (taken bool, err error) {
		taken = isOwnFile(f) || len(c.pasts()) > 0
		return taken, c.take(f)
	}
	logs, err := readLogs(ctx, files, opt)
	if err != nil {
		return nil, err
	}
	pasts := c.pasts()
	if first, _ := logs.Extent(); len(pasts) == 0 && (first != 0 || len(files) > 1) {
		return logs.source(ctx, say), nil
	}
	logs.Close()
	if len(files) > 1 {
		return nil, fmt.Errorf("%s: %w", pasts[0], ErrNotAlone)
	}
	if len(pasts) == 0 && c.unread == nil {
		c.unread = whyNoLines(logs)
	}
	return c.source(files[0])
}

// whyNoLines returns an error explaining why the logs contain no replayable lines, or nil if there
// is no specific reason. If they contain a known Kafka error message without a timestamp, the
// result also explains that message.
func whyNoLines(logs *parsedLogs) error {
	switch explanation := triage.Explain(logs.Untimed); {
	case logs.Unread() != "":
		return errors.New(logs.Unread())
	case explanation != "":
		return errors.New(model.Printable(logs.name + " has no line with a time, so it can't be replayed. " + explanation))
	case logs.UntimedWarning:
		return fmt.Errorf("%s has no line with a time: give the log itself", logs.name)
	}
	return nil
}

// ErrNotAlone refuses a journal or a bundle among other files.
var ErrNotAlone = errors.New("a journal or a bundle is replayed by itself: give no other file")

func (c *contents) source(from userfile.Source) (*Source, error) {
	switch pasts := c.pasts(); {
	case len(pasts) > 1:
		return nil, fmt.Errorf("%s has several journals or bundles, such as %s and %s: give one of them", from.Name, pasts[0], pasts[1])
	case len(pasts) == 0 && c.unread != nil:
		return nil, c.unread
	case len(pasts) == 0 && HoldsTree(from.Name):
		return nil, fmt.Errorf("%s shows a cluster at one moment and has no history. To examine that cluster, run:\n  kstate audit --tree %s",
			from.Name, shell.Word(from.Name))
	case len(pasts) == 0:
		return nil, fmt.Errorf("%s is not a kstate journal or bundle, or its beginning is lost; nor has it a line of Kafka's logs, with "+
			"a time and a level. For ZooKeeper's files pass --zookeeper-data", from.Name)
	case c.bundles[pasts[0]] != nil:
		return newBundleSource(from.Name, c.bundles[pasts[0]]), nil
	default:
		return c.journal(pasts[0])
	}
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

// behindLink returns the target of path if it is a symbolic link, and path itself otherwise. A
// journal's rotated files are stored next to the target.
func behindLink(path string) string {
	if _, err := os.Readlink(path); err == nil {
		if target, err := userfile.Target(path); err == nil {
			return target
		}
	}
	return path
}

// contents holds the journal and bundle files found in a directory or archive.
type contents struct {
	bundles  map[string]bundleFiles // by folder
	journals map[string]keptFile    // by name
	unread   error                  // about the first file that can't be read
}

func newContents() *contents {
	return &contents{bundles: map[string]bundleFiles{}, journals: map[string]keptFile{}}
}

func isInBundle(name string) bool {
	return name == versionsFile || name == treeFile || name == pastFile
}

func isOwnFile(f *userfile.File) bool {
	return f.Begins(journal.Beginning) || f.Err == nil && isInBundle(filepath.Base(f.Name))
}

func (c *contents) take(f *userfile.File) (err error) {
	var kept keptFile
	switch dir, name := filepath.Split(f.Name); {
	case f.Err != nil:
		c.unread = cmp.Or(c.unread, fmt.Errorf("%s: %w", f.Name, f.Err))
	case f.Begins(journal.Beginning):
		kept.Source, kept.damage = f.Copy()
		c.journals[f.Name] = kept
	case isInBundle(name):
		if kept.Source, kept.damage = f.Keep(); c.bundles[dir] == nil {
			c.bundles[dir] = bundleFiles{}
		}
		c.bundles[dir][name] = kept
	}
	if limit.Passed(kept.damage) {
		return kept.damage
	}
	return nil
}

// pasts returns the sorted names of the recordings in c. A bundle is named after its directory, and
// a journal after its newest file.
func (c *contents) pasts() (names []string) {
	for dir, files := range c.bundles {
		if _, ok := files[versionsFile]; ok {
			names = append(names, dir)
		}
	}
	for name := range c.journals {
		newest := strings.TrimSuffix(strings.TrimRight(name, "0123456789"), ".")
		if _, rotated := c.journals[newest]; !rotated || newest == name {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

func (c *contents) journal(newest string) (*Source, error) {
	s, err := newJournalSource(newest, func() (*journal.Reader, error) {
		return journal.OpenFiles(newest, func(name string) (userfile.Source, bool) {
			f, ok := c.journals[name]
			return f.Source, ok
		})
	})
	if err != nil {
		return nil, err
	}
	play := s.Play
	s.Play = func(p *Player) error {
		err := play(p)
		for _, name := range slices.Sorted(maps.Keys(c.journals)) {
			if damage := c.journals[name].damage; damage != nil {
				p.Doubt("damaged", fmt.Sprintf("%s: %v", name, damage))
			}
		}
		return err
	}
	return s, nil
}
