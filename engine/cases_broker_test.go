package engine_test

import (
	"time"

	"kstate/engine"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// This file implements the brokers of a lab, the simulated cluster of cases_lab_test.go.

// A fakeBroker registers in ZooKeeper and responds to the controller's requests. It responds at
// once and with success, unless a case tells it otherwise.
type fakeBroker struct {
	id      int32
	port    int32
	rack    string
	up      bool
	session int64 // its ZooKeeper session, or 0 after it has stopped

	heldAPIs map[string]bool // the APIs whose responses it holds back, by apiName
	errors   map[errorScope]model.KafkaError
}

// An errorScope says which responses of a fakeBroker carry an error.
type errorScope struct {
	api       string // as returned by apiName
	partition string // such as "t-0", or "" for the whole response
}

// A receivedRequest is a request that the controller has sent to a fakeBroker.
type receivedRequest struct {
	request model.ControlRequest
	epoch   int64 // the broker's epoch at that time
}

// broker returns the broker with the given ID. A broker that hasn't been used yet is down.
func (l *lab) broker(id int32) *fakeBroker {
	if l.brokers[id] == nil {
		l.brokers[id] = &fakeBroker{
			id:       id,
			port:     9092 + id,
			heldAPIs: map[string]bool{},
			errors:   map[errorScope]model.KafkaError{},
		}
	}
	return l.brokers[id]
}

func (l *lab) startBroker(id int32) {
	session, _ := l.store.CreateSession(time.Hour)
	l.register(l.broker(id), session)
}

func (l *lab) stopBroker(id int32) {
	b := l.broker(id)
	l.store.CloseSession(b.session)
	b.session = 0
	b.up = false
}

// register creates and sets the broker's znode in one transaction, as Kafka does.
func (l *lab) register(b *fakeBroker, session int64) {
	path := znode.BrokerIDPath(b.id)
	results, _ := l.store.Multi(session, []server.Op{
		server.Create(path, nil, server.Ephemeral),
		server.Set(path, b.registration(), server.AnyVersion),
	})
	if results[0].Code != server.OK {
		l.t.Fatalf("registering broker %d: %v", b.id, results[0].Code)
	}

	b.session = session
	b.up = true
	l.refreshBrokerEpoch(b.id)
}

// refreshBrokerEpoch reads a broker's epoch from its registration, saves it and returns it. A broker
// that is down keeps its last epoch.
func (l *lab) refreshBrokerEpoch(id int32) int64 {
	if stat, code := l.store.Exists(znode.BrokerIDPath(id)); code == server.OK {
		l.brokerEpochs[id] = stat.Czxid
	}
	return l.brokerEpochs[id]
}

func (l *lab) refreshBrokerEpochs() {
	for id := range l.brokerEpochs {
		l.refreshBrokerEpoch(id)
	}
}

// registration returns the data of the broker's znode.
func (b *fakeBroker) registration() []byte {
	return engine.BrokerZnode(model.Broker{ID: b.id, Rack: b.rack, Endpoints: engine.LocalEndpoints(b.port)})
}

// respond returns the broker's response. An error for the whole response also applies to each partition.
func (b *fakeBroker) respond(request model.ControlRequest) model.ControlResponse {
	api := apiName(request)
	response := model.ControlResponse{Error: b.errors[errorScope{api: api}]}
	addPartition := func(tp model.TopicPartition) {
		code := response.Error
		if code == model.ErrNone {
			code = b.errors[errorScope{api: api, partition: tp.String()}]
		}
		response.Partitions = append(response.Partitions, model.PartitionError{TopicPartition: tp, Error: code})
	}

	switch request := request.(type) {
	case *model.LeaderAndIsrRequest:
		for _, entry := range request.Entries {
			addPartition(entry.TopicPartition)
		}
	case *model.StopReplicaRequest:
		for _, entry := range request.Entries {
			addPartition(entry.TopicPartition)
		}
	}
	return response
}

// apiName returns the name that the cases use for a request's API.
func apiName(request model.ControlRequest) string {
	switch request.Kind() {
	case model.LeaderAndIsrKind:
		return "LEADER_AND_ISR"
	case model.UpdateMetadataKind:
		return "UPDATE_METADATA"
	default:
		return "STOP_REPLICA"
	}
}
