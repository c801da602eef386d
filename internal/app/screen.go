package app

import (
	"context"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/debug/analysis"
	"kstate/internal/debug/debugger"
	"kstate/internal/debug/timeline"
	"kstate/internal/lab"
	"kstate/model/command"
	"kstate/model/frame"
)

// A Screen connects a dashboard to a running mode. It delivers frames and accepts commands.
//
// Screens are built in layers, each of which is a goroutine that wraps another Screen. The innermost
// one shows a mode's present state. withHistory adds browsing the past and the findings, and
// withForks adds switching to a simulated copy.
type Screen struct {
	Frames <-chan frame.Frame       // holds only the newest frame
	Submit func(command.Submission) // returns at once; the reply comes later
}

// TimeOptions configures history browsing and breakpoints. With the zero value, no history is kept.
type TimeOptions struct {
	HistoryBytes int64
	Breakpoints  *debugger.Breakpoints

	// The remaining fields are optional, and each mode sets those that apply to it.
	start            command.LookAt       // the moment to show first; see timeline.Options
	controllerConfig func() engine.Config // set if kstate runs the controller
	poller           *analysis.Poller     // set if the brokers can be queried

	// These are set by a lab.
	labOptions    func() lab.Options                // returns the options that a copy inherits
	disk          func(broker int32) []frame.LogDir // returns a simulated broker's log directories
	beforePolling func(context.Context)             // waits until the brokers are worth querying

	// These are set by an observer.
	decode      analysis.Decoder
	onDiagnosed func() // is called for each frame whose findings are complete
}

// withHistory wraps s in a Screen that can show the past, and that adds findings and the brokers'
// responses to its frames.
func withHistory(ctx context.Context, s Screen, snapshot snapshotFunc, opt TimeOptions) Screen {
	out := make(chan frame.Frame, 1)
	commands := newCommandQueue(ctx)
	if opt.poller != nil {
		opt.poller.Decode = opt.decode
		go pollBrokers(ctx, snapshot, opt)
	}

	show := func(f frame.Frame) {
		sendLatest(out, f)
		attention := f.Present().Attention
		diagnosed := attention != nil && !attention.Trying
		if diagnosed && opt.onDiagnosed != nil {
			opt.onDiagnosed()
		}
	}
	options := timeline.Options{
		Frames:      s.Frames,
		Submit:      s.Submit,
		Commands:    commands.pending,
		Show:        show,
		Breakpoints: opt.Breakpoints,
		Start:       opt.start,
		Snapshot:    func() analysis.Snapshot { return analysisSnapshot(ctx, snapshot, opt) },
		Brokers:     opt.poller,
	}
	if options.Breakpoints == nil {
		options.Breakpoints = &debugger.Breakpoints{}
	}

	go func() {
		defer close(out)
		defer commands.close()
		timeline.Run(ctx, options)
	}()
	return Screen{Frames: out, Submit: commands.submit}
}

func pollBrokers(ctx context.Context, snapshot snapshotFunc, opt TimeOptions) {
	if opt.beforePolling != nil {
		opt.beforePolling(ctx)
	}
	opt.poller.Run(ctx, func() (*state.Snapshot, error) { return snapshot(ctx) })
}

// analysisSnapshot returns the cluster's present state, with what else the mode knows about it.
func analysisSnapshot(ctx context.Context, snapshot snapshotFunc, opt TimeOptions) analysis.Snapshot {
	snap, err := snapshot(ctx)
	if err == nil && opt.poller != nil {
		snap = snap.WithAnswers(opt.poller.Answers())
	}
	if snap == nil {
		snap = state.NewSnapshot("")
	}

	s := analysis.Snapshot{Snapshot: *snap, Err: err, Disk: opt.disk, Decode: opt.decode}
	if opt.controllerConfig != nil {
		s.Controller = opt.controllerConfig()
	}
	return s
}

// sendLatest sends v on c, in place of any value that hasn't been received yet. The channel must have
// a capacity of one and no other sender.
func sendLatest[T any](c chan T, v T) {
	select {
	case <-c:
	default:
	}
	c <- v
}
