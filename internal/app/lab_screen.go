package app

import (
	"context"
	"errors"
	"time"

	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/debug/analysis"
	"kstate/internal/kafka/security"
	"kstate/internal/lab"
	"kstate/model"
)

// labPollPeriod is how often a lab's dashboard queries the brokers. They are quicker than real ones.
const labPollPeriod = time.Second

// Screen returns a Screen that shows the lab until ctx is done. The Screen consumes the frames from
// the lab's Session.
func (l *Lab) Screen(ctx context.Context) Screen {
	return withForks(ctx, l.sessionScreen(), l.snapshot, l.timeOptions())
}

// sessionScreen returns a Screen that shows only the present.
func (l *Lab) sessionScreen() Screen {
	return Screen{Frames: l.Session().Frames(), Do: l.Session().Do}
}

// timeOptions returns the lab's TimeOptions, with a new poller for its brokers.
func (l *Lab) timeOptions() TimeOptions {
	opt := l.opt.Time
	opt.labOptions = l.optionsForCopy
	opt.controllerConfig = l.Session().Config
	opt.disk = l.disk
	opt.beforePolling = l.awaitBrokersCaughtUp

	prober := &probe.Prober{
		Channel:        security.Channel{Protocol: security.Plaintext},
		Pause:          labPollPeriod,
		ContactTimeout: 2 * labPollPeriod,
		Clock:          l.clock,
		StandIns:       len(l.next.cluster.Znodes) > 0,
	}
	// In a copy, polling is off at first, because its empty logs say nothing about the original's.
	pollingOn := l.opt.ForkOf == nil
	opt.poller = analysis.NewPoller(prober, labPollPeriod, pollingOn)
	return opt
}

// snapshot is the lab's snapshotFunc.
func (l *Lab) snapshot(context.Context) (*state.Snapshot, error) {
	l.mu.Lock()
	cluster := l.cluster
	cfg := l.runningConfig
	l.mu.Unlock()
	if cluster == nil {
		return nil, errors.New("the lab is not running")
	}

	tree, err := cluster.Znodes()
	return state.SnapshotOf(tree, config.OfEngine(cfg).Over(l.opt.Given)), err
}

// znodes returns the cluster's znodes, or nil if they aren't available.
func (l *Lab) znodes() model.Znodes {
	cluster := l.Cluster()
	if cluster == nil {
		return nil
	}
	tree, err := cluster.Znodes()
	if err != nil {
		return nil
	}
	return &tree
}

func (l *Lab) disk(broker int32) []model.LogDir {
	if cluster := l.Cluster(); cluster != nil {
		return cluster.Disk(broker)
	}
	return nil
}

// optionsForCopy returns the cluster options that a copy of the lab inherits.
func (l *Lab) optionsForCopy() lab.Options {
	if cluster := l.Cluster(); cluster != nil {
		return cluster.Like()
	}
	return lab.Options{}
}

// Flush returns an up-to-date frame. It first waits until all earlier commands have been handled
// and any pending ZooKeeper watch notifications have arrived. Work started by a command may still
// be in progress.
func (l *Lab) Flush(ctx context.Context) (model.Frame, error) {
	// Commands are handled in order, and this one does nothing in a lab.
	if _, err := l.Session().Execute(ctx, model.KeepPaused{}); err != nil {
		return model.Frame{}, err
	}

	l.mu.Lock()
	conns := l.conns
	l.mu.Unlock()
	if conns == nil {
		return model.Frame{}, errors.New("the controller is being replaced")
	}

	// ZooKeeper sends a notification before the response to any later request.
	if err := conns.Conn.Sync(ctx); err != nil {
		return model.Frame{}, err
	}
	return l.Session().Frame(ctx)
}

// AwaitController waits until the lab's controller has taken over. It returns early if the
// controller is paused, ctx is done or a short timeout expires.
func (l *Lab) AwaitController(ctx context.Context) {
	l.awaitIdle(ctx, time.Millisecond, func(f *model.Frame) bool { return f.Controller.Self })
}

// awaitBrokersCaughtUp waits briefly until the brokers have responded to the controller's requests.
// Before that, they would differ from the znodes in every partition, and each difference would be
// investigated.
func (l *Lab) awaitBrokersCaughtUp(ctx context.Context) {
	const checkPeriod = labPollPeriod / 20
	l.awaitIdle(ctx, checkPeriod, func(f *model.Frame) bool { return countCaughtUp(f) == len(f.Channels) })
}

// awaitIdle polls once per period until the controller is paused, or is between events and done
// returns true. It gives up after labPollPeriod.
func (l *Lab) awaitIdle(ctx context.Context, period time.Duration, done func(*model.Frame) bool) {
	ctx, cancel := l.clock.WithTimeout(ctx, labPollPeriod)
	defer cancel()

	for l.clock.Sleep(ctx, period) {
		f, err := l.Session().Frame(ctx)
		if err != nil || f.Run == model.Paused {
			return
		}
		if isBetweenEvents(&f) && done(&f) {
			return
		}
	}
}
