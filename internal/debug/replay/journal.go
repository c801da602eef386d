package replay

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"kstate/engine"
	"kstate/internal/config"
	"kstate/internal/debug/debugger"
	"kstate/internal/debug/journal"
	"kstate/internal/util/limit"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// Journal opens the kstate journal at path. Playback shows every record in the journal and also
// reruns the recording on this release's controller engine. While the engine's steps match the
// recorded ones, playback can add details that weren't recorded. The controller can also be forked
// at any of those steps.
func Journal(path string) (*Source, error) {
	return newJournalSource(path, func() (*journal.Reader, error) { return journal.Open(path, false) })
}

// A journalOpener returns a new reader, positioned at the start of the journal, each time it is called.
type journalOpener func() (*journal.Reader, error)

func newJournalSource(name string, open journalOpener) (*Source, error) {
	in, err := open()
	if err != nil {
		return nil, err
	}
	defer in.Close()
	s := &Source{Name: name, Mode: model.ReplayMode, Play: func(p *Player) error { return playJournal(p, open) }}
	if _, err := debugger.NewReplay(in); err != nil {
		s.Mode = model.TraceMode
	}
	return s, nil
}

func playJournal(p *Player, open journalOpener) error {
	in, err := open()
	if err != nil {
		return err
	}
	defer in.Close()
	c := &journalController{p: p, leadershipTree: leadershipTree{tree: znodes.New()}, queue: eventQueue{open: open}}
	defer c.queue.close()
	c.restart()
	if c.replay, _ = debugger.NewReplay(in); c.replay != nil {
		defer c.replay.Close()
		c.replay.Before = c.take
	}
	if p.cluster = c; !in.Complete() {
		p.Doubt("missing", fmt.Sprintf("%s begins with record %d; what was before is not known", in.Paths()[0], in.Header.From))
	}
	for p.err == nil {
		rec, err := in.Read()
		switch {
		case err == nil:
			c.play(rec)
			continue
		case limit.Passed(err):
			return err
		case errors.Is(err, io.ErrUnexpectedEOF):
			p.Doubt("torn", err.Error())
		case err != io.EOF:
			p.Doubt("damaged", err.Error())
		}
		break
	}
	return nil
}

// A journalController reconstructs the state of the Kafka controller that a journal recorded, including
// its knowledge of the cluster.
type journalController struct {
	leadershipTree
	p      *Player
	memory *controllerMemory
	ties   *debugger.ExternalState
	queue  eventQueue

	replay   *debugger.Replay       // nil if no engine can play this journal
	agrees   bool                   // its engine has taken all steps so far
	lost     *debugger.NoCheckpoint // why not; nil if it has, or if there was none
	settings []model.SettingValue

	record   *journal.Record                 // the one that is played
	taken    int                             // how many of its steps have been passed on
	open     map[uint64]model.Record         // steps without a result, by their number
	sent     map[uint64]model.ControlRequest // requests without an answer, by the number of the Send
	informed bool                            // it has read the cluster
	paused   bool                            // before the next step
}

// restart discards the state that a newly started controller process wouldn't have.
func (c *journalController) restart() {
	c.memory, c.ties, c.informed = newMemory(), debugger.NewExternalState(), false
	c.open, c.sent = map[uint64]model.Record{}, map[uint64]model.ControlRequest{}
}

func (c *journalController) play(rec *journal.Record) {
	c.record, c.taken = rec, 0
	if c.replay != nil && (c.agrees || rec.Kind == journal.Engine) {
		c.feed(rec)
	}
	switch rec.Kind {
	case journal.Input:
		if answer, ok := rec.Input.(*model.Responded); ok && c.sent[rec.Of] != nil {
			answer.Request = c.sent[rec.Of]
			delete(c.sent, rec.Of)
		}
		if c.taken == 0 {
			c.take(model.Record{At: rec.At, EventSeq: c.memory.eventSeq(), Input: rec.Input})
		}
	case journal.Taken:
		for c.taken < rec.Moves {
			c.takeRecorded(rec)
		}
		if rec.Settled {
			c.settle(rec.N, rec.Result)
		}
	case journal.Result:
		c.settle(rec.Of, rec.Result)
	case journal.Engine:
		c.restart()
		c.memory.dropsGhosts = c.agrees && c.replay.Engine.Config().Fix.GhostStates
	case journal.Gap:
		c.p.Doubt("missing", rec.Text)
		c.informed, c.memory.followedSinceElection = false, false
	case journal.Command:
		c.command(rec.Text)
	}
}

// feed replays rec on the controller engine. Each step that matches the recording is passed to c.take.
func (c *journalController) feed(rec *journal.Record) {
	err := c.replay.Feed(rec)
	c.agrees, c.lost = err == nil, nil
	switch {
	case rec.Kind == journal.Gap:
		c.lost = &debugger.NoCheckpoint{Why: errors.New("records of the journal are missing")}
	case err != nil:
		why := fmt.Errorf("this kstate takes other steps than the recorded one, from record %d on", rec.N)
		c.lost = &debugger.NoCheckpoint{Why: why}
		c.p.remark = why.Error() + "; all records are shown, but from there L starts a new controller"
	case rec.Kind == journal.Engine:
		c.replay.Engine.TraceOrigins()
		c.settings = config.Shown(c.replay.Engine.Config())
		c.p.settings = c.settings
	}
	if err != nil {
		c.memory.expectedDigest = 0 // the next moment can't be rebuilt from one of the engine's
	}
}

func (c *journalController) command(text string) {
	switch {
	case strings.HasPrefix(text, "ResetLab"):
		c.tree = znodes.New()
	case strings.HasPrefix(text, "StepBy") || strings.HasPrefix(text, "Continue"):
		c.paused = !c.agrees || c.replay.Engine.At() != nil
	}
}

// takeRecorded decodes and plays the next step of rec without using an engine.
func (c *journalController) takeRecorded(rec *journal.Record) {
	r := model.Record{At: rec.At, EventSeq: rec.Event, Aside: rec.Aside, Inferred: rec.Inferred, Step: rec.StepAt(c.taken)}
	if rec.Aside != 0 {
		r.EventSeq = c.memory.eventSeq()
	}
	c.memory.fillInStep(r.Step)
	c.take(r)
}

// take forwards an input or step to the player and updates the reconstructed state.
func (c *journalController) take(r model.Record) {
	c.taken++
	switch s := r.Step.(type) {
	case *model.End:
		c.informed = c.memory.followedSinceElection
	case *model.Send:
		c.sent[c.record.N] = s.Request
	case *model.Call, *model.Draw:
		c.open[c.record.N] = r
	}
	if r.Step != nil {
		r.Stop, c.paused = c.paused, false
	} else if !c.agrees && c.memory.event == nil { // it was idle, not paused
		c.paused = false
	}
	if !c.memory.apply(c.p, Entry{Record: r}) {
		return
	}
	c.followSettings(r.Input)
	if c.agrees {
		c.ties.Take(&r, c.replay.Engine)
	} else {
		c.ties.Take(&r, c.memory)
	}
}

// followSettings updates c.settings if the given input changes the running controller's config.
func (c *journalController) followSettings(in model.Input) {
	if learned, ok := in.(*model.SettingsLearned); ok {
		var cfg engine.Config
		config.Restore(&cfg, c.settings)
		c.settings = config.Shown(cfg.WithSettings(learned.Settings))
		return
	}
	enabled, on := in.(*model.UncleanEnabled)
	if _, off := in.(*model.UncleanDisabled); !off && !(on && enabled.Topic == "") {
		return
	}
	if i := slices.IndexFunc(c.settings, func(s model.SettingValue) bool { return s.Name == model.UncleanSetting }); i >= 0 {
		c.settings = slices.Clone(c.settings)
		c.settings[i].Value = fmt.Sprint(on)
	}
}

// settle applies the result r of a pending step, which is identified by its record number n.
func (c *journalController) settle(n uint64, r model.Result) {
	s, aside := c.open[n].Step, c.open[n].Aside
	if delete(c.open, n); s == nil || c.p.err != nil {
		return
	}
	call, isCall := s.(*model.Call)
	if isCall && r.Ops == nil && r.Code == model.CodeOK { // an observer records no results, and only writes that it has seen
		c.memory.applyObservedWrites(call)
		return
	}
	if c.p.onResult != nil {
		c.p.onResult(s, r)
	}
	if c.ties.Settled(s, &r); isCall {
		c.tree.Learn(call, &r, c.ties.Session)
	}
	if isCall && aside == 0 { // the controller hears of an admin request's writes like of anybody's
		c.memory.applyCallResult(call, &r)
	}
}

func (c *journalController) leadership(tp model.TopicPartition) *model.LeaderIsrAndControllerEpoch {
	if l := c.leadershipTree.leadership(tp); l != nil || c.replay != nil {
		return l
	}
	return c.memory.leadership(tp)
}

func (c *journalController) annotate(r *model.Record, needed bool) {
	if c.agrees {
		c.noteEngine(r, needed)
	} else {
		c.noteMemory(r, needed)
	}
	if r.Before != nil && c.informed {
		r.Before.Znodes = new(c.tree.Fork())
	}
}

func (c *journalController) noteEngine(r *model.Record, needed bool) {
	e := c.replay.Engine
	if r.Digest = e.Digest(); !needed {
		return
	}
	m := debugger.MomentOf(e)
	m.Brokers, m.Channels = m.View.BrokerStatuses(), c.ties.Channels()
	c.ties.Checkpoint(m, e)
	r.Before = m
}

func (c *journalController) noteMemory(r *model.Record, needed bool) {
	if c.memory.annotate(r, needed); r.Before == nil || c.replay == nil {
		return
	}
	m := r.Before
	m.Event, m.Open, m.Channels, m.Settings = c.memory.event, &model.OpenRequests{Total: model.NotKept}, c.ties.Channels(), c.settings
	m.Queue, m.QueueLen = c.queue.before(c.record.N, r.At)
	if c.lost != nil {
		m.Checkpoint = c.lost
	}
}
