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
// partitions and replicas by state, the live brokers and the topics queued for deletion. Each new
// picture must appear within clitest.Timeout, both in the watcher's frames and in the terminal,
// unless a newer one replaces it first.
type screenChecker struct {
	t         *testing.T
	conn      *zk.Conn
	chroot    string
	watcher   *realtest.Watcher
	dashboard *clitest.Pane

	stop     chan struct{}
	caughtUp chan struct{} // offered a value after each poll that leaves nothing to compare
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
	c.running.Go(c.poll)
	return c
}

// waitUntilCaughtUp waits until kstate has been compared with ZooKeeper's current state.
func (c *screenChecker) waitUntilCaughtUp() {
	for range 2 { // the first comparison may have begun before this call
		select {
		case <-c.caughtUp:
		case <-time.After(2 * clitest.Timeout):
			c.t.Fatal("timed out waiting for a comparison of the screen with ZooKeeper")
		}
	}
}

// stopAndReport stops polling, and fails the test for each picture that did not appear in time.
func (c *screenChecker) stopAndReport() {
	close(c.stop)
	c.running.Wait()

	for _, failure := range c.failures {
		c.t.Error(failure)
	}
	if want := len(realkafka.Tour()); c.matches < want {
		c.t.Errorf("got %d matching pictures, want at least %d", c.matches, want)
	}
	c.t.Logf("%d pictures matched, the slowest after %v", c.matches, c.slowest.Round(time.Millisecond))
}

func (c *screenChecker) poll() {
	var (
		want                    realtest.Summary
		changedAt               time.Time // when want appeared in ZooKeeper
		frameDone, terminalDone bool      // whether the comparison with want is over
	)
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
		if current := realtest.SummaryOfTree(&snapshot); current != want {
			want = current
			changedAt = time.Now()
			frameDone = false
			terminalDone = false
		}

		if !frameDone {
			frame := c.watcher.Frame()
			frameDone = c.compare("the frame", *realtest.SummaryOfFrame(&frame), want, changedAt)
		}
		if !terminalDone {
			screen, err := c.dashboard.Capture()
			if err != nil {
				screen = err.Error()
			}
			terminalDone = c.compare("the terminal", parseScreen(screen), wantOnScreen(snapshot), changedAt)
		}

		if frameDone && terminalDone {
			select {
			case c.caughtUp <- struct{}{}:
			default:
			}
		}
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

// wantOnScreen returns the picture that the dashboard's state graphs must show. They show the
// controller's states, so a topic that is being deleted counts only with its replicas on dead
// brokers, which stay offline.
func wantOnScreen(snapshot realkafka.Step) realtest.Summary {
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

// queueRow matches a row of the deletion queue, and captures its topic and its status. A narrow
// terminal has no progress bar.
var queueRow = regexp.MustCompile(`[► ] (\S+)  [▰▱~ ]*[\d?]+ of \d+  +(\w+)`)

// parseScreen reads the state graphs and the deletion queue from the dashboard.
func parseScreen(screen string) realtest.Summary {
	var picture realtest.Summary
	counts := clitest.GraphCounts(screen)
	picture.Partitions.Online = counts["OnlinePartition"]
	picture.Partitions.Offline = counts["OfflinePartition"]
	picture.Partitions.New = counts["NewPartition"]
	picture.Replicas.Online = counts["OnlineReplica"]
	picture.Replicas.Offline = counts["OfflineReplica"]

	var queued []string
	for _, row := range queueRow.FindAllStringSubmatch(screen, -1) {
		topic, status := row[1], row[2]
		if status != "deleted" {
			queued = append(queued, topic)
		}
	}
	picture.Queued = strings.Join(queued, " ")
	return picture
}
