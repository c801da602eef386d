package observe

import (
	"context"
	"sync/atomic"

	"kstate/internal/cluster/shadow"
	"kstate/internal/cluster/state"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/zkwatch"
)

// Options configures an Observer. Conn, Source and Config are required.
type Options struct {
	Conn    *zkwatch.Conn
	Source  string // the cluster, as the operator named it
	Context string // the name of the saved connection settings in use; may be empty
	Config  state.Config

	// HistoryBytes limits the memory for the history. If it is 0, past states of the cluster are not kept.
	HistoryBytes int64
	// Recorded holds the functions that Run calls with every record of the history, in order. The
	// records are the znode changes and the controller's steps that are inferred from them.
	Recorded []func(history.Record)
	// Journal, if set, returns the status of the recording for the dashboard.
	Journal func() *frame.JournalStatus
	// Reported, if set, is called by Run with every event, in order.
	Reported func(e Event)

	// Migration, if set, returns the progress of a migration to KRaft, or nil if there is none. Run
	// calls it every second, so it must not block.
	Migration func(*state.Cluster) *finding.Migration
	// Admin plans changes to the cluster. It is nil in observe mode.
	Admin Administrator

	// FirstDiagnosis, if set, is closed when the dashboard has its first diagnosis. Inferring the
	// controller's state is expensive, and waits until then.
	FirstDiagnosis <-chan struct{}
	// OnFirstInference, if set, is called once, when the controller's state has first been inferred.
	OnFirstInference func()
}

// An Observer watches one live cluster through ZooKeeper. It sends frames to the dashboard and
// handles the dashboard's commands. Each frame contains everything needed to draw one screen. The
// Observer's state is owned by the goroutine that calls Run.
type Observer struct {
	opt Options

	// These channels connect Run with other goroutines.
	frames       chan frame.Frame
	commands     chan command.Submission
	copyRequests chan chan clusterCopy // from Decode
	running      context.Context       // done when Run has ended
	end          context.CancelFunc    // ends running

	// These values are shared with other goroutines.
	loadProgress    atomic.Pointer[frame.Progress]        // nil when all znodes have been read
	shownTree       atomic.Pointer[znodes.Tree]           // as of the last frame; nil during the initial read
	observedChanges atomic.Pointer[state.ObservedChanges] // as of the last frame
	dualWrite       atomic.Bool                           // a copy of cluster.Config().DualWrite

	// The remaining fields belong to Run. These hold the cluster as it is now.
	tree    znodes.Tree            // the raw znodes
	cluster *state.Cluster         // the same, decoded
	brokers []history.BrokerStatus // caches cluster.Brokers(); nil after a change

	delayedControllerDeletion *delayedChange // seen, but not applied to the above yet; may be nil

	// Each of these watches one aspect of the cluster.
	conn           connectionWatch
	controller     controllerWatch
	migration      migrationWatch
	shadowLink     shadowLink // infers the controller's steps
	deletions      deletionWatch
	reorders       shadow.ReorderLog    // notices another process that reorders replicas to move leaders
	flaps          state.FlapTracker    // finds brokers and replicas that keep coming and going
	changeRecorder state.ChangeRecorder // remembers events that leave no trace in the znodes
	alarm          alarm                // warns if the znodes don't show the cluster
	checks         periodicChecks

	out      reporter
	recorder recorder
	admin    *Administration
}

// New returns a new Observer. Call Run to start it.
func New(opt Options) *Observer {
	running, end := context.WithCancel(context.Background())
	o := &Observer{
		running:      running,
		end:          end,
		opt:          opt,
		frames:       make(chan frame.Frame, 1),
		commands:     make(chan command.Submission, 64),
		copyRequests: make(chan chan clusterCopy),
		tree:         znodes.New(),
		cluster:      state.NewCluster(opt.Config),
		shadowLink:   newShadowLink(&opt),
		out:          reporter{onEvent: opt.Reported},
		recorder:     newRecorder(opt.HistoryBytes, opt.Recorded),
	}
	o.loadProgress.Store(&frame.Progress{What: "connecting"})
	o.observedChanges.Store(&state.ObservedChanges{})

	o.deletions = newDeletionWatch(o.cluster, o.reportDeletion)
	o.admin = NewAdministration(opt.Admin, AdminHost{
		CurrentCluster: o.currentCluster,
		Notice:         o.out.notify,
		Remark:         o.remark,
		Changed:        o.out.markDirty,
	})
	return o
}

// Frames returns the channel that delivers the latest frame. An unread frame is dropped when a
// newer one is ready. The channel is closed when Run returns.
func (o *Observer) Frames() <-chan frame.Frame { return o.frames }

// Submit queues a dashboard command for Run to handle. It may be called from any goroutine.
func (o *Observer) Submit(s command.Submission) {
	select {
	case o.commands <- s.Within(o.running):
	case <-o.running.Done():
	}
}

// Tree returns a copy of the znodes as of the last frame. dualWrite reports whether a KRaft
// controller owns the cluster and is keeping them up to date. ok is false until the initial read is
// complete. Tree may be called from any goroutine.
func (o *Observer) Tree() (tree znodes.Tree, dualWrite, ok bool) {
	shown := o.shownTree.Load()
	if shown == nil {
		return znodes.Tree{}, o.dualWrite.Load(), false
	}

	// Fork modifies its receiver, so it must not be called on the value that other goroutines share.
	private := *shown
	return private.Fork(), o.dualWrite.Load(), true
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
	case <-o.running.Done():
		return state.ClusterOf(snap)
	}

	current := <-answer
	current.cluster.MoveTo(&current.tree, snap)
	return current.cluster
}

// currentCluster returns the cluster, or nil while its znodes are still loading or out of date.
func (o *Observer) currentCluster() *state.Cluster {
	if !o.conn.isCurrent() {
		return nil
	}
	return o.cluster
}

// ControllerStatus returns the controller's status as of the latest record or event. It may be
// called only from Options.Recorded and Options.Reported.
func (o *Observer) ControllerStatus() model.ControllerStatus { return o.controller.reported }
