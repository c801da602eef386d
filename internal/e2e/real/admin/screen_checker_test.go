//go:build real

package admin_test

import (
	"fmt"
	"maps"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
)

// A screenChecker checks in the background that kstate keeps up with a changing cluster. It polls
// ZooKeeper with a client of its own, and reduces the znodes to a realtest.Summary: the counts of
// partitions and replicas by state, the live brokers and the topics queued for deletion.
//
// Whenever that summary changes, kstate must show the change within clitest.Timeout, unless a newer one
// replaces it first. It must do so in two places: in the watcher's frame, which is the data from which
// a dashboard is drawn, and in the terminal.
type screenChecker struct {
	t         *testing.T
	conn      *zk.Conn
	chroot    string
	watcher   *realtest.Watcher
	dashboard *clitest.Pane

	stop     chan struct{}
	caughtUp chan struct{} // signals each poll that leaves nothing to compare, if someone is waiting
	running  sync.WaitGroup

	// The polling goroutine owns these fields until it has stopped.
	matches  int           // comparisons that succeeded
	slowest  time.Duration // longest delay before a match
	failures []string
}

func startScreenChecker(
	t *testing.T, cluster *realkafka.Cluster, watcher *realtest.Watcher, dashboard *clitest.Pane,
) *screenChecker {
	c := &screenChecker{
		t:         t,
		conn:      realkafka.Dial(t, cluster.ZKAddr),
		chroot:    cluster.Chroot,
		watcher:   watcher,
		dashboard: dashboard,
		stop:      make(chan struct{}),
		caughtUp:  make(chan struct{}),
	}
	c.running.Go(c.pollUntilStopped)
	return c
}

// waitUntilCaughtUp waits until kstate has been compared with ZooKeeper's current state.
func (c *screenChecker) waitUntilCaughtUp() {
	c.waitForCaughtUpPoll() // may have read ZooKeeper before this call
	c.waitForCaughtUpPoll()
}

func (c *screenChecker) waitForCaughtUpPoll() {
	select {
	case <-c.caughtUp:
	case <-time.After(2 * clitest.Timeout):
		c.t.Fatal("timed out waiting for a comparison of the screen with ZooKeeper")
	}
}

// stopAndReport stops polling, and fails the test for each change that did not appear in time.
func (c *screenChecker) stopAndReport() {
	close(c.stop)
	c.running.Wait()

	for _, failure := range c.failures {
		c.t.Error(failure)
	}

	// A checker that has hardly compared anything proves nothing.
	tourSteps := len(realkafka.Tour())
	if c.matches < tourSteps {
		c.t.Errorf("got %d matching summaries, want at least as many as the tour's %d steps", c.matches, tourSteps)
	}
	c.t.Logf("%d summaries matched, the slowest after %v", c.matches, c.slowest.Round(time.Millisecond))
}

// A summaryChange is a new summary of ZooKeeper, and the progress of its comparison with kstate.
type summaryChange struct {
	summary realtest.Summary
	at      time.Time

	// A comparison is done once it has matched or timed out.
	frameDone, terminalDone bool
}

func (c *screenChecker) pollUntilStopped() {
	var latest summaryChange
	for {
		select {
		case <-c.stop:
			return
		case <-time.After(20 * time.Millisecond):
		}

		snapshot, err := realkafka.Snapshot(c.conn, c.chroot)
		if err != nil {
			c.failures = append(c.failures, err.Error())
			return
		}
		if summary := realtest.SummaryOfTree(&snapshot); summary != latest.summary {
			latest = summaryChange{summary: summary, at: time.Now()}
		}

		if !latest.frameDone {
			latest.frameDone = c.compare("the frame", c.summaryOfFrame(), latest.summary, latest.at)
		}
		if !latest.terminalDone {
			latest.terminalDone = c.compare("the terminal", c.summaryOfTerminal(), wantInTerminal(snapshot), latest.at)
		}
		if latest.frameDone && latest.terminalDone {
			c.signalCaughtUp()
		}
	}
}

func (c *screenChecker) signalCaughtUp() {
	select {
	case c.caughtUp <- struct{}{}:
	default: // nobody is waiting
	}
}

// compare records a match, or a failure if the time is up. It returns false if got may still
// catch up.
func (c *screenChecker) compare(source string, got, want realtest.Summary, changedAt time.Time) (done bool) {
	delay := time.Since(changedAt)
	switch {
	case got == want:
		c.matches++
		c.slowest = max(c.slowest, delay)
		return true
	case delay > clitest.Timeout:
		c.failures = append(c.failures, fmt.Sprintf("%s, %v after ZooKeeper changed:\n got %+v\nwant %+v",
			source, delay.Round(time.Millisecond), got, want))
		return true
	}
	return false
}

func (c *screenChecker) summaryOfFrame() realtest.Summary {
	f := c.watcher.Frame()
	return *realtest.SummaryOfFrame(&f)
}

func (c *screenChecker) summaryOfTerminal() realtest.Summary {
	screen, err := c.dashboard.Capture()
	if err != nil {
		return realtest.Summary{} // like a blank screen
	}
	return parseScreen(screen)
}

// wantInTerminal returns the summary that the dashboard's state graphs must show. They show the
// controller's states, so a topic that is being deleted counts only with its replicas on dead
// brokers, which stay offline.
func wantInTerminal(snapshot realkafka.Step) realtest.Summary {
	allTopics := realtest.SummaryOfTree(&snapshot)

	snapshot.Topics = maps.Clone(snapshot.Topics)
	for _, topic := range snapshot.DeleteTopics {
		delete(snapshot.Topics, topic)
	}
	want := realtest.SummaryOfTree(&snapshot)
	want.Replicas.Offline = allTopics.Replicas.Offline
	want.Brokers = "" // another view shows them
	return want
}

// queueRow captures the topic and the first word of the status in a row of the deletion queue:
//
//	► orders  ▰▰▱▱▱ 2 of 9  deleting replicas
//
// Home has no cursor. A narrow pane writes 2/9, and may have no progress bar.
var queueRow = regexp.MustCompile(`[►│ ] (\S+)  [▰▱~ ]*[\d?]+(?: of |/)\d+(?: deleted)?  +(\w+)`)

// parseScreen reads the state graphs and the deletion queue from the dashboard.
func parseScreen(screen string) realtest.Summary {
	var summary realtest.Summary
	counts := clitest.GraphCounts(screen)
	summary.Partitions.Online = counts["OnlinePartition"]
	summary.Partitions.Offline = counts["OfflinePartition"]
	summary.Partitions.New = counts["NewPartition"]
	summary.Replicas.Online = counts["OnlineReplica"]
	summary.Replicas.Offline = counts["OfflineReplica"]

	var queued []string
	for _, row := range queueRow.FindAllStringSubmatch(screen, -1) {
		topic, status := row[1], row[2]
		if status != "deleted" {
			queued = append(queued, topic)
		}
	}
	summary.Queued = strings.Join(queued, " ")
	return summary
}
