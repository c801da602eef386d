package app

import (
	"context"
	"errors"
	"maps"
	"net"
	"strconv"

	"kstate/engine"
	"kstate/internal/config"
	"kstate/internal/debug/env"
	"kstate/internal/lab"
	"kstate/internal/lab/script"
	"kstate/model"
	"kstate/model/command"
	"kstate/zkwatch"
)

// This file starts and stops the two parts of a Lab. A restart replaces only the controller, and a
// reset replaces the simulated cluster as well.

// SampleRecords is how many records each partition of the dashboard's sample topics starts with, so that sizes
// mean something.
const SampleRecords = 50_000

// A labController is a new controller that is connected to the lab's cluster, but doesn't run yet.
type labController struct {
	engine      *engine.Engine
	environment *labEnvironment
}

// restart carries out a command that needs a new controller, and returns that controller.
func (l *Lab) restart(ctx context.Context, cmd command.Command, cluster *lab.Lab) (*labController, error) {
	switch cmd := cmd.(type) {
	case command.ResetLab:
		return l.reset(ctx, cmd)
	case command.ChangeSetting:
		if _, err := config.Change(&l.next.controller, cmd); err != nil {
			return nil, err
		}
	}
	l.disconnectController()
	return l.connectController(ctx, cluster)
}

// reset replaces the cluster with a new one on the same port. The command may choose another
// scenario, or none (Plain). Otherwise any current scenario starts again.
func (l *Lab) reset(ctx context.Context, c command.ResetLab) (*labController, error) {
	if s := l.scenario.Load(); s != nil {
		s.stopSetup()
		s.reset()
	}
	if err := l.stopCluster(); err != nil {
		return nil, err
	}

	if c.Plain {
		l.leaveScenario()
	}
	if c.Scenario != "" {
		s, err := script.Shipped(c.Scenario)
		if err != nil {
			return nil, err
		}
		if err := l.prepareScenario(s, nil); err != nil {
			return nil, err
		}
	}

	l.next.cluster.Wipe = true
	controller, err := l.startCluster(ctx)
	if err != nil {
		return nil, err
	}
	if s := l.scenario.Load(); s != nil {
		s.beginSetup(ctx)
	}
	return controller, nil
}

// leaveScenario configures the next cluster and controller as those of a lab without a scenario, on
// the same port.
func (l *Lab) leaveScenario() {
	port := l.next.cluster.Port
	l.next = l.plain
	l.next.cluster.Port = port
	l.next.cluster.Records = SampleRecords
	l.next.controller.BrokerConfig = maps.Clone(l.plain.controller.BrokerConfig)
	l.next.controller.AutoRebalance = false // the balancer would run the election that a demo offers to the operator
	l.scenario.Store(nil)
}

// startCluster starts the cluster and connects a new controller to it.
func (l *Lab) startCluster(ctx context.Context) (*labController, error) {
	cluster, err := lab.Start(ctx, l.next.cluster)
	if err != nil {
		return nil, err
	}
	if embeddedZooKeeper := l.host == nil; embeddedZooKeeper {
		// Remember the port, so that clients find the cluster again after a reset. A listener's
		// address always has one.
		_, port, _ := net.SplitHostPort(cluster.Addr())
		l.next.cluster.Port, _ = strconv.Atoi(port)
	}

	// The lab may have been closed while a reset was starting this cluster.
	l.mu.Lock()
	closed := l.closed
	if !closed {
		l.cluster = cluster
	}
	l.mu.Unlock()
	if closed {
		return nil, errors.Join(errors.New("kstate is shutting down"), cluster.Close())
	}
	return l.connectController(ctx, cluster)
}

// connectController connects a new controller to the cluster.
func (l *Lab) connectController(ctx context.Context, cluster *lab.Lab) (*labController, error) {
	cfg := l.next.controller
	cfg.ID = cluster.ReserveID(l.next.controller.ID)
	cfg.InterBrokerListener = cluster.Listener()
	readZnode := func(path string) []byte { return cluster.Read(path).Data }
	cfg.BrokerConfig = engine.WithDynamicSettings(l.next.controller.BrokerConfig, cfg.ID, readZnode)

	conns, err := env.Dial(ctx, l.connectionOptions(cluster, &cfg))
	if err != nil {
		return nil, err
	}

	l.mu.Lock()
	l.conns = conns
	l.runningConfig = l.next.controller
	l.runningConfig.InterBrokerListener = cluster.Listener()
	serverProperties := config.OfEngine(l.runningConfig).Over(l.opt.Given).Texts()
	cluster.Cluster().SetProperties(serverProperties)
	l.mu.Unlock()

	self := conns.Self()
	cfg.Self = &self
	environment := &labEnvironment{Live: conns, simulatedCluster: cluster, owner: l}
	return &labController{engine: engine.New(cfg), environment: environment}, nil
}

// connectionOptions returns how a controller with the given config connects to the cluster.
func (l *Lab) connectionOptions(cluster *lab.Lab, cfg *engine.Config) env.Options {
	zk := zkwatch.Options{
		Servers:        cluster.Addr(),
		SessionTimeout: cluster.SessionTimeout(),
		Gate:           zkwatch.Controller(),
		OnResend:       l.resent,
	}
	if cfg.RegisterForOldBrokers {
		zk.Gate = zkwatch.Brokerless(cfg.ID) // also lets the controller register like a broker
	}
	if l.host != nil {
		zk.Dialer = l.host.Options().Dialer
	}

	return env.Options{
		ZooKeeper:     zk,
		ControllerID:  cfg.ID,
		Listener:      cluster.Listener(),
		ClusterID:     cluster.ClusterID(),
		OnInput:       l.input,
		NextID:        func() uint64 { return l.lastRequestID.Add(1) },
		Configs:       true,
		Unclean:       model.IsOn(cfg.BrokerConfig[model.UncleanSetting]),
		UncleanStatic: model.IsOn(l.next.controller.BrokerConfig[model.UncleanSetting]),
		Intercept:     answerFaults{&l.callbacks},
		Random:        cluster.Random(),
		Clock:         l.clock,
	}
}

// stopCluster closes the controller's connections and the cluster.
func (l *Lab) stopCluster() error {
	l.disconnectController()

	l.mu.Lock()
	cluster := l.cluster
	l.cluster = nil
	l.mu.Unlock()
	if cluster == nil {
		return nil
	}
	return cluster.Close()
}

// disconnectController closes the controller's connections.
func (l *Lab) disconnectController() {
	l.mu.Lock()
	conns := l.conns
	l.conns = nil
	l.mu.Unlock()
	if conns != nil {
		conns.Close()
	}
}
