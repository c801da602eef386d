package observe

import (
	"cmp"
	"context"
	"fmt"
	"slices"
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
	// changesPerFrame is how many changes are applied before the next frame: the first read
	// of 300,000 znodes must not stop the screen.
	changesPerFrame = 4096
	// maxFramePeriod is the longest time between two frames: the ages on the screen grow even
	// if nothing changes.
	maxFramePeriod = time.Second
	// idlePeriod is the time between two ticks once nothing has happened for that long.
	idlePeriod = maxFramePeriod / 2
)

// Options of an Observer. Conn, Source and Config are required.
type Options struct {
	Conn    *zkwatch.Conn
	Source  string // the cluster, as the operator named it
	Context string // the name of the saved connection settings in use; may be empty
	Config  state.Config
	// HistoryBytes is the memory for looking back. With 0, earlier states of the cluster are not kept.
	HistoryBytes int64
	// Recorded are called from Run with every record of the history, in order: the changes of znodes, and the
	// controller's steps that package shadow infers from them.
	Recorded []func(model.Record)
	// Journal is the state of the recording, for the screen; nil if there is none.
	Journal func() *model.JournalStatus
	// Reported gets every event, in order, from the loop.
	Reported func(e Event)
	// Migration says how far a migration to KRaft is, or returns nil. The loop calls it each second, so it
	// must not wait. It may be nil.
	Migration func(*state.Cluster) *model.Migration
	Admin     Administrator // plans changes; nil in observe mode
	// Judged is closed when the dashboard has its first diagnosis. Inferring the controller's state is expensive,
	// and waits for that. It may be nil.
	Judged <-chan struct{}
	// Settled is called once, when the controller's state has first been inferred. It may be nil.
	Settled func()
}

// Observer follows one live cluster through ZooKeeper. It sends frames, each of which is all that the dashboard needs
// to draw one screen, and takes the dashboard's commands. All work is done by one goroutine, the loop in Run.
type Observer struct {
	opt Options

	// These fields are shared with other goroutines.
	frames    chan model.Frame
	cmds      chan model.Command
	copies    chan chan clusterCopy          // requests from Decode
	done      chan struct{}                  // closed when Run has ended
	progress  atomic.Pointer[model.Progress] // of reading the znodes; nil when all are read
	shownTree atomic.Pointer[znodes.Tree]    // the znodes of the last frame; nil until all are read
	dualWrite atomic.Bool                    // a copy of cluster.Config().DualWrite

	// All others belong to the loop. These are the cluster as it is now.
	tree    znodes.Tree          // the raw znodes
	cluster *state.Cluster       // the same, decoded
	brokers []model.BrokerStatus // caches cluster.Brokers(); nil after a change

	// Each of these watches one aspect of the cluster.
	conn       connectionWatch
	controller controllerWatch
	migration  migrationWatch
	following  shadowLink
	deletions  deletionWatch
	reorders   shadow.ReorderLog // drains and the like, if another process makes them
	flaps      state.FlapTracker
	alarm      alarm
	checks     periodicChecks

	out      reporter
	recorder recorder
	admin    *Administration
}

// New makes an observer; Run starts it.
func New(opt Options) *Observer {
	o := &Observer{
		opt:       opt,
		frames:    make(chan model.Frame, 1),
		cmds:      make(chan model.Command, 64),
		copies:    make(chan chan clusterCopy),
		done:      make(chan struct{}),
		tree:      znodes.New(),
		cluster:   state.NewCluster(opt.Config),
		following: newShadowLink(&opt),
		out:       reporter{onEvent: opt.Reported},
		recorder:  newRecorder(opt.HistoryBytes, opt.Recorded),
	}
	o.progress.Store(&model.Progress{What: "connecting"})
	o.deletions = newDeletionWatch(o.cluster, o.reportDeletion)
	o.admin = NewAdministration(opt.Admin, AdminHost{Survey: o.currentCluster, Notice: o.out.notify, Remark: o.remark, Changed: o.out.markDirty})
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

// clusterCopy is a fork of the survey, with the tree that it was made from.
type clusterCopy struct {
	cluster *state.Cluster
	tree    znodes.Tree
}

// Decode returns the cluster of a snapshot that was made from a Tree. It shares with the observer
// what is the same now. Any goroutine but that of the loop may call it.
func (o *Observer) Decode(snap *state.Snapshot) *state.Cluster {
	answer := make(chan clusterCopy, 1)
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
	o.checks.patience = cmp.Or(o.checks.patience, state.PatienceOf(ctx))
	o.sendFrame()
	onProgress := func(p zkwatch.Progress) {
		o.progress.Store(&model.Progress{Done: p.Read, Total: p.Found, What: "znodes"})
	}
	mirror, err := o.opt.Conn.Mirror(zkwatch.MirrorOptions{OnProgress: onProgress, Recycle: true})
	if err != nil {
		return err
	}
	defer mirror.Close()
	stopShadow := o.following.start(ctx)
	defer stopShadow()
	tick := time.NewTicker(framePeriod)
	defer tick.Stop()
	lastActivity := time.Now()
	idle := false // the ticker is slowed down, so that watching a quiet cluster costs little
	for {
		select {
		case <-ctx.Done():
			return nil
		case changes, open := <-mirror.Changes():
			if !open {
				return mirror.Err()
			}
			for part := range slices.Chunk(changes, changesPerFrame) {
				o.apply(part)
				o.sendFrameIfDue()
			}
		case <-o.following.bell:
			o.takeShadowNews()
		case c := <-o.cmds:
			o.command(c)
		case answer := <-o.copies:
			answer <- clusterCopy{o.cluster.Fork(), o.tree.Fork()}
		case n := <-o.admin.Results():
			o.admin.Done(n)
		case <-tick.C:
			o.checkDualWrite(time.Now())
			o.runPeriodicChecks()
			o.conn.checkLogin(&o.out, o.opt.Conn)
			o.admin.Follow()
			o.sendFrameIfDue()
			if !idle && o.conn.isLoaded() && time.Since(lastActivity) > idlePeriod {
				idle = true
				tick.Reset(idlePeriod)
			}
			continue
		}
		lastActivity = time.Now()
		if idle {
			idle = false
			tick.Reset(framePeriod)
		}
	}
}

func (o *Observer) apply(changes []zkwatch.Change) {
	var updates []shadow.Update
	now := time.Now().UnixMilli()
	o.out.markDirty()
	o.brokers = nil
	for i := range changes {
		c := &changes[i]
		switch c.Mark {
		case zkwatch.Synced:
			o.handleSynced(now)
			updates = append(updates, shadow.Update{Mark: shadow.Synced, Tree: new(o.tree.Fork())})
		case zkwatch.Lost:
			updates = append(updates, shadow.Update{Mark: shadow.Lost})
			o.conn.noteLost(&o.out, now, c.Err)
		default:
			o.out.sawZxid(max(c.Zxid, c.Stat.Mzxid))
			if !o.conn.isLoaded() {
				o.loadZnode(c, now)
				continue
			}
			o.applyZnode(c, now)
			if !o.conn.isLost() { // after a lost connection, the shadow gets the whole tree instead
				updates = append(updates, shadow.Update{Znode: c.Znode(), Zxid: c.Zxid})
			}
		}
	}
	if len(updates) > 0 && !o.conn.isLost() {
		updates[len(updates)-1].View = o.cluster.Freeze()
	}
	o.following.shadow.Feed(updates)
}

// handleSynced is called when all znodes have been read, at the start or after a lost connection.
func (o *Observer) handleSynced(now int64) {
	o.progress.Store(nil)
	first := !o.conn.isLoaded()
	if first {
		o.reportInitialZnodeErrors(now)
	}
	o.conn.noteSynced(&o.out, now)
	o.alarm = alarm{}
	if first {
		o.deletions.followExisting(now)
	}
	o.cluster.Interrupt() // the time without a connection says nothing about the controller
	o.controller.reportChange(&o.out, o.cluster, now)
}

// loadZnode takes a znode of the first picture. That is no news, and treeComplete looks at the topics.
func (o *Observer) loadZnode(c *zkwatch.Change, now int64) {
	z, ref := c.Znode(), model.ParsePath(c.Path)
	if ref.Kind == model.TopicZnode && z.Missing {
		o.deletions.noteTopicRemoved(ref.Topic, now)
	}
	if ref.Kind == model.MigrationZnode {
		o.applyMigrationZnode(&z, time.UnixMilli(now))
	}
	o.cluster.Apply(z)
	o.tree.Apply(&z)
}

// applyZnode takes a later change.
func (o *Observer) applyZnode(c *zkwatch.Change, now int64) {
	z, ref := c.Znode(), model.ParsePath(c.Path)
	if ref.Kind == model.MigrationZnode && o.applyMigrationZnode(&z, time.UnixMilli(now)) {
		o.cluster.Apply(z)
		return
	}
	if ref.Kind == model.TopicZnode && z.Missing {
		o.deletions.noteTopicRemoved(ref.Topic, now)
	}
	old := o.tree.Znode(c.Path)
	if o.admin.moving == nil { // kstate's own drain makes its own remarks
		o.remark(o.reorders.Note(c.Path, old.Data, z.Data, now))
	}
	r := model.Record{At: now, Input: &model.ZnodeSeen{Path: c.Path, Version: c.Stat.Version, Gone: c.Deleted, Zxid: c.Zxid}}
	r.Keep(old, z)
	o.record(r)
	created := ref.Kind == model.TopicZnode && !z.Missing && z.Stat.Czxid != o.cluster.TopicCzxid(ref.Topic)
	o.emitUncleanElection(&z, now)
	o.flaps.NoteZnode(o.cluster, &z, now)
	before, wasBad := o.cluster.ZnodeError(c.Path)
	o.cluster.Apply(z)
	o.tree.Apply(&z)
	o.recorder.noteClusterChanged()
	existed := z.Stat.Version > 0 || z.Stat.Czxid != z.Stat.Mzxid
	o.emitZnode(&z, ref, now, existed)
	if ref.Kind == model.ControllerZnode || ref.Kind == model.ControllerEpochZnode {
		o.controller.checkCrashLoop(&o.out, o.cluster, now)
		o.controller.reportChange(&o.out, o.cluster, now)
	}
	o.deletions.noteChange(ref, z.Missing, now)
	if created {
		o.emitRecreatedTopic(ref.Topic, now)
	}
	if t, ok := o.cluster.ZnodeError(c.Path); ok {
		o.recordZnodeError(&t, now)
		if !t.HiddenByKafka() {
			o.out.notify(model.Warn, model.Printable(t.Err))
		}
	} else if wasBad && !before.Refused && !z.Missing { // a permission that is granted again is reported by zkwatch
		o.out.notify(model.Info, "znode "+model.Printable(c.Path)+" can be read again")
	}
}

// recordZnodeError records a znode that cannot be read.
func (o *Observer) recordZnodeError(t *state.ZnodeError, now int64) {
	o.record(model.Record{At: now, Step: &model.Log{Logger: "kstate", Level: model.Warn, Text: model.Printable(t.Err)}})
}

// reportInitialZnodeErrors records the znodes of the first picture that cannot be read.
func (o *Observer) reportInitialZnodeErrors(now int64) {
	all := o.cluster.ZnodeErrors()
	for i := range all {
		o.recordZnodeError(&all[i], now)
	}
	all = slices.DeleteFunc(all, state.ZnodeError.HiddenByKafka)
	switch len(all) {
	case 0:
	case 1:
		o.out.notify(model.Warn, model.Printable(all[0].Err))
	default:
		o.out.notify(model.Warn, fmt.Sprintf("%d znodes cannot be read; the log lists them, the first is %s", len(all), model.Printable(all[0].Err)))
	}
}

func (o *Observer) command(c model.Command) {
	if !o.admin.Command(c) {
		o.out.notify(model.Warn, o.refusal(c))
	}
}

// currentCluster is nil unless the survey is complete and current.
func (o *Observer) currentCluster() *state.Cluster {
	if !o.conn.isCurrent() {
		return nil
	}
	return o.cluster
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

func (o *Observer) sendFrameIfDue() {
	if o.out.frameIsDue(o.progress.Load() != nil) {
		o.sendFrame()
	}
}

// sendFrame sends a frame in place of one that nobody took.
func (o *Observer) sendFrame() {
	if o.conn.isLoaded() {
		o.alarm.update(&o.out, o.whyClusterIsNotShown())
		o.shownTree.Store(new(o.tree.Fork()))
	}
	f := o.frame()
	o.out.noteFrameSent()
	select {
	case <-o.frames:
	default:
	}
	o.frames <- f
}

func (o *Observer) frame() model.Frame {
	if o.brokers == nil {
		o.brokers = o.cluster.Brokers()
	}
	f := model.Frame{Mode: o.mode(), ReadOnly: o.admin.by == nil, Source: o.opt.Source, Context: o.opt.Context, Now: time.Now().UnixMilli(), Run: model.Running,
		Connection: o.conn.status(o.opt.Conn), Controller: o.controller.status(o.cluster), Progress: o.progress.Load(), View: o.view(), Brokers: o.brokers,
		History: o.recorder.history.Snapshot(), Notices: o.out.notices,
		Alert: o.controller.alert(o.cluster), Migration: o.migration.reported, Following: o.following.summary(o.deletions.followed), Edges: o.following.edges}
	o.admin.Attach(&f)
	if o.opt.Journal != nil {
		f.Journal = o.opt.Journal()
	}
	return f
}

// view is empty until the whole tree has been read: half a cluster is not shown, and the survey would
// copy every partition that it changes after a frame.
func (o *Observer) view() *model.View {
	if !o.conn.isLoaded() {
		return &model.View{}
	}
	return o.cluster.Freeze()
}
