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
	Conn           *zkwatch.Conn
	Source         string                // the name of the cluster on the screen
	Context        string                // see model.Frame
	Admin          observe.Administrator // makes changes in admin mode; nil if there may be none
	Brokers        *client.Client        // asked during a migration; may be nil
	Poller         *analysis.Poller      // asks the brokers for the screen; may be nil
	Given          *config.Broker        // the settings that ZooKeeper does not show; may be nil
	Time           TimeOptions
	StateChangeLog io.Writer
	Journal        journal.Options // without a Path, there is no recording; the Header is set here
	Say            func(string)    // gets the messages for an operator who doesn't see the screen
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
	w, err := createJournal(opt.Journal, journal.Header{Mode: mode, Source: opt.Source})
	if err != nil {
		return err
	}
	defer func() {
		if err := w.Close(); err != nil {
			opt.Say(err.Error())
		}
	}()
	var o *observe.Observer
	options := observe.Options{Conn: opt.Conn, Source: opt.Source, Context: opt.Context, Config: state.DefaultConfig().With(opt.Given), Admin: opt.Admin, Migration: migrate.Follow(ctx, opt.Brokers), HistoryBytes: opt.Time.HistoryBytes, OnFirstInference: debug.FreeOSMemory}
	if show != nil {
		judged := make(chan struct{})
		options.FirstDiagnosis, opt.Time.onDiagnosed = judged, sync.OnceFunc(func() { close(judged) })
	}
	if w != nil {
		options.Journal = w.DashboardStatus
		options.Recorded = append(options.Recorded, w.Seen)
	}
	if opt.StateChangeLog != nil {
		log := &debugger.StateChangeLog{W: opt.StateChangeLog}
		options.Recorded = append(options.Recorded, func(r model.Record) {
			c := o.ControllerStatus()
			log.Record(c.ID, c.Epoch, r)
			if err := log.Err(); err != nil {
				cancel(err)
			}
		})
	}
	o, opt.Time.poller = observe.New(options), opt.Poller
	ended := make(chan error, 1)
	go func() { ended <- o.Run(ctx) }()
	if show == nil {
		n := noticePrinter{say: opt.Say}
		takeFrames(ctx, o, n.see)
	} else if err := show(observedScreen(ctx, o, opt.Given, opt.Time)); err != nil {
		cancel(nil)
		<-ended // before its recording is closed
		return err
	}
	cancel(nil)
	return reason(ctx, lost(<-ended))
}

func observedScreen(ctx context.Context, o *observe.Observer, given *config.Broker, opt TimeOptions) Screen {
	now := func(ctx context.Context) (*state.Snapshot, error) {
		t, dualWrite, ok := o.Tree()
		if !ok {
			return nil, analysis.ErrLoading
		}
		snap := state.SnapshotOf(t, given)
		snap.Config.DualWrite = dualWrite
		snap.ObservedChanges = o.ObservedChanges()
		return snap, nil
	}
	opt.decode = o.Decode
	return withForks(ctx, Screen{o.Frames(), o.Do}, now, opt)
}

// Watch monitors a live cluster and passes each event to the callback. It runs until ctx is done or the
// callback returns an error. The broker config and the broker client are optional and may be nil.
func Watch(ctx context.Context, conn *zkwatch.Conn, source string, given *config.Broker, brokers *client.Client, tell func(observe.Event) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	o := observe.New(observe.Options{Conn: conn, Source: source, Config: state.DefaultConfig().With(given), Migration: migrate.Follow(ctx, brokers), OnFirstInference: debug.FreeOSMemory, Reported: func(e observe.Event) {
		if ctx.Err() != nil {
			return
		}
		if err := tell(e); err != nil {
			cancel(err)
		}
	}})
	go takeFrames(ctx, o, func(*model.Frame) {})
	return reason(ctx, lost(o.Run(ctx)))
}

// takeFrames passes on the frames of an observer without a screen, and shows how far its first read is.
func takeFrames(ctx context.Context, o *observe.Observer, see func(*model.Frame)) {
	reading := progress.Begin(ctx, "reading the cluster", progress.Znodes)
	defer reading.End()
	for f := range o.Frames() {
		if f.Progress != nil {
			reading.Set(f.Progress.Done, 0) // its total grows for most of the time
		} else {
			reading.End()
		}
		see(&f)
	}
}

// lost is the error of an observer that has lost its cluster.
func lost(err error) error {
	if err == nil {
		return nil
	}
	return source.Unknown(err)
}

// reason returns the error that ended something. It is nil if somebody just stopped it.
func reason(ctx context.Context, err error) error {
	if why := context.Cause(ctx); err == nil && why != nil && !errors.Is(why, context.Canceled) && !errors.Is(why, context.DeadlineExceeded) && !oserr.IsBrokenPipe(why) {
		return why
	}
	return err
}
