package replay

import (
	"context"
	"fmt"
	"io"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/debug/journal"
	"kstate/internal/util/limit"
	"kstate/internal/util/progress"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
)

// This file plays a bundle, which is a zip file with a cluster's state and recent history. To play it
// is to pass its entries to a Player, oldest first, while keeping track of the cluster's state.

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
	p.bundleSettings, err = metadata.suppliedSettings()
	if err != nil {
		return err
	}

	if metadata.Format >= answersBundleFormat {
		p.bundleAnswers, err = readAnswers(files)
		if err != nil {
			p.Warn(dataDamaged, fmt.Sprintf("%s: the brokers' answers in %s can't be read: %v", path, treeFile, err))
		}
	}

	err = playBundleHistory(p, files)
	if err != nil && isDamagedHistory(p.ctx, files, err) {
		p.Warn(dataDamaged, fmt.Sprintf("%s: the rest of %s can't be read: %v", path, historyFile, err))
		return nil
	}
	return err
}

// isDamagedHistory reports whether err, from playing the history file, is due to damage in that file.
func isDamagedHistory(ctx context.Context, files bundleFiles, err error) bool {
	_, fileExists := files[historyFile]
	return fileExists && ctx.Err() == nil && !limit.Exceeded(err)
}

// playBundleHistory plays the history file until it ends, it can't be read or p stops.
func playBundleHistory(p *Player, files bundleFiles) error {
	// Count progress in bytes rather than records, because a single record holds the whole tree.
	reading := progress.Begin(p.ctx, "reading the bundle", progress.Bytes)
	defer reading.End()

	return files.read(historyFile, func(r io.Reader) error {
		byteCounter := reading.Writer(p.ctx, io.Discard)
		return playBundleLines(p, newBundleLineScanner(io.TeeReader(r, byteCounter)))
	})
}

// playBundleLines plays the lines of a history file. Until the first line with znodes, it builds up
// the cluster's state from the recorded transitions.
func playBundleLines(p *Player, lines *bundleLineScanner) error {
	cluster := newPartialCluster()
	p.cluster = cluster

	for p.Err() == nil && lines.scan() {
		if lines.current.Znodes != nil {
			return playBundleLinesWithZnodes(p, lines)
		}
		if lines.current.hasEntry() {
			cluster.playAndTrackDeletions(p, lines.current.entry())
		}
	}
	return lines.err
}

// playBundleLinesWithZnodes plays the current line and all later ones. It takes the cluster's state
// from their znodes.
func playBundleLinesWithZnodes(p *Player, lines *bundleLineScanner) error {
	cluster := p.BeginZnodes(znodes.New(), lines.current.At, false /* inferSteps */)
	for {
		if err := applyBundleZnodes(cluster, lines.current.Znodes); err != nil {
			return err
		}
		if lines.current.hasEntry() {
			p.emit(lines.current.entry())
		}

		if p.Err() != nil || !lines.scan() {
			return lines.err
		}
	}
}

// applyBundleZnodes stores the changed znodes in cluster. It skips a znode whose path is invalid, and
// fails at one that exceeds a size limit.
func applyBundleZnodes(cluster *ZnodePlayer, changed []bundleZnode) error {
	for _, z := range changed {
		if err := state.CheckLimits(z.Path, []byte(z.Data)); err != nil {
			return err
		}
		if model.CheckPath(z.Path) == nil {
			cluster.apply([]model.Znode{z.toModel()})
		}
	}
	return nil
}

// entry converts l back to an entry. One that can't be restored becomes a log line.
func (l *bundleLine) entry() Entry {
	e := Entry{Record: history.Record{At: l.At, EventSeq: l.Event, Inferred: l.Inferred}}
	switch l.Type {
	case lineTypeWrite:
		e.Input = &history.Written{Who: l.Who, What: l.What, Zxid: l.Zxid, Session: l.Session, Paths: l.Paths}
	case lineTypeRemark:
		e.Input = &model.Remarked{Text: l.What}
	case lineTypeEvent:
		e.Step = &model.Begin{Event: parseEventLine(l.What)}
	case lineTypeEnd:
		e.Step = &model.End{Event: parseEventLine(l.What)}
	case lineTypeWarning:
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
