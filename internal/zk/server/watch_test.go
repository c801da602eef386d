package server

import (
	"slices"
	"testing"

	"kstate/internal/zk/jute"
)

func TestWhatEachWatchFiresOn(t *testing.T) {
	steps := []Op{Create("/w", nil, 0), Set("/w", nil, -1), {Kind: OpSetACL, Path: "/w", Version: -1},
		Create("/w/k", nil, 0), Set("/w/k", nil, -1), Delete("/w/k", -1), Delete("/w", -1)}
	all := map[WatchKind][]string{ // set again before each step, if possible
		DataWatch:       {"NodeDataChanged /w", "NodeDeleted /w"},
		ExistsWatch:     {"NodeCreated /w", "NodeDataChanged /w", "NodeDeleted /w"},
		ChildWatch:      {"NodeChildrenChanged /w", "NodeChildrenChanged /w", "NodeDeleted /w"},
		PersistentWatch: {"NodeCreated /w", "NodeDataChanged /w", "NodeChildrenChanged /w", "NodeChildrenChanged /w", "NodeDeleted /w"},
		RecursiveWatch:  {"NodeCreated /w", "NodeDataChanged /w", "NodeCreated /w/k", "NodeDataChanged /w/k", "NodeDeleted /w/k", "NodeDeleted /w"},
	}
	for kind, want := range all {
		s, _ := quietStore(t)
		w := &eventRecorder{}
		for i, op := range steps {
			code := s.setWatch(w, "/w", kind)
			if needs := kind == DataWatch || kind == ChildWatch; (code == NoNode) != (needs && i == 0) {
				t.Errorf("kind %d step %d: %v", kind, i, code)
			}
			must(t, s, 0, op)
		}
		if got := w.take(); !slices.Equal(got, want) {
			t.Errorf("kind %d\n got %q\nwant %q", kind, got, want)
		}
	}
}

func TestOneShotWatchesFireOnce(t *testing.T) {
	s, _ := quietStore(t)
	w := &eventRecorder{}
	s.ExistsW(w, "/w")
	must(t, s, 0, Create("/w", nil, 0))
	must(t, s, 0, Set("/w", nil, -1))
	wantEvents(t, w, "NodeCreated /w")
	s.GetW(w, "/w")
	s.Multi(0, []Op{Set("/w", nil, -1), Set("/w", nil, -1), Delete("/w", -1)})
	wantEvents(t, w, "NodeDataChanged /w")
}

func TestOneEventWhereWatchesMeet(t *testing.T) {
	s, _ := quietStore(t)
	w, other := &eventRecorder{}, &eventRecorder{}
	must(t, s, 0, Create("/w", nil, 0))
	s.GetW(w, "/w")
	s.ExistsW(w, "/w")
	s.ChildrenW(w, "/w")
	s.setWatch(w, "/w", PersistentWatch)
	s.setWatch(w, "/", RecursiveWatch)
	s.ChildrenW(other, "/w")
	must(t, s, 0, Delete("/w", -1))
	wantEvents(t, w, "NodeDeleted /w")
	wantEvents(t, other, "NodeDeleted /w")
}

func TestAMultiFiresForEachOpInOrder(t *testing.T) {
	s, _ := quietStore(t)
	w := &eventRecorder{}
	s.setWatch(w, "/", PersistentWatch)
	s.setWatch(w, "/a", PersistentWatch)
	s.Multi(0, []Op{Create("/a", nil, 0), Set("/a", nil, -1), Set("/a", nil, -1), Delete("/a", -1)})
	wantEvents(t, w, "NodeCreated /a", "NodeChildrenChanged /", "NodeDataChanged /a", "NodeDataChanged /a",
		"NodeDeleted /a", "NodeChildrenChanged /")
}

func TestOneShotAndPersistentLiveSideBySide(t *testing.T) {
	s, _ := quietStore(t) // ZooKeeper 3.8 loses the persistent watch here: ZOOKEEPER-4466
	w := &eventRecorder{}
	must(t, s, 0, Create("/w", nil, 0))
	s.setWatch(w, "/w", RecursiveWatch)
	s.ChildrenW(w, "/w")
	must(t, s, 0, Create("/w/a", nil, 0))
	must(t, s, 0, Create("/w/b", nil, 0))
	wantEvents(t, w, "NodeCreated /w/a", "NodeChildrenChanged /w", "NodeCreated /w/b")
	s.setWatch(w, "/w", PersistentWatch) // replaces the recursive one
	must(t, s, 0, Create("/w/c", nil, 0))
	wantEvents(t, w, "NodeChildrenChanged /w")
	if s.recursiveWatches != 0 {
		t.Errorf("%d recursive watches are left", s.recursiveWatches)
	}
}

func TestUnwatchLeavesNothing(t *testing.T) {
	s, _ := quietStore(t)
	w := &eventRecorder{}
	s.setWatch(w, "/", RecursiveWatch)
	s.setWatch(w, "/x", ExistsWatch)
	s.Unwatch(w)
	must(t, s, 0, Create("/x", nil, 0))
	wantEvents(t, w)
	if len(s.watchersByPath)+len(s.watchers)+s.recursiveWatches != 0 {
		t.Errorf("left: %v %v %d", s.watchersByPath, s.watchers, s.recursiveWatches)
	}
}

func TestEventComesBeforeAnyReplyThatCouldShowIt(t *testing.T) {
	_, addr := startServer(t)
	c, w := newClient(t, addr), newClient(t, addr)
	w.want(OK, OpCreate, createBody("/n", nil, 0))
	for i := range 200 {
		w.want(OK, OpGetData, readBody("/n", true))
		xid := c.send(OpSetData, setDataBody("/n", nil, -1))
		read := w.send(OpGetData, readBody("/n", false))
		first := w.receive()
		if first.xid == read { // it has read the old version, so the event must come later
			if v := decodeStat(jute.NewDecoder(first.body[4:])).Version; v != int32(i) {
				t.Fatalf("round %d: version %d before its event", i, v)
			}
			w.wantEvents("NodeDataChanged /n")
		} else if reply := w.receive(); first.xid != -1 || reply.xid != read {
			t.Fatalf("round %d: %+v then %+v", i, first, reply)
		}
		if a := c.receive(); a.xid != xid {
			t.Fatalf("round %d: %+v", i, a)
		}
	}
}

func TestFailedReadsArmNothing(t *testing.T) {
	_, addr := startServer(t)
	c := newClient(t, addr)
	c.want(NoNode, OpGetData, readBody("/n", true))
	c.want(NoNode, OpGetChildren2, readBody("/n", true))
	c.want(OK, OpCreate, createBody("/n", nil, 0))
	c.want(OK, OpDelete, versionBody("/n", -1))
	c.want(NoNode, OpExists, readBody("/n", true))
	c.send(OpCreate, createBody("/n", nil, 0))
	c.wantEvents("NodeCreated /n")
	c.receive()
}

func TestSetWatchesGivesWhatWasMissed(t *testing.T) {
	_, addr := startServer(t)
	c := newClient(t, addr)
	for _, p := range []string{"/same", "/changed", "/gone", "/kids", "/kids-same", "/kids-gone"} {
		c.want(OK, OpCreate, createBody(p, nil, 0))
	}
	since := c.call(OpPing, nil).zxid
	c.want(OK, OpSetData, setDataBody("/changed", nil, -1))
	c.want(OK, OpDelete, versionBody("/gone", -1))
	c.want(OK, OpDelete, versionBody("/kids-gone", -1))
	c.want(OK, OpCreate, createBody("/kids/k", nil, 0))
	c.want(OK, OpCreate, createBody("/appeared", nil, 0))
	n := c.reconnect(addr)
	xid := n.send(OpSetWatches, setWatchesBody(since, []string{"/same", "/changed", "/gone"},
		[]string{"/appeared", "/missing"}, []string{"/kids", "/kids-same", "/kids-gone"}))
	n.wantEvents("NodeDataChanged /changed", "NodeDeleted /gone", "NodeCreated /appeared",
		"NodeChildrenChanged /kids", "NodeDeleted /kids-gone")
	if a := n.receive(); a.xid != xid || a.code != OK {
		t.Fatalf("events come first, then the reply: %+v", a)
	}
	n.send(OpMulti, multiBody(rawRequest{OpSetData, setDataBody("/same", nil, -1)}, rawRequest{OpCreate, createBody("/missing", nil, 0)},
		rawRequest{OpCreate, createBody("/kids-same/k", nil, 0)}, rawRequest{OpSetData, setDataBody("/changed", nil, -1)}))
	n.wantEvents("NodeDataChanged /same", "NodeCreated /missing", "NodeChildrenChanged /kids-same")
	n.receive()
	n.wantNoEvents()
}

func TestSetWatches2RearmsPersistentWatchesWithoutReplay(t *testing.T) {
	_, addr := startServer(t)
	c := newClient(t, addr)
	c.want(OK, OpAddWatch, versionBody("/p", 0))
	c.want(OK, OpAddWatch, versionBody("/r", 1))
	n := c.reconnect(addr)
	n.want(OK, OpCreate, createBody("/p", nil, 0))
	n.want(OK, OpCreate, createBody("/r", nil, 0))
	n.want(OK, OpSetWatches2, setWatchesBody(0, nil, nil, nil, []string{"/p"}, []string{"/r"}))
	n.send(OpMulti, multiBody(rawRequest{OpCreate, createBody("/p/k", nil, 0)}, rawRequest{OpCreate, createBody("/r/k", nil, 0)}))
	n.wantEvents("NodeChildrenChanged /p", "NodeCreated /r/k")
	n.receive()
}

func TestRemoveAndCheckWatches(t *testing.T) {
	_, addr := startServer(t)
	c := newClient(t, addr)
	c.want(OK, OpCreate, createBody("/n", nil, 0))
	c.want(NoWatcher, OpRemoveWatches, versionBody("/n", 3))
	c.want(OK, OpGetData, readBody("/n", true))
	c.want(OK, OpGetChildren, readBody("/n", true))
	c.want(OK, OpCheckWatches, versionBody("/n", 1))
	c.want(OK, OpRemoveWatches, versionBody("/n", 1))
	c.want(NoWatcher, OpCheckWatches, versionBody("/n", 1))
	c.want(OK, OpCheckWatches, versionBody("/n", 3))
	c.want(OK, OpRemoveWatches, versionBody("/n", 2))
	c.want(NoWatcher, OpCheckWatches, versionBody("/n", 3))
	c.want(OK, OpSetData, setDataBody("/n", nil, -1))
	c.want(OK, OpAddWatch, versionBody("/n", 1))
	c.want(OK, OpRemoveWatches, versionBody("/n", 3))
	c.want(OK, OpSetData, setDataBody("/n", nil, -1))
	c.want(OK, OpAddWatch, versionBody("/\x00", 1)) // addWatch does not check the path
	other := newClient(t, addr)
	other.want(OK, OpCheckWatches, versionBody("/\x00", 3)) // as in ZooKeeper 3.8, this includes the watches of other clients
	other.want(NoWatcher, OpRemoveWatches, versionBody("/\x00", 3))
}

func TestWatchesGoWithTheirConnection(t *testing.T) {
	s, addr := startServer(t)
	c := newClient(t, addr)
	c.want(OK, OpAddWatch, versionBody("/", 1))
	c.want(OK, OpGetChildren, readBody("/", true))
	n := c.reconnect(addr)
	n.want(OK, OpCreate, createBody("/x", nil, 0))
	n.wantNoEvents()
	if f := s.Store().stats(); f.watches != 0 {
		t.Errorf("%d watches are left", f.watches)
	}
}
