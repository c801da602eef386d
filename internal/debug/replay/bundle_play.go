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

// This file plays a bundle, which is a zip file with a cluster's state and recent history. To play it
// is to pass its records to a Player, oldest first, while keeping track of the cluster's state.

// newBundleSource returns a Source that plays the bundle at path, whose files have been extracted.
// Its errors name the bundle, as in "b.zip is damaged, or is not a kstate bundle: it has no past.jsonl".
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

// playBundle gives p the bundle's settings and broker responses, and then plays its history. Damage
// to the responses or the history is only a warning, because the rest is still useful.
func playBundle(p *Player, path string, files bundleFiles) error {
	metadata, err := readBundleMetadata(files)
	if err != nil {
		return err
	}

	p.settings = metadata.Settings
	p.bundleSettings, err = metadata.Given.Broker(bundleOrigin) // those that the operator supplied, if any
	if err != nil {
		return err
	}

	if metadata.Format >= answersBundleFormat {
		p.bundleAnswers, err = readAnswers(files)
		if err != nil {
			p.Warn("damaged", fmt.Sprintf("%s: the brokers' answers in %s can't be read: %v", path, treeFile, err))
		}
	}
	return playBundleHistory(p, path, files)
}

// readBundleMetadata returns a bundle's metadata. It fails if this release doesn't know the format.
func readBundleMetadata(files bundleFiles) (*Versions, error) {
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

// playBundleHistory plays the history file as far as it is intact.
func playBundleHistory(p *Player, path string, files bundleFiles) error {
	// Count progress in bytes rather than records, because a single record holds the whole tree.
	reading := progress.Begin(p.ctx, "reading the bundle", progress.Bytes)
	defer reading.End()

	err := files.read(historyFile, func(r io.Reader) error {
		byteCounter := reading.Writer(p.ctx, io.Discard)
		return playBundleLines(p, io.TeeReader(r, byteCounter))
	})
	if err == nil {
		return nil
	}

	_, fileExists := files[historyFile]
	canceled := p.ctx.Err() != nil
	if !fileExists || canceled || limit.Exceeded(err) {
		return err
	}
	p.Warn("damaged", fmt.Sprintf("%s: the rest of %s can't be read: %v", path, historyFile, err))
	return nil
}

// playBundleLines plays the lines of a history file. Until the first line with znodes, the cluster's
// state is built up from the recorded transitions. From then on, it follows the znodes.
func playBundleLines(p *Player, in io.Reader) error {
	fromTransitions := newPartialCluster()
	var fromZnodes *ZnodePlayer // nil until the first line with znodes
	p.cluster = fromTransitions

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

		if fromZnodes == nil && line.Znodes != nil {
			const inferSteps = false
			fromZnodes = p.BeginZnodes(znodes.New(), line.At, inferSteps) // replaces p.cluster
		}
		if err := applyBundleZnodes(fromZnodes, line.Znodes); err != nil {
			return err
		}

		if !line.hasRecord() {
			continue
		}
		if fromZnodes == nil {
			fromTransitions.playAndTrackDeletions(p, line.entry())
		} else {
			p.emit(line.entry())
		}
	}
	return nil
}

// applyBundleZnodes stores the changed znodes in tree. It skips a znode whose path is invalid, and
// fails at one that exceeds a size limit.
func applyBundleZnodes(tree *ZnodePlayer, changed []bundleZnode) error {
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
	case "doubt": // a warning about the recording itself
		e.Step = &model.Log{Logger: "kstate", Level: model.Warn, Text: l.What}
		e.WarningKind = l.Doubt
	default:
		if transition := journal.Transition(l.Subject, l.From, l.To, l.Reason); transition != nil {
			e.Step = transition
		} else {
			e.Step = &model.Log{Logger: "bundle", Level: model.Info, Text: l.What}
		}
	}
	return e
}

// parseEventLine parses the event from a text such as "begin BrokerChange" or "end BrokerChange".
func parseEventLine(line string) model.QueuedEvent {
	_, message, _ := strings.Cut(line, " ")
	return model.QueuedEvent{Event: journal.ParseEvent(message)}
}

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
