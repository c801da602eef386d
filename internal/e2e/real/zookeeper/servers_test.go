//go:build real

package zookeeper_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
	"kstate/model"
)

// realTree is a real ZooKeeper with a recorded tree. The test plays the brokers.
type realTree struct {
	t    *testing.T
	zk   *realkafka.ZooKeeper
	conn *zk.Conn
	addr string // with the chroot
}

const realChroot = "/kafka"

// plant starts the ZooKeeper of a Kafka release and loads the tree of one step of the tour.
// The ephemeral znodes belong to the test's session.
func plant(t *testing.T, version string, step int) *realTree {
	t.Helper()
	server := realkafka.StartZooKeeper(t, realkafka.Require(t, version))
	r := &realTree{t: t, zk: server, conn: realkafka.Dial(t, server.Addr), addr: server.Addr + realChroot}
	if err := r.conn.AddAuth("digest", []byte("kafka:secret")); err != nil {
		t.Fatal(err)
	}
	tree := realkafka.Golden(t, "3.9.2")[step].Tree
	for _, path := range slices.Sorted(maps.Keys(tree)) {
		full := realChroot
		if path != "/" {
			full += path
		}
		z := tree[path]
		var flags int32
		if z.Ephemeral {
			flags = zk.FlagEphemeral
		}
		if _, err := r.conn.Create(full, []byte(z.Data), flags, zk.WorldACL(zk.PermAll)); err != nil {
			t.Fatalf("create %s: %v", full, err)
		}
	}
	return r
}

func (r *realTree) create(path, data string) {
	r.t.Helper()
	if _, err := r.conn.Create(realChroot+path, []byte(data), 0, zk.WorldACL(zk.PermAll)); err != nil {
		r.t.Fatalf("create %s: %v", path, err)
	}
}

func (r *realTree) set(path, data string) {
	r.t.Helper()
	if _, err := r.conn.Set(realChroot+path, []byte(data), -1); err != nil {
		r.t.Fatalf("set %s: %v", path, err)
	}
}

func (r *realTree) remove(path string) {
	r.t.Helper()
	if err := r.conn.Delete(realChroot+path, -1); err != nil {
		r.t.Fatalf("delete %s: %v", path, err)
	}
}

// close makes a znode readable only for kafka:secret.
func (r *realTree) close(path string) {
	r.t.Helper()
	if _, err := r.conn.SetACL(realChroot+path, zk.DigestACL(zk.PermAll, "kafka", "secret"), -1); err != nil {
		r.t.Fatalf("setACL %s: %v", path, err)
	}
}

// picture is what must be shown for the current tree.
func (r *realTree) picture() string {
	r.t.Helper()
	s, err := realkafka.Snapshot(r.conn, realChroot)
	if err != nil {
		r.t.Fatal(err)
	}
	p := realtest.PictureOfTree(&s)
	return p.String()
}

// shown waits until the observer shows the current tree.
func (r *realTree) shown(w *realtest.Watcher) {
	r.t.Helper()
	want := r.picture()
	w.Await(clitest.Timeout, want, func(f *model.Frame) bool { return realtest.PictureOf(f).String() == want })
}

// ZooKeeper 3.8 has recursive watches and multiRead. With 3.5, one-shot watches and single
// reads must give the same result.
func TestRealObserveAcrossZooKeeperReleases(t *testing.T) {
	for _, c := range []struct {
		kafka     string
		multiRead bool
	}{
		{"3.9.2", true},  // ZooKeeper 3.8.4
		{"2.4.1", false}, // ZooKeeper 3.5.7
	} {
		t.Run("ZooKeeper of Kafka "+c.kafka, func(t *testing.T) {
			r := plant(t, c.kafka, 0)
			w := realtest.Watch(t, r.addr, 4*time.Second)
			w.Await(clitest.Timeout, "the whole tree was read", realtest.Synced)
			if w.Conn.State().MultiRead != c.multiRead {
				t.Errorf("multiRead: %v, want %v", w.Conn.State().MultiRead, c.multiRead)
			}
			r.shown(w)
			followsChanges(t, r, w)
			namesWhatCannotBeRead(t, r, w)
			survivesAbsence(t, r, w)
		})
	}
}

func followsChanges(t *testing.T, r *realTree, w *realtest.Watcher) {
	r.create("/brokers/topics/late", `{"partitions":{"0":[1,2],"1":[2,9]},"topic_id":"AAAAAAAAAAAAAAAAAAAAAQ","adding_replicas":{},"removing_replicas":{},"version":3}`)
	r.shown(w)
	for _, p := range []string{"", "/0", "/1"} {
		r.create("/brokers/topics/late/partitions"+p, "")
	}
	r.create("/brokers/topics/late/partitions/0/state", `{"controller_epoch":1,"leader":1,"version":1,"leader_epoch":0,"isr":[1,2]}`)
	r.create("/brokers/topics/late/partitions/1/state", `{"controller_epoch":1,"leader":9,"version":1,"leader_epoch":0,"isr":[9]}`)
	r.shown(w)
	r.remove("/brokers/ids/2")
	r.shown(w)
	r.create("/admin/delete_topics/late", "")
	r.create("/admin/delete_topics/orders", "")
	r.shown(w)
	r.set("/brokers/topics/late/partitions/1/state", `{"controller_epoch":1,"leader":1,"version":1,"leader_epoch":1,"isr":[1]}`)
	r.shown(w)
	for _, p := range []string{"/brokers/topics/late/partitions/0/state", "/brokers/topics/late/partitions/1/state", "/brokers/topics/late/partitions/0",
		"/brokers/topics/late/partitions/1", "/brokers/topics/late/partitions", "/brokers/topics/late", "/admin/delete_topics/late"} {
		r.remove(p)
	}
	r.shown(w)
	sameAsState(t, r, w)
}

// sameAsState checks that kstate state and the dashboard show the same counts.
func sameAsState(t *testing.T, r *realTree, w *realtest.Watcher) {
	t.Helper()
	o := clitest.Kstate(t, "state", "--json", "--zookeeper", r.addr)
	f := w.Frame()
	p := realtest.PictureOf(&f)
	o.Check(t, clitest.ExitOK, fmt.Sprintf(`"OnlinePartition":%d,"OfflinePartition":%d,"NewPartition":%d`, p.Partitions.Online, p.Partitions.Offline, p.Partitions.New), "")
}

// namesWhatCannotBeRead checks that the observer and the commands report invalid and
// unreadable znodes.
func namesWhatCannotBeRead(t *testing.T, r *realTree, w *realtest.Watcher) {
	notice := func(words ...string) {
		t.Helper()
		w.Await(clitest.Timeout, fmt.Sprint("a notice tells of ", words), func(*model.Frame) bool { return clitest.Holding(words...)(w.Said()) })
	}
	r.set("/brokers/topics/clicks/partitions/1/state", `{"leader":1}`)
	notice("/brokers/topics/clicks/partitions/1/state", "leader_epoch")
	r.create("/brokers/topics/broken", "{oops")
	notice("/brokers/topics/broken", "{oops")
	for _, args := range []string{"state --json", "state", "topics list", "topics list --json", "topics describe", "topics describe --json"} {
		o := clitest.Kstate(t, append(strings.Fields(args), "--zookeeper", r.addr)...)
		o.Check(t, clitest.ExitOK, "clicks", "kstate: znode /brokers/topics/broken: ")
		if !strings.HasPrefix(args, "topics list") { // that reads no states
			o.Check(t, clitest.ExitOK, "", "kstate: znode /brokers/topics/clicks/partitions/1/state: ")
		}
	}
	clitest.Kstate(t, "state", "--json", "--zookeeper", r.addr).Check(t, clitest.ExitOK, `"topic": "clicks", "partition": 1, "state": "unreadable"`, "")
	w.Await(clitest.Timeout, "the partition is unreadable", func(f *model.Frame) bool {
		topics, partitions := f.View.UnreadableCounts()
		return topics == 1 && partitions == 1
	})

	r.close("/brokers/topics/clicks/partitions/0/state")
	clitest.Kstate(t, "state", "--zookeeper", r.addr).Check(t, clitest.ExitOK, "clicks-0", "kstate: znode /brokers/topics/clicks/partitions/0/state cannot be read: NOAUTH")
	clitest.Kstate(t, "state", "--json", "--zookeeper", r.addr, "--zookeeper-digest", "kafka:secret").Check(t, clitest.ExitOK,
		`"topic": "clicks", "partition": 0, "state": "OnlinePartition"`, "")
	closed := realtest.Watch(t, r.addr, 4*time.Second)
	closed.Await(clitest.Timeout, "the whole tree was read", realtest.Synced)
	closed.Await(clitest.Timeout, "a notice tells of it", func(*model.Frame) bool { return strings.Contains(closed.Said(), "3 znodes cannot be read") })
	for _, path := range []string{"/brokers/ids/1", "/brokers/ids/3", "/brokers/ids", "/brokers/topics", "/brokers"} {
		r.close(path)
	}
	for _, args := range []string{"state --json", "topics list", "topics describe", "observe --headless"} {
		o := clitest.Kstate(t, append(strings.Fields(args), "--zookeeper", r.addr)...)
		o.Check(t, clitest.ExitUnknown, "", "NOAUTH")
		if strings.HasSuffix(args, "--json") {
			o.Check(t, clitest.ExitUnknown, `"code":"permission-denied"`, "NOAUTH")
		} else if o.Out != "" {
			t.Errorf("%s answers although it may read nothing:\n%s", args, o.Out)
		}
	}
	clitest.Kstate(t, "state", "--zookeeper", r.addr, "--zookeeper-digest", "kafka:secret").Check(t, clitest.ExitOK, "clicks-0", "")
}

// survivesAbsence makes ZooKeeper hang, stop, and come back.
func survivesAbsence(t *testing.T, r *realTree, w *realtest.Watcher) {
	const sessionTimeout = 4 * time.Second
	digest := realtest.WatchAs(t, r.addr, sessionTimeout, "kafka:secret")
	digest.Await(clitest.Timeout, "the whole tree was read", realtest.Synced)
	p := clitest.OpenPane(t, 80, 24, "observe", "--zookeeper", r.addr, "--zookeeper-digest", "kafka:secret", "--zookeeper-timeout", "4000")
	p.Await(clitest.Timeout, "the dashboard", clitest.Holding("OBSERVE", "READ-ONLY", "connected"))
	p.Keys("2")
	p.Await(clitest.Timeout, "the topics", clitest.Holding("orders"))
	p.Keys("Enter", "Enter", "/", "/0/state", "Enter") // inspecting must not hang
	p.Await(clitest.Timeout, "its znodes", clitest.Holding("/brokers/topics/", "cZxid"))

	before := time.Now()
	r.zk.Pause()
	paused := time.Now()
	digest.Await(clitest.Timeout, "it is stale", func(f *model.Frame) bool { return !f.Connection.Connected })
	f := digest.Frame()
	// The gap begins with ZooKeeper's last answer, and not when kstate notices it.
	since := time.UnixMilli(f.Connection.Since)
	if since.Before(before.Add(-sessionTimeout)) || since.After(paused.Add(time.Second)) || f.Connection.Text == "" {
		t.Errorf("stale since %v (%q), paused at %v", since, f.Connection.Text, before)
	}
	p.Await(clitest.Timeout, "that it is stale", clitest.Holding("STALE", "connection"))
	p.Keys("3", "Enter") // nor may changing to another view
	p.Await(clitest.Timeout, "the brokers' view", clitest.Holding("[6 Inspect]", "Broker "))
	r.zk.Resume()
	digest.Await(clitest.Timeout, "it is up to date again", realtest.Synced)
	p.Await(clitest.Timeout, "that it is connected", func(s string) bool { return strings.Contains(s, "connected") && !strings.Contains(s, "STALE") })
	r.set("/controller_epoch", "7")
	digest.Await(clitest.Timeout, "the change after the pause is shown", func(f *model.Frame) bool { return f.Controller.Epoch == 7 })

	r.zk.Stop()
	digest.Await(clitest.Timeout, "it is stale", func(f *model.Frame) bool { return !f.Connection.Connected })
	o := clitest.Kstate(t, "state", "--zookeeper", r.addr, "--zookeeper-timeout", "500")
	o.Check(t, clitest.ExitUnknown, "", r.zk.Addr)
	r.zk.Start()
	if _, err := realkafka.Dial(t, r.zk.Addr).Create(realChroot+"/admin/delete_topics/unclean", nil, 0, zk.WorldACL(zk.PermAll)); err != nil {
		t.Fatal(err)
	}
	digest.Await(clitest.Timeout, "it is up to date again", realtest.Synced)
	digest.Await(clitest.Timeout, "what came while it was away is shown", func(f *model.Frame) bool { return f.View.IsQueued("unclean") })
	p.Await(clitest.Timeout, "that it is connected", func(s string) bool { return strings.Contains(s, "connected") && !strings.Contains(s, "STALE") })
}
