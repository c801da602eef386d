package app

import (
	"context"
	"fmt"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/debug/debugger"
	"kstate/internal/lab"
	"kstate/internal/lab/broker"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/znode"
)

// This file starts the lab for a simulated copy of a cluster. The lab gets the znodes, logs, failures
// and breakpoints that the original had at a moment of its history, which a forkPoint describes.

// start starts the lab. If the controller was forked, the lab then owns the fork's engine, and start
// closes that engine if it fails.
func (o *forkPoint) start(ctx context.Context, t TimeOptions) (l *Lab, err error) {
	origin := &frame.ForkOrigin{Source: o.shown.Source, At: o.shown.Now}
	if o.shown.ForkOf != nil {
		origin.Source = o.shown.ForkOf.Source
	}
	opt := LabOptions{
		ForkOf:      origin,
		Settings:    o.shown.Settings,
		Given:       o.given,
		KeepLeaders: true,
		Paused:      o.startsPaused(),
		Time:        TimeOptions{HistoryBytes: t.HistoryBytes, Breakpoints: &debugger.Breakpoints{}},
	}
	if t.labOptions != nil {
		opt.Cluster = t.labOptions()
	}
	if o.hasFork() {
		opt.forkPoint = o
		o.copyBreakpoints(opt.Time.Breakpoints)
	}

	err = o.configureCluster(ctx, &opt.Cluster)
	if err == nil {
		l, err = StartLab(ctx, opt)
	}
	if err != nil && o.hasFork() {
		o.fork.Engine.Close()
	}
	return l, err
}

// configureCluster sets the znodes, the brokers and the logs of the copy in c.
func (o *forkPoint) configureCluster(ctx context.Context, c *lab.Options) error {
	tree := o.tree.Fork()
	protocol := model.NoIBP
	if o.hasFork() {
		cfg := o.fork.Engine.Config()
		protocol = cfg.IBP
		c.Listener = cfg.InterBrokerListener

		// The controller may be registered like a broker, but no simulated broker may take its place.
		c.NoBrokers = []int32{cfg.ID}
		tree.Remove(znode.BrokerIDPath(cfg.ID))
	}

	// The copy can do without the brokers' dynamic configs, but not without any other znode.
	masked, _ := state.SnapshotOf(tree, nil).WithoutSecrets()
	initialZnodes, unreadable := labZnodes(ctx, masked)
	for _, path := range unreadable {
		if !strings.HasPrefix(path, znode.ConfigBrokersPath) {
			return fmt.Errorf("permission denied on %s", path)
		}
	}
	c.Znodes = initialZnodes
	c.Brokers = 1 // any number but 0 gives each registered broker a simulated one
	for _, b := range o.shown.Brokers {
		c.Spare = append(c.Spare, b.ID)
	}

	logs := o.logs()
	inheritedSetup := c.Setup
	c.Setup = func(id int32, s *broker.Settings) {
		s.InterBrokerProtocol = protocol
		if inheritedSetup != nil {
			inheritedSetup(id, s)
		}
		s.Logs = logs.readable[id]
		s.LostLogs = logs.lost[id]
	}
	return nil
}

// reproduceFailures makes the simulated brokers fail like the original ones. It ignores errors,
// because the dashboard's list of brokers shows the result.
func (o *forkPoint) reproduceFailures(ctx context.Context, l *lab.Lab) {
	for _, c := range o.failureCommands() {
		if start, ok := c.(command.StartBroker); ok {
			go func() { _ = l.Cluster().Start(ctx, start.Broker) }() // it waits until it can register
		} else {
			_, _ = l.Operate(ctx, c)
		}
	}
}

// copyBreakpoints adds the original's breakpoints as new ones, without their hits.
func (o *forkPoint) copyBreakpoints(to *debugger.Breakpoints) {
	for _, b := range o.shown.Breakpoints {
		b.ID = 0
		b.Hits = 0
		_ = to.Set(command.SetBreakpoint{Breakpoint: b}) // it is valid, and isn't saved to a file
	}
}
