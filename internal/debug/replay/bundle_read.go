package replay

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"

	"kstate/internal/cluster/state"
	"kstate/internal/util/limit"
	"kstate/internal/util/text"
	"kstate/internal/util/userfile"
)

// bundleFiles holds a bundle's files, keyed by their names within the bundle.
type bundleFiles map[string]rereadableFile

// read calls the given parser on the contents of the named file. If the file was damaged in its
// archive, read returns an error about the damage instead of the parser's error.
func (b bundleFiles) read(name string, parse func(io.Reader) error) error {
	f, ok := b[name]
	if !ok {
		return fmt.Errorf("it has no %s", name)
	}

	_, err := userfile.Parse(f.Source, limit.Tree, func(r io.Reader) (struct{}, error) {
		return struct{}{}, parse(r)
	})
	return cmp.Or(f.damage, err)
}

// readBundleMetadata returns a bundle's metadata. It fails if this release doesn't know the format.
func readBundleMetadata(files bundleFiles) (*Versions, error) {
	var v Versions
	err := files.read(versionsFile, func(r io.Reader) error { return userfile.NewJSONDecoder(r).Decode(&v) })
	if err != nil {
		return nil, err
	}

	if v.Format < firstBundleFormat || v.Format > newestBundleFormat {
		return nil, fmt.Errorf("it has format %d; use kstate %s or newer", v.Format, text.Printable(v.Kstate))
	}
	return &v, nil
}

// readAnswers returns the broker responses stored in a bundle's tree file.
func readAnswers(files bundleFiles) (state.BrokerAnswers, error) {
	var answers state.BrokerAnswers
	err := files.read(treeFile, func(r io.Reader) error {
		snap, err := state.ReadSnapshot(r)
		if err == nil {
			answers = snap.Brokers
		}
		return err
	})
	return answers, err
}

// A bundleLineScanner reads the lines of a bundle's history file, in the manner of bufio.Scanner.
type bundleLineScanner struct {
	decoder *json.Decoder
	current bundleLine
	err     error // why a line couldn't be read; nil at the end of an intact file
}

func newBundleLineScanner(r io.Reader) *bundleLineScanner {
	return &bundleLineScanner{decoder: userfile.NewJSONDecoder(r)}
}

// scan reads the next line into s.current, and reports whether there was one.
func (s *bundleLineScanner) scan() bool {
	s.current = bundleLine{} // Decode would keep the fields that the line omits.
	err := s.decoder.Decode(&s.current)
	if err != io.EOF {
		s.err = err
	}
	return err == nil
}
