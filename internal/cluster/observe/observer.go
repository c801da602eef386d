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

// Options configures an Observer. Conn, Source and Config are required.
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

// An Observer watches one live cluster through ZooKeeper. It sends frames to the dashboard and
// handles the dashboard's commands. Each frame contains everything needed to draw one screen. The
// Observer's state is owned by the goroutine that calls Run.
type Observer struct {
	opt Options

	// These fields are shared with other goroutines.
	frames          chan model.Frame
	commands        chan model.Command
	copyRequests    chan chan clusterCopy                 // requests from Decode
	done            chan struct{}                         // closed when Run has ended
	loadProgress    atomic.Pointer[model.Progress]        // of reading the znodes; nil when all are read
	shownTree       atomic.Pointer[znodes.Tree]           // the znodes of the last frame; nil until all are read
	observedChanges atomic.Pointer[state.ObservedChanges] // as of the last frame
	dualWrite       atomic.Bool                           // a copy of cluster.Config().DualWrite

	// All others belong to the loop. These are the cluster as it is now.
	tree    znodes.Tree          // the raw znodes
	cluster *state.Cluster       // the same, decoded
	brokers []model.BrokerStatus // caches cluster.Brokers(); nil after a change

	// Each of these watches one aspect of the cluster.
	conn           connectionWatch
	controller     controllerWatch
	migration      migrationWatch
	shadowLink     shadowLink
	deletions      deletionWatch
	reorders       shadow.ReorderLog    // another process reorders replicas, to move their leaders
	flaps          state.FlapTracker    // brokers and replicas that keep coming and going
	changeRecorder state.ChangeRecorder // events that leave no trace in the znodes
	alarm          alarm                // the znodes do not show the cluster
	checks         periodicChecks

	out      reporter
	recorder recorder
	admin    *Administration
}

// New returns a new Observer. Call Run to start it.
func New(opt Options) *Observer {
	o := &Observer{
		opt:          opt,
		frames:       make(chan model.Frame, 1),
		commands:     make(chan model.Command, 64),
		copyRequests: make(chan chan clusterCopy),
		done:         make(chan struct{}),
		tree:         znodes.New(),
		cluster:      state.NewCluster(opt.Config),
		shadowLink:   newShadowLink(&opt),
		out:          reporter{onEvent: opt.Reported},
		recorder:     newRecorder(opt.HistoryBytes, opt.Recorded),
	}
	o.loadProgress.Store(&model.Progress{What: "connecting"})
	o.observedChanges.Store(&state.ObservedChanges{})
	o.deletions = newDeletionWatch(o.cluster, o.reportDeletion)
	o.admin = NewAdministration(opt.Admin, AdminHost{Survey: o.currentCluster, Notice: o.out.notify, Remark: o.remark, Changed: o.out.markDirty})
	return o
}

// Frames returns the channel that delivers the latest frame. An unread frame is dropped when a
// newer one is ready. The channel is closed when Run returns.
func (o *Observer) Frames() <-chan model.Frame { return o.frames }

// Do queues a dashboard command for Run to handle. It may be called from any goroutine.
func (o *Observer) Do(c model.Command) {
	select {
	case o.commands <- c:
	case <-o.done:
	}
}

// Tree returns a copy of the znodes as of the last frame. dualWrite reports whether a KRaft
// controller owns the cluster and is keeping them up to date. ok is false until the initial read is
// complete. Tree may be called from any goroutine.
func (o *Observer) Tree() (t znodes.Tree, dualWrite, ok bool) {
	if shown := o.shownTree.Load(); shown != nil {
		t, ok = new(*shown).Fork(), true // Fork changes its receiver, which other goroutines share
	}
	return t, o.dualWrite.Load(), ok
}

// ObservedChanges returns the changes that the Observer saw but that left no trace in the znodes.
// It may be called from any goroutine.
func (o *Observer) ObservedChanges() state.ObservedChanges { return *o.observedChanges.Load() }

// A clusterCopy is a copy of the decoded cluster together with the znodes it was decoded from.
type clusterCopy struct {
	cluster *state.Cluster
	tree    znodes.Tree
}

// Decode returns the decoded cluster for a snapshot whose znodes came from Observer.Tree. To save
// time and memory, it starts from the Observer's own cluster and decodes only the znodes that
// differ. It must not be called from Run's goroutine.
func (o *Observer) Decode(snap *state.Snapshot) *state.Cluster {
	answer := make(chan clusterCopy, 1)
	select {
	case o.copyRequests <- answer:
	case <-o.done:
		return state.ClusterOf(snap)
	}
	now := <-answer
	now.cluster.MoveTo(&now.tree, snap)
	return now.cluster
}

// Run watches the cluster until ctx is done or the connection is closed. It returns nil if ctx is done.
func (o *Observer) Run(ctx context.Context) error {
	defer close(o.frames)
	defer close(o.done)
	o.checks.timeouts = cmp.Or(o.checks.timeouts, state.TimeoutsFrom(ctx))
	o.sendFrame()
	onProgress := func(p zkwatch.Progress) {
		o.loadProgress.Store(&model.Progress{Done: p.Read, Total: p.Found, What: "znodes"})
	}
	mirror, err := o.opt.Conn.Mirror(zkwatch.MirrorOptions{OnProgress: onProgress, Recycle: true})
	if err != nil {
		return err
	}
	defer mirror.Close()
	stopShadow := o.shadowLink.start(ctx)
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
		case <-o.shadowLink.updatesReady:
			o.takeShadowUpdates()
		case c := <-o.commands:
			o.handleCommand(c)
		case answer := <-o.copyRequests:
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

func (o *Observer) handleCommand(c model.Command) {
	if !o.admin.Command(c) {
		o.out.notify(model.Warn, o.refusal(c))
	}
}

// currentCluster returns the cluster, or nil while its znodes are still loading or out of date.
func (o *Observer) currentCluster() *state.Cluster {
	if !o.conn.isCurrent() {
		return nil
	}
	return o.cluster
}

// refusal returns a message explaining why c is not supported in the current mode.
func (o *Observer) refusal(c model.Command) string {
	mode := o.mode()
	switch c.(type) {
	case model.Pause, model.Continue, model.StepBy:
		return fmt.Sprintf("only lab and control mode can pause the controller; this is %s mode", mode)
	}
	if mode == model.AdminMode {
		return "this is not possible on a live cluster"
	}
	return "observe mode is read-only"
}

func (o *Observer) mode() model.Mode {
	if o.admin.administrator != nil {
		return model.AdminMode
	}
	return model.ObserveMode
}
