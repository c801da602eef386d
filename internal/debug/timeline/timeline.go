package timeline

import (
	"context"
	"errors"
	"time"

	"kstate/internal/debug/analysis"
	"kstate/internal/debug/debugger"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/history"
)

// Options configures Run. All fields except Start and Brokers are required.
type Options struct {
	// The live session: a controller, an observer or a replay.
	Frames <-chan frame.Frame       // its frames, which show the present
	Submit func(command.Submission) // sends it a command

	// The dashboard.
	Commands <-chan command.Submission // the operator's commands
	Show     func(frame.Frame)         // draws a frame

	Breakpoints *debugger.Breakpoints
	Snapshot    func() analysis.Snapshot // returns the present cluster; any goroutine may call it
	Start       command.LookAt           // the position at which a replay opens

	// Brokers queries the brokers. It is nil if they can't be queried. The caller runs it, and adds
	// its responses to Snapshot.
	Brokers *analysis.Poller
}

const (
	// defaultPace is the playback speed, in transitions per second, until the operator changes it.
	defaultPace = 5

	// maxRedrawDelay is how long the timeline waits for a frame's analysis before it shows the frame
	// anyway. Drawing the frame first without its analysis and then with it would flicker.
	maxRedrawDelay = 30 * time.Millisecond
)

// A timeline holds the state of Run. The dashboard is in one of three states:
//
//	showing the present     past is nil
//	showing a past moment   past is set
//	playing back the past   past is set, and playTimer is running
//
// Live frames keep arriving in all three. See goTo for moving between the present and the past.
type timeline struct {
	Options

	present frame.Frame  // the latest live frame
	past    *frame.Frame // the past moment on the screen, if any

	// history is the history that the operator browses. It follows present.History, but stays
	// behind once the live history has discarded the moment on the screen.
	history history.View

	pace      command.Pace // the playback speed
	playTimer timer        // fires when playback should advance

	notices        frame.Notices // the session's notices, merged with the timeline's own
	lastLiveNotice uint64        // the sequence number of the last notice taken from the session

	// The present keeps its own worker while the screen shows the past. Breakpoints depend on that
	// worker's findings, and it knows how long each finding has existed.
	presentWorker *analysis.Worker
	pastWorker    *analysis.Worker
	subjects      analysis.Subjects // what the operator has selected for analysis
	redrawDelay   timer             // runs while the screen waits for a worker
	searchAuditor analysis.Auditor  // computes past findings, to match them against breakpoints
}

// Run runs the timeline until ctx is done or opt.Frames is closed.
func Run(ctx context.Context, opt Options) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	t := &timeline{
		Options:       opt,
		pace:          defaultPace,
		presentWorker: analysis.Start(ctx, opt.snapshot),
		pastWorker:    analysis.Start(ctx, opt.snapshot),
	}
	t.explainInitialBreakpoints()

	// Commands and broker responses need a frame to apply to. Their channels stay nil, and are
	// therefore not read, until the first frame has arrived.
	var commands <-chan command.Submission
	var brokersChanged <-chan struct{}

	for {
		select {
		case <-ctx.Done():
			return

		case f, open := <-opt.Frames:
			if !open {
				return
			}
			t.setPresent(f)
			commands = opt.Commands
			if opt.Brokers != nil {
				brokersChanged = opt.Brokers.Changed()
			}

		case s := <-commands:
			forSession, refusal := t.handleCommand(s.Command, s.Request)
			if forSession {
				t.Submit(s)
				continue // The timeline hasn't changed, so there is nothing to redraw.
			}
			s.Reply(refusal)

		case <-brokersChanged:
			t.handleBrokerResponses()

		case <-t.playTimer.fired:
			t.advancePlayback()

		case <-t.presentWorker.Changed():
			t.attachPresentAnalysis()
			if t.showsPresent() && t.present.Forecast != nil {
				t.redrawDelay.stop()
			}

		case <-t.pastWorker.Changed():
			if _, complete := t.pastWorker.Answers(); complete {
				t.redrawDelay.stop()
			}

		case <-t.redrawDelay.fired:
			t.redrawDelay.stop()
		}

		if !t.redrawDelay.isRunning() {
			t.Show(t.frame())
		}
	}
}

func (t *timeline) showsPresent() bool { return t.past == nil }
func (t *timeline) showsPast() bool    { return t.past != nil }

// notify shows the operator a notice.
func (t *timeline) notify(level model.Level, text string) {
	t.notices.Add(time.Now().UnixMilli(), level, text)
}

// refuse shows the operator why a command is rejected, and returns that reason as an error.
func (t *timeline) refuse(level model.Level, why string) error {
	t.notify(level, why)
	return errors.New(why)
}

// delayRedraw gives the workers time to analyse a frame before it is shown. It doesn't extend a
// delay that is already running.
func (t *timeline) delayRedraw() {
	if !t.redrawDelay.isRunning() {
		t.redrawDelay.start(maxRedrawDelay)
	}
}

// A timer is a one-shot timer that a select can wait on even while it is stopped. It counts as
// running until stop is called, even if it has fired. The zero value is stopped.
type timer struct {
	fired <-chan time.Time
}

func (t *timer) start(d time.Duration) { t.fired = time.After(d) }
func (t *timer) stop()                 { t.fired = nil }
func (t *timer) isRunning() bool       { return t.fired != nil }
