package zkwatch

import (
	"fmt"
	"slices"
	"strconv"
	"sync/atomic"
	"testing"

	"kstate/model"
)

// These tests cover the one-shot watches of a controller. watched(op) is a read that sets a watch, and
// connectController records the events that reach Options.OnInput. Because an event arrives before
// any later result, a test can make a call to be sure that it has all events so far.

// A change is one event, no matter how often the path was read with a watch. Kafka relies on this,
// because it has one watcher for everything.
func TestRepeatedWatchesFireOneEvent(t *testing.T) {
	const topic = "/brokers/topics/t"
	srv := newTestServer(t)
	srv.seed("/k" + topic + "=a")
	conn, inputs := srv.connectController(Options{Servers: "zk/k"})
	result := conn.Do(newCall(
		watched(getOp(topic)),
		watched(getOp(topic)),
		watched(existsOp(topic)),
		watched(childrenOp(topic)),
		watched(existsOp("/controller")),
		watched(existsOp("/controller")),
		watched(childrenOp("/brokers/topics")),
	))
	wantCodes(t, result, "OK OK OK OK NONODE NONODE OK")

	srv.set("/k"+topic, "b")
	srv.set("/k"+topic, "c") // the data watch has already fired
	srv.seed("/k/controller")
	srv.remove("/k" + topic)
	srv.remove("/k/controller") // this watch has already fired too
	wantCodes(t, conn.Do(newCall(existsOp(topic))), "NONODE")

	want := []string{
		"watch fired: NodeDataChanged /brokers/topics/t",
		"watch fired: NodeCreated /controller",
		"watch fired: NodeDeleted /brokers/topics/t",
		"watch fired: NodeChildrenChanged /brokers/topics",
	}
	if got := inputs.takeAll(); !slices.Equal(got, want) {
		t.Errorf("inputs:\n got %q\nwant %q", got, want)
	}
}

// go-zookeeper's own event channel holds six events and drops the rest.
func TestNoEventIsDropped(t *testing.T) {
	srv := newTestServer(t)
	conn, inputs := srv.connectController(Options{})
	var paths []string
	watchAll := newCall()
	for i := range 2000 {
		path := fmt.Sprintf("/t/%04d", i)
		srv.seed(path)
		paths = append(paths, path)
		watchAll.Ops = append(watchAll.Ops, watched(getOp(path)))
	}
	conn.Do(watchAll)

	for _, path := range paths {
		srv.set(path, "x")
	}

	for _, path := range paths {
		wantNextInput(t, inputs, "watch fired: NodeDataChanged "+path)
	}
}

// An event must arrive before any result that shows its change.
func TestEventComesBeforeResult(t *testing.T) {
	const path = "/controller_epoch"
	srv := newTestServer(t)
	srv.seed(path + "=0")
	var events atomic.Int64
	conn := srv.connect(Options{Gate: Controller(), OnInput: func(model.Input) { events.Add(1) }})

	for i := range 300 {
		conn.Do(newCall(watched(getOp(path))))

		// Alternate between the connection's own write, and a read of someone else's write.
		data := strconv.Itoa(i)
		if i%2 == 0 {
			conn.Do(newCall(setOp(path, data, anyVersion)))
		} else {
			srv.set(path, data)
			if got := conn.Do(newCall(getOp(path))).Ops[0].Data; string(got) != data {
				t.Fatalf("got data %q, want %q", got, data)
			}
		}

		if got, want := events.Load(), int64(i+1); got != want {
			t.Fatalf("got %d events by the time the call returned, want %d", got, want)
		}
	}
}

// After a reconnect, the missed events must come before any result. That includes a request that was
// waiting inside go-zookeeper, which by itself would restore the watches too late.
func TestMissedEventsComeBeforeResults(t *testing.T) {
	srv := newTestServer(t)
	srv.seed("/brokers/topics/t=a", "/brokers/topics/u=a", "/brokers/ids/1")
	network := newFlakyNetwork(srv)
	conn, inputs := srv.connectController(network.options())
	conn.Do(newCall(
		watched(getOp("/brokers/topics/t")),
		watched(getOp("/brokers/topics/u")),
		watched(childrenOp("/brokers/ids")),
		watched(existsOp("/controller")),
		watched(existsOp("/feature")),
	))

	// During an outage, three of the watched znodes change, and a read gets queued in go-zookeeper.
	session := conn.State().SessionID
	network.partition(t, session)
	srv.set("/brokers/topics/t", "b")
	srv.seed("/brokers/ids/2", "/controller")
	queuedRead := newGetRequest("/brokers/topics/t", false)
	go conn.session().submit(queuedRead)

	// When that read completes, the three events must already be there, in any order.
	srv.HealSession(session)
	mustFinish(t, "the queued read", func() { <-queuedRead.done })
	if string(queuedRead.data) != "b" {
		t.Fatalf("the queued read: got %q, want b", queuedRead.data)
	}
	got := inputs.takeAll()
	slices.Sort(got)
	want := []string{
		"watch fired: NodeChildrenChanged /brokers/ids",
		"watch fired: NodeCreated /controller",
		"watch fired: NodeDataChanged /brokers/topics/t",
	}
	if !slices.Equal(got, want) {
		t.Fatalf("inputs before the result:\n got %q\nwant %q", got, want)
	}

	// The other two watches are restored, but one that has fired is not.
	srv.set("/brokers/topics/t", "c")
	srv.set("/brokers/topics/u", "b")
	srv.seed("/feature")
	conn.Do(newCall(existsOp("/")))
	want = []string{
		"watch fired: NodeDataChanged /brokers/topics/u",
		"watch fired: NodeCreated /feature",
	}
	if got := inputs.takeAll(); !slices.Equal(got, want) {
		t.Errorf("later inputs:\n got %q\nwant %q", got, want)
	}
}

// The watches to restore after a reconnect are split over setWatches requests of a limited size.
func TestWatchesAreRestoredInChunks(t *testing.T) {
	table := newWatchTable()
	if got := table.chunks(watchChunkBytes); len(got) != 0 {
		t.Errorf("got %d chunks for an empty table, want none", len(got))
	}

	for i := range 5000 {
		table.data[fmt.Sprintf("/brokers/topics/t/partitions/%d/state", i)] = true
		table.child[fmt.Sprintf("/brokers/topics/t%d", i)] = true
	}
	table.exist["/controller"] = true

	watches := 0
	for i, chunk := range table.chunks(watchChunkBytes) {
		requestBytes := 28 // the headers, a zxid and the lengths of three lists
		for _, path := range slices.Concat(chunk.data, chunk.exist, chunk.child) {
			requestBytes += lengthSize + len(path)
			watches++
		}
		if requestBytes > watchChunkBytes {
			t.Errorf("chunk %d: got %d bytes, want at most %d", i, requestBytes, watchChunkBytes)
		}
	}
	if watches != 10001 {
		t.Errorf("got %d watches in the chunks, want all 10001", watches)
	}
}
