package audit

import (
	"fmt"
	"slices"
	"time"

	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// This file has the events that can happen to a watchedCluster (see watched_cluster_test.go). Each of
// them changes the cluster, and then lets the controller finish its reaction. letControllerWork takes the
// most simulated time that this may take, such as longestReaction (see watched_controller_test.go).

// runRandomEvents causes n random events, with a pause of random length after each.
func (w *watchedCluster) runRandomEvents(n int) {
	pauses := []time.Duration{time.Second, 15 * time.Second, 2 * time.Minute}
	for range n {
		w.runRandomEvent()
		w.wait(randomElement(w.random, pauses))
	}
}

// A watchedEvent is something that runRandomEvent can do.
type watchedEvent string

const (
	eventKill           watchedEvent = "kill"
	eventShutDown       watchedEvent = "shut down"
	eventExpire         watchedEvent = "expire"
	eventPause          watchedEvent = "pause"
	eventDelete         watchedEvent = "delete"
	eventReassign       watchedEvent = "reassign"
	eventMoveController watchedEvent = "move the controller"
	eventKillController watchedEvent = "kill the controller"
	eventColdStart      watchedEvent = "cold start"
)

var watchedEvents = []watchedEvent{
	eventKill, eventShutDown, eventExpire, eventPause, eventDelete, eventReassign,
	eventMoveController, eventKillController, eventColdStart,
}

// runRandomEvent draws an event, a broker and a topic. The event affects the cluster, that topic or that
// broker. If it is impossible, the broker starts instead, unless it is up.
func (w *watchedCluster) runRandomEvent() {
	broker := randomElement(w.random, watchedBrokers)
	topic := fmt.Sprint("topic", w.random.IntN(watchedTopics))
	event := randomElement(w.random, watchedEvents)
	w.logEvent("%s %d %s", event, broker, topic)

	if !w.isPossible(event, broker, topic) {
		if !w.view().IsLive(broker) {
			w.start(broker)
		}
		return
	}

	switch event {
	case eventKill:
		w.kill(broker)
	case eventShutDown:
		w.shutDown(broker)
	case eventExpire:
		w.expireSession(broker)
	case eventPause:
		w.pause(broker)
	case eventDelete:
		w.deleteTopic(topic)
	case eventReassign:
		w.reassign(model.TP(topic, 0))
	case eventMoveController:
		w.moveController()
	case eventKillController:
		w.kill(w.controllerID())
	case eventColdStart:
		w.coldStart()
	}
}

func (w *watchedCluster) isPossible(event watchedEvent, broker int32, topic string) bool {
	if allBrokersAreDown := w.controller == nil; allBrokersAreDown {
		return false
	}

	view := w.view()
	switch event {
	case eventKill, eventShutDown, eventPause:
		return view.IsLive(broker)
	case eventExpire:
		return view.IsLive(broker) && broker != w.controllerID()
	case eventDelete, eventReassign:
		return view.KnowsTopic(topic) && !view.IsQueued(topic)
	default:
		return true
	}
}

func (w *watchedCluster) deleteTopic(topic string) {
	w.write(server.Create(znode.DeleteTopicPath(topic), nil, server.Persistent))
	w.letControllerWork(longestReaction)
}

// reassign moves a partition to random brokers.
func (w *watchedCluster) reassign(tp model.TopicPartition) {
	target := model.ReassignmentTarget{TopicPartition: tp, Target: w.randomAssignment()}
	w.sendRequest(&model.AlterPartitionReassignments{Partitions: []model.ReassignmentTarget{target}})
	w.letControllerWork(longestReaction)
}

// expireSession registers a broker again before the controller has noticed that it was gone.
func (w *watchedCluster) expireSession(id int32) {
	w.unregister(id)
	w.register(id)
	w.letControllerWork(longestReaction)
}

func (w *watchedCluster) moveController() {
	w.stopController()
	w.electController()
}

func (w *watchedCluster) kill(id int32) {
	w.unregister(id)
	if id == w.controllerID() {
		w.moveController()
		return
	}
	w.letControllerWork(longestReaction)
}

// shutDown stops a broker with a controlled shutdown.
func (w *watchedCluster) shutDown(id int32) {
	w.sendRequest(&model.ControlledShutdown{BrokerID: id, BrokerEpoch: w.view().Broker(id).Epoch})
	w.letControllerWork(longestReaction)
	w.kill(id)
}

func (w *watchedCluster) start(id int32) {
	timeAllowed := longestElection
	if w.isLeader(id) {
		timeAllowed = longestReaction // the partitions that it is still listed as leading are unavailable
	}

	w.register(id)
	if w.controller == nil {
		w.electController()
		return
	}
	w.letControllerElectLeaders(timeAllowed)
}

// pause freezes a broker until its session expires. When it resumes, it rejoins the ISR of t-0 before it
// has registered again. Topic t exists beside the numbered topics, and no event deletes or reassigns it.
func (w *watchedCluster) pause(id int32) {
	w.kill(id)

	tp := model.TP("t", 0)
	p := w.view().Partition(tp)
	if w.controller != nil && p.IsOnline() {
		outOfSync := model.Without(p.Assignment.Replicas, p.ISR())
		if slices.Contains(outOfSync, id) {
			w.requestISRExpansion(tp, id)
			w.letControllerWorkInstantly()
		}
	}

	w.start(id)
}
