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
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/zkwatch"
)

// ObserveOptions configures Observe.
type ObserveOptions struct {
	Conn    *zkwatch.Conn
	Source  string // the name of the cluster on the screen
	Context string // see frame.Frame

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

	recording, err := createJournal(opt.Journal, journal.Header{Mode: opt.mode(), Source: opt.Source})
	if err != nil {
		return err
	}
	defer func() {
		if err := recording.Close(); err != nil {
			opt.Say(err.Error())
		}
	}()

	o := &observation{opt: opt, recording: recording, show: show, end: cancel}
	o.createObserver(ctx)
	ended := make(chan error, 1)
	go func() { ended <- o.observer.Run(ctx) }()
	displayErr := o.display(ctx)

	// The observer must have stopped before its recording is closed.
	cancel(nil)
	runErr := <-ended
	if displayErr != nil {
		return displayErr
	}
	return exitError(ctx, runErr)
}

func (opt *ObserveOptions) mode() frame.Mode {
	if opt.Admin != nil {
		return frame.AdminMode
	}
	return frame.ObserveMode
}

// An observation connects an observer to its outputs during a call of Observe.
type observation struct {
	opt      ObserveOptions
	observer *observe.Observer
	end      context.CancelCauseFunc // makes Observe return

	// Each of the outputs may be nil.
	recording *journal.Writer
	log       *debugger.StateChangeLog
	show      func(Screen) error

	onDiagnosed func() // tells the observer that the dashboard has its first findings
}

func (o *observation) createObserver(ctx context.Context) {
	options := observe.Options{
		Conn:             o.opt.Conn,
		Source:           o.opt.Source,
		Context:          o.opt.Context,
		Config:           state.DefaultConfig().With(o.opt.Given),
		Admin:            o.opt.Admin,
		Migration:        migrate.Follow(ctx, o.opt.Brokers),
		HistoryBytes:     o.opt.Time.HistoryBytes,
		OnFirstInference: debug.FreeOSMemory,
	}
	if o.show != nil {
		// Inferring the controller's state is expensive, so the dashboard's findings come first.
		diagnosed := make(chan struct{})
		options.FirstDiagnosis = diagnosed
		o.onDiagnosed = sync.OnceFunc(func() { close(diagnosed) })
	}
	if o.recording != nil {
		options.Journal = o.recording.DashboardStatus
		options.Recorded = append(options.Recorded, o.recording.Seen)
	}
	if o.opt.StateChangeLog != nil {
		o.log = &debugger.StateChangeLog{W: o.opt.StateChangeLog}
		options.Recorded = append(options.Recorded, o.writeLog)
	}
	o.observer = observe.New(options)
}

// writeLog writes a record to the state change log, and ends the observation if that fails.
func (o *observation) writeLog(r history.Record) {
	controller := o.observer.ControllerStatus()
	o.log.Record(controller.ID, controller.Epoch, r)
	if err := o.log.Err(); err != nil {
		o.end(err)
	}
}

// display shows the dashboard, or prints the observer's notices if there is none. It returns when
// the operator quits or the observer stops.
func (o *observation) display(ctx context.Context) error {
	if o.show == nil {
		printer := noticePrinter{say: o.opt.Say}
		consumeFrames(ctx, o.observer, printer.printNotices)
		return nil
	}

	timeOpt := o.opt.Time
	timeOpt.poller = o.opt.Poller
	timeOpt.decode = o.observer.Decode
	timeOpt.onDiagnosed = o.onDiagnosed
	present := Screen{Frames: o.observer.Frames(), Submit: o.observer.Submit}
	return o.show(withForks(ctx, present, o.snapshot, timeOpt))
}

// snapshot is the observation's snapshotFunc.
func (o *observation) snapshot(context.Context) (*state.Snapshot, error) {
	tree, dualWrite, ok := o.observer.Tree()
	if !ok {
		return nil, analysis.ErrLoading
	}
	snap := state.SnapshotOf(tree, o.opt.Given)
	snap.Config.DualWrite = dualWrite
	snap.ObservedChanges = o.observer.ObservedChanges()
	return snap, nil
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

	go consumeFrames(ctx, observer, func(*frame.Frame) {})
	return exitError(ctx, observer.Run(ctx))
}

// consumeFrames passes each frame of an observer that has no dashboard to handle. It also shows the
// progress of the observer's first read of the cluster.
func consumeFrames(ctx context.Context, o *observe.Observer, handle func(*frame.Frame)) {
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
	stopped := errors.Is(cause, context.Canceled) || errors.Is(cause, context.DeadlineExceeded)
	if cause == nil || stopped || oserr.IsBrokenPipe(cause) {
		return nil
	}
	return cause
}
