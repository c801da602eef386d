package zkwatch

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kstate/internal/zk/server"
)

// picture is the copy of the tree that a receiver of changes has.
type picture struct {
	t      testing.TB
	m      *Mirror
	znodes map[string]string // by path: data, version and czxid, or the error
	log    []string          // changes since the last check, without those of the first copy
	synced bool
	zxid   int64
}

func newPicture(t testing.TB, m *Mirror) *picture {
	return &picture{t: t, m: m, znodes: map[string]string{}}
}

func (p *picture) apply(ch Change) {
	switch {
	case ch.Mark == Synced:
		p.synced, p.zxid = true, ch.Zxid
		p.log = append(p.log, "synced")
	case ch.Mark == Lost:
		p.synced = false
		p.log = append(p.log, "lost")
	case ch.Deleted:
		delete(p.znodes, ch.Path)
		p.log = append(p.log, "- "+ch.Path)
	case ch.Err != nil:
		p.znodes[ch.Path] = ch.Err.Error()
		p.log = append(p.log, "! "+ch.Path)
	default:
		p.znodes[ch.Path] = shown(ch.Data, ch.Stat.Version, ch.Stat.Czxid)
		p.log = append(p.log, "+ "+ch.Path)
	}
}

func shown(data []byte, version int32, czxid int64) string {
	if data == nil {
		return fmt.Sprintf("null v%d c%d", version, czxid)
	}
	return fmt.Sprintf("%q v%d c%d", data, version, czxid)
}

// until receives changes until the condition is true.
func (p *picture) until(what string, holds func() bool) {
	p.t.Helper()
	deadline := time.After(limit)
	for !holds() {
		select {
		case list, ok := <-p.m.Changes():
			if !ok {
				p.t.Fatalf("the channel was closed while waiting for %s", what)
			}
			for _, ch := range list {
				p.apply(ch)
			}
		case <-deadline:
			p.t.Fatalf("waited %v for %s; last changes %q", limit, what, p.log[max(0, len(p.log)-20):])
		}
	}
}

func (p *picture) untilSynced() {
	p.t.Helper()
	p.until("Synced", func() bool { return p.synced })
}

// untilSame receives changes until the copy is synced and equal to the store's tree.
func (p *picture) untilSame(store *server.Store, chroot string, roots []string) {
	p.t.Helper()
	defer func() {
		p.t.Helper()
		if !p.t.Failed() {
			return
		}
		want := treeOf(store, chroot, roots)
		for path, v := range want {
			if p.znodes[path] != v {
				p.t.Logf("%s is %q, want %q; known %+v, generation %d", path, p.znodes[path], v, p.m.known.get(path), p.m.pass)
			}
		}
		for path, v := range p.znodes {
			if want[path] == "" {
				p.t.Logf("%s is %q and should be gone", path, v)
			}
		}
	}()
	p.until("the same tree", func() bool { return p.synced && p.equals(store, chroot, roots) })
}

// equals reports whether the copy equals the store's tree below the roots.
func (p *picture) equals(store *server.Store, chroot string, roots []string) bool {
	return maps.Equal(p.znodes, treeOf(store, chroot, roots))
}

func treeOf(store *server.Store, chroot string, roots []string) map[string]string {
	want := map[string]string{}
	for _, root := range roots {
		store.Walk(chroot+root, func(path string, data []byte, st server.Stat) bool {
			want[strings.TrimPrefix(path, chroot)] = shown(data, st.Version, st.Czxid)
			return true
		})
	}
	return want
}

// ways runs a test twice: with a server that has multiRead and addWatch, and with one that
// doesn't.
func ways(t *testing.T, f func(t *testing.T, l *lab)) {
	t.Run("recursive", func(t *testing.T) { f(t, newLab(t)) })
	t.Run("one-shot", func(t *testing.T) {
		l := newLab(t)
		l.onRequest(oldServer)
		f(t, l)
	})
}

func oldServer(r server.Request) server.Verdict {
	if r.Op == server.OpMultiRead || r.Op == server.OpAddWatch {
		return server.Verdict{Code: server.Unimplemented}
	}
	return server.Verdict{}
}

func seedCluster(l *lab, chroot string) {
	for _, z := range []string{
		"/controller_epoch=1", "/controller={}", "/cluster/id={}", "/brokers/ids/1=b1", "/brokers/ids/2=b2", "/brokers/seqid", "/admin/delete_topics", "/isr_change_notification",
		"/config/topics/a={}", "/config/users/u=secret", "/consumers/g",
	} {
		l.seed(chroot + z)
	}
	for _, topic := range []string{"a", "b"} {
		l.seed(chroot + "/brokers/topics/" + topic + "=assignment")
		for i := range 3 {
			l.seed(fmt.Sprintf("%s/brokers/topics/%s/partitions/%d/state=s%d", chroot, topic, i, i))
		}
	}
}

func startPicture(t testing.TB, c *Conn, opt MirrorOptions) *picture {
	t.Helper()
	m, err := c.Mirror(opt)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(m.Close)
	return newPicture(t, m)
}

func TestMirrorFollows(t *testing.T) {
	ways(t, func(t *testing.T, l *lab) {
		seedCluster(l, "/k")
		p := startPicture(t, l.connect(Options{Servers: "lab/k"}), MirrorOptions{})
		p.untilSynced()
		if !p.equals(l.store, "/k", DefaultPaths()) {
			t.Fatalf("picture\n%v, want\n%v", p.znodes, treeOf(l.store, "/k", DefaultPaths()))
		}
		if p.zxid != l.store.Zxid() {
			t.Errorf("synced at zxid %d, the store is at %d", p.zxid, l.store.Zxid())
		}
		if _, there := p.znodes["/config/users/u"]; there {
			t.Error("it reads what it was not asked for")
		}
		p.log = nil
		l.set("/k/brokers/topics/a/partitions/1/state", "new")
		l.remove("/k/controller")
		l.seed("/k/controller=again", "/k/feature={}", "/k/brokers/topics/c=x", "/k/brokers/topics/c/partitions/0/state=s", "/k/admin/delete_topics/b", "/k/config/topics/b={}")
		l.set("/k/controller_epoch", "2")
		for i := range 3 {
			l.remove(fmt.Sprintf("/k/brokers/topics/b/partitions/%d/state", i))
			l.remove(fmt.Sprintf("/k/brokers/topics/b/partitions/%d", i))
		}
		l.remove("/k/brokers/topics/b/partitions")
		l.remove("/k/brokers/topics/b")
		l.remove("/k/brokers/ids/2")
		p.until("the changes", func() bool { return p.equals(l.store, "/k", DefaultPaths()) })
		l.set("/k/config/users/u", "x")
		l.set("/k/feature", "y")
		p.until("a change of a znode that came later", func() bool { return strings.Contains(p.znodes["/feature"], "v1") })
		if slices.Contains(p.log, "lost") || slices.Contains(p.log, "synced") {
			t.Errorf("log %q", p.log)
		}
	})
}

// Makes random changes during and after the first copy, while connections break and
// sessions expire.
func TestMirrorEndsWithTheSameTree(t *testing.T) {
	ways(t, func(t *testing.T, l *lab) {
		rng := rand.New(rand.NewPCG(1, 2))
		seedCluster(l, "")
		change := func() {
			topic := fmt.Sprintf("/brokers/topics/r%d", rng.IntN(8))
			part := fmt.Sprintf("%s/partitions/%d", topic, rng.IntN(3))
			paths := []string{topic, topic + "/partitions", part, part + "/state", "/controller", "/feature", "/admin/delete_topics/x", "/brokers/ids/7"}
			path := paths[rng.IntN(len(paths))]
			switch rng.IntN(3) {
			case 0:
				l.store.Apply(0, server.Create(path, fmt.Appendf(nil, "%d", rng.IntN(99)), 0))
			case 1:
				// Leave out znodes that Kafka uses only as parents: nobody changes their
				// data.
				if data, _ := expectedContent(path); data {
					l.store.Apply(0, server.Set(path, fmt.Appendf(nil, "%d", rng.IntN(99)), -1))
				}
			default:
				l.store.Apply(0, server.Delete(path, -1))
			}
		}
		c := l.connect(Options{})
		p := startPicture(t, c, MirrorOptions{})
		for round := range 12 {
			for range 200 {
				change()
			}
			switch round % 4 {
			case 1:
				l.server.Cut(c.State().SessionID)
			case 3:
				l.store.Expire(c.State().SessionID)
			}
			for range 50 {
				change()
			}
			p.untilSame(l.store, "", DefaultPaths())
		}
	})
}

// After a lost connection, only the differences are delivered, between Lost and Synced.
func TestMirrorResyncs(t *testing.T) {
	ways(t, func(t *testing.T, l *lab) {
		for name, end := range map[string]func(int64){
			"same session": func(id int64) { l.server.HealSession(id) },
			"new session":  func(id int64) { l.store.Expire(id); l.server.HealSession(id) },
		} {
			t.Run(name, func(t *testing.T) {
				chroot := "/" + strings.ReplaceAll(name, " ", "_")
				seedCluster(l, chroot)
				c := l.connect(Options{Servers: "lab" + chroot, SessionTimeout: 2 * time.Second})
				p := startPicture(t, c, MirrorOptions{})
				p.untilSynced()
				p.log = nil
				id := c.State().SessionID
				l.server.PartitionSession(id)
				p.until("Lost", func() bool { return slices.Contains(p.log, "lost") })
				l.set(chroot+"/brokers/topics/a", "changed")
				l.remove(chroot + "/brokers/ids/1")
				l.remove(chroot + "/controller")
				l.seed(chroot + "/controller={}")
				l.seed(chroot + "/brokers/ids/3=b3")
				end(id)
				p.untilSynced()
				p.until("the same tree", func() bool { return p.equals(l.store, chroot, DefaultPaths()) })
				changes := p.log
				slices.Sort(changes)
				changes = slices.DeleteFunc(slices.Compact(changes), func(s string) bool { return s == "- /controller" })
				want := []string{"+ /brokers/ids/3", "+ /brokers/topics/a", "+ /controller", "- /brokers/ids/1", "lost", "synced"}
				if !slices.Equal(changes, want) {
					t.Errorf("changes %q, want %q", changes, want)
				}
			})
		}
	})
}

func TestMirrorNeedsItsOwnConnection(t *testing.T) {
	l := newLab(t)
	c, _ := controllerConn(l, Options{})
	if _, err := c.Mirror(MirrorOptions{}); err == nil || !strings.Contains(err.Error(), "OnInput") {
		t.Errorf("error %v", err)
	}
	o := l.connect(Options{})
	startPicture(t, o, MirrorOptions{Paths: []string{"/controller"}}).untilSynced()
	if _, err := o.Mirror(MirrorOptions{}); err == nil {
		t.Error("a second mirror")
	}
	if _, err := l.connect(Options{}).Mirror(MirrorOptions{Paths: []string{"/a//b"}}); err == nil {
		t.Error("a mirror of no path")
	}
	// It must not use up the watches of calls, because then nobody would get the events.
	l.asked()
	o.Do(call(watched(get("/controller")), watched(exists("/controller"))))
	if n := o.session().oneShotWatchCount(); n != 0 {
		t.Errorf("%d one-shot watches", n)
	}
}

func TestMirrorReadsFewTimes(t *testing.T) {
	l := newLab(t)
	const topics, partitions = 50, 20
	for i := range topics {
		l.seed(fmt.Sprintf("/brokers/topics/t%d=a", i))
		for j := range partitions {
			l.seed(fmt.Sprintf("/brokers/topics/t%d/partitions/%d/state=s", i, j))
		}
	}
	c := l.connect(Options{})
	l.asked()
	var last Progress
	p := startPicture(t, c, MirrorOptions{OnProgress: func(pr Progress) {
		if pr.Read > pr.Found || pr.Read < last.Read {
			t.Errorf("progress %+v after %+v", pr, last)
		}
		last = pr
	}})
	p.untilSynced()
	znodes := len(p.znodes)
	if znodes != topics*(2+2*partitions)+2 {
		t.Errorf("%d znodes", znodes)
	}
	reads, requests := 0, l.asked()
	for _, line := range requests {
		if strings.HasPrefix(line, "multiRead") {
			reads += strings.Count(line, " ")
		}
	}
	if max := znodes + topics + 50; reads > max {
		t.Errorf("%d reads of %d znodes in %d topics", reads, znodes, topics)
	}
	if len(requests) > 60 {
		t.Errorf("%d requests", len(requests))
	}
}

func TestReadRateBounds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) { // its clock stands still
		p := rateLimiter{perSecond: 1000}
		if d := p.reserve(500); d != 0 {
			t.Errorf("the first batch waits %v", d)
		}
		if d := p.reserve(1000); d != 500*time.Millisecond {
			t.Errorf("the second batch waits %v, want 0.5 s", d)
		}
		if d := p.reserve(1); d != 1500*time.Millisecond {
			t.Errorf("the third batch waits %v, want 1.5 s", d)
		}
	})
	l := newLab(t)
	seedCluster(l, "")
	c := l.connect(Options{ReadRate: 200})
	began := time.Now()
	startPicture(t, c, MirrorOptions{}).untilSynced()
	if n := c.readLimiter.nextFree.Sub(began); n < 150*time.Millisecond {
		t.Errorf("the picture was paid with %v", n)
	}
}
