package app

import (
	"context"
	"errors"
	"maps"
	"net"
	"strconv"

	"kstate/engine"
	"kstate/internal/config"
	"kstate/internal/debug/debugger"
	"kstate/internal/debug/env"
	"kstate/internal/lab"
	"kstate/internal/lab/script"
	"kstate/model"
	"kstate/zkwatch"
)

// demoRecords is how many records each partition of a demo's lab starts with, so that sizes mean something.
const demoRecords = 50_000

// labEnvironment is the debugger.Environment for a lab. It combines the simulated cluster with the
// controller's connections to it, and so lasts only as long as one controller. A restart or a reset
// gives the session a new engine and a new labEnvironment.
type labEnvironment struct {
	*env.Live      // the controller's connections
	*lab.Lab       // the simulated cluster
	owner     *Lab // outlasts both
}

// Brokers implements debugger.Environment.
func (e *labEnvironment) Brokers(v *model.View) []model.BrokerStatus { return e.Lab.Brokers(v) }

// ExpireSession implements debugger.Environment.
func (e *labEnvironment) ExpireSession() error { return e.Lab.Expire(e.Connection().Session) }

// LoseConnection implements debugger.Lab.
func (e *labEnvironment) LoseConnection(op model.Op, after bool) {
	e.Lab.Lose(e.Connection().Session, op, after)
}

// Scenario implements debugger.Lab.
func (e *labEnvironment) Scenario(f *model.Frame) *model.Scenario {
	if s := e.owner.scenario.Load(); s != nil {
		return s.update(f)
	}
	return nil
}

// Restart implements debugger.Lab. ResetLab replaces both the cluster and the controller, and any
// other command replaces only the controller.
func (e *labEnvironment) Restart(ctx context.Context, c model.Command) (*engine.Engine, debugger.Environment, error) {
	l := e.owner
	switch c := c.(type) {
	case model.ResetLab:
		return l.reset(ctx, c)
	case model.ChangeSetting:
		if _, err := config.Change(&l.config, c); err != nil {
			return nil, nil, err
		}
	}
	l.disconnect()
	return l.connect(ctx, e.Lab)
}

// reset replaces the cluster with a new one on the same port. The command may switch to another
// scenario or to the plain lab. Otherwise any current scenario starts again.
func (l *Lab) reset(ctx context.Context, c model.ResetLab) (*engine.Engine, debugger.Environment, error) {
	if s := l.scenario.Load(); s != nil {
		s.stopSetup()
		s.reset()
	}
	if err := l.stopCluster(); err != nil {
		return nil, nil, err
	}

	if c.Plain {
		l.leaveScenario()
	}
	if c.Scenario != "" {
		s, err := script.Shipped(c.Scenario)
		if err != nil {
			return nil, nil, err
		}
		if err := l.prepareScenario(s, nil); err != nil {
			return nil, nil, err
		}
	}

	l.opt.Cluster.Wipe = true
	eng, environment, err := l.startCluster(ctx)
	if err != nil {
		return nil, nil, err
	}
	if s := l.scenario.Load(); s != nil {
		s.beginSetup(ctx)
	}
	return eng, environment, nil
}

// leaveScenario configures the next cluster and controller as those of the plain lab, on the same port.
func (l *Lab) leaveScenario() {
	port := l.opt.Cluster.Port
	l.opt.Cluster = l.plain.cluster
	l.opt.Cluster.Port = port
	l.opt.Cluster.Records = demoRecords

	l.config = l.plain.config
	l.config.BrokerConfig = maps.Clone(l.config.BrokerConfig)
	l.config.AutoRebalance = false // the balancer would run the election that a demo offers to the operator
	l.scenario.Store(nil)
}

// startCluster starts the cluster and connects a new controller to it.
func (l *Lab) startCluster(ctx context.Context) (*engine.Engine, debugger.Environment, error) {
	cluster, err := lab.Start(ctx, l.opt.Cluster)
	if err != nil {
		return nil, nil, err
	}
	if l.host == nil {
		// Remember the port, so that clients find the cluster again after a reset. A listener's
		// address always has one.
		_, port, _ := net.SplitHostPort(cluster.Addr())
		l.opt.Cluster.Port, _ = strconv.Atoi(port)
	}

	// The lab may have been closed while a reset was starting this cluster.
	l.mu.Lock()
	closed := l.closed
	if !closed {
		l.cluster = cluster
	}
	l.mu.Unlock()
	if closed {
		return nil, nil, errors.Join(errors.New("kstate is shutting down"), cluster.Close())
	}
	return l.connect(ctx, cluster)
}

// connect connects a new controller to the cluster.
func (l *Lab) connect(ctx context.Context, cluster *lab.Lab) (*engine.Engine, debugger.Environment, error) {
	cfg := l.config
	cfg.ID = cluster.ReserveID(l.config.ID)
	cfg.InterBrokerListener = cluster.Listener()
	readZnode := func(path string) []byte { return cluster.Read(path).Data }
	cfg.BrokerConfig = engine.WithDynamicSettings(l.config.BrokerConfig, cfg.ID, readZnode)

	zk := zkwatch.Options{
		Servers:        cluster.Addr(),
		SessionTimeout: cluster.SessionTimeout(),
		Gate:           zkwatch.Controller(),
		OnResend:       l.resent,
	}
	if cfg.RegisterForOldBrokers {
		zk.Gate = zkwatch.Outsider(cfg.ID)
	}
	if l.host != nil {
		zk.Dialer = l.host.Options().Dialer
	}
	conns, err := env.Dial(ctx, env.Options{
		ZooKeeper:     zk,
		ControllerID:  cfg.ID,
		Listener:      cluster.Listener(),
		ClusterID:     cluster.ClusterID(),
		OnInput:       l.input,
		NextID:        func() uint64 { return l.lastRequestID.Add(1) },
		Configs:       true,
		Unclean:       model.IsOn(cfg.BrokerConfig[model.UncleanSetting]),
		UncleanStatic: model.IsOn(l.config.BrokerConfig[model.UncleanSetting]),
		Intercept:     answerFaults{&l.callbacks},
		Random:        cluster.Random(),
		Clock:         l.clock,
	})
	if err != nil {
		return nil, nil, err
	}

	l.mu.Lock()
	l.conns = conns
	l.runningConfig = l.config
	l.runningConfig.InterBrokerListener = cluster.Listener()
	cluster.Cluster().SetProperties(config.OfEngine(l.runningConfig).Over(l.opt.Given).Texts())
	l.mu.Unlock()

	self := conns.Self()
	cfg.Self = &self
	return engine.New(cfg), &labEnvironment{Live: conns, Lab: cluster, owner: l}, nil
}

// stopCluster closes the controller's connections and the cluster.
func (l *Lab) stopCluster() error {
	l.disconnect()

	l.mu.Lock()
	cluster := l.cluster
	l.cluster = nil
	l.mu.Unlock()
	if cluster == nil {
		return nil
	}
	return cluster.Close()
}

// disconnect closes the controller's connections.
func (l *Lab) disconnect() {
	l.mu.Lock()
	conns := l.conns
	l.conns = nil
	l.mu.Unlock()
	if conns != nil {
		conns.Close()
	}
}
