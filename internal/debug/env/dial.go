package env

import (
	"context"
	"fmt"
	"io"
	"net"
	"time"

	"kstate/internal/kafka/security"
	"kstate/internal/kafka/wire"
	"kstate/internal/util/clock"
	"kstate/model"
	"kstate/zkwatch"
)

// Options configures a Live. ZooKeeper, ControllerID, Listener and OnInput are required.
type Options struct {
	ZooKeeper    zkwatch.Options // Dial replaces its OnInput
	ControllerID int32

	Listener  string     // name of the brokers' listener to which requests are sent
	Listeners []Listener // where to accept brokers and clients; the default is Listener on 127.0.0.1:0
	ClusterID string     // the default is read from /cluster/id
	Rack      string     // the rack that this process advertises

	// Relay forwards the requests that any broker can serve to a broker. It also enables client
	// quotas and changes to SCRAM credentials. NoAuthorizer is passed on to wire.Relay.
	Relay        bool
	NoAuthorizer func() bool

	RequestTimeout time.Duration // for requests to brokers

	// Configs makes Live watch config changes and tell the controller about those that affect
	// unclean leader election. The next two fields matter only if it is set.
	Configs       bool
	Unclean       bool // the controller's default for unclean election when it starts
	UncleanStatic bool // the default that applies if no dynamic broker config overrides it

	// BrokerConfig holds a broker's settings for TLS and SASL connections. It contains secrets.
	BrokerConfig security.Settings
	// Rules is a fixed set of ACLs. An Authorizer, which reads the ACLs from ZooKeeper, takes
	// precedence over it. If both are nil, everybody may do everything.
	Rules      *security.Rules
	Authorizer *Authorizer

	OnInput     func(model.Input) // receives the controller's inputs, and must not block
	Intercept   wire.Interceptor  // can change or delay brokers' responses; may be nil
	Random      io.Reader         // the source of topic IDs; the default is crypto/rand
	NextID      func() uint64     // numbers clients' requests; see wire.ServerOptions
	QueuedBytes int64             // limits the memory for clients' requests; see wire.ServerOptions
	Clock       *clock.Clock      // a simulated cluster's clock for timeouts and timers; nil for real time
	OnFailure   func(error)       // receives connection failures and errors in reading ACLs; may be nil
}

// A Listener describes an address on which to accept connections from brokers and clients. Port 0
// selects any free port.
type Listener struct {
	Name, Address string
	Protocol      security.Protocol // the default is PLAINTEXT
}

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

func (o *Live) openListeners() error {
	listeners := o.opt.Listeners
	if len(listeners) == 0 {
		listeners = []Listener{{Name: o.opt.Listener, Address: "127.0.0.1:0"}}
	}

	for _, l := range listeners {
		if err := o.listen(l); err != nil {
			return err
		}
	}
	return nil
}

// listen opens the listener l. Connections aren't served until kstate has connected to ZooKeeper.
// The listener's host name is advertised to brokers and clients exactly as given.
func (o *Live) listen(l Listener) error {
	if l.Protocol == "" {
		l.Protocol = security.Plaintext
	}
	listenerSecurity, err := security.NewListener(l.Name, l.Protocol, o.opt.BrokerConfig, o.scram.credential)
	if err != nil {
		return fmt.Errorf("listener %s: %w", l.Name, err)
	}
	host, _, err := net.SplitHostPort(l.Address)
	if err != nil {
		return err
	}

	bound, err := o.Server.Open(l.Address, l.Name, listenerSecurity)
	if err != nil {
		return err
	}
	o.self.Endpoints = append(o.self.Endpoints, model.Endpoint{
		Listener: l.Name,
		Protocol: string(l.Protocol),
		Host:     host,
		Port:     int32(bound.(*net.TCPAddr).Port),
	})

	// Collect what the operator should be warned about.
	hasACLs := o.opt.Rules != nil || o.opt.Authorizer != nil
	if !listenerSecurity.Authenticates() && !hasACLs {
		o.unprotectedListeners = append(o.unprotectedListeners, l.Name)
	}
	if warning := listenerSecurity.HostWarning(host); warning != "" {
		o.listenerWarnings = append(o.listenerWarnings, "on listener "+l.Name+", "+warning)
	}
	return nil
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
