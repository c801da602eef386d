package server

import (
	"fmt"

	"kstate/internal/zk/jute"
	"kstate/model"
)

// These are the reads and writes of TestServerMatchesReference (model_test.go). Each sends a random
// request to the server, applies it to the reference, r.ref, and compares the results.

// write sends a single write or, one time in three, a multi of up to four.
func (r *modelRun) write(client int) {
	ops := []Op{r.randomOp()}
	if !r.oneIn(3) {
		r.writeOne(client, ops[0])
		return
	}
	for range r.random.Intn(4) {
		ops = append(ops, r.randomOp())
	}
	r.writeMulti(client, ops)
}

func (r *modelRun) writeOne(client int, op Op) {
	want, succeeded := r.ref.write(client, []Op{op})
	reply := r.callAndCompareEvents(client, op.Kind, opBody(op))

	r.mustEqual(fmt.Sprintf("code of %v", op), reply.code, want[0].code)
	r.mustEqual("zxid of a write", reply.zxid, r.ref.zxid)
	if succeeded && op.Kind == OpCreate {
		r.mustEqual("created path", jute.NewDecoder(reply.body).NonNullText(), want[0].path)
	}
}

func (r *modelRun) writeMulti(client int, ops []Op) {
	var requests []rawRequest
	for _, op := range ops {
		requests = append(requests, rawRequest{op.Kind, opBody(op)})
	}

	want, succeeded := r.ref.write(client, ops)
	reply := r.callAndCompareEvents(client, OpMulti, multiBody(requests...))

	r.mustEqual("zxid of a multi", reply.zxid, r.ref.zxid)
	d := jute.NewDecoder(reply.body)
	for i, op := range ops {
		kind, more := decodeMultiHeader(d)
		if !more {
			r.t.Fatalf("step %d: the reply to a multi has %d entries, want %d", r.step, i, len(ops))
		}
		switch {
		case !succeeded:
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
	watch := !r.oneIn(4)
	op := oneOf(r.random, OpExists, OpGetData, OpGetChildren2)

	reply := r.callAndCompareEvents(client, op, readBody(path, watch))
	if watch {
		r.addReferenceWatch(client, op, path)
	}

	r.compareRead(op, path, reply)
}

// addReferenceWatch gives the reference the one-shot watch that a read sets.
func (r *modelRun) addReferenceWatch(client int, op OpCode, path string) {
	exists := r.ref.nodes[path] != nil
	switch {
	case op == OpExists: // no other read can watch a missing znode
		r.ref.addWatch(client, path, DataWatch)
	case op == OpGetData && exists:
		r.ref.addWatch(client, path, DataWatch)
	case op == OpGetChildren2 && exists:
		r.ref.addWatch(client, path, ChildWatch)
	}
}

func (r *modelRun) compareRead(op OpCode, path string, reply serverFrame) {
	node := r.ref.nodes[path]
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
