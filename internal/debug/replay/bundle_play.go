package replay

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/debug/journal"
	"kstate/internal/util/limit"
	"kstate/internal/util/progress"
	"kstate/internal/util/text"
	"kstate/internal/util/userfile"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
)

// bundleFiles holds a bundle's files, keyed by their names within the bundle.
type bundleFiles map[string]keptFile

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

// newBundleSource returns a Source that plays the bundle at path, whose files have been extracted.
func newBundleSource(path string, files bundleFiles) *Source {
	play := func(p *Player) error {
		err := playBundle(p, path, files)
		switch {
		case limit.Exceeded(err):
			return fmt.Errorf("%s: %w", path, err)
		case err != nil:
			return fmt.Errorf("%s is damaged, or is not a kstate bundle: %w", path, err)
		}
		return nil
	}
	return &Source{Name: path, Mode: frame.TraceMode, Play: play}
}

func playBundle(p *Player, path string, files bundleFiles) error {
	versions, err := readVersions(files)
	if err != nil {
		return err
	}

	p.settings = versions.Settings
	p.bundleSettings, err = versions.Given.Broker(bundleOrigin)
	if err != nil {
		return err
	}
	if versions.Format >= answersBundleFormat {
		p.bundleAnswers, err = readAnswers(files)
		if err != nil {
			p.Doubt("damaged", fmt.Sprintf("%s: the brokers' answers in %s can't be read: %v", path, treeFile, err))
		}
	}

	// Count progress in bytes rather than records, because a single record holds the whole tree.
	reading := progress.Begin(p.ctx, "reading the bundle", progress.Bytes)
	defer reading.End()
	err = files.read(pastFile, func(r io.Reader) error {
		return playPast(p, io.TeeReader(r, reading.Writer(p.ctx, io.Discard)))
	})
	if err == nil {
		return nil
	}
	if _, found := files[pastFile]; !found || limit.Exceeded(err) || p.ctx.Err() != nil {
		return err
	}

	// Damage in the history is only a warning, because the part before it has been played.
	p.Doubt("damaged", fmt.Sprintf("%s: the rest of %s can't be read: %v", path, pastFile, err))
	return nil
}

// readVersions returns a bundle's metadata. It fails if this release doesn't know the format.
func readVersions(files bundleFiles) (*Versions, error) {
	var v Versions
	err := files.read(versionsFile, func(r io.Reader) error { return userfile.NewJSONDecoder(r).Decode(&v) })
	if err != nil {
		return nil, err
	}

	if v.Format < firstBundleFormat || v.Format > answersBundleFormat {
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

// playPast plays a bundle's history file. Until the first line with znodes, the cluster is built up
// from the recorded transitions. From then on, it follows the znodes.
func playPast(p *Player, in io.Reader) error {
	partial := newPartialCluster()
	p.cluster = partial
	var tree *Znodes // nil until the first line with znodes

	decoder := userfile.NewJSONDecoder(in)
	for p.err == nil {
		var line bundleLine
		err := decoder.Decode(&line)
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}

		if tree == nil && line.Znodes != nil {
			tree = p.Begin(znodes.New(), line.At, false)
		}
		if err := applyBundleZnodes(tree, line.Znodes); err != nil {
			return err
		}

		if !line.hasRecord() {
			continue
		}
		if tree == nil {
			partial.playAndTrackDeletions(p, line.entry())
		} else {
			p.emit(line.entry())
		}
	}
	return nil
}

// applyBundleZnodes stores the changed znodes in tree. It skips a znode whose path is invalid, and
// fails at one that exceeds a size limit.
func applyBundleZnodes(tree *Znodes, changed []bundleZnode) error {
	for _, z := range changed {
		if err := state.CheckLimits(z.Path, []byte(z.Data)); err != nil {
			return err
		}
		if model.CheckPath(z.Path) == nil {
			tree.apply([]model.Znode{z.toModel()})
		}
	}
	return nil
}

// entry converts l back to an entry. A record that can't be restored becomes a log line.
func (l *bundleLine) entry() Entry {
	e := Entry{Record: history.Record{At: l.At, EventSeq: l.Event, Inferred: l.Inferred}}
	switch l.Type {
	case "write":
		e.Input = &history.Written{Who: l.Who, What: l.What, Zxid: l.Zxid, Session: l.Session, Paths: l.Paths}
	case "remark":
		e.Input = &model.Remarked{Text: l.What}
	case "event":
		e.Step = &model.Begin{Event: parseEventLine(l.What)}
	case "end":
		e.Step = &model.End{Event: parseEventLine(l.What)}
	case "doubt":
		e.Step = &model.Log{Logger: "kstate", Level: model.Warn, Text: l.What}
		e.Doubt = l.Doubt
	default:
		e.Step = journal.Transition(l.Subject, l.From, l.To, l.Reason)
		if e.Step == nil {
			e.Step = &model.Log{Logger: "bundle", Level: model.Info, Text: l.What}
		}
	}
	return e
}

// parseEventLine parses the event from the text of a "begin" or "end" line.
func parseEventLine(line string) model.QueuedEvent {
	_, message, _ := strings.Cut(line, " ")
	return model.QueuedEvent{Event: journal.ParseEvent(message)}
}
