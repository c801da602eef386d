package server

import (
	"fmt"
	"math/rand"
	"reflect"
	"testing"

	"kstate/internal/testkit/rounds"
)

// Three clients send the same random requests to a server and to the simple ZooKeeper of
// reference_test.go. Codes, zxids, stats, data and events must be the same.
func TestServerMatchesReference(t *testing.T) {
	const builtinZnodes = 3 // /zookeeper and its children, which the reference lacks
	steps := rounds.Of(500, 1500)
	for seed := range rounds.Of(2, 4) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			server, addr := startServer(t)
			run := &modelRun{t: t, random: rand.New(rand.NewSource(int64(seed))), addr: addr, ref: newReference()}
			for range 3 {
				run.clients = append(run.clients, run.connect())
			}

			for step := range steps {
				run.step = step
				run.takeRandomAction()
				run.compareAllEvents()
			}

			checkEqual(t, "number of znodes", server.Store().Len(), len(run.ref.nodes)+builtinZnodes)
		})
	}
}

// A modelRun is the state of the test for one seed. Its methods identify a client by its index.
// Its reads and writes are in model_requests_test.go.
type modelRun struct {
	t       *testing.T
	random  *rand.Rand
	addr    string
	ref     *reference
	clients []*rawClient
	step    int // for failure messages
}

func (r *modelRun) takeRandomAction() {
	client := r.random.Intn(len(r.clients))
	action := pickWeighted(r.random.Intn, []weighted[func(client int)]{
		{45, r.write},
		{45, r.read},
		{6, r.addPersistentWatch},
		{2, r.reconnect},
		{2, r.replaceSession},
	})
	action(client)
}

// compareAllEvents pings the server from each client, because pending events precede the reply.
func (r *modelRun) compareAllEvents() {
	for client := range r.clients {
		r.callAndCompareEvents(client, OpPing, nil)
	}
}

// callAndCompareEvents sends a request to the server and returns the reply. The events that precede
// the reply must be those that the reference has queued for the client.
func (r *modelRun) callAndCompareEvents(client int, op OpCode, body []byte) serverFrame {
	r.t.Helper()
	c := r.clients[client]
	wantXid := c.send(op, body)
	if op == OpPing {
		wantXid = xidPing
	}

	var events []string
	frame := c.receive()
	for frame.xid == xidWatchEvent {
		events = append(events, c.decodeEvent(frame))
		frame = c.receive()
	}

	r.mustEqual(fmt.Sprint("events of client ", client), events, r.ref.takeEvents(client))
	r.mustEqual("xid", frame.xid, wantXid)
	return frame
}

func (r *modelRun) mustEqual(what string, got, want any) {
	r.t.Helper()
	if !reflect.DeepEqual(got, want) {
		r.t.Fatalf("step %d: %s: got %+v, want %+v", r.step, what, got, want)
	}
}

func (r *modelRun) connect() *rawClient {
	r.ref.createSession()
	return newClient(r.t, r.addr)
}

func (r *modelRun) reconnect(client int) {
	r.ref.disconnect(client)
	r.clients[client] = r.clients[client].reconnect(r.addr)
}

func (r *modelRun) replaceSession(client int) {
	r.ref.closeSession(client)
	r.callAndCompareEvents(client, OpCloseSession, nil)
	r.clients[client].wantClosed()
	r.clients[client] = r.connect()
}

func (r *modelRun) addPersistentWatch(client int) {
	path := r.randomPath()
	mode := oneOf[int32](r.random, modePersistent, modeRecursive)
	kind := PersistentWatch
	if mode == modeRecursive {
		kind = RecursiveWatch
	}

	r.ref.addWatch(client, path, kind)
	r.callAndCompareEvents(client, OpAddWatch, addWatchBody(path, mode))
}

// randomPath returns an existing path, or one like /a/b/a. There are few such paths, so that writes
// often hit watched znodes.
func (r *modelRun) randomPath() string {
	if r.oneIn(3) {
		return oneOf(r.random, r.ref.paths()...)
	}

	path := ""
	for range 1 + r.random.Intn(3) {
		path += "/" + oneOf(r.random, "a", "b")
	}
	return path
}

// randomOp returns a create, delete, setData or check.
func (r *modelRun) randomOp() Op {
	version := oneOf[int32](r.random, AnyVersion, 0, 1, 2)
	data := []byte{byte(r.random.Intn(256))}
	if r.oneIn(4) {
		data = nil
	}

	kind := pickWeighted(r.random.Intn, []weighted[OpCode]{{3, OpCreate}, {3, OpDelete}, {1, OpSetData}, {1, OpCheck}})
	path := r.randomPath()
	switch kind {
	case OpCreate:
		return Create(path, data, r.randomCreateFlags())
	case OpDelete:
		return Delete(path, version)
	case OpSetData:
		return Set(path, data, version)
	default:
		return Check(path, version)
	}
}

func (r *modelRun) randomCreateFlags() int32 {
	return pickWeighted(r.random.Intn, []weighted[int32]{
		{4, Persistent},
		{2, Ephemeral},
		{1, Sequential},
		{1, EphemeralSequential},
	})
}

func (r *modelRun) oneIn(n int) bool { return r.random.Intn(n) == 0 }

func oneOf[T any](random *rand.Rand, choices ...T) T { return choices[random.Intn(len(choices))] }
