package cli

import (
	"context"
	"fmt"
	"sync"

	"kstate/internal/app"
	"kstate/internal/debug/debugger"
	"kstate/internal/testkit/sim"
	"kstate/model"
)

const (
	// firstSimController is the id of the first controller in a simulated cluster.
	firstSimController = 1000

	// stepsBeforeFailure is how many steps before a failure the dashboard pauses the controller.
	stepsBeforeFailure = 12
)

// showSeed implements kstate sim --dashboard. It replays a seed up to one controller's step, and
// lets the operator take the following steps in the dashboard.
func showSeed(inv *invocation, opt sim.Options) error {
	if err := requireTerminal(inv); err != nil {
		return err
	}
	if inv.hasAny("break", "breakpoints", "history-size") {
		return inv.usageErrorf("the dashboard of a seed has no breakpoints and no history: choose the step with --at")
	}

	// Play the whole seed first, to find out whether and where it fails.
	failure := sim.Play(opt).Failure
	controller := int32(inv.number("controller", firstSimController))
	step := 1
	if failure != nil {
		fmt.Fprintln(inv.console.err, failure)
		if !inv.has("controller") {
			controller = failure.Controller
		}
		if controller == failure.Controller {
			step = max(1, failure.Own-stepsBeforeFailure) // Own counts that controller's steps
		}
	}

	held, err := sim.Hold(opt, controller, inv.number("at", step))
	if err != nil {
		return err
	}
	defer held.Close()

	ctx, cancel := context.WithCancel(inv.ctx)
	session := debugger.NewSession(held.Options())
	held.Attach(session.Input)
	frames := make(chan model.Frame, 1)
	var goroutines sync.WaitGroup
	goroutines.Go(func() { session.Run(ctx) })
	goroutines.Go(func() { forwardFrames(ctx, session, held, frames) })

	if inv.has("headless") {
		<-ctx.Done()
	} else {
		err = showDashboard(inv, app.Screen{Frames: frames, Do: session.Do})
	}
	cancel()
	goroutines.Wait()
	return err
}

// forwardFrames passes the session's frames to the dashboard until ctx is done. Whenever a frame
// shows that the controller is idle, it advances the simulation's virtual time.
func forwardFrames(ctx context.Context, session *debugger.Session, held *sim.Held, frames chan model.Frame) {
	for {
		select {
		case <-ctx.Done():
			return
		case frame := <-session.Frames():
			// Discard a frame that the dashboard hasn't taken yet, so that the send can't block.
			select {
			case <-frames:
			default:
			}
			frames <- frame

			idle := frame.At == nil && frame.QueueLen == 0 && frame.Run != model.Waiting
			if idle {
				held.Pass()
			}
		}
	}
}
