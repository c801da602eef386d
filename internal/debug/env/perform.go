package env

import (
	"context"
	"crypto/rand"
	"io"
	"time"

	"kstate/model"
	"kstate/model/znode"
)

// Perform executes step s and returns its result. It waits for a response only if s is a ZooKeeper call.
func (o *Live) Perform(s model.Step) model.Result {
	var result model.Result
	switch s := s.(type) {
	case *model.Call:
		result = o.Conn.Do(s)
	case *model.Send:
		result.Code = o.send(s)
	case *model.Link:
		result.Code = o.link(s)
	case *model.Probe:
		o.probe(s)
	case *model.Reply:
		o.Server.Reply(s)
	case *model.Alarm:
		o.setAlarm(s)
	case *model.Draw:
		result.ID = randomTopicID(o.opt.Random)
	}

	result.At = time.Now().UnixMilli()
	return result
}

// send queues a request for a broker.
func (o *Live) send(s *model.Send) model.Code {
	o.hideDeletedTopics(s.Request)
	if err := o.channels.Send(s.Broker, s.Request); err != nil {
		return model.CodeConnectionLoss // Close has closed the channel
	}
	return model.CodeOK
}

// link opens or closes the controller's channel to a broker, and updates the set of brokers that
// requests are relayed to.
func (o *Live) link(s *model.Link) model.Code {
	code := model.CodeOK
	if err := o.channels.Link(s.Broker, s.Up); err != nil {
		code = model.CodeConnectionLoss
	}

	if o.opt.Relay {
		o.brokers.updateLink(s)
	}
	// The first broker of a cluster creates its ID, so each new broker is a reason to look again.
	if s.Up && *o.clusterID.Load() == "" {
		o.brokers.inBackground(func(context.Context) { o.loadClusterID() })
	}
	return code
}

// loadClusterID reads /cluster/id. If that fails, the ID stays unknown.
func (o *Live) loadClusterID() {
	znodes, _ := model.ReadZnodes(o.Conn.Do, "get_cluster_id", znode.ClusterIDPath)
	if id, err := znode.DecodeClusterID(znode.ClusterIDPath, znodes[0].Data); err == nil {
		o.clusterID.Store(&id)
	}
}

// probe starts querying the brokers in s for their API versions, replacing any probe in progress.
// The controller gets the result as a ProtocolLearned input.
func (o *Live) probe(s *model.Probe) {
	var endpoints []model.Endpoint
	for i := range s.Brokers {
		if endpoint, ok := s.Brokers[i].Endpoint(o.opt.Listener); ok {
			endpoints = append(endpoints, endpoint)
		}
	}

	o.brokers.probeProtocol(endpoints, func(ibp model.InterBrokerProtocol) {
		o.opt.OnInput(&model.ProtocolLearned{IBP: ibp})
	})
}

// randomTopicID returns a random ID that isn't reserved by Kafka and whose string form doesn't begin
// with a dash. Kafka: Uuid.randomUuid.
func randomTopicID(random io.Reader) model.Uuid {
	if random == nil {
		random = rand.Reader
	}

	for {
		var id model.Uuid
		_, _ = io.ReadFull(random, id[:]) // crypto/rand ends the process rather than fail
		id[6] = id[6]&0x0f | 0x40         // UUID version 4
		id[8] = id[8]&0x3f | 0x80         // the IETF variant
		if !id.Reserved() && id.String()[0] != '-' {
			return id
		}
	}
}

// setAlarm starts or cancels a named timer, replacing any timer with that name. When the timer
// expires, the controller gets an AlarmRang input.
func (o *Live) setAlarm(alarm *model.Alarm) {
	o.mu.Lock()
	defer o.mu.Unlock()

	name := alarm.Name
	if stop := o.alarms[name]; stop != nil {
		stop()
	}
	delete(o.alarms, name)
	if alarm.Cancel || o.closed {
		return
	}

	delay := time.Duration(alarm.AfterMillis) * time.Millisecond
	o.alarms[name] = o.opt.Clock.AfterFunc(delay, func() {
		o.opt.OnInput(&model.AlarmRang{Name: name})
	})
}

// stopAlarms stops all timers and prevents new ones from being set.
func (o *Live) stopAlarms() {
	o.mu.Lock()
	defer o.mu.Unlock()

	o.closed = true
	for _, stop := range o.alarms {
		stop()
	}
}
