package replay

import (
	"archive/zip"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/debug/journal"
	"kstate/internal/util/limit"
	"kstate/internal/util/progress"
	"kstate/internal/util/userfile"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// A bundle is a zip file with these files. It does not have the journal itself: the end of one can't be
// played without its beginning, and nobody could be sure to find all names in it.
const (
	versionsFile = "versions.json"
	treeFile     = "tree.json"     // a tree file of the end
	findingsFile = "findings.json" // as kstate audit --json
	pastFile     = "past.jsonl"
)

// TreeOf returns a source that reads only the znode tree file from the bundle s, which may have
// been extracted into a directory. If s is not a bundle, the result behaves like s.
func TreeOf(s userfile.Source) userfile.Source {
	if s.IsDir() && isRegularFile(filepath.Join(s.Name, versionsFile)) {
		tree, _ := s.Beside(filepath.Join(s.Name, treeFile)) // A directory is always on disk.
		return tree
	}
	return s.Ignoring(versionsFile, findingsFile, pastFile)
}

// The versions of the format of bundles. A bundle has the lowest one that can hold it.
const (
	firstBundleFormat    = 1
	settingsBundleFormat = 2 // has broker_settings, and a tree file of format 2
	answersBundleFormat  = 3 // has a tree file of format 3
)

// Versions holds a bundle's metadata, including its format, the kstate version that created it, and
// the cluster's protocol and settings.
type Versions struct {
	Format   int                  `json:"kstate_bundle"`
	Kstate   string               `json:"kstate"`
	Made     int64                `json:"made"`                  // ms since 1970
	Protocol string               `json:"inter_broker_protocol"` // as far as the znodes show it
	Settings []model.SettingValue `json:"settings"`              // that the znodes don't show
	Masked   []string             `json:"masked"`
	Given    *config.Saved        `json:"broker_settings,omitempty"` // by the operator
}

// describe sets the format, protocol and settings in v from snap.
func (v *Versions) describe(snap *state.Snapshot) {
	c := snap.Config
	v.Format, v.Protocol, v.Given = firstBundleFormat, c.ProtocolName(), c.Settings.Saved()
	if v.Given != nil {
		v.Format = settingsBundleFormat
	}
	if snap.Brokers.Asked() {
		v.Format = answersBundleFormat
	}
	v.Settings = []model.SettingValue{
		{Name: config.DeleteTopicEnable, Value: strconv.FormatBool(c.DeleteTopicEnable())},
		{Name: model.UncleanSetting, Value: strconv.FormatBool(c.UncleanElection())},
	}
}

// A bundleLine is one line of a bundle's history file. It holds a record and the znodes that have
// changed since the previous line. The first line with znodes holds all of them.
type bundleLine struct {
	Line
	Paths  []string      `json:"paths,omitempty"` // of a write
	Znodes []bundleZnode `json:"znodes,omitempty"`
}

type bundleZnode struct {
	Path    string     `json:"path"`
	Data    string     `json:"data,omitempty"` // as text, so that one can read what one gives away
	Stat    model.Stat `json:"stat,omitzero"`
	Missing bool       `json:"missing,omitempty"`
	Err     string     `json:"error,omitempty"`
}

// A Bundle holds a cluster snapshot and, optionally, its recent history, ready to be written as a
// zip file for sharing.
type Bundle struct {
	Versions Versions        // Masked may have "hosts" and "topics"
	Past     *Loaded         // may be nil
	Snapshot *state.Snapshot // at the end
	At       int64           // the time of the Snapshot, in ms since 1970
	// Audit writes the findings of the tree, after that was masked.
	Audit func(io.Writer, *state.Snapshot) error
}

// Write writes the bundle to w as a zip file, leaving out secrets.
func (b *Bundle) Write(ctx context.Context, w io.Writer) error {
	m, shown := newMask(b.Versions.Masked), state.NewSnapshot("")
	copying := progress.Begin(ctx, "choosing what goes into the bundle", progress.Znodes)
	copying.Set(0, b.Snapshot.Znodes.Len())
	znodes.Diff(new(znodes.New()), &b.Snapshot.Znodes, func(z model.Znode) {
		if masked, ok := m.znode(z); ok {
			shown.Apply(masked.znode())
		}
		copying.Add(1)
	})
	copying.End()
	writing := progress.Begin(ctx, "writing the bundle", progress.Bytes)
	defer writing.End()
	var err error
	if shown.Config, err = m.config(b.Snapshot.Config); err != nil {
		return err
	}
	shown.Brokers = m.answers(b.Snapshot.Brokers)
	for _, path := range b.Snapshot.UnstablePaths {
		if masked, ok := m.znode(model.Znode{Path: path, Missing: true}); ok {
			shown.UnstablePaths = append(shown.UnstablePaths, masked.znode().Path)
		}
	}
	slices.Sort(shown.UnstablePaths)
	b.Versions.describe(shown)
	out := zip.NewWriter(w)
	add := func(name string, write func(io.Writer) error) error {
		w, err := out.CreateHeader(&zip.FileHeader{Name: name, Method: zip.Deflate, Modified: time.UnixMilli(b.Versions.Made)})
		if err != nil {
			return err
		}
		return write(writing.Writer(ctx, w))
	}
	return cmp.Or(
		add(versionsFile, func(w io.Writer) error { return json.NewEncoder(w).Encode(b.Versions) }),
		add(treeFile, func(w io.Writer) error { return state.Write(w, shown.File()) }),
		add(findingsFile, func(w io.Writer) error { return b.Audit(w, shown) }),
		add(pastFile, func(w io.Writer) error { return b.writePast(json.NewEncoder(w), m) }),
		out.Close())
}

func (b *Bundle) writePast(out *json.Encoder, m *mask) (err error) {
	out.SetEscapeHTML(false)
	last := znodes.New()
	put := func(l bundleLine, t *znodes.Tree) {
		if t != nil {
			l.Znodes, last = m.changes(&last, t), *t
		}
		if l.What != "" || l.Znodes != nil {
			err = cmp.Or(err, out.Encode(l))
		}
	}
	if b.Past != nil {
		h := b.Past.Frame.History
		for _, n := range b.Past.Frame.Notices {
			put(m.line(&Entry{Record: model.Record{At: h.At(0).At, Step: &model.Log{Text: n.Text}}, Doubt: cmp.Or(b.Past.doubtKinds[n.Text], "missing")}), nil)
		}
		for n := h.First; n < b.Past.Last; n++ {
			t, _ := cmp.Or(h.Record(n).Before, &model.Moment{}).Znodes.(*znodes.Tree)
			put(m.line(&Entry{Record: *h.Record(n)}), t)
		}
	}
	put(bundleLine{Line: Line{At: b.At, Type: "remark", What: "the tree of the bundle was read"}}, &b.Snapshot.Znodes)
	return err
}

func (z *bundleZnode) znode() model.Znode {
	x := model.Znode{Path: z.Path, Stat: z.Stat, Missing: z.Missing, Err: z.Err}
	if z.Data != "" {
		x.Data = []byte(z.Data)
	}
	return x
}

// bundleFiles holds a bundle's files, keyed by their names within the bundle.
type bundleFiles map[string]keptFile

// read calls the given parser on the contents of the named file. If the file was damaged in its
// archive, read returns an error about the damage instead of the parser's error.
func (b bundleFiles) read(name string, parse func(io.Reader) error) error {
	f, ok := b[name]
	if !ok {
		return fmt.Errorf("it has no %s", name)
	}
	_, err := userfile.Parse(f.Source, limit.Tree, func(r io.Reader) (struct{}, error) { return struct{}{}, parse(r) })
	return cmp.Or(f.damage, err)
}

func newBundleSource(path string, files bundleFiles) *Source {
	return &Source{Name: path, Mode: model.TraceMode, Play: func(p *Player) error {
		if err := playBundle(p, path, files); limit.Passed(err) {
			return fmt.Errorf("%s: %w", path, err)
		} else if err != nil {
			return fmt.Errorf("%s is damaged, or is not a kstate bundle: %w", path, err)
		}
		return nil
	}}
}

func playBundle(p *Player, path string, files bundleFiles) error {
	var v Versions
	err := files.read(versionsFile, func(r io.Reader) error { return userfile.NewJSONDecoder(r).Decode(&v) })
	if err != nil || v.Format < firstBundleFormat || v.Format > answersBundleFormat {
		return cmp.Or(err, fmt.Errorf("it has format %d; use kstate %s or newer", v.Format, model.Printable(v.Kstate)))
	}
	if p.bundleSettings, err = v.Given.Broker(bundleOrigin); err != nil {
		return err
	}
	if v.Format >= answersBundleFormat {
		if p.bundleAnswers, err = readAnswers(files); err != nil {
			p.Doubt("damaged", fmt.Sprintf("%s: the brokers' answers in %s can't be read: %v", path, treeFile, err))
		}
	}
	p.settings = v.Settings
	reading := progress.Begin(p.ctx, "reading the bundle", progress.Bytes) // a single record has the whole tree
	defer reading.End()
	err = files.read(pastFile, func(r io.Reader) error { return playPast(p, io.TeeReader(r, reading.Writer(p.ctx, io.Discard))) })
	if _, found := files[pastFile]; !found || limit.Passed(err) || p.ctx.Err() != nil {
		return err
	} else if err != nil {
		p.Doubt("damaged", fmt.Sprintf("%s: the rest of %s can't be read: %v", path, pastFile, err))
	}
	return nil
}

func playPast(p *Player, in io.Reader) error {
	var z *Znodes
	before := newPartialCluster() // until there are znodes
	p.cluster = before
	for lines := userfile.NewJSONDecoder(in); p.err == nil; {
		var l bundleLine
		if err := lines.Decode(&l); err == io.EOF {
			break
		} else if err != nil {
			return err
		}
		if z == nil && l.Znodes != nil {
			z = p.Begin(znodes.New(), l.At, false)
		}
		for _, x := range l.Znodes {
			if err := state.CheckLimits(x.Path, []byte(x.Data)); err != nil {
				return err
			}
			if model.CheckPath(x.Path) == nil {
				z.apply([]model.Znode{x.znode()})
			}
		}
		if l.What != "" && z == nil {
			before.playAndTrackDeletions(p, l.entry())
		} else if l.What != "" {
			p.emit(l.entry())
		}
	}
	return nil
}

func (l *bundleLine) entry() Entry {
	e := Entry{Record: model.Record{At: l.At, EventSeq: l.Event, Inferred: l.Inferred}}
	switch l.Type {
	case "write":
		e.Input = &model.Written{Who: l.Who, What: l.What, Zxid: l.Zxid, Session: l.Session, Paths: l.Paths}
	case "remark":
		e.Input = &model.Remarked{Text: l.What}
	case "event":
		e.Step = &model.Begin{Event: named(l.What)}
	case "end":
		e.Step = &model.End{Event: named(l.What)}
	case "doubt":
		e.Step, e.Doubt = &model.Log{Logger: "kstate", Level: model.Warn, Text: l.What}, l.Doubt
	default:
		e.Step = cmp.Or[model.Step](journal.Transition(l.Subject, l.From, l.To, l.Reason), &model.Log{Logger: "bundle", Level: model.Info, Text: l.What})
	}
	return e
}

// named parses the event from the text of a "begin" or "end" line.
func named(line string) model.QueuedEvent {
	_, text, _ := strings.Cut(line, " ")
	return model.QueuedEvent{Event: journal.ParseEvent(text)}
}
