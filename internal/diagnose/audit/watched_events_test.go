package audit

import (
	"fmt"
	"slices"
	"time"

	"kstate/internal/zk/server"
	"kstate/model"
)

// This file has the events that can happen to a watchedCluster (see watched_cluster_test.go). Each of
// them changes the cluster, and then lets the controller finish its reaction.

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

// runRandomEvent draws an event, a broker and a topic. If the event is impossible, it starts the broker
// if that is down, and otherwise does nothing.
func (w *watchedCluster) runRandomEvent() {
	broker := randomElement(w.random, watchedBrokers)
	topic := fmt.Sprint("topic", w.random.IntN(watchedTopics))
	event := randomElement(w.random, watchedEvents)
	w.logEvent("%s %d %s", event, broker, topic)

	view := w.view()
	topicExists := view.KnowsTopic(topic) && !view.IsQueued(topic)
	switch {
	case w.controller == nil: // all brokers are down
		w.start(broker)

	// Events for the whole cluster
	case event == eventColdStart:
		w.coldStart()
	case event == eventMoveController:
		w.moveController()
	case event == eventKillController:
		w.kill(w.controllerID())

	// Events for the topic
	case event == eventDelete && topicExists:
		w.deleteTopic(topic)
	case event == eventReassign && topicExists:
		w.reassign(model.TP(topic, 0))

	// Events for the broker
	case !view.IsLive(broker):
		w.start(broker)
	case event == eventKill:
		w.kill(broker)
	case event == eventShutDown:
		w.shutDown(broker)
	case event == eventExpire && broker != w.controllerID():
		w.expireSession(broker)
	case event == eventPause:
		w.pause(broker)
	}
}

func (w *watchedCluster) deleteTopic(topic string) {
	w.write(server.Create(model.DeleteTopicPath(topic), nil, server.Persistent))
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
	longest := w.timeToHandleReturn(id, longestElection)
	w.register(id)
	if w.controller == nil {
		w.electController()
		return
	}
	w.letControllerWork(longest)
}

// coldStart either shuts down or kills all brokers, and starts them again in a random order.
func (w *watchedCluster) coldStart() {
	isClean := flipCoin(w.random)
	if !isClean {
		w.stopController()
	}
	for _, id := range w.view().Live() {
		if isClean {
			w.shutDown(id)
		} else {
			w.unregister(id)
		}
	}
	w.wait(time.Minute)

	// delayWrite takes brokers from w.starting too, so that some register while the controller is busy.
	for _, i := range w.random.Perm(len(watchedBrokers)) {
		w.starting = append(w.starting, watchedBrokers[i])
	}
	for len(w.starting) > 0 {
		id := w.nextStartingBroker()
		w.logEvent("%d registers", id)
		w.start(id)
		w.wait(w.randomDelay(15 * time.Second))
	}
}

func (w *watchedCluster) nextStartingBroker() int32 {
	id := w.starting[0]
	w.starting = w.starting[1:]
	return id
}

// pause freezes a broker until its session expires. When it resumes, it rejoins the ISR of t-0 before it
// has registered again.
func (w *watchedCluster) pause(id int32) {
	w.kill(id)

	tp := model.TP("t", 0)
	p := w.view().Partition(tp)
	if w.controller != nil && p.IsOnline() {
		outOfSync := model.Without(p.Assignment.Replicas, p.ISR())
		if slices.Contains(outOfSync, id) {
			w.requestISRExpansion(tp, id)
			w.letControllerWork(noDelay)
		}
	}

	w.start(id)
}
