package env

import (
	"sync"
	"sync/atomic"

	"kstate/internal/kafka/wire"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/zkwatch"
)

// Live performs a controller's steps against ZooKeeper, brokers and clients over network connections.
type Live struct {
	opt Options

	Conn     *zkwatch.Conn  // the ZooKeeper session
	channels *wire.Channels // sends the controller's requests to brokers
	Server   *wire.Server   // receives requests from brokers and clients

	// These describe the listeners, and don't change after Dial.
	self                 model.Broker
	unprotectedListeners []string
	listenerWarnings     []string

	// These are used to serve clients' metadata requests.
	clusterID       atomic.Pointer[string]     // points to "" until the ID is known
	view            atomic.Pointer[model.View] // nil unless this process is the active controller
	lastUpdateRound uint64                     // the latest UpdateMetadata broadcast applied to view

	brokers   *brokers
	scram     scramUsers
	configs   *configFollower // nil unless Options.Configs is set
	followers []follower      // the config follower and the ACL follower, if they are enabled

	mu     sync.Mutex             // guards the fields below
	alarms map[string]func() bool // the function that stops each timer, by the timer's name
	closed bool
}

// onZooKeeperInput forwards ZooKeeper inputs to the controller. A watch event for a follower's path
// goes to that follower instead.
func (o *Live) onZooKeeperInput(input model.Input) {
	switch input := input.(type) {
	case *model.WatchFired:
		for _, f := range o.followers {
			if f.watches(input.Path) {
				f.notify()
				return
			}
		}
	case *model.SessionRenewed:
		// The followers' watches ended with the old session.
		for _, f := range o.followers {
			f.notify()
		}
	}
	o.opt.OnInput(input)
}

// Self returns this process's broker ID, rack and endpoints, as advertised to brokers and clients.
func (o *Live) Self() model.Broker { return o.self }

// Unprotected returns the names of the listeners that have neither authentication nor
// authorization.
func (o *Live) Unprotected() []string { return o.unprotectedListeners }

// ListenerWarnings returns a warning for each listener whose TLS certificate will be rejected by
// clients that verify host names.
func (o *Live) ListenerWarnings() []string { return o.listenerWarnings }

// cluster returns the metadata that the server gives to clients. Its View is nil at times when that
// metadata could mislead them.
func (o *Live) cluster() wire.Cluster {
	cluster := wire.Cluster{ControllerID: o.opt.ControllerID, ClusterID: *o.clusterID.Load(), Self: &o.self}

	// While ZooKeeper is unreachable, another controller may have been elected.
	if o.Conn.State().Phase != zkwatch.Connected {
		return cluster
	}
	// With no broker to relay to, a client would conclude that its requests are unsupported.
	if o.opt.Relay && len(o.brokers.responsive()) == 0 {
		return cluster
	}

	cluster.View = o.view.Load()
	return cluster
}

// EventEnded must be called after each event. It publishes v, the controller's in-memory state, for serving
// metadata requests. After an Expire event, it also allows a new ZooKeeper session to start.
func (o *Live) EventEnded(e model.Event, v *model.View, active bool) {
	if _, isExpire := e.(*model.Expire); isExpire {
		o.Conn.Proceed()
	}

	if !active {
		v = nil
	}
	o.view.Store(v)
	o.Server.ViewChanged()
}

// hideDeletedTopics removes topics from the metadata that kstate serves if the given request
// announces their deletion to the brokers. This can't wait until the end of the event, because a
// pause may delay that. In the meantime, kstate would list a topic that the brokers don't know, and
// kafka-topics --describe would fail. Kafka: ZkMetadataCache.updateMetadata.
func (o *Live) hideDeletedTopics(request model.ControlRequest) {
	update, isUpdate := request.(*model.UpdateMetadataRequest)
	view := o.view.Load()
	if !isUpdate || view == nil {
		return
	}

	// Each broker gets the same update, so only the first request of a round needs to be applied.
	if update.Round == o.lastUpdateRound {
		return
	}
	o.lastUpdateRound = update.Round

	// Clients don't see topics that are queued for deletion.
	served := view.Thaw()
	for i := range update.Entries {
		entry := &update.Entries[i]
		if entry.Leadership.Leader == model.LeaderDuringDelete {
			served.QueueTopicDeletion(entry.Topic)
		}
	}
	o.view.Store(served.Freeze())
}

// Connection returns the state of the ZooKeeper connection.
func (o *Live) Connection() frame.Connection {
	state := o.Conn.State()
	connection := frame.Connection{
		Session:   state.SessionID,
		Connected: state.Phase == zkwatch.Connected,
		Since:     state.Since.UnixMilli(),
		Text:      state.Phase.String(),
	}
	if state.Err != nil && !connection.Connected {
		connection.Text += ": " + state.Err.Error()
	}

	// Only a simulated cluster has its own clock, and it has no ensemble to report.
	if o.opt.Clock == nil {
		connection.Ensemble = o.Conn.Ensemble()
	}
	return connection
}

// ExpireSession closes the ZooKeeper session as if it had expired.
func (o *Live) ExpireSession() error { return o.Conn.EndSession() }

// Channels returns the state of the connections to the brokers.
func (o *Live) Channels() []model.Channel {
	channels := o.channels.Snapshot()

	// Callers compare HeadSince with the wall clock to see how long a broker has been silent. Shift
	// it, so that only the time that has passed on a simulated clock counts.
	lagMillis := o.opt.Clock.Behind().Milliseconds()
	for i := range channels {
		if channels[i].Depth > 0 {
			channels[i].HeadSince += lagMillis
		}
	}
	return channels
}

// Brokers returns the status of every broker in v that is registered or has replicas assigned.
func (o *Live) Brokers(v *model.View) []history.BrokerStatus {
	return history.BrokerStatuses(v)
}

// Close stops the timers and closes the ZooKeeper session, the broker connections and the listeners.
func (o *Live) Close() {
	o.stopAlarms()

	// Closing the server waits for clients' requests, which may be waiting for ZooKeeper. So it must
	// run concurrently with closing the session.
	var serverClosed sync.WaitGroup
	serverClosed.Go(o.Server.Close)
	o.channels.Close()
	o.Conn.Close()
	serverClosed.Wait()

	o.brokers.close()
}
