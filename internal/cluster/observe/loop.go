package observe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/zkwatch"
)

// changesPerFrame is the most changes that are applied between two chances to send a frame. Without
// that limit, the first read of 300,000 znodes would freeze the screen.
const changesPerFrame = 4096

// Run watches the cluster until ctx is done or the connection is closed. It returns nil if ctx is done.
func (o *Observer) Run(ctx context.Context) error {
	defer close(o.frames)
	defer o.end()

	o.checks.timeouts = cmp.Or(o.checks.timeouts, state.TimeoutsFrom(ctx))
	o.sendFrame()

	onProgress := func(p zkwatch.Progress) {
		o.loadProgress.Store(&frame.Progress{Done: p.Read, Total: p.Found, What: "znodes"})
	}
	mirror, err := o.opt.Conn.Mirror(zkwatch.MirrorOptions{OnProgress: onProgress, Recycle: true})
	if err != nil {
		return err
	}
	defer mirror.Close()

	stopShadow := o.shadowLink.start(ctx)
	defer stopShadow()

	return o.loop(ctx, mirror)
}

// loop is the Observer's event loop. The mirror delivers all znodes once, and then their changes.
func (o *Observer) loop(ctx context.Context, mirror *zkwatch.Mirror) error {
	ticker := newLoopTicker()
	defer ticker.Stop()

	for {
		select {
		case <-ctx.Done():
			return nil
		case changes, open := <-mirror.Changes():
			if !open {
				return mirror.Err()
			}
			for batch := range slices.Chunk(changes, changesPerFrame) {
				o.apply(batch)
				o.sendFrameIfDue()
			}
		case <-o.shadowLink.updatesReady:
			o.takeShadowUpdates()
		case s := <-o.commands:
			o.handleCommand(s)
		case answer := <-o.copyRequests:
			answer <- clusterCopy{cluster: o.cluster.Fork(), tree: o.tree.Fork()}
		case result := <-o.admin.Results():
			o.admin.HandleResult(result)
		case <-ticker.C:
			o.handleTick()
			if o.conn.isLoaded() {
				ticker.slowDownIfIdle()
			}
			continue // a tick doesn't count as activity
		}
		ticker.noteActivity()
	}
}

func (o *Observer) handleTick() {
	o.checkDualWrite(time.Now())
	o.runPeriodicChecks()
	o.conn.checkLogin(&o.out, o.opt.Conn)
	o.admin.Follow()
	o.sendFrameIfDue()
}

func (o *Observer) handleCommand(s command.Submission) {
	handled := o.admin.Command(s)
	if !handled {
		why := o.refusal(s.Command)
		o.out.notify(model.Warn, why)
		s.Reply(errors.New(why))
	}
}

// refusal returns a message explaining why c is not supported in the current mode.
func (o *Observer) refusal(c command.Command) string {
	mode := o.mode()
	switch c.(type) {
	case command.Pause, command.Continue, command.StepBy:
		return fmt.Sprintf("only lab and control mode can pause the controller; this is %s mode", mode)
	}
	if mode == frame.AdminMode {
		return "this is not possible on a live cluster"
	}
	return "observe mode is read-only"
}

func (o *Observer) mode() frame.Mode {
	if o.admin.isReadOnly() {
		return frame.ObserveMode
	}
	return frame.AdminMode
}
