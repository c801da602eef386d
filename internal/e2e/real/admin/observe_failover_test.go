//go:build real

package admin_test

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/wait"
)

// The transitions that observe infers must be those in the controllers' own logs, and as many.
func TestRealObserveThroughFailovers(t *testing.T) {
	for _, version := range realkafka.Failovers {
		t.Run(version, func(t *testing.T) { observeFailovers(t, version) })
	}
}

func observeFailovers(t *testing.T, version string) {
	onlyOnline := version < "2.4" // these take other steps than kstate shows: see docs/fidelity.md
	zooKeeper := realkafka.StartZooKeeper(t, realkafka.Require(t, realkafka.Versions[0]))
	c := realkafka.StartCluster(t, realkafka.Require(t, version), realkafka.Options{ZooKeeper: zooKeeper.Addr})
	observer := clitest.RunBeside(t, "observe", "--headless", "--zookeeper", c.Connect(), "--state-change-log", "-")
	observer.AwaitSaid(clitest.Timeout, "kstate is following the controller")
	controllers := realkafka.FollowLogs(c.LogPath(1), c.LogPath(2), c.LogPath(3))

	// The counts run through all steps, so a transition that is repeated late fails the next step.
	logged := map[realkafka.Transition]int{}
	inferred := map[realkafka.Transition]int{}
	count := func(counts map[realkafka.Transition]int, log *realkafka.TransitionLog) {
		transitions, err := log.Next()
		if err != nil {
			t.Fatal(err)
		}
		for _, x := range transitions {
			if x.From != x.To && (!onlyOnline || x.To == "OnlinePartition") {
				counts[x]++
			}
		}
	}
	agree := func() bool {
		count(logged, controllers)
		count(inferred, observer.Log)
		return len(logged) > 0 && maps.Equal(logged, inferred)
	}
	realkafka.Run(t, c, failovers(t), realkafka.RunOptions{After: func(_ int, s realkafka.Step) {
		if !wait.Within(clitest.Timeout, agree) {
			t.Fatalf("%s: observe misses %v, and invents %v", s.Name, surplus(logged, inferred), surplus(inferred, logged))
		}
	}})
	observer.End()
	said := string(clitest.Contents(t, observer.Err)) + string(clitest.Contents(t, observer.Out))
	for line := range strings.Lines(said) {
		if strings.Contains(line, "cannot follow") || strings.Contains(line, "NOAUTH") {
			t.Errorf("observe says: %s", line)
		}
	}
}

// surplus returns the transitions that a has more often than b.
func surplus(a, b map[realkafka.Transition]int) (more []realkafka.Transition) {
	for x, n := range a {
		if n > b[x] {
			more = append(more, x)
		}
	}
	return more
}

// failovers is a script in which the controller changes in three ways. Each broker has a partition to itself, so
// whichever is the controller, its loss leaves one without a leader.
func failovers(t *testing.T) []realkafka.Action {
	var lost int32
	isReplaced := func(s realkafka.Step) bool {
		return s.Controller != nil && !slices.Contains(s.Brokers, strconv.Itoa(int(lost)))
	}
	isHealthy := func(s realkafka.Step) bool {
		inSync := 0
		for _, p := range s.Partitions {
			if p.Leader > 0 {
				inSync += len(p.ISR)
			}
		}
		return s.Controller != nil && len(s.Brokers) == 3 && inSync == 9
	}
	const limit = 3 * time.Minute
	returns := realkafka.Action{Name: "it returns", Until: isHealthy, Limit: limit, Do: func(c *realkafka.Cluster) { c.StartBroker(lost) }}
	return []realkafka.Action{
		{Name: "topics are created", Until: isHealthy, Limit: limit, Do: func(c *realkafka.Cluster) {
			c.CreateTopic("orders", [][]int32{{1, 2}, {2, 3}, {3, 1}}, nil)
			c.CreateTopic("single", [][]int32{{1}, {2}, {3}}, nil)
		}},
		{Name: "the controller moves", Until: isHealthy, Limit: limit, Do: func(c *realkafka.Cluster) {
			if err := c.Conn.Delete(c.Chroot+"/controller", -1); err != nil {
				t.Fatal(err)
			}
		}},
		{Name: "the controller dies", Until: isReplaced, Limit: limit, Do: func(c *realkafka.Cluster) {
			lost = c.ControllerID()
			c.KillBroker(lost)
		}},
		returns,
		{Name: "the controller shuts down", Until: isReplaced, Limit: limit, Do: func(c *realkafka.Cluster) {
			lost = c.ControllerID()
			c.TermBroker(lost)
		}},
		returns,
	}
}
