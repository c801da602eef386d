package cli

import (
	"context"
	"fmt"
	"sync"

	"kstate/internal/app"
	"kstate/internal/app/sim"
	"kstate/internal/debug/debugger"
	"kstate/model"
)

// stepsBefore is how many steps before the failure the dashboard holds the controller.
const stepsBefore = 12

// showSeed opens the dashboard for one controller of a seed.
func showSeed(inv *invocation, opt sim.Options) error {
	if err := requireTerminal(inv); err != nil {
		return err
	}
	if inv.has("break") || inv.has("breakpoints") || inv.has("history-size") {
		return inv.usageErrorf("the dashboard of a seed has no breakpoints and no history: choose the step with --at")
	}
	id, step := int32(inv.number("controller", 1000)), 1
	if f := sim.Play(opt).Failure; f != nil {
		fmt.Fprintln(inv.console.err, f)
		if id = int32(inv.number("controller", int(f.Controller))); id == f.Controller {
			step = max(1, f.Own-stepsBefore)
		}
	}
	held, err := sim.Hold(opt, id, inv.number("at", step))
	if err != nil {
		return err
	}
	defer held.Close()
	ctx, cancel := context.WithCancel(inv.ctx)
	session := debugger.NewSession(held.Options())
	held.Attach(session.Input)
	frames := make(chan model.Frame, 1)
	var loops sync.WaitGroup
	loops.Go(func() { session.Run(ctx) })
	loops.Go(func() { forwardFrames(ctx, session, held, frames) })
	if inv.has("headless") {
		<-ctx.Done()
	} else {
		err = showDashboard(inv, app.Screen{Frames: frames, Do: session.Do})
	}
	cancel()
	loops.Wait()
	return err
}

// forwardFrames passes frames on to the dashboard, replacing any that it has not taken yet.
// While the controller is idle, it lets virtual time go by.
func forwardFrames(ctx context.Context, session *debugger.Session, held *sim.Held, frames chan model.Frame) {
	for {
		select {
		case <-ctx.Done():
			return
		case f := <-session.Frames():
			select {
			case <-frames:
			default:
			}
			frames <- f
			if f.At == nil && f.QueueLen == 0 && f.Run != model.Waiting {
				held.Pass()
			}
		}
	}
}
