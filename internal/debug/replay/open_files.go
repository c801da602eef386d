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

// recordingFiles finds the journal or bundle among the files of a directory or archive. Pass each
// file to add, and then call open.
//
// Either kind of recording may consist of several files. A bundle's files have fixed names and share
// a directory. A journal named "j" may have older, rotated files named "j.1", "j.2" and so on.
type recordingFiles struct {
	bundles  map[string]bundleFiles    // by directory
	journals map[string]rereadableFile // by file name
	readErr  error                     // about the first file that couldn't be read
}

// A rereadableFile is a file that can be read again, even if it came from a pipe or an archive.
type rereadableFile struct {
	userfile.Source       // the readable part of the file
	damage          error // what cut the read short, if anything
}

func newRecordingFiles() *recordingFiles {
	return &recordingFiles{bundles: map[string]bundleFiles{}, journals: map[string]rereadableFile{}}
}

// isBundleFileName reports whether name is one of the files that are needed to play a bundle.
func isBundleFileName(name string) bool {
	return name == versionsFile || name == treeFile || name == historyFile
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
	if f.Err != nil {
		r.readErr = cmp.Or(r.readErr, fmt.Errorf("%s: %w", f.Name, f.Err))
		return nil
	}

	_, name := filepath.Split(f.Name)
	var damage error
	switch {
	case f.Begins(journal.HeaderPrefix):
		damage = r.addJournalFile(f)
	case isBundleFileName(name):
		damage = r.addBundleFile(f)
	}
	if limit.Exceeded(damage) {
		return damage
	}
	return nil
}

// divert is add for use as kafkalog.Options.Divert. Once a recording has turned up, the remaining
// files don't need to be parsed as logs.
func (r *recordingFiles) divert(f *userfile.File) (skipParsing bool, err error) {
	skipParsing = isRecordingFile(f) || len(r.names()) > 0
	return skipParsing, r.add(f)
}

// addJournalFile keeps an unpacked UTF-8 copy of as much of f as can be read.
func (r *recordingFiles) addJournalFile(f *userfile.File) error {
	readable, damage := f.AsUTF8().Copy()
	r.journals[f.Name] = rereadableFile{Source: readable, damage: damage}
	return damage
}

// addBundleFile keeps as much of f as can be read.
func (r *recordingFiles) addBundleFile(f *userfile.File) error {
	dir, name := filepath.Split(f.Name)
	if r.bundles[dir] == nil {
		r.bundles[dir] = bundleFiles{}
	}

	readable, damage := f.Keep()
	r.bundles[dir][name] = rereadableFile{Source: readable, damage: damage}
	return damage
}

// names returns the sorted names of the recordings in r. A bundle is named after its directory, and
// a journal after its newest file.
func (r *recordingFiles) names() []string {
	var names []string
	for dir, files := range r.bundles {
		// Only versionsFile shows that a directory is a bundle.
		if _, isBundle := files[versionsFile]; isBundle {
			names = append(names, dir)
		}
	}
	for name := range r.journals {
		if !r.isRotatedJournal(name) {
			names = append(names, name)
		}
	}

	slices.Sort(names)
	return names
}

// isRotatedJournal reports whether the named file is an older part of another journal in r, as
// "j.2" is of "j".
func (r *recordingFiles) isRotatedJournal(name string) bool {
	withoutNumber := strings.TrimRight(name, "0123456789")
	newest := strings.TrimSuffix(withoutNumber, ".")
	_, found := r.journals[newest]
	return found && newest != name
}

// open opens the one recording in r. It fails if there are several or none. The input is the
// directory or archive that was searched.
func (r *recordingFiles) open(input userfile.Source) (*Source, error) {
	names := r.names()
	if len(names) == 0 {
		return nil, r.whyNoRecording(input.Name)
	}
	if len(names) > 1 {
		return nil, fmt.Errorf("%s has several journals or bundles, such as %s and %s: give one of them",
			input.Name, names[0], names[1])
	}

	name := names[0]
	if files, isBundle := r.bundles[name]; isBundle {
		return newBundleSource(input.Name, files), nil
	}
	return r.openJournal(name)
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
			p.Warn("damaged", fmt.Sprintf("%s: %v", name, damage))
		}
	}
}
