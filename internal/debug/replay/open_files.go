package replay

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"kstate/internal/debug/journal"
	"kstate/internal/util/limit"
	"kstate/internal/util/shell"
	"kstate/internal/util/userfile"
)

// recordingFiles collects the journal and bundle files found in a directory or archive. A recording
// may consist of several files: a bundle's files share a directory, and a journal named "j" may
// have older, rotated files named "j.1", "j.2" and so on.
type recordingFiles struct {
	bundles  map[string]bundleFiles // by directory
	journals map[string]keptFile    // by file name
	readErr  error                  // about the first file that couldn't be read
}

// A keptFile holds the readable part of a file and the error, if any, that cut the read short.
type keptFile struct {
	userfile.Source
	damage error
}

func newRecordingFiles() *recordingFiles {
	return &recordingFiles{bundles: map[string]bundleFiles{}, journals: map[string]keptFile{}}
}

// isBundleFileName reports whether name is one of the files that are needed to play a bundle.
func isBundleFileName(name string) bool {
	return name == versionsFile || name == treeFile || name == pastFile
}

// isRecordingFile reports whether f looks like part of a journal or a bundle.
func isRecordingFile(f *userfile.File) bool {
	if f.Begins(journal.HeaderPrefix) {
		return true
	}
	return f.Err == nil && isBundleFileName(filepath.Base(f.Name))
}

// add keeps f if it is part of a journal or a bundle. It fails only if f exceeds a size limit.
// Other damage is reported later, when the recording is opened or played.
func (r *recordingFiles) add(f *userfile.File) error {
	dir, name := filepath.Split(f.Name)

	var kept keptFile
	switch {
	case f.Err != nil:
		r.readErr = cmp.Or(r.readErr, fmt.Errorf("%s: %w", f.Name, f.Err))
	case f.Begins(journal.HeaderPrefix):
		kept.Source, kept.damage = f.AsUTF8().Copy()
		r.journals[f.Name] = kept
	case isBundleFileName(name):
		kept.Source, kept.damage = f.Keep()
		if r.bundles[dir] == nil {
			r.bundles[dir] = bundleFiles{}
		}
		r.bundles[dir][name] = kept
	}

	if limit.Exceeded(kept.damage) {
		return kept.damage
	}
	return nil
}

// names returns the sorted names of the recordings in r. A bundle is named after its directory, and
// a journal after its newest file.
func (r *recordingFiles) names() []string {
	var names []string
	for dir, files := range r.bundles {
		if _, ok := files[versionsFile]; ok {
			names = append(names, dir)
		}
	}

	for name := range r.journals {
		newest := strings.TrimSuffix(strings.TrimRight(name, "0123456789"), ".")
		_, hasNewest := r.journals[newest]
		isRotated := hasNewest && newest != name
		if !isRotated {
			names = append(names, name)
		}
	}

	slices.Sort(names)
	return names
}

// open opens the one recording that was found in from. It fails if there are several or none.
func (r *recordingFiles) open(from userfile.Source) (*Source, error) {
	names := r.names()
	if len(names) == 0 {
		return nil, r.whyNoRecording(from.Name)
	}
	if len(names) > 1 {
		return nil, fmt.Errorf("%s has several journals or bundles, such as %s and %s: give one of them",
			from.Name, names[0], names[1])
	}

	if files := r.bundles[names[0]]; files != nil {
		return newBundleSource(from.Name, files), nil
	}
	return r.openJournal(names[0])
}

// whyNoRecording returns the most helpful error for a path in which no recording was found.
func (r *recordingFiles) whyNoRecording(path string) error {
	if r.readErr != nil {
		return r.readErr
	}
	if HoldsTree(path) {
		return fmt.Errorf("%s shows a cluster at one moment and has no history. To examine that cluster, run:\n"+
			"  kstate audit --tree %s", path, shell.Word(path))
	}
	return fmt.Errorf("%s is not a kstate journal or bundle, or its beginning is lost; "+
		"nor has it a line of Kafka's logs, with a time and a level. "+
		"For ZooKeeper's files pass --zookeeper-data", path)
}

// openJournal opens the journal whose newest file has the given name.
func (r *recordingFiles) openJournal(newest string) (*Source, error) {
	findFile := func(name string) (userfile.Source, bool) {
		f, ok := r.journals[name]
		return f.Source, ok
	}
	s, err := newJournalSource(newest, func() (*journal.Reader, error) {
		return journal.OpenFiles(newest, findFile)
	})
	if err != nil {
		return nil, err
	}

	// The journal's reader sees only the readable part of each file, so add warnings about the rest.
	playRecords := s.Play
	s.Play = func(p *Player) error {
		err := playRecords(p)
		r.warnOfDamagedJournals(p)
		return err
	}
	return s, nil
}

func (r *recordingFiles) warnOfDamagedJournals(p *Player) {
	for _, name := range slices.Sorted(maps.Keys(r.journals)) {
		if damage := r.journals[name].damage; damage != nil {
			p.Doubt("damaged", fmt.Sprintf("%s: %v", name, damage))
		}
	}
}
