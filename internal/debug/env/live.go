package env

import (
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"kstate/internal/kafka/security"
	"kstate/internal/kafka/wire"
	"kstate/internal/util/clock"
	"kstate/model"
	"kstate/zkwatch"
)

// Options configures a Live. ZooKeeper, ControllerID, Listener and OnInput are required.
type Options struct {
	ZooKeeper      zkwatch.Options // Dial sets its OnInput
	ControllerID   int32
	Listener       string      // name of the listener for requests to brokers
	Listeners      []Listener  // where to listen for brokers and clients; by default Listener on 127.0.0.1:0
	ClusterID      string      // by default that of /cluster/id
	Rack           string      // of this process, for brokers and clients
	Relay          bool        // pass on to brokers what any of them can answer, and apply clients' quotas
	NoAuthorizer   func() bool // with Relay: see wire.Relay
	RequestTimeout time.Duration
	Configs        bool // tell the controller when unclean election is switched on
	Unclean        bool // with Configs: whether the controller starts with it on by default
	UncleanStatic  bool // with Configs: whether it is on by default if ZooKeeper does not say
	// BrokerConfig are a broker's settings for connections that are not in plaintext. They
	// contain secrets.
	BrokerConfig security.Settings
	// Rules say who may do what. Without them everybody may do everything, unless there
	// is an Authorizer, whose rules are in ZooKeeper.
	Rules      *security.Rules
	Authorizer *Authorizer
	OnInput    func(model.Input)
	Intercept  wire.Interceptor // can change or hold brokers' answers; may be nil
	Random     io.Reader        // for topic ids; by default that of the system
	NextID     func() uint64    // see wire.ServerOptions
	// QueuedBytes bounds the memory for clients' requests; see wire.ServerOptions.
	QueuedBytes int64
	Clock       *clock.Clock // of a lab, for all timeouts and alarms; by default the wall's
	OnFailure   func(error)  // gets each failed or broken connection; may be nil
}

// A Listener describes an address on which to accept connections from brokers and clients. Port 0
// selects any free port.
type Listener struct {
	Name, Address string
	Protocol      security.Protocol // by default PLAINTEXT
}

// Live performs a controller's steps against ZooKeeper, brokers and clients over network connections.
type Live struct {
	opt      Options
	Conn     *zkwatch.Conn
	channels *wire.Channels
	Server   *wire.Server
	self     model.Broker
	open     []string // listeners where everybody may do everything
	warnings []string // see ListenerWarnings

	view      atomic.Pointer[model.View] // nil without the role
	round     uint64                     // of the last UpdateMetadata, which is the same for each broker
	clusterID atomic.Pointer[string]
	brokers   *brokers
	scram     scramUsers
	configs   *configFollower // nil without Configs
	followers []follower      // of settings and access control lists, if these matter

	mu     sync.Mutex
	alarms map[string]func() bool // each stops its timer
	closed bool
}

// A follower keeps some ZooKeeper data up to date by rereading it whenever it is notified.
type follower interface {
	watches(path string) bool // the watch is its own, not the controller's
	notify()
	run(context.Context)
}

// Dial opens the listeners, connects to ZooKeeper and returns a new Live.
func Dial(ctx context.Context, opt Options) (*Live, error) {
	o := &Live{opt: opt, alarms: map[string]func() bool{}}
	o.clusterID.Store(&opt.ClusterID)
	calls := &dialer{settings: opt.BrokerConfig}
	o.brokers = newBrokers(calls.dial, opt.Listener)
	failed := func(about string, err error) {
		if opt.OnFailure != nil {
			opt.OnFailure(fmt.Errorf("%s: %w", about, err))
		}
	}
	o.channels = wire.NewChannels(wire.Options{ControllerID: opt.ControllerID, Listener: opt.Listener, Dialer: calls.dial, OnInput: opt.OnInput, RequestTimeout: opt.RequestTimeout, Intercept: opt.Intercept,
		Clock: opt.Clock, OnFailure: func(broker int32, err error) { failed(fmt.Sprintf("broker %d", broker), err) }})
	do := func(c *model.Call) model.Result { return o.Conn.Do(c) } // Conn is set last
	o.scram = scramUsers{do}
	server := wire.ServerOptions{OnInput: opt.OnInput, QueuedBytes: opt.QueuedBytes, NextID: opt.NextID, Clock: opt.Clock, Cluster: o.cluster, OnFailure: func(from string, err error) { failed("connection of "+from, err) }}
	server.Channels = o.channels
	if opt.Relay {
		server.Relay = &wire.Relay{Versions: o.brokers.versions, Dial: o.brokers.dialAny, Listener: opt.Listener, NoAuthorizer: opt.NoAuthorizer}
		server.Quota = o.quota
		server.AlterScram = o.scram.alter
	}
	switch {
	case opt.Authorizer != nil:
		acls := newACLFollower(*opt.Authorizer, do, func(err error) { failed("authorizer", err) }, func() { o.Server.Start() })
		server.Rules = acls.rules.Load
		o.followers = append(o.followers, acls)
	case opt.Rules != nil:
		server.Rules = func() *security.Rules { return opt.Rules }
	}
	o.Server = wire.NewServer(server)
	if len(opt.Listeners) == 0 {
		opt.Listeners = []Listener{{Name: opt.Listener, Address: "127.0.0.1:0"}}
	}
	o.self = model.Broker{ID: opt.ControllerID, Rack: opt.Rack}
	for _, l := range opt.Listeners {
		if err := o.listen(l); err != nil {
			o.Server.Close()
			return nil, err
		}
	}
	zk := opt.ZooKeeper
	zk.OnInput = o.onZooKeeperInput
	if opt.Configs {
		o.configs = newConfigFollower(do, &opt)
		o.followers = append(o.followers, o.configs)
	}
	var err error
	if o.Conn, err = dialZooKeeper(ctx, zk, opt.Clock); err != nil {
		o.Server.Close()
		return nil, err
	}
	for _, f := range o.followers {
		o.brokers.inBackground(f.run)
	}
	if opt.Authorizer == nil { // or else the server starts when it knows who may do what
		o.Server.Start()
	}
	return o, nil
}

// dialZooKeeper connects to ZooKeeper. If a lab clock is given, timeouts are measured by that clock
// instead of the wall clock.
func dialZooKeeper(ctx context.Context, opt zkwatch.Options, own *clock.Clock) (*zkwatch.Conn, error) {
	if own == nil {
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
		return own.Conn(conn), nil
	}
	ctx, cancel := context.WithTimeout(ctx, 24*time.Hour) // without a deadline, Dial would choose one on the wall
	defer cancel()
	ctx, cancel = own.WithTimeout(ctx, opt.SessionTimeout)
	defer cancel()
	return zkwatch.Dial(ctx, opt)
}

// onZooKeeperInput forwards ZooKeeper inputs to the controller. A watch event for a follower's path
// goes to that follower instead.
func (o *Live) onZooKeeperInput(s model.Input) {
	for _, f := range o.followers {
		switch s := s.(type) {
		case *model.WatchFired:
			if f.watches(s.Path) {
				f.notify()
				return
			}
		case *model.SessionRenewed:
			f.notify()
		}
	}
	o.opt.OnInput(s)
}

// listen opens the listener l. Connections aren't served until kstate has connected to ZooKeeper.
// The listener's host name is advertised to brokers and clients exactly as given.
func (o *Live) listen(l Listener) error {
	if l.Protocol == "" {
		l.Protocol = security.Plaintext
	}
	how, err := security.NewListener(l.Name, l.Protocol, o.opt.BrokerConfig, o.scram.credential)
	if err != nil {
		return fmt.Errorf("listener %s: %w", l.Name, err)
	}
	host, _, err := net.SplitHostPort(l.Address)
	if err != nil {
		return err
	}
	ln, err := o.Server.Open(l.Address, l.Name, how)
	if err != nil {
		return err
	}
	if !how.Authenticates() && o.opt.Rules == nil && o.opt.Authorizer == nil {
		o.open = append(o.open, l.Name)
	}
	if warning := how.HostWarning(host); warning != "" {
		o.warnings = append(o.warnings, "on listener "+l.Name+", "+warning)
	}
	port := ln.(*net.TCPAddr).Port
	o.self.Endpoints = append(o.self.Endpoints, model.Endpoint{Listener: l.Name, Protocol: string(l.Protocol), Host: host, Port: int32(port)})
	return nil
}

// Self returns this process's broker ID, rack and endpoints, as advertised to brokers and clients.
func (o *Live) Self() model.Broker { return o.self }

// Unprotected returns the names of the listeners that have neither authentication nor
// authorization.
func (o *Live) Unprotected() []string { return o.open }

// ListenerWarnings returns a warning for each listener whose TLS certificate will be rejected by
// clients that verify host names.
func (o *Live) ListenerWarnings() []string { return o.warnings }

func (o *Live) cluster() wire.Cluster {
	c := wire.Cluster{ControllerID: o.opt.ControllerID, ClusterID: *o.clusterID.Load(), Self: &o.self}
	switch {
	case o.Conn.State().Phase != zkwatch.Connected: // the term may be over
	case o.opt.Relay && len(o.brokers.responsive()) == 0: // a client would conclude that its requests are unsupported
	default:
		c.View = o.view.Load()
	}
	return c
}

// EventEnded must be called after each event. It publishes v, the controller's in-memory state, for serving
// metadata requests. After an Expire event, it also allows a new ZooKeeper session to start.
func (o *Live) EventEnded(e model.Event, v *model.View, active bool) {
	if _, expire := e.(*model.Expire); expire {
		o.Conn.Proceed()
	}
	if !active {
		v = nil
	}
	o.view.Store(v)
	o.Server.Viewed()
}

// hideDeletedTopics removes topics from the metadata that kstate serves if the given request
// announces their deletion to the brokers. This can't wait until the end of the event, because a
// pause may delay that. In the meantime, kstate would list a topic that the brokers don't know, and
// kafka-topics --describe would fail. Kafka: ZkMetadataCache.updateMetadata.
func (o *Live) hideDeletedTopics(request model.ControlRequest) {
	update, ok := request.(*model.UpdateMetadataRequest)
	view := o.view.Load()
	if !ok || view == nil || update.Round == o.round {
		return
	}
	o.round = update.Round
	shown := view.Thaw()
	for i := range update.Entries {
		if x := &update.Entries[i]; x.Leadership.Leader == model.LeaderDuringDelete {
			shown.QueueTopicDeletion(x.Topic)
		}
	}
	o.view.Store(shown.Freeze())
}

// Perform executes step s and returns its result. It waits for a response only if s is a ZooKeeper call.
func (o *Live) Perform(s model.Step) model.Result {
	var r model.Result
	switch s := s.(type) {
	case *model.Call:
		r = o.Conn.Do(s)
	case *model.Send:
		o.hideDeletedTopics(s.Request)
		if err := o.channels.Send(s.Broker, s.Request); err != nil { // the link was closed by Close
			r.Code = model.CodeConnectionLoss
		}
	case *model.Link:
		if err := o.channels.Link(s.Broker, s.Up); err != nil {
			r.Code = model.CodeConnectionLoss
		}
		o.linked(s)
	case *model.Probe:
		o.probe(s)
	case *model.Reply:
		o.Server.Reply(s)
	case *model.Alarm:
		o.alarm(s)
	case *model.Draw:
		r.ID = drawID(o.opt.Random)
	}
	r.At = time.Now().UnixMilli()
	return r
}

// linked handles the addition or removal of a broker by updating the set of brokers that requests
// are relayed to. When a broker is added, it also reads the cluster ID in the background if the ID
// is still unknown.
func (o *Live) linked(s *model.Link) {
	if o.opt.Relay {
		o.brokers.updateLink(s)
	}
	if s.Up && *o.clusterID.Load() == "" {
		o.brokers.inBackground(func(context.Context) {
			z, _ := model.ReadZnodes(o.Conn.Do, "get_cluster_id", model.ClusterIDPath)
			if id, err := model.DecodeClusterID(model.ClusterIDPath, z[0].Data); err == nil {
				o.clusterID.Store(&id)
			}
		})
	}
}

// probe starts querying the brokers in s for their API versions, replacing any probe in progress.
func (o *Live) probe(s *model.Probe) {
	var endpoints []model.Endpoint
	for i := range s.Brokers {
		if e, ok := s.Brokers[i].Endpoint(o.opt.Listener); ok {
			endpoints = append(endpoints, e)
		}
	}
	o.brokers.probeProtocol(endpoints, func(v model.InterBrokerProtocol) { o.opt.OnInput(&model.ProtocolLearned{IBP: v}) })
}

// drawID returns a random topic ID that isn't reserved by Kafka and whose string form doesn't begin
// with a dash. Kafka: Uuid.randomUuid.
func drawID(random io.Reader) model.Uuid {
	if random == nil {
		random = rand.Reader
	}
	for {
		var id model.Uuid
		_, _ = io.ReadFull(random, id[:]) // cannot fail: crypto/rand would end the process
		id[6] = id[6]&0x0f | 0x40
		id[8] = id[8]&0x3f | 0x80
		if !id.Reserved() && id.String()[0] != '-' {
			return id
		}
	}
}

func (o *Live) alarm(a *model.Alarm) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if stop := o.alarms[a.Name]; stop != nil {
		stop()
	}
	delete(o.alarms, a.Name)
	if a.Cancel || o.closed {
		return
	}
	name := a.Name
	o.alarms[name] = o.opt.Clock.AfterFunc(time.Duration(a.AfterMillis)*time.Millisecond, func() { o.opt.OnInput(&model.AlarmRang{Name: name}) })
}

// Connection returns the state of the ZooKeeper connection.
func (o *Live) Connection() model.Connection {
	s := o.Conn.State()
	c := model.Connection{Session: s.SessionID, Connected: s.Phase == zkwatch.Connected, Since: s.Since.UnixMilli(), Text: s.Phase.String()}
	if o.opt.Clock == nil { // a lab has no ensemble
		c.Ensemble = o.Conn.Ensemble()
	}
	if s.Err != nil && !c.Connected {
		c.Text += ": " + s.Err.Error()
	}
	return c
}

// ExpireSession closes the ZooKeeper session as if it had expired.
func (o *Live) ExpireSession() error { return o.Conn.EndSession() }

// Channels returns the state of the connections to the brokers.
func (o *Live) Channels() []model.Channel {
	all, behind := o.channels.Snapshot(), o.opt.Clock.Behind().Milliseconds()
	for i := range all {
		if all[i].Depth > 0 {
			all[i].HeadSince += behind // it is compared with the wall, and only the clock's time counts as silence
		}
	}
	return all
}

// Brokers returns the status of every broker in v that is registered or has replicas assigned.
func (o *Live) Brokers(v *model.View) []model.BrokerStatus {
	return v.BrokerStatuses()
}

// Close stops the timers and closes the ZooKeeper session, the broker connections and the listeners.
func (o *Live) Close() {
	o.mu.Lock()
	o.closed = true
	for _, stop := range o.alarms {
		stop()
	}
	o.mu.Unlock()
	var served sync.WaitGroup
	served.Go(o.Server.Close) // it waits for clients' requests, which may wait for ZooKeeper
	o.channels.Close()
	o.Conn.Close()
	served.Wait()
	o.brokers.close()
}
