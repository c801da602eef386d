package server

import (
	"fmt"
	"math/rand"
	"reflect"
	"testing"

	"kstate/internal/testkit/rounds"
	"kstate/internal/zk/jute"
	"kstate/model"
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
	switch percent := r.random.Intn(100); {
	case percent < 45:
		r.write(client)
	case percent < 90:
		r.read(client)
	case percent < 96:
		r.addPersistentWatch(client)
	case percent < 98:
		r.ref.disconnect(client)
		r.clients[client] = r.clients[client].reconnect(r.addr)
	default:
		r.replaceSession(client)
	}
}

// compareAllEvents pings the server from each client, which makes call compare any pending events.
func (r *modelRun) compareAllEvents() {
	for client := range r.clients {
		r.call(client, OpPing, nil)
	}
}

// call sends a request to the server and returns the reply. The events that precede the reply must
// be those that the reference has queued for the client.
func (r *modelRun) call(client int, op OpCode, body []byte) serverFrame {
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

func (r *modelRun) replaceSession(client int) {
	r.ref.closeSession(client)
	r.call(client, OpCloseSession, nil)
	r.clients[client].wantClosed()
	r.clients[client] = r.connect()
}

func (r *modelRun) addPersistentWatch(client int) {
	path := r.randomPath()
	mode := int32(r.random.Intn(2))
	kind := PersistentWatch
	if mode == modeRecursive {
		kind = RecursiveWatch
	}

	r.ref.addWatch(client, path, kind)
	r.call(client, OpAddWatch, addWatchBody(path, mode))
}

// write sends a single write or, one time in three, a multi of up to four.
func (r *modelRun) write(client int) {
	ops := []Op{r.randomOp()}
	if r.random.Intn(3) != 0 {
		r.writeOne(client, ops[0])
		return
	}
	for range r.random.Intn(4) {
		ops = append(ops, r.randomOp())
	}
	r.writeMulti(client, ops)
}

func (r *modelRun) writeOne(client int, op Op) {
	want, ok := r.ref.write(client, []Op{op})
	reply := r.call(client, op.Kind, opBody(op))

	r.mustEqual(fmt.Sprintf("code of %v", op), reply.code, want[0].code)
	r.mustEqual("zxid of a write", reply.zxid, r.ref.zxid)
	if ok && op.Kind == OpCreate {
		r.mustEqual("created path", jute.NewDecoder(reply.body).NonNullText(), want[0].path)
	}
}

func (r *modelRun) writeMulti(client int, ops []Op) {
	var requests []rawRequest
	for _, op := range ops {
		requests = append(requests, rawRequest{op.Kind, opBody(op)})
	}

	want, ok := r.ref.write(client, ops)
	reply := r.call(client, OpMulti, multiBody(requests...))

	r.mustEqual("zxid of a multi", reply.zxid, r.ref.zxid)
	d := jute.NewDecoder(reply.body)
	for i, op := range ops {
		kind, more := decodeMultiHeader(d)
		if !more {
			r.t.Fatalf("step %d: the reply to a multi has %d entries, want %d", r.step, i, len(ops))
		}
		switch {
		case !ok:
			r.mustEqual(fmt.Sprintf("code %d of %v", i, ops), Code(d.Int32()), want[i].code)
		case kind == OpCreate:
			r.mustEqual("created path", d.NonNullText(), want[i].path)
		case kind == OpSetData:
			decodeStat(d) // skipped, because reads compare stats
		default:
			r.mustEqual("opcode of an entry", kind, op.Kind)
		}
	}
}

func opBody(op Op) []byte {
	switch op.Kind {
	case OpCreate:
		return createBody(op.Path, op.Data, op.Flags)
	case OpSetData:
		return setDataBody(op.Path, op.Data, op.Version)
	}
	return versionBody(op.Path, op.Version)
}

// read sends an exists, getData or getChildren2, usually with a watch.
func (r *modelRun) read(client int) {
	path := r.randomPath()
	watch := r.random.Intn(4) > 0
	ops := []OpCode{OpExists, OpGetData, OpGetChildren2}
	op := ops[r.random.Intn(len(ops))]

	reply := r.call(client, op, readBody(path, watch))

	// Only exists sets a watch on a missing znode.
	node := r.ref.nodes[path]
	if watch && (node != nil || op == OpExists) {
		kind := DataWatch
		if op == OpGetChildren2 {
			kind = ChildWatch
		}
		r.ref.addWatch(client, path, kind)
	}

	r.mustEqual("zxid of a read", reply.zxid, r.ref.zxid)
	if node == nil {
		r.mustEqual("code of reading "+path, reply.code, NoNode)
		return
	}
	r.mustEqual("code of reading "+path, reply.code, OK)

	d := jute.NewDecoder(reply.body)
	switch op {
	case OpGetData:
		data := d.Buffer()
		if path != "/" { // the server's root starts with empty data, and the reference's with null
			r.mustEqual("data of "+path, data, node.data)
		}
	case OpGetChildren2:
		r.mustEqual("children of "+path, fmt.Sprint(decodeTexts(d)), fmt.Sprint(r.ref.children(path)))
	}
	r.compareStat(path, decodeStat(d))
}

func (r *modelRun) compareStat(path string, got Stat) {
	node := r.ref.nodes[path]
	children := int32(len(r.ref.children(path)))
	childrenDeleted := node.childrenCreated - children
	want := Stat{
		Stat: model.Stat{
			Czxid:       node.czxid,
			Mzxid:       node.mzxid,
			Pzxid:       node.pzxid,
			Version:     node.version,
			CVersion:    node.childrenCreated + childrenDeleted,
			NumChildren: children,
			Ctime:       got.Ctime, // the reference has no clock
			Mtime:       got.Mtime,
		},
		DataLength: int32(len(node.data)),
	}
	if node.ephemeral {
		want.EphemeralOwner = r.clients[node.owner].session
	}
	r.mustEqual("stat of "+path, got, want)
}

// randomPath returns an existing path, or one like /a/b/a. There are few such paths, so that writes
// often hit watched znodes.
func (r *modelRun) randomPath() string {
	if r.random.Intn(3) == 0 {
		existing := r.ref.paths()
		return existing[r.random.Intn(len(existing))]
	}

	names := []string{"a", "b"}
	path := ""
	for range 1 + r.random.Intn(3) {
		path += "/" + names[r.random.Intn(len(names))]
	}
	return path
}

// randomOp returns a create, delete, setData or check.
func (r *modelRun) randomOp() Op {
	version := int32(r.random.Intn(4) - 1) // AnyVersion, 0, 1 or 2
	data := []byte{byte(r.random.Intn(256))}
	if r.random.Intn(4) == 0 {
		data = nil
	}

	switch r.random.Intn(8) {
	case 0, 1, 2:
		flags := []int32{
			Persistent, Persistent, Persistent, Persistent,
			Ephemeral, Ephemeral, Sequential, EphemeralSequential,
		}
		return Create(r.randomPath(), data, flags[r.random.Intn(len(flags))])
	case 3, 4, 5:
		return Delete(r.randomPath(), version)
	case 6:
		return Set(r.randomPath(), data, version)
	}
	return Check(r.randomPath(), version)
}
