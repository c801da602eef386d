package main

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"kstate/internal/debug/debugger"
	"kstate/internal/testkit/sim"
	"kstate/internal/util/term"
	"kstate/model/frame"
	"kstate/ui"
)

// stepsBeforeFailure is how many steps before a failure the dashboard pauses the controller.
const stepsBeforeFailure = 12

// showSeed replays a seed up to one controller's step, and lets the developer take the following
// steps in the dashboard.
func (p *player) showSeed(ctx context.Context) error {
	if !term.IsTerminal(p.out) {
		return errors.New("--dashboard needs a terminal")
	}

	// Play the whole seed first, to find out whether and where it fails.
	if failure := sim.Play(p.opt).Failure; failure != nil {
		fmt.Fprintln(p.out, failure)
		if !p.flags.Changed("controller") {
			p.controller = failure.Controller
		}
		if !p.flags.Changed("at") && p.controller == failure.Controller {
			p.pauseAt = max(1, failure.Own-stepsBeforeFailure) // Own counts that controller's steps
		}
	}

	held, err := sim.Hold(p.opt, p.controller, p.pauseAt)
	if err != nil {
		return err
	}
	defer held.Close()

	ctx, cancel := context.WithCancel(ctx)
	session := debugger.NewSession(held.Options())
	held.Attach(session.Input)
	frames := make(chan frame.Frame, 1)
	var goroutines sync.WaitGroup
	goroutines.Go(func() { session.Run(ctx) })
	goroutines.Go(func() { forwardFrames(ctx, session, held, frames) })

	err = ui.Run(ctx, ui.Options{Frames: frames, Submit: session.Submit, ASCII: term.OnlyASCII()})
	cancel()
	goroutines.Wait()
	return err
}

// forwardFrames passes the session's frames to the dashboard until ctx is done. Whenever a frame
// shows that the controller is idle, it advances the simulation's virtual time.
func forwardFrames(ctx context.Context, session *debugger.Session, held *sim.Held, frames chan frame.Frame) {
	for {
		select {
		case <-ctx.Done():
			return
		case f := <-session.Frames():
			// Discard a frame that the dashboard hasn't taken yet, so that the send can't block.
			select {
			case <-frames:
			default:
			}
			frames <- f

			idle := f.PendingStep == nil && f.QueueLen == 0 && f.Run != frame.Waiting
			if idle {
				held.Pass()
			}
		}
	}
}
