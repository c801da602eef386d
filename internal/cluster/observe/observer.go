package observe

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"kstate/internal/cluster/shadow"
	"kstate/internal/cluster/state"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/zkwatch"
)

const (
	framePeriod = time.Second / 30 // the shortest time between two frames
	// loadingPeriod is the same while the tree is read, when only a count changes.
	loadingPeriod = 250 * time.Millisecond
	// sliceChanges is how many changes are applied before the next frame: a first picture
	// of 300,000 znodes must not stop the screen.
	sliceChanges = 4096
	// beatPeriod is the longest time between two frames: the ages on the screen grow even
	// if nothing changes.
	beatPeriod = time.Second
	// restPeriod is the time between two ticks once nothing has happened for that long.
	restPeriod = beatPeriod / 2
)

// Options of an Observer. Conn, Source and Config are required.
type Options struct {
	Conn    *zkwatch.Conn
	Source  string // the cluster, as the operator named it
	Context string // see model.Frame
	Config  state.Config
	// HistoryBytes is the memory for looking back. With 0, the history has no moments.
	HistoryBytes int64
	// Recorded get every record, in order, from the loop: changes of the tree, and what
	// the controller's shadow did.
	Recorded []func(model.Record)
	// Journal is the state of the recording, for the screen; nil if there is none.
	Journal func() *model.JournalStatus
	// Reported gets every event, in order, from the loop.
	Reported func(e Event)
	// Migration says how far a migration to KRaft is, or returns nil. The loop calls it each second, so it
	// must not wait. It may be nil.
	Migration func(*state.Cluster) *model.Migration
	Admin     Administrator // plans changes; nil in observe mode
	// Judged is closed when the operator has the first findings; see shadow.Options.After. It may be nil.
	Judged <-chan struct{}
	// Settled is called once, when the work of the start is done. It may be nil.
	Settled func()
}

// Observer follows one cluster. It sends frames, of which only the newest is kept, and
// takes commands.
type Observer struct {
	opt    Options
	frames chan model.Frame
	cmds   chan model.Command
	copies chan chan surveyCopy // requests for one
	done   chan struct{}        // closed when Run has ended

	progressMu sync.Mutex
	progress   *model.Progress

	shownTree atomic.Pointer[znodes.Tree] // of the last frame; nil until all is read
	dualWrite atomic.Bool                 // as in the survey

	// only for the loop
	survey    *state.Cluster
	tree      znodes.Tree
	moment    *model.Moment // of the present tree; nil until a record needs it
	history   *model.History
	positions uint64
	synced    bool // the whole tree has been read
	lost      *lost
	anonymous bool // the connection is without its login
	alarm     alarm
	brokers   []model.BrokerStatus // nil if they must be listed again
	notices   model.Notices
	dirty     bool
	shown     time.Time // the last frame

	following  following
	deletions  deletions
	reorders   shadow.ReorderLog // of other processes
	stall      stall
	flaps      state.FlapTracker
	patience   state.Patience
	upkeep     dualWriteDetector
	migration  *model.Migration
	elections  crashLoopDetector
	controller model.ControllerStatus // as last reported
	zxid       int64                  // the newest transaction seen
	admin      *Administration
}

// New makes an observer; Run starts it.
func New(opt Options) *Observer {
	o := &Observer{opt: opt, frames: make(chan model.Frame, 1), cmds: make(chan model.Command, 64), copies: make(chan chan surveyCopy), done: make(chan struct{}),
		survey: state.NewCluster(opt.Config), history: model.NewHistory(opt.HistoryBytes), tree: znodes.New(), dirty: true,
		progress:  &model.Progress{What: "connecting"},
		following: newFollowing(&opt), deletions: newDeletions()}
	o.admin = NewAdministration(opt.Admin, AdminHost{Survey: o.currentSurvey, Notice: o.notice, Remark: o.remark, Changed: func() { o.dirty = true }})
	return o
}

// Frames sends the newest frame; older ones that nobody took are dropped. It is closed
// when Run ends.
func (o *Observer) Frames() <-chan model.Frame { return o.frames }

// Do gives a command.
func (o *Observer) Do(c model.Command) {
	select {
	case o.cmds <- c:
	case <-o.done:
	}
}

// Tree returns the znodes of the last frame, and DualWrite of state.Config. ok is false until all have
// been read. Any goroutine may call it.
func (o *Observer) Tree() (t znodes.Tree, dualWrite, ok bool) {
	if shown := o.shownTree.Load(); shown != nil {
		t, ok = new(*shown).Fork(), true
	}
	return t, o.dualWrite.Load(), ok
}

// surveyCopy is a fork of the survey, with the tree that it was made from.
type surveyCopy struct {
	cluster *state.Cluster
	tree    znodes.Tree
}

// Decode returns the cluster of a snapshot that was made from a Tree. It shares with the observer
// what is the same now. Any goroutine but that of the loop may call it.
func (o *Observer) Decode(snap *state.Snapshot) *state.Cluster {
	answer := make(chan surveyCopy, 1)
	select {
	case o.copies <- answer:
	case <-o.done:
		return state.ClusterOf(snap)
	}
	now := <-answer
	now.cluster.MoveTo(&now.tree, snap)
	return now.cluster
}

// Run follows the cluster until ctx ends, which is no error, or the connection is closed.
func (o *Observer) Run(ctx context.Context) error {
	defer close(o.frames)
	defer close(o.done)
	o.patience = cmp.Or(o.patience, state.PatienceOf(ctx))
	o.send()
	mirror, err := o.opt.Conn.Mirror(zkwatch.MirrorOptions{OnProgress: o.loading, Recycle: true})
	if err != nil {
		return err
	}
	defer mirror.Close()
	defer o.following.start(ctx)()
	tick := time.NewTicker(framePeriod)
	defer tick.Stop()
	for stirred, resting := time.Now(), false; ; {
		select {
		case <-ctx.Done():
			return nil
		case changes, open := <-mirror.Changes():
			if !open {
				return mirror.Err()
			}
			for part := range slices.Chunk(changes, sliceChanges) {
				o.apply(part)
				o.sendIfDue()
			}
		case <-o.following.bell:
			o.takeShadowNews()
		case c := <-o.cmds:
			o.command(c)
		case answer := <-o.copies:
			answer <- surveyCopy{o.survey.Fork(), o.tree.Fork()}
		case n := <-o.admin.Results():
			o.admin.Done(n)
		case <-tick.C:
			o.watchUpkeep(time.Now())
			o.checkRegularly()
			o.checkLogin()
			o.admin.Follow()
			o.sendIfDue()
			if !resting && o.synced && time.Since(stirred) > restPeriod {
				resting = true
				tick.Reset(restPeriod)
			}
			continue
		}
		if stirred = time.Now(); resting {
			resting = false
			tick.Reset(framePeriod)
		}
	}
}

func (o *Observer) loading(p zkwatch.Progress) {
	o.setProgress(&model.Progress{Done: p.Read, Total: p.Found, What: "znodes"})
}

func (o *Observer) setProgress(p *model.Progress) {
	o.progressMu.Lock()
	defer o.progressMu.Unlock()
	o.progress = p
}

func (o *Observer) loadingNow() *model.Progress {
	o.progressMu.Lock()
	defer o.progressMu.Unlock()
	return o.progress
}

func (o *Observer) apply(changes []zkwatch.Change) {
	var fed []shadow.Update
	now := time.Now().UnixMilli()
	o.dirty, o.brokers = true, nil
	for i := range changes {
		c := &changes[i]
		switch c.Mark {
		case zkwatch.Synced:
			o.treeComplete(now)
			fed = append(fed, shadow.Update{Mark: shadow.Synced, Tree: new(o.tree.Fork())})
		case zkwatch.Lost:
			fed = append(fed, shadow.Update{Mark: shadow.Lost})
			o.lost = &lost{since: now}
			o.tellLost(now, c.Err)
		default:
			if o.zxid = max(o.zxid, c.Zxid, c.Stat.Mzxid); !o.synced {
				o.loadZnode(c, now)
			} else if o.applyZnode(c, now); o.lost == nil {
				fed = append(fed, shadow.Update{Znode: c.Znode(), Zxid: c.Zxid})
			}
		}
	}
	if len(fed) > 0 && o.lost == nil {
		fed[len(fed)-1].View = o.survey.Freeze()
	}
	o.following.shadow.Feed(fed)
}

// treeComplete notes that the whole tree has been read, at first or after a lost
// connection.
func (o *Observer) treeComplete(now int64) {
	o.setProgress(nil)
	if !o.synced {
		o.firstTroubles(now)
	}
	if o.lost != nil {
		o.notice(model.Info, fmt.Sprintf("the dashboard is up to date again after %v", (time.Duration(now-o.lost.since)*time.Millisecond).Round(100*time.Millisecond)))
	}
	first := !o.synced
	o.synced, o.lost = true, nil
	o.alarm = alarm{}
	o.tell(Event{Type: ConnectionEvent, At: now, What: "synced"})
	if first {
		o.deletions.begin(o, now)
	}
	o.survey.Interrupt()
	o.tellController(now)
}

// loadZnode takes a znode of the first picture. That is no news, and treeComplete looks at the topics.
func (o *Observer) loadZnode(c *zkwatch.Change, now int64) {
	z, ref := c.Znode(), model.ParsePath(c.Path)
	if ref.Kind == model.TopicZnode && z.Missing {
		o.deletions.goes(o, ref.Topic, now)
	}
	if ref.Kind == model.MigrationZnode {
		o.takeOffset(&z, time.UnixMilli(now))
	}
	o.survey.Apply(z)
	o.tree.Apply(&z)
}

// applyZnode takes a later change.
func (o *Observer) applyZnode(c *zkwatch.Change, now int64) {
	z, ref := c.Znode(), model.ParsePath(c.Path)
	if ref.Kind == model.MigrationZnode && o.takeOffset(&z, time.UnixMilli(now)) {
		o.survey.Apply(z)
		return
	}
	if ref.Kind == model.TopicZnode && z.Missing {
		o.deletions.goes(o, ref.Topic, now)
	}
	old := o.tree.Znode(c.Path)
	if o.admin.moving == nil {
		o.remark(o.reorders.Note(c.Path, old.Data, z.Data, now))
	}
	r := model.Record{At: now, Input: &model.ZnodeSeen{Path: c.Path, Version: c.Stat.Version, Gone: c.Deleted, Zxid: c.Zxid}}
	r.Keep(old, z)
	o.record(r)
	created := ref.Kind == model.TopicZnode && !z.Missing && z.Stat.Czxid != o.survey.TopicCzxid(ref.Topic)
	o.tellUncleanElection(&z, now)
	o.flaps.NoteZnode(o.survey, &z, now)
	before, wasBad := o.survey.ZnodeError(c.Path)
	o.survey.Apply(z)
	o.tree.Apply(&z)
	o.moment = nil
	o.tellZnode(&z, ref, now, z.Stat.Version > 0 || z.Stat.Czxid != z.Stat.Mzxid)
	if ref.Kind == model.ControllerZnode || ref.Kind == model.ControllerEpochZnode {
		o.checkElections(now)
		o.tellController(now)
	}
	o.deletions.seen(o, ref, z.Missing, now)
	if created {
		o.tellComeback(ref.Topic, now)
	}
	if t, ok := o.survey.ZnodeError(c.Path); ok {
		if o.trouble(&t, now); !t.HiddenByKafka() {
			o.notice(model.Warn, model.Printable(t.Err))
		}
	} else if wasBad && !before.Refused && !z.Missing { // the mirror tells of refusals that are lifted
		o.notice(model.Info, "znode "+model.Printable(c.Path)+" can be read again")
	}
}

func (o *Observer) record(r model.Record) {
	o.positions++
	r.Position = o.positions
	kept := r
	if o.opt.HistoryBytes > 0 && o.history.NeedsMoment(&r) {
		if o.moment == nil {
			o.moment = &model.Moment{View: o.survey.Freeze(), Znodes: new(o.tree.Fork()), Controller: o.role(), Brokers: o.survey.Brokers()}
		}
		kept.Before = o.moment
	}
	o.history.Append(kept)
	for _, tell := range o.opt.Recorded {
		tell(r)
	}
}

// remark adds to the log, unless r is nil.
func (o *Observer) remark(r *model.Remarked) {
	if r == nil {
		return
	}
	o.record(model.Record{At: time.Now().UnixMilli(), Input: r})
	o.dirty = true
}

// trouble records a znode that cannot be read.
func (o *Observer) trouble(t *state.ZnodeError, now int64) {
	o.record(model.Record{At: now, Step: &model.Log{Logger: "kstate", Level: model.Warn, Text: model.Printable(t.Err)}})
}

// firstTroubles records the znodes of the first picture that cannot be read.
func (o *Observer) firstTroubles(now int64) {
	all := o.survey.ZnodeErrors()
	for i := range all {
		o.trouble(&all[i], now)
	}
	switch all = slices.DeleteFunc(all, state.ZnodeError.HiddenByKafka); len(all) {
	case 0:
	case 1:
		o.notice(model.Warn, model.Printable(all[0].Err))
	default:
		o.notice(model.Warn, fmt.Sprintf("%d znodes cannot be read; the log lists them, the first is %s", len(all), model.Printable(all[0].Err)))
	}
}

func (o *Observer) command(c model.Command) {
	if !o.admin.Command(c) {
		o.notice(model.Warn, o.refusal(c))
	}
}

// currentSurvey is nil unless the survey is complete and current.
func (o *Observer) currentSurvey() *state.Cluster {
	if !o.synced || o.lost != nil {
		return nil
	}
	return o.survey
}

func (o *Observer) notice(l model.Level, text string) {
	o.notices.Add(time.Now().UnixMilli(), l, text)
	o.dirty = true
}

// refusal explains why a command does nothing here.
func (o *Observer) refusal(c model.Command) string {
	mode := o.mode()
	switch c.(type) {
	case model.Pause, model.Continue, model.StepBy:
		return fmt.Sprintf("only lab and control mode can pause the controller; this is %s mode", mode)
	}
	if mode == model.AdminMode {
		return "this is not possible on a live cluster"
	}
	return "observe mode only reads"
}

func (o *Observer) mode() model.Mode {
	if o.admin.by != nil {
		return model.AdminMode
	}
	return model.ObserveMode
}

// sendIfDue sends a frame if there is something new, or if the last one is old.
func (o *Observer) sendIfDue() {
	age, loading := time.Since(o.shown), o.loadingNow() != nil
	switch {
	case loading && age >= loadingPeriod,
		!loading && o.dirty && age >= framePeriod*9/10, // tickers are not exact
		age > beatPeriod*9/10:
		o.send()
	}
}

// send sends a frame in place of one that nobody took.
func (o *Observer) send() {
	o.alarm.raise(o)
	if o.synced {
		o.shownTree.Store(new(o.tree.Fork()))
	}
	f := o.frame()
	o.dirty, o.shown = false, time.Now()
	select {
	case <-o.frames:
	default:
	}
	o.frames <- f
}

func (o *Observer) frame() model.Frame {
	if o.brokers == nil {
		o.brokers = o.survey.Brokers()
	}
	f := model.Frame{Mode: o.mode(), ReadOnly: o.admin.by == nil, Source: o.opt.Source, Context: o.opt.Context, Now: time.Now().UnixMilli(), Run: model.Running,
		Connection: o.connection(), Controller: o.role(), Progress: o.loadingNow(), View: o.view(), Brokers: o.brokers,
		History: o.history.Snapshot(), Notices: o.notices,
		Alert: o.alert(), Migration: o.migration, Following: o.followed(), Edges: o.following.edges}
	o.admin.Attach(&f)
	if o.opt.Journal != nil {
		f.Journal = o.opt.Journal()
	}
	return f
}

// view is empty until the whole tree has been read: half a cluster is not shown, and the survey would
// copy every partition that it changes after a frame.
func (o *Observer) view() *model.View {
	if !o.synced {
		return &model.View{}
	}
	return o.survey.Freeze()
}
