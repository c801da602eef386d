package env

import (
	"context"
	"fmt"
	"net"
	"time"

	"kstate/internal/kafka/security"
	"kstate/internal/kafka/wire"
	"kstate/internal/util/clock"
	"kstate/model"
	"kstate/zkwatch"
)

// Dial opens the listeners, connects to ZooKeeper and returns a new Live.
func Dial(ctx context.Context, opt Options) (*Live, error) {
	o := newLive(opt)
	if err := o.openListeners(); err != nil {
		o.Server.Close()
		return nil, err
	}

	zkOptions := opt.ZooKeeper
	zkOptions.OnInput = o.onZooKeeperInput
	conn, err := dialZooKeeper(ctx, zkOptions, opt.Clock)
	if err != nil {
		o.Server.Close()
		return nil, err
	}
	o.Conn = conn

	for _, f := range o.followers {
		o.brokers.inBackground(f.run)
	}
	// With an authorizer, the ACL follower starts the server after its first attempt to read the ACLs.
	if opt.Authorizer == nil {
		o.Server.Start()
	}
	return o, nil
}

// newLive returns a Live that has no listeners and no ZooKeeper connection yet.
func newLive(opt Options) *Live {
	dialer := &brokerDialer{settings: opt.BrokerConfig}
	o := &Live{
		opt:     opt,
		self:    model.Broker{ID: opt.ControllerID, Rack: opt.Rack},
		brokers: newBrokers(dialer.dial, opt.Listener),
		alarms:  map[string]func() bool{},
	}
	o.clusterID.Store(&opt.ClusterID)
	o.scram = scramUsers{do: o.callZooKeeper}

	o.channels = wire.NewChannels(wire.Options{
		ControllerID:   opt.ControllerID,
		Listener:       opt.Listener,
		Dialer:         dialer.dial,
		OnInput:        opt.OnInput,
		RequestTimeout: opt.RequestTimeout,
		Intercept:      opt.Intercept,
		Clock:          opt.Clock,
		OnFailure:      func(broker int32, err error) { o.reportFailure(fmt.Sprintf("broker %d", broker), err) },
	})

	serverOptions := o.serverOptions()
	if opt.Authorizer != nil {
		onFailure := func(err error) { o.reportFailure("authorizer", err) }
		onReady := func() { o.Server.Start() }
		acls := newACLFollower(*opt.Authorizer, o.callZooKeeper, onFailure, onReady)
		o.followers = append(o.followers, acls)
		serverOptions.Rules = acls.rules.Load
	} else if opt.Rules != nil {
		serverOptions.Rules = func() *security.Rules { return opt.Rules }
	}
	o.Server = wire.NewServer(serverOptions)

	if opt.Configs {
		o.configs = newConfigFollower(o.callZooKeeper, &opt)
		o.followers = append(o.followers, o.configs)
	}
	return o
}

// serverOptions returns the options for the server that handles incoming requests, except its ACLs.
func (o *Live) serverOptions() wire.ServerOptions {
	options := wire.ServerOptions{
		OnInput:     o.opt.OnInput,
		Cluster:     o.cluster,
		Channels:    o.channels,
		TopicPolicy: o.opt.TopicPolicy,
		QueuedBytes: o.opt.QueuedBytes,
		NextID:      o.opt.NextID,
		Clock:       o.opt.Clock,
		OnFailure:   func(from string, err error) { o.reportFailure("connection of "+from, err) },
	}
	if o.opt.Relay {
		options.Relay = &wire.Relay{
			Versions:     o.brokers.commonVersions,
			Dial:         o.brokers.dialAny,
			Listener:     o.opt.Listener,
			NoAuthorizer: o.opt.NoAuthorizer,
		}
		options.Quota = o.quota
		options.AlterScram = o.scram.alter
	}
	return options
}

// callZooKeeper is o.Conn.Do for the parts of a Live that are created before o.Conn is set.
func (o *Live) callZooKeeper(call *model.Call) model.Result { return o.Conn.Do(call) }

func (o *Live) reportFailure(source string, err error) {
	if o.opt.OnFailure != nil {
		o.opt.OnFailure(fmt.Errorf("%s: %w", source, err))
	}
}

// dialZooKeeper connects to ZooKeeper. If labClock is not nil, timeouts are measured by that
// simulated clock instead of the wall clock.
func dialZooKeeper(ctx context.Context, opt zkwatch.Options, labClock *clock.Clock) (*zkwatch.Conn, error) {
	if labClock == nil {
		return zkwatch.Dial(ctx, opt)
	}

	dial := opt.Dialer
	if dial == nil {
		dial = new(net.Dialer).DialContext
	}
	opt.Dialer = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := dial(ctx, network, address)
		if err != nil {
			return nil, err
		}
		return labClock.Conn(conn), nil
	}

	// If the context has no deadline, zkwatch.Dial sets one by the wall clock. Prevent that with a
	// distant deadline, so that the timeout by labClock is the one that counts.
	ctx, cancelDistant := context.WithTimeout(ctx, 24*time.Hour)
	defer cancelDistant()
	ctx, cancel := labClock.WithTimeout(ctx, opt.SessionTimeout)
	defer cancel()
	return zkwatch.Dial(ctx, opt)
}
