package ui

import (
	"math/rand/v2"
	"strings"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/frame"
)

// A homeIncident is a random cluster that TestHomeLayoutIsStableDuringIncidents breaks and repairs.
type homeIncident struct {
	*simCluster
	random      *rand.Rand
	brokerCount int // their IDs start at 1
	isDown      map[int32]bool
	topicCount  int // the number generated so far
}

type homeIncidentTopic struct {
	name       string
	assignment [][]int32
}

// newHomeIncident returns a healthy cluster with 3 to 22 brokers and 2 to 13 topics.
func newHomeIncident(random *rand.Rand) *homeIncident {
	c := &homeIncident{random: random, isDown: map[int32]bool{}}
	c.brokerCount = 3 + c.skewedIntN(20)
	var topics []homeIncidentTopic
	for range 2 + random.IntN(12) {
		topics = append(topics, c.randomTopic())
	}

	c.simCluster = newSimClusterWith(func(cluster *simCluster) {
		cluster.startBrokers(int32(c.brokerCount))
		for _, topic := range topics {
			cluster.createTopic(topic.name, topic.assignment...)
		}
	})

	// Without the brokers' config, findings take extra rows to state their assumptions.
	if onceIn(c.random, 2) {
		c.settings = nil
	}
	return c
}

// skewedIntN returns a number from 0 to n-1, and favours small ones.
func (c *homeIncident) skewedIntN(n int) int { return c.random.IntN(1 + c.random.IntN(n)) }

// randomTopic returns a topic with up to 30 partitions of up to 3 replicas, and often with a long name.
func (c *homeIncident) randomTopic() homeIncidentTopic {
	assignment := make([][]int32, 1+c.skewedIntN(30))
	replicationFactor := 1 + c.random.IntN(3)
	for n := range assignment {
		assignment[n] = randomReplicas(c.random, c.brokerCount, replicationFactor)
	}

	c.topicCount++
	prefix := strings.Repeat("a.long.name.", c.random.IntN(6))
	return homeIncidentTopic{name: prefix + "topic" + text.Itoa(c.topicCount), assignment: assignment}
}

// makeRandomChange changes the cluster, and runs the controller until it is idle. It returns a few
// frames from the middle of that work, and then the final one.
func (c *homeIncident) makeRandomChange() []*frame.Frame {
	switch c.random.IntN(6) {
	case 0:
		topic := c.randomTopic()
		c.createTopic(topic.name, topic.assignment...)
	case 1:
		c.deleteThirdOfTopics()
	case 2:
		c.expandISRs()
	default:
		c.killOrStartBroker()
	}
	const millisBetweenChanges = 2000
	c.Now += millisBetweenChanges

	var frames []*frame.Frame
	c.runUntil(func(next model.Step) (stop bool) {
		if c.history.BeginsPhase(next) && onceIn(c.random, 8) {
			f := c.frame()
			f.Run = frame.Running
			frames = append(frames, f)
		}
		return false
	})
	return append(frames, c.frame())
}

func (c *homeIncident) deleteThirdOfTopics() {
	view := c.engine.View()
	for topic := range view.Topics() {
		if onceIn(c.random, 3) && !view.IsQueued(topic.Name) {
			c.deleteTopic(topic.Name)
		}
	}
}

// killOrStartBroker chooses among four brokers at most, so that dead ones often return.
func (c *homeIncident) killOrStartBroker() {
	id := int32(1 + c.random.IntN(min(c.brokerCount, 4)))
	if c.isDown[id] {
		c.startBroker(id)
	} else {
		c.killBroker(id)
	}
	c.isDown[id] = !c.isDown[id]
}
