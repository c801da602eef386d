package rules

// This file defines controllerRig, which runs kstate's controller on an in-memory ZooKeeper with
// simulated brokers. Tests use it to get the controller into some state, and then check how that
// state is explained:
//
//	rig := newControllerRig(t, 1, 2) // with brokers 1 and 2
//	rig.createTopic("t", 1, 2)       // one partition, with these replicas
//	rig.killBroker(2)
//	rig.deleteTopic("t")
//	e := rig.explain(model.TopicSubject, "t")
//
// Most actions run the controller until it is idle. Everything happens on the test's goroutine.

import (
	"testing"
	"time"

	"kstate/engine"
	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

const (
	rigControllerID = 1000
	noSession       = 0 // the session ID for writes that create no ephemeral znode
)

type controllerRig struct {
	t        *testing.T
	store    *server.Store
	engine   *engine.Engine  // the controller
	world    *world.World    // performs the controller's I/O
	sessions map[int32]int64 // the brokers' ZooKeeper sessions

	// How each broker responds to a StopReplica request that deletes replicas. By default it succeeds.
	deletionError  map[int32]model.KafkaError // returned for each replica
	rejectsRequest map[int32]bool             // the whole request fails with STALE_BROKER_EPOCH
	holdsResponse  map[int32]bool             // the response waits for releaseResponses
	heldResponses  []model.Input

	// ZooKeeper counts the first controller's writes, and rejects the one with this number, from 1.
	writes        int
	rejectedWrite int
}

// newControllerRig returns a rig with the given brokers and an active controller.
func newControllerRig(t *testing.T, brokers ...int32) *controllerRig {
	t.Helper()
	r := &controllerRig{
		t:              t,
		store:          server.NewStore(server.Options{FirstZxid: 1}),
		sessions:       map[int32]int64{},
		deletionError:  map[int32]model.KafkaError{},
		rejectsRequest: map[int32]bool{},
		holdsResponse:  map[int32]bool{},
	}
	for _, path := range znode.PersistentPaths() {
		r.createZnode(path, nil)
	}
	r.world = world.New(world.Options{Store: r.store, Respond: r.respondAsBroker, May: r.allowWrite})
	for _, id := range brokers {
		r.registerBroker(id)
	}

	config := engine.DefaultConfig(rigControllerID)
	config.AutoRebalance = false
	r.startController(config)
	return r
}

func (r *controllerRig) startController(config engine.Config) {
	r.t.Helper()
	r.engine = engine.New(config)
	r.t.Cleanup(r.engine.Close)
	r.world.Push(&model.Started{})
	r.run()
	if !r.engine.IsActive() {
		r.t.Fatal("the engine did not become the active controller")
	}
}

// failOver replaces the controller with a new one, which knows only what ZooKeeper holds.
func (r *controllerRig) failOver() {
	r.t.Helper()
	config := r.engine.Config()
	r.world.Expire()
	r.engine.Close()
	r.world = world.New(world.Options{Store: r.store, Respond: r.respondAsBroker})
	r.startController(config)
}

// step lets the controller take one step, and returns it. It returns nil if the controller is idle.
func (r *controllerRig) step() model.Step {
	step, _ := r.world.TakeStep(r.engine)
	return step
}

// run runs the controller until it is idle.
func (r *controllerRig) run() {
	r.t.Helper()
	for range 1_000_000 {
		if r.step() == nil {
			return
		}
	}
	r.t.Fatalf("the controller never becomes idle; it is at %v", r.engine.At())
}

func (r *controllerRig) allowWrite(*model.Op) bool {
	r.writes++
	return r.writes != r.rejectedWrite
}

// respondAsBroker returns a broker's response to the controller, and whether the broker sends it now.
func (r *controllerRig) respondAsBroker(broker int32, request model.ControlRequest) (model.ControlResponse, bool) {
	var response model.ControlResponse
	switch request := request.(type) {
	case *model.LeaderAndIsrRequest:
		for _, entry := range request.Entries {
			response.Partitions = append(response.Partitions, model.PartitionError{TopicPartition: entry.TopicPartition})
		}
	case *model.StopReplicaRequest:
		return r.respondToStopReplica(broker, request)
	}
	return response, true
}

func (r *controllerRig) respondToStopReplica(broker int32, request *model.StopReplicaRequest) (model.ControlResponse, bool) {
	var response model.ControlResponse
	deletes := false
	for _, entry := range request.Entries {
		result := model.PartitionError{TopicPartition: entry.TopicPartition}
		if entry.Delete {
			deletes = true
			result.Error = r.deletionError[broker]
		}
		response.Partitions = append(response.Partitions, result)
	}

	switch {
	case deletes && r.rejectsRequest[broker]:
		return model.ControlResponse{Error: model.ErrStaleBrokerEpoch}, true
	case deletes && r.holdsResponse[broker]:
		r.heldResponses = append(r.heldResponses, &model.Responded{Broker: broker, Request: request, Response: response})
		return response, false
	}
	return response, true
}

// releaseResponses delivers the held responses. From then on, all brokers respond at once.
func (r *controllerRig) releaseResponses() {
	clear(r.holdsResponse)
	for _, response := range r.heldResponses {
		r.world.Push(response)
	}
	r.heldResponses = nil
	r.run()
}

// createZnode creates a znode and its parents, without running the controller.
func (r *controllerRig) createZnode(path string, data []byte) {
	for i := 1; i < len(path); i++ {
		if path[i] == '/' {
			r.store.Apply(noSession, server.Create(path[:i], nil, 0))
		}
	}
	r.store.Apply(noSession, server.Create(path, data, 0))
}

func (r *controllerRig) setZnode(path, data string) {
	r.store.Apply(noSession, server.Set(path, []byte(data), server.AnyVersion))
	r.run()
}

func (r *controllerRig) removeZnodes(paths ...string) {
	for _, path := range paths {
		r.store.Apply(noSession, server.Delete(path, server.AnyVersion))
	}
	r.run()
}

func (r *controllerRig) readZnode(path string) model.Znode {
	data, stat, code := r.store.Get(path)
	return model.Znode{Path: path, Data: data, Stat: stat.Stat, Missing: code == server.NoNode}
}

func (r *controllerRig) exists(path string) bool { return !r.readZnode(path).Missing }

// registerBroker creates a broker's znode, without running the controller.
func (r *controllerRig) registerBroker(id int32) {
	session, _ := r.store.CreateSession(time.Hour)
	r.sessions[id] = session

	path := znode.BrokerIDPath(id)
	endpoint := model.Endpoint{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "127.0.0.1", Port: 9092 + id}
	data := znode.EncodeBroker(&model.Broker{ID: id, Endpoints: []model.Endpoint{endpoint}}, 5, -1, 1)
	r.store.Multi(session, []server.Op{server.Create(path, nil, server.Ephemeral), server.Set(path, data, 0)})
}

func (r *controllerRig) startBroker(id int32) {
	r.registerBroker(id)
	r.run()
}

func (r *controllerRig) killBroker(id int32) {
	r.store.Expire(r.sessions[id])
	r.run()
}

// createTopic creates a topic with one partition.
func (r *controllerRig) createTopic(name string, replicas ...int32) {
	r.createTopicWithPartitions(name, 1, replicas)
}

func (r *controllerRig) createTopicWithPartitions(name string, partitions int32, replicas []int32) {
	topic := znode.TopicAssignment{Version: 3, ID: model.Uuid{1, byte(len(name))}}
	for n := range partitions {
		topic.Partitions = append(topic.Partitions, znode.PartitionAssignment{
			Partition:         n,
			ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas},
		})
	}
	r.createZnode(znode.TopicPath(name), znode.EncodeTopic(topic))
	r.run()
}

// deleteTopic requests a topic's deletion, and runs it as far as it gets.
func (r *controllerRig) deleteTopic(name string) {
	r.createZnode(znode.DeleteTopicPath(name), nil)
	r.run()
}

// removeTopicByHand removes the znodes of a topic with one partition, without asking the controller.
func (r *controllerRig) removeTopicByHand(name string) {
	tp := model.TP(name, 0)
	r.removeZnodes(
		znode.TopicPartitionStatePath(tp),
		znode.TopicPartitionPath(tp),
		znode.TopicPartitionsPath(name),
		znode.TopicPath(name),
	)
}

// memory returns the controller's in-memory state, as the input for OfMemory.
func (r *controllerRig) memory() Memory {
	memory := Memory{
		View:             r.engine.View(),
		ControllerConfig: r.engine.Config(),
		Peek:             r.readZnode,
		Controller: model.ControllerStatus{
			Status: "active",
			ID:     r.engine.ActiveController(),
			Epoch:  r.engine.Epoch(),
			Self:   r.engine.IsActive(),
		},
	}
	for _, b := range memory.View.Brokers() {
		memory.Channels = append(memory.Channels, model.Channel{Broker: b.ID, Connected: true, Depth: len(r.heldResponses)})
	}
	return memory
}

func (r *controllerRig) checker() *Checker { return OfMemory(r.memory()) }

// explain explains a subject from the controller's in-memory state. It also checks the JSON form, and
// that the evidence is right about which znodes exist.
func (r *controllerRig) explain(kind model.SubjectKind, name string) *finding.Explanation {
	r.t.Helper()
	e := mustExplain(r.t, r.checker(), kind, name)
	checkJSONLists(r.t, e)
	for _, cause := range e.Causes {
		for _, evidence := range cause.Evidence {
			if evidence.Path != "" {
				checkEqual(r.t, "evidence says that "+evidence.Path+" is missing", evidence.Missing, !r.exists(evidence.Path))
			}
		}
	}
	return e
}
