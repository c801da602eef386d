//go:build real

package zookeeper_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/model/frame"
)

// This test changes znodes in a real ZooKeeper, and checks that kstate's observer keeps up. A
// realtest.Watcher runs an observer without a screen, and exposes its frames. recorded_cluster_test.go
// explains the cluster.

const sessionTimeout = 4 * time.Second

// From 3.6 on, ZooKeeper has recursive watches and multiRead. Before that, one-shot watches and single
// reads must give the same result.
func TestRealObserveAcrossZooKeeperReleases(t *testing.T) {
	realkafka.ForEachZooKeeper(t, func(t *testing.T, release string, jars *realkafka.Jars) {
		c := startRecordedCluster(t, jars, stepHealthy)
		observer := realtest.Watch(t, c.connect, sessionTimeout)
		observer.Await(clitest.Timeout, "the whole tree was read", realtest.Synced)
		if got, want := observer.Conn.State().MultiRead, realkafka.HasMultiRead(release); got != want {
			t.Errorf("MultiRead = %v, want %v", got, want)
		}
		waitUntilUpToDate(c, observer)

		// Each step builds on the znodes that the previous one left.
		checkFollowsChanges(c, observer)
		checkStateCommandAgrees(c, observer)
		checkReportsMalformedZnodes(c, observer)
		checkReportsDeniedZnodes(c)
		checkSurvivesOutages(c)
	})
}

// waitUntilUpToDate waits until the observer's brokers, deletions, and counts of partitions and replicas
// match ZooKeeper.
func waitUntilUpToDate(c *recordedCluster, observer *realtest.Watcher) {
	c.t.Helper()
	snap, err := realkafka.Snapshot(c.conn, kafkaChroot)
	if err != nil {
		c.t.Fatal(err)
	}
	want := realtest.SummaryOfTree(&snap)
	observer.Await(clitest.Timeout, want.String(), func(f *frame.Frame) bool { return *realtest.SummaryOfFrame(f) == want })
}

// checkFollowsChanges takes a topic from its creation to its deletion.
func checkFollowsChanges(c *recordedCluster, observer *realtest.Watcher) {
	const (
		topic      = "/brokers/topics/late"
		partition0 = topic + "/partitions/0"
		partition1 = topic + "/partitions/1"
	)
	c.create(topic, `{"partitions":{"0":[1,2],"1":[2,9]},"topic_id":"AAAAAAAAAAAAAAAAAAAAAQ",`+
		`"adding_replicas":{},"removing_replicas":{},"version":3}`)
	waitUntilUpToDate(c, observer)

	// Partition 1 is offline, because its leader, broker 9, doesn't exist.
	c.create(topic+"/partitions", "")
	c.create(partition0, "")
	c.create(partition1, "")
	c.create(partition0+"/state", `{"controller_epoch":1,"leader":1,"version":1,"leader_epoch":0,"isr":[1,2]}`)
	c.create(partition1+"/state", `{"controller_epoch":1,"leader":9,"version":1,"leader_epoch":0,"isr":[9]}`)
	waitUntilUpToDate(c, observer)

	c.remove("/brokers/ids/2")
	waitUntilUpToDate(c, observer)

	c.create("/admin/delete_topics/late", "")
	c.create("/admin/delete_topics/orders", "")
	waitUntilUpToDate(c, observer)

	c.set(partition1+"/state", `{"controller_epoch":1,"leader":1,"version":1,"leader_epoch":1,"isr":[1]}`)
	waitUntilUpToDate(c, observer)

	c.remove(partition0+"/state", partition1+"/state", partition0, partition1, topic+"/partitions", topic)
	c.remove("/admin/delete_topics/late")
	waitUntilUpToDate(c, observer)
}

// checkStateCommandAgrees checks that kstate state reports the same partition counts as the observer.
func checkStateCommandAgrees(c *recordedCluster, observer *realtest.Watcher) {
	result := c.kstate("state --json")

	f := observer.Frame()
	counts := realtest.SummaryOfFrame(&f).Partitions
	want := fmt.Sprintf(`"OnlinePartition":%d,"OfflinePartition":%d,"NewPartition":%d`,
		counts.Online, counts.Offline, counts.New)
	result.Check(c.t, clitest.ExitOK, want, "")
}

// checkReportsMalformedZnodes checks that the observer and the commands name znodes that they can't
// decode, and carry on.
func checkReportsMalformedZnodes(c *recordedCluster, observer *realtest.Watcher) {
	t := c.t
	c.set("/brokers/topics/clicks/partitions/1/state", `{"leader":1}`)
	waitForNotice(observer, "/brokers/topics/clicks/partitions/1/state", "leader_epoch")
	c.create("/brokers/topics/broken", "{oops")
	waitForNotice(observer, "/brokers/topics/broken", "{oops")

	commands := []string{
		"state --json", "state",
		"topics list", "topics list --json",
		"topics describe", "topics describe --json",
	}
	for _, command := range commands {
		result := c.kstate(command)
		result.Check(t, clitest.ExitOK, "clicks", "kstate: znode /brokers/topics/broken: ")
		if !strings.HasPrefix(command, "topics list") { // that command reads no state znodes
			result.Check(t, clitest.ExitOK, "", "kstate: znode /brokers/topics/clicks/partitions/1/state: ")
		}
	}

	c.kstate("state --json").Check(t, clitest.ExitOK, `"topic": "clicks", "partition": 1, "state": "unreadable"`, "")
	observer.Await(clitest.Timeout, "one topic and one partition are unreadable", func(f *frame.Frame) bool {
		topics, partitions := f.View.UnreadableCounts()
		return topics == 1 && partitions == 1
	})
}

// waitForNotice waits until the observer's notices contain all the given texts.
func waitForNotice(observer *realtest.Watcher, texts ...string) {
	containsAll := clitest.ContainsAll(texts...)
	observer.Await(clitest.Timeout, fmt.Sprintf("the notices contain %q", texts), func(*frame.Frame) bool {
		return containsAll(observer.Notices())
	})
}

// checkReportsDeniedZnodes checks what kstate does when ACLs keep it from reading.
func checkReportsDeniedZnodes(c *recordedCluster) {
	t := c.t

	// One denied znode causes a warning.
	c.requireLogin("/brokers/topics/clicks/partitions/0/state")
	c.kstate("state").Check(t, clitest.ExitOK, "clicks-0",
		"kstate: znode /brokers/topics/clicks/partitions/0/state cannot be read: NoAuth")
	c.kstate("state --json --zookeeper-digest kafka:secret").Check(t, clitest.ExitOK,
		`"topic": "clicks", "partition": 0, "state": "OnlinePartition"`, "")

	// A new observer counts it together with the two malformed znodes.
	observer := realtest.Watch(t, c.connect, sessionTimeout)
	observer.Await(clitest.Timeout, "the whole tree was read", realtest.Synced)
	waitForNotice(observer, "3 znodes cannot be read")

	// If /brokers is denied, commands must fail rather than show an empty cluster.
	c.requireLogin("/brokers/ids/1", "/brokers/ids/3", "/brokers/ids", "/brokers/topics", "/brokers")
	for _, command := range []string{"state --json", "topics list", "topics describe", "observe --headless"} {
		result := c.kstate(command)
		result.Check(t, clitest.ExitUnknown, "", "NOAUTH")
		if strings.HasSuffix(command, "--json") {
			result.Check(t, clitest.ExitUnknown, `"code":"permission-denied"`, "NOAUTH")
		} else if result.Out != "" {
			t.Errorf("kstate %s without permission printed %q, want no stdout", command, result.Out)
		}
	}
	c.kstate("state --zookeeper-digest kafka:secret").Check(t, clitest.ExitOK, "clicks-0", "")
}

// checkSurvivesOutages checks that an observer and a dashboard notice when ZooKeeper hangs or stops, and
// catch up when it returns.
func checkSurvivesOutages(c *recordedCluster) {
	observer := realtest.WatchAs(c.t, c.connect, sessionTimeout, "kafka:secret")
	observer.Await(clitest.Timeout, "the whole tree was read", realtest.Synced)

	// Leave the dashboard inspecting a topic's znodes, which must not make it hang later.
	dashboard := clitest.OpenPane(c.t, 80, 24,
		"observe", "--zookeeper", c.connect, "--zookeeper-digest", "kafka:secret", "--zookeeper-timeout", "4000")
	dashboard.Await(clitest.Timeout, "the dashboard", clitest.ContainsAll("OBSERVE", "READ-ONLY", "connected"))
	dashboard.Keys("2")
	dashboard.Await(clitest.Timeout, "the topics", clitest.ContainsAll("orders"))
	dashboard.Keys("Enter", "Enter", "/", "/0/state", "Enter")
	dashboard.Await(clitest.Timeout, "the topic's znodes", clitest.ContainsAll("/partitions/0/state", "cZxid"))

	checkSurvivesHang(c, observer, dashboard)
	checkSurvivesRestart(c, observer, dashboard)
}

func checkSurvivesHang(c *recordedCluster, observer *realtest.Watcher, dashboard *clitest.Pane) {
	// The outage must be dated from ZooKeeper's last response, not from when kstate notices it.
	earliest := time.Now().Add(-sessionTimeout)
	c.server.Pause()
	latest := time.Now().Add(time.Second)
	observer.Await(clitest.Timeout, "the connection is lost", isDisconnected)
	connection := observer.Frame().Connection
	if since := time.UnixMilli(connection.Since); since.Before(earliest) || since.After(latest) {
		c.t.Errorf("disconnected since %v, want between %v and %v", since, earliest, latest)
	}
	if connection.Text == "" {
		c.t.Error("the lost connection has no description")
	}

	// The dashboard must still respond to keys.
	dashboard.Await(clitest.Timeout, "the stale warning", clitest.ContainsAll("STALE", "connection"))
	dashboard.Keys("3", "Enter")
	dashboard.Await(clitest.Timeout, "a broker's details", clitest.ContainsAll("[6 Inspect]", "Broker "))

	c.server.Resume()
	observer.Await(clitest.Timeout, "the observer is up to date again", realtest.Synced)
	dashboard.Await(clitest.Timeout, "the restored connection", showsConnected)
	c.set("/controller_epoch", "7")
	observer.Await(clitest.Timeout, "the controller epoch is 7", func(f *frame.Frame) bool {
		return f.Controller.Epoch == 7
	})
}

func checkSurvivesRestart(c *recordedCluster, observer *realtest.Watcher, dashboard *clitest.Pane) {
	c.server.Stop()
	observer.Await(clitest.Timeout, "the connection is lost", isDisconnected)
	c.kstate("state --zookeeper-timeout 500ms").Check(c.t, clitest.ExitUnknown, "", c.server.Addr)

	// Make a change right away, which may be before the observer has reconnected.
	c.server.Start()
	conn := realkafka.Dial(c.t, c.server.Addr)
	if _, err := conn.Create(kafkaChroot+"/admin/delete_topics/unclean", nil, 0, zk.WorldACL(zk.PermAll)); err != nil {
		c.t.Fatal(err)
	}

	observer.Await(clitest.Timeout, "the observer is up to date again", realtest.Synced)
	observer.Await(clitest.Timeout, "the deletion is queued", func(f *frame.Frame) bool {
		return f.View.IsQueued("unclean")
	})
	dashboard.Await(clitest.Timeout, "the restored connection", showsConnected)
}

func isDisconnected(f *frame.Frame) bool { return !f.Connection.Connected }

func showsConnected(screen string) bool {
	return strings.Contains(screen, "connected") && !strings.Contains(screen, "STALE")
}
