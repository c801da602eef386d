package app

import (
	"context"
	"errors"
	"slices"
	"time"

	"kstate/internal/util/progress"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// The methods in this file wait until a lab's controller has caught up with its work.

const (
	// idleTimeout is how long awaitIdle waits. Its callers then go on, even if the controller is busy.
	idleTimeout = time.Second
	// takeoverTimeout is how long the new controller of a copy may take to reach all brokers.
	takeoverTimeout = time.Minute
)

// Flush returns an up-to-date frame. It first waits until all earlier commands have been handled
// and any pending ZooKeeper watch notifications have arrived. Work started by a command may still
// be in progress.
func (l *Lab) Flush(ctx context.Context) (frame.Frame, error) {
	// Commands are handled in order, and this one does nothing in a lab.
	if _, err := l.Session().Execute(ctx, command.KeepPaused{}); err != nil {
		return frame.Frame{}, err
	}

	l.mu.Lock()
	conns := l.conns
	l.mu.Unlock()
	if conns == nil {
		return frame.Frame{}, errors.New("the controller is being replaced")
	}

	// ZooKeeper sends a notification before the response to any later request.
	if err := conns.Conn.Sync(ctx); err != nil {
		return frame.Frame{}, err
	}
	return l.Session().Frame(ctx)
}

// AwaitController waits until the lab's controller has taken over. It returns early if the
// controller is paused, ctx is done or a short timeout expires.
func (l *Lab) AwaitController(ctx context.Context) {
	l.awaitIdle(ctx, time.Millisecond, func(f *frame.Frame) bool { return f.Controller.Self })
}

// awaitBrokersCaughtUp waits briefly until the brokers have responded to the controller's requests.
// Before that, they would differ from the znodes in every partition, and each difference would be
// investigated.
func (l *Lab) awaitBrokersCaughtUp(ctx context.Context) {
	const checkPeriod = 50 * time.Millisecond
	l.awaitIdle(ctx, checkPeriod, func(f *frame.Frame) bool { return countCaughtUp(f) == len(f.Channels) })
}

// awaitIdle polls once per period until the controller is paused, or is between events and done
// returns true. It gives up after idleTimeout.
func (l *Lab) awaitIdle(ctx context.Context, period time.Duration, done func(*frame.Frame) bool) {
	ctx, cancel := l.clock.WithTimeout(ctx, idleTimeout)
	defer cancel()

	for l.clock.Sleep(ctx, period) {
		f, err := l.Session().Frame(ctx)
		if err != nil || f.Run == frame.Paused {
			return
		}
		if isBetweenEvents(&f) && done(&f) {
			return
		}
	}
}

// awaitTakeover waits until all brokers have responded to a new controller. It returns false if the
// controller reports an error instead, or takes longer than takeoverTimeout.
func (l *Lab) awaitTakeover(ctx context.Context) bool {
	session := l.Session()
	ctx, cancel := l.clock.WithTimeout(ctx, takeoverTimeout)
	defer cancel()

	starting := progress.Begin(ctx, "starting a new controller", progress.Steps)
	defer starting.End()
	var notifying *progress.Task // begins once the controller has only the brokers to wait for
	defer func() { notifying.End() }()

	isError := func(n frame.Notice) bool { return n.Level == model.Error }
	for {
		f, err := session.Frame(ctx)
		if err != nil || slices.ContainsFunc(f.Notices, isError) {
			return false
		}
		recordsSoFar := int(f.Position) - 1 // Position is that of the next record, counted from 1
		starting.Set(recordsSoFar, unknownTotal)

		if recordsSoFar > 0 && isBetweenEvents(&f) {
			caughtUp := countCaughtUp(&f)
			if caughtUp == len(f.Channels) {
				return true
			}
			if notifying == nil {
				notifying = progress.Begin(ctx, "notifying the brokers", progress.Brokers)
			}
			notifying.Set(caughtUp, len(f.Channels))
		}

		select {
		case <-session.Frames():
		case <-ctx.Done():
		}
	}
}

// isBetweenEvents reports whether the controller has no step to take.
func isBetweenEvents(f *frame.Frame) bool { return f.PendingStep == nil }

// countCaughtUp counts the brokers that have responded to all of the controller's requests. It
// includes unresponsive brokers, which aren't worth waiting for.
func countCaughtUp(f *frame.Frame) (n int) {
	for _, c := range f.Channels {
		if c.Depth == 0 || c.Silent(f.Now) > 0 {
			n++
		}
	}
	return n
}
