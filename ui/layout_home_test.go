package ui

import (
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// An operator watches Home during an incident, so it must stay readable while the cluster changes. This
// test breaks and repairs random clusters, and checks in every picture of every animation that:
//   - each pane, and each box of the state graphs, stays in its place;
//   - the boxes show the cluster's current counts;
//   - a list that is cut off says how much is missing.
//
// The checks are in layout_home_oracles_test.go.
func TestHomeLayoutIsStableDuringIncidents(t *testing.T) {
	t.Parallel()
	const changes = 12
	for seed := range uint64(rounds.Tiered(2, 12, 200)) {
		random := rand.New(rand.NewPCG(77, seed))
		incident := newHomeIncident(random)

		// Each dimension has its usual size about half of the time.
		width := usualWidth + random.IntN(2)*random.IntN(150)
		height := usualHeight + random.IntN(2)*random.IntN(45)
		home := &homeChecker{
			t:          t,
			seed:       seed,
			isObserver: seed%2 == 1,
			animated:   newAnimatedScreen(incident.frame(), width, height),
			static:     newScreen(nil, width, height),
		}
		home.showFirst(*incident.frame())

		for range changes {
			for _, f := range incident.makeRandomChange() {
				if home.isObserver {
					// An observer sees the changed znodes before it has inferred the controller's steps.
					withoutSteps := *f
					withoutSteps.History = home.animated.frame.History
					home.showFor(withoutSteps, time.Duration(random.IntN(1500))*time.Millisecond)
				}
				home.showFor(*f, time.Duration(random.IntN(800))*time.Millisecond)
			}
		}
		incident.engine.Close()
	}
}

// A homeIncident is a random cluster that can be broken and repaired.
type homeIncident struct {
	*simCluster
	random  *rand.Rand
	brokers int // their IDs start at 1
	isUp    map[int32]bool
	topics  int // the number created so far
}

// newHomeIncident returns a healthy cluster with 3 to 22 brokers and 2 to 13 topics.
func newHomeIncident(random *rand.Rand) *homeIncident {
	c := &homeIncident{random: random, isUp: map[int32]bool{}}
	c.brokers = 3 + c.skewedIntN(20)
	newSimClusterWith(func(cluster *simCluster) {
		c.simCluster = cluster
		for i := range c.brokers {
			c.toggleBroker(int32(i + 1))
		}
		for range 2 + random.IntN(12) {
			c.createRandomTopic()
		}
	})

	if random.IntN(2) == 0 {
		c.settings = nil // findings then take extra rows to state their assumptions
	}
	return c
}

// skewedIntN returns a number from 0 to n-1, and favours small ones.
func (c *homeIncident) skewedIntN(n int) int { return c.random.IntN(1 + c.random.IntN(n)) }

func (c *homeIncident) toggleBroker(id int32) {
	if c.isUp[id] {
		c.killBroker(id)
	} else {
		c.startBroker(id)
	}
	c.isUp[id] = !c.isUp[id]
}

// createRandomTopic creates a topic with up to 30 partitions, and often with a long name.
func (c *homeIncident) createRandomTopic() {
	assignment := make([][]int32, 1+c.skewedIntN(30))
	replicationFactor := 1 + c.random.IntN(3)
	for n := range assignment {
		assignment[n] = randomReplicas(c.random, c.brokers, replicationFactor)
	}

	c.topics++
	prefix := strings.Repeat("a.long.name.", c.random.IntN(6))
	c.createTopic(prefix+"topic"+itoa(c.topics), assignment...)
}

// makeRandomChange changes the cluster, and runs the controller until it is idle. It returns a few
// frames from the middle of that work, and then the final one.
func (c *homeIncident) makeRandomChange() []*model.Frame {
	view := c.engine.View()
	switch c.random.IntN(6) {
	case 0:
		c.createRandomTopic()
	case 1: // delete about a third of the topics
		for topic := range view.Topics() {
			if c.random.IntN(3) == 0 && !view.IsQueued(topic.Name) {
				c.deleteTopic(topic.Name)
			}
		}
	case 2:
		c.expandISRs()
	default: // choose among four brokers at most, so that dead ones often return
		c.toggleBroker(int32(1 + c.random.IntN(min(c.brokers, 4))))
	}
	c.Now += 2000

	var frames []*model.Frame
	c.runUntil(func(next model.Step) (stop bool) {
		if c.history.BeginsPhase(next) && c.random.IntN(8) == 0 {
			f := c.frame()
			f.Run = model.Running
			frames = append(frames, f)
		}
		return false
	})
	return append(frames, c.frame())
}

// An observer sees a topic's znodes disappear before it has inferred the last steps of the deletion.
func TestHomeShowsTopicWithoutZnodesAsDeleted(t *testing.T) {
	cluster := newSimCluster()
	defer cluster.engine.Close()
	blocked := cluster.killBroker(3).deleteTopic("clicks").frameWhenIdle()
	gone := cluster.startBroker(3).frameWhenIdle()
	gone.History = blocked.History

	s := newScreen(nil, 200, 50)
	for _, f := range []*model.Frame{blocked, gone} {
		f.Mode = model.ObserveMode
		f.Following = &model.Following{On: true}
		s.setFrame(f)
	}

	text := s.text()
	if got := homeStateCounts(text)["Replicas DeletionIneligible"]; got != 0 {
		t.Errorf("got %d replicas in DeletionIneligible, want 0:\n%s", got, text)
	}
	if !regexp.MustCompile(`clicks .* deleted`).MatchString(text) {
		t.Errorf("want clicks to be listed as deleted in:\n%s", text)
	}
}
