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
	"kstate/model/frame"
	"kstate/model/history"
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
	return Screen{Frames: l.Session().Frames(), Submit: l.Session().Submit}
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
func (l *Lab) znodes() history.Znodes {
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

func (l *Lab) disk(broker int32) []frame.LogDir {
	if cluster := l.Cluster(); cluster != nil {
		return cluster.Disk(broker)
	}
	return nil
}

// optionsForCopy returns the cluster options that a copy of the lab inherits.
func (l *Lab) optionsForCopy() lab.Options {
	if cluster := l.Cluster(); cluster != nil {
		return cluster.OptionsForCopy()
	}
	return lab.Options{}
}
