package app

import (
	"context"
	"errors"
	"runtime/debug"
	"time"

	"kstate/internal/util/progress"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// freeMemoryDelay is how long after its end a copy may still be referenced by a frame or a timer.
// Its memory is then freed explicitly, because an observer makes so little garbage that the next
// collection could be minutes away.
const freeMemoryDelay = 3 * time.Second

// A forkSwitch switches the dashboard between a cluster and a simulated copy of it. The original
// cluster keeps running while the copy is shown.
type forkSwitch struct {
	live     Screen // the original cluster
	snapshot snapshotFunc
	opt      TimeOptions
	out      chan frame.Frame

	state   switchState
	pending pendingCopy // zero unless the state is makingCopy
	copy    labCopy     // zero unless the state is showingCopy
	resets  int         // how often a copy has been made again by ResetLab

	liveFrame     frame.Frame   // the original's latest frame
	liveNoticeSeq uint64        // the last of the original's notices that has been taken
	notices       frame.Notices // the notices of the original and the copies, renumbered as one list
}

// A switchState says what a forkSwitch shows. The operator asks for a copy with the command Rehearse.
//
// Rehearse{On: true} leads from showingOriginal to makingCopy, and from there to showingCopy once the
// copy runs. ResetLab leads from showingCopy back to makingCopy. Rehearse{On: false}, or a copy that
// fails to start, leads back to showingOriginal.
type switchState int

const (
	showingOriginal switchState = iota
	makingCopy                  // the original is still shown, with the progress of the copying
	showingCopy
)

// A pendingCopy tracks a simulated copy that is being created in the background.
type pendingCopy struct {
	cancel   func()               // stops the copy, whether it has started yet or not
	status   string               // the latest progress
	progress chan progress.Status // holds only the newest status
	done     chan copyResult
}

type copyResult struct {
	copy labCopy
	err  error
}

// withForks wraps s in a Screen that can show the past, and continue from any moment in a simulated copy.
func withForks(ctx context.Context, s Screen, snapshot snapshotFunc, opt TimeOptions) Screen {
	r := &forkSwitch{
		live:     withHistory(ctx, s, snapshot, opt),
		snapshot: snapshot,
		opt:      opt,
		out:      make(chan frame.Frame, 1),
	}
	commands := newCommandQueue(ctx)
	go r.run(ctx, commands)
	return Screen{Frames: r.out, Submit: commands.submit}
}

func (r *forkSwitch) run(ctx context.Context, commands *commandQueue) {
	defer close(r.out)
	defer commands.close()

	for {
		// The channels of r.copy and r.pending are nil, and so never ready, in the other states.
		select {
		case <-ctx.Done():
			return
		case f, open := <-r.live.Frames:
			if !open {
				return
			}
			r.handleLiveFrame(f)
		case f, open := <-r.copy.Frames:
			if !open {
				return
			}
			r.handleCopyFrame(f)
		case status := <-r.pending.progress:
			r.pending.status = status.String()
			r.showOriginal()
		case result := <-r.pending.done:
			r.finishCopying(result)
		case s := <-commands.pending:
			r.handleCommand(ctx, s)
		}
	}
}

func (r *forkSwitch) handleLiveFrame(f frame.Frame) {
	r.liveFrame = f
	if r.state != showingCopy {
		r.showOriginal()
		return
	}

	// A real cluster depends on kstate's controller, so its notices appear even in the copy.
	if f.Mode == frame.ControlMode {
		var unseen frame.Notices
		unseen.Take(f.Notices, &r.liveNoticeSeq)
		for _, n := range unseen {
			r.addNotice(n.Level, "the real controller: "+n.Text)
		}
	}
}

// handleCopyFrame shows a frame of the copy, with what is needed to compare it to the original.
func (r *forkSwitch) handleCopyFrame(f frame.Frame) {
	original := *r.liveFrame.Present()
	if original.Attention == nil {
		original.Attention = r.copy.baseline.finalAttention
	}
	f.Original = &original
	f.ForkedAt = r.copy.baseline.record
	f.ForkedView = r.copy.baseline.view

	r.copy.breakpoints = f.Breakpoints
	r.show(f, &r.copy.noticeSeq)
}

// handleCommand passes a command to the cluster that it is meant for, unless it is about the copy itself.
func (r *forkSwitch) handleCommand(ctx context.Context, s command.Submission) {
	rehearse, isRehearse := s.Command.(command.Rehearse)
	_, isReset := s.Command.(command.ResetLab)
	leavesCopy := isRehearse && !rehearse.On

	// KeepPaused says that the operator is still there, which matters only to the original's controller.
	_, keepsPaused := s.Command.(command.KeepPaused)

	switch {
	case keepsPaused, r.state == showingOriginal && !isRehearse:
		r.live.Submit(s)
	case r.state == makingCopy && !leavesCopy:
		// The operator may think that this is the copy already, so the original must not get the command.
		r.addNotice(model.Warn, errStillCopying.Error())
		r.showOriginal()
		s.Reply(errStillCopying)
	case isRehearse:
		r.switchCopy(ctx, rehearse.On)
		s.Reply(nil)
	case isReset:
		r.resetCopy(ctx)
		s.Reply(nil)
	default:
		r.copy.Submit(s)
	}
}

var errStillCopying = errors.New("nothing was done: the cluster is still being copied")

// switchCopy begins a copy of the moment on the screen, or returns to the original. It does nothing if
// the dashboard is already there.
func (r *forkSwitch) switchCopy(ctx context.Context, on bool) {
	switch {
	case on && r.state == showingOriginal:
		shown := r.liveFrame
		r.beginCopying(ctx, func(ctx context.Context) (labCopy, error) {
			return startCopyAt(ctx, r.snapshot, &shown, r.opt)
		})
	case !on && r.state == makingCopy:
		r.pending.cancel()
		r.returnToOriginal(model.Info, "the copy was cancelled")
	case !on && r.state == showingCopy:
		r.copy.stop()
		r.returnToOriginal(model.Info, "the copy was discarded")
	}
}

// resetCopy replaces the copy with a new one of the same moment. The lab's own reset would instead
// start a new controller and repair the brokers.
func (r *forkSwitch) resetCopy(ctx context.Context) {
	old := r.copy
	old.stop()
	r.resets++
	r.beginCopying(ctx, func(ctx context.Context) (labCopy, error) { return old.recreate(ctx, old.breakpoints) })
}

// beginCopying calls start in the background. The copy must end with the context that start is given.
func (r *forkSwitch) beginCopying(ctx context.Context, start func(context.Context) (labCopy, error)) {
	statuses := make(chan progress.Status, 1)
	done := make(chan copyResult, 1)
	board := &progress.Board{Show: func(s progress.Status, busy bool) {
		if busy {
			sendLatest(statuses, s)
		}
	}}
	ctx, cancel := context.WithCancel(progress.With(ctx, board))

	r.state = makingCopy
	r.copy = labCopy{}
	r.pending = pendingCopy{cancel: cancel, status: "preparing", progress: statuses, done: done}
	r.showOriginal()

	go func() {
		started, err := start(ctx)
		done <- copyResult{started, err}
		context.AfterFunc(ctx, func() { time.AfterFunc(freeMemoryDelay, debug.FreeOSMemory) })
	}()
}

// finishCopying switches to a copy that has started, or reports why it hasn't.
func (r *forkSwitch) finishCopying(result copyResult) {
	if result.err != nil {
		r.pending.cancel()
		r.returnToOriginal(model.Error, "the cluster could not be copied: "+result.err.Error())
		return
	}

	r.state = showingCopy
	r.copy = result.copy
	r.copy.stop = r.pending.cancel
	r.pending = pendingCopy{}
	r.addNotice(r.copy.greeting.level, r.copy.greeting.text)
}

// returnToOriginal forgets the copy, which the caller has stopped, and shows the original with a notice.
func (r *forkSwitch) returnToOriginal(level model.Level, text string) {
	r.state = showingOriginal
	r.copy = labCopy{}
	r.pending = pendingCopy{}
	r.addNotice(level, text)
	r.showOriginal()
}

func (r *forkSwitch) showOriginal() { r.show(r.liveFrame, &r.liveNoticeSeq) }

// show sends f to the dashboard. It adds f's notices after *noticeSeq to the common list, and
// advances *noticeSeq past them.
func (r *forkSwitch) show(f frame.Frame, noticeSeq *uint64) {
	r.notices.Take(f.Notices, noticeSeq)
	f.Notices = r.notices
	f.Resets += r.resets
	if r.state == makingCopy {
		f.Copying = r.pending.status
	}
	sendLatest(r.out, f)
}

// addNotice adds a notice, which appears with the next frame.
func (r *forkSwitch) addNotice(level model.Level, text string) {
	r.notices.Add(time.Now().UnixMilli(), level, text)
}
