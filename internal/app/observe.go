package app

import (
	"context"
	"errors"
	"io"
	"runtime/debug"
	"sync"

	"kstate/internal/cluster/observe"
	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/debug/analysis"
	"kstate/internal/debug/debugger"
	"kstate/internal/debug/journal"
	"kstate/internal/kafka/client"
	"kstate/internal/ops/migrate"
	"kstate/internal/util/oserr"
	"kstate/internal/util/progress"
	"kstate/model"
	"kstate/zkwatch"
)

// ObserveOptions configures Observe.
type ObserveOptions struct {
	Conn    *zkwatch.Conn
	Source  string // the name of the cluster on the screen
	Context string // see model.Frame

	Admin   observe.Administrator // makes changes in admin mode; nil if changes aren't allowed
	Brokers *client.Client        // queries the brokers during a migration; may be nil
	Poller  *analysis.Poller      // queries the brokers for the dashboard; may be nil
	Given   *config.Broker        // the settings that ZooKeeper does not show; may be nil
	Time    TimeOptions

	StateChangeLog io.Writer
	Journal        journal.Options // without a Path, there is no recording; Observe sets Header
	Say            func(string)    // receives the messages for an operator who doesn't see the dashboard
}

// Observe monitors a live cluster until ctx is done or the dashboard callback (show) returns. If
// the callback is nil, there is no dashboard and events are reported through opt.Say.
func Observe(ctx context.Context, opt ObserveOptions, show func(Screen) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)

	mode := model.ObserveMode
	if opt.Admin != nil {
		mode = model.AdminMode
	}
	recording, err := createJournal(opt.Journal, journal.Header{Mode: mode, Source: opt.Source})
	if err != nil {
		return err
	}
	defer func() {
		if err := recording.Close(); err != nil {
			opt.Say(err.Error())
		}
	}()

	options := observe.Options{
		Conn:             opt.Conn,
		Source:           opt.Source,
		Context:          opt.Context,
		Config:           state.DefaultConfig().With(opt.Given),
		Admin:            opt.Admin,
		Migration:        migrate.Follow(ctx, opt.Brokers),
		HistoryBytes:     opt.Time.HistoryBytes,
		OnFirstInference: debug.FreeOSMemory,
	}
	if show != nil {
		diagnosed := make(chan struct{})
		options.FirstDiagnosis = diagnosed
		opt.Time.onDiagnosed = sync.OnceFunc(func() { close(diagnosed) })
	}
	if recording != nil {
		options.Journal = recording.DashboardStatus
		options.Recorded = append(options.Recorded, recording.Seen)
	}
	var observer *observe.Observer // declared early, because the log's callback needs it
	if opt.StateChangeLog != nil {
		log := &debugger.StateChangeLog{W: opt.StateChangeLog}
		options.Recorded = append(options.Recorded, func(r model.Record) {
			controller := observer.ControllerStatus()
			log.Record(controller.ID, controller.Epoch, r)
			if err := log.Err(); err != nil {
				cancel(err)
			}
		})
	}

	observer = observe.New(options)
	ended := make(chan error, 1)
	go func() { ended <- observer.Run(ctx) }()

	var showErr error
	if show == nil {
		printer := noticePrinter{say: opt.Say}
		consumeFrames(ctx, observer, printer.printNotices)
	} else {
		showErr = show(observerScreen(ctx, observer, opt))
	}

	// The observer must have stopped before its recording is closed.
	cancel(nil)
	runErr := <-ended
	if showErr != nil {
		return showErr
	}
	return exitError(ctx, runErr)
}

// observerScreen returns the Screen for an observer's dashboard, with history and simulated copies.
func observerScreen(ctx context.Context, o *observe.Observer, opt ObserveOptions) Screen {
	snapshot := func(context.Context) (*state.Snapshot, error) {
		tree, dualWrite, ok := o.Tree()
		if !ok {
			return nil, analysis.ErrLoading
		}
		snap := state.SnapshotOf(tree, opt.Given)
		snap.Config.DualWrite = dualWrite
		snap.ObservedChanges = o.ObservedChanges()
		return snap, nil
	}

	timeOpt := opt.Time
	timeOpt.poller = opt.Poller
	timeOpt.decode = o.Decode
	return withForks(ctx, Screen{Frames: o.Frames(), Do: o.Do}, snapshot, timeOpt)
}

// Watch monitors a live cluster and passes each event to the callback. It runs until ctx is done or the
// callback returns an error. The broker config and the broker client are optional and may be nil.
func Watch(
	ctx context.Context, conn *zkwatch.Conn, source string, given *config.Broker, brokers *client.Client,
	onEvent func(observe.Event) error,
) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)

	report := func(e observe.Event) {
		if ctx.Err() != nil {
			return
		}
		if err := onEvent(e); err != nil {
			cancel(err)
		}
	}
	observer := observe.New(observe.Options{
		Conn:             conn,
		Source:           source,
		Config:           state.DefaultConfig().With(given),
		Migration:        migrate.Follow(ctx, brokers),
		OnFirstInference: debug.FreeOSMemory,
		Reported:         report,
	})

	go consumeFrames(ctx, observer, func(*model.Frame) {})
	return exitError(ctx, observer.Run(ctx))
}

// consumeFrames passes each frame of an observer that has no dashboard to handle. It also shows the
// progress of the observer's first read of the cluster.
func consumeFrames(ctx context.Context, o *observe.Observer, handle func(*model.Frame)) {
	reading := progress.Begin(ctx, "reading the cluster", progress.Znodes)
	defer reading.End()

	for f := range o.Frames() {
		if f.Progress != nil {
			// The total is left out, because it keeps growing for most of the read.
			reading.Set(f.Progress.Done, unknownTotal)
		} else {
			reading.End()
		}
		handle(&f)
	}
}

// unknownTotal is the total for a progress.Task whose amount of work is unknown.
const unknownTotal = 0

// exitError returns the error with which an observation ends, given the result of Observer.Run. It
// returns nil if the observation was merely stopped, timed out or lost the reader of its output.
func exitError(ctx context.Context, runErr error) error {
	if runErr != nil {
		return source.Unknown(runErr) // the observer has lost its cluster
	}

	cause := context.Cause(ctx)
	if cause == nil || errors.Is(cause, context.Canceled) || errors.Is(cause, context.DeadlineExceeded) || oserr.IsBrokenPipe(cause) {
		return nil
	}
	return cause
}
