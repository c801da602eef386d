package zkwatch

import (
	"bytes"
	"errors"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/go-zookeeper/zk"

	"kstate/model"
)

// A clientRequest tracks a single request that is sent through go-zookeeper.
//
// go-zookeeper's methods block and hide parts of the response, so two parties fill in the result.
// The run method calls go-zookeeper and stores what it returns. Meanwhile the link, which wraps the
// socket, recognizes the request's frame, reports when it is sent and stores the response's header.
type clientRequest struct {
	op    int32
	path  string // with the chroot; empty for a multi
	watch bool   // the link sets the watch flag in the frame; go-zookeeper doesn't know about it
	call  func(*zk.Conn, *clientRequest) error

	sent     chan struct{} // closed once later requests can't overtake this one
	sentOnce sync.Once
	done     chan struct{}             // closed when the result is complete
	reply    atomic.Pointer[replyInfo] // set by the link on a response, or if the gate rejects the frame

	// The result, which is valid once done is closed.
	lost bool // no response came, but the server may still have executed the request
	code model.Code

	// These are valid only if code is OK.
	data       []byte
	stat       model.Stat
	dataLength int32
	children   []string     // sorted
	stats      []model.Stat // for a multi, one per entry
}

// A replyInfo holds the fields that the link extracts from a response before go-zookeeper decodes it.
type replyInfo struct {
	code    model.Code
	zxid    int64
	seq     uint64       // the frame's sequence number
	entries []model.Code // for a multi, one per entry
}

func newClientRequest(op int32, path string, watch bool, call func(*zk.Conn, *clientRequest) error) *clientRequest {
	return &clientRequest{
		op:    op,
		path:  path,
		watch: watch,
		call:  call,
		sent:  make(chan struct{}),
		done:  make(chan struct{}),
	}
}

func (r *clientRequest) markSent() { r.sentOnce.Do(func() { close(r.sent) }) }

// run sends the request, waits for the response and stores the result.
func (r *clientRequest) run(conn *zk.Conn) {
	defer close(r.done)
	err := r.call(conn, r)
	reply := r.reply.Load()

	switch {
	case errors.Is(err, zk.ErrInvalidPath):
		// go-zookeeper didn't send the request. For a read, this means that there is no such znode.
		r.code = model.CodeBadArguments
		if r.op == opGetData || r.op == opExists || r.op == opGetChildren2 {
			r.code = model.CodeNoNode
		}
	case reply == nil || errors.Is(err, zk.ErrConnectionClosed):
		r.lost = true
		r.code = model.CodeConnectionLoss
	default:
		// Use the code that the link saw, because err loses the codes that go-zookeeper doesn't know.
		r.code = reply.code
	}
}

// matches reports whether an outgoing frame with the given opcode and body belongs to r.
func (r *clientRequest) matches(op int32, body []byte) bool {
	if op != r.op {
		return false
	}
	if op == opMulti {
		return true
	}

	// Every other request starts with its path.
	d := decoder{b: body}
	return bytes.Equal(d.strBytes(), []byte(r.path))
}

// setStat stores st in the result, unless it is nil.
func (r *clientRequest) setStat(st *zk.Stat) {
	if st == nil {
		return
	}
	r.dataLength = st.DataLength
	r.stat = model.Stat{
		Czxid:          st.Czxid,
		Mzxid:          st.Mzxid,
		Pzxid:          st.Pzxid,
		Ctime:          st.Ctime,
		Mtime:          st.Mtime,
		Version:        st.Version,
		CVersion:       st.Cversion,
		AVersion:       st.Aversion,
		EphemeralOwner: st.EphemeralOwner,
		NumChildren:    st.NumChildren,
	}
}

func newGetRequest(path string, watch bool) *clientRequest {
	return newClientRequest(opGetData, path, watch, func(conn *zk.Conn, r *clientRequest) error {
		data, st, err := conn.Get(path)
		r.data = data
		r.setStat(st)
		return err
	})
}

func newExistsRequest(path string, watch bool) *clientRequest {
	return newClientRequest(opExists, path, watch, func(conn *zk.Conn, r *clientRequest) error {
		_, st, err := conn.Exists(path)
		r.setStat(st)
		return err
	})
}

func newChildrenRequest(path string, watch bool) *clientRequest {
	return newClientRequest(opGetChildren2, path, watch, func(conn *zk.Conn, r *clientRequest) error {
		names, st, err := conn.Children(path)
		slices.Sort(names)
		r.children = names
		r.setStat(st)
		return err
	})
}

func newCreateRequest(path string, data []byte, flags int32, acl []zk.ACL) *clientRequest {
	return newClientRequest(opCreate, path, false, func(conn *zk.Conn, _ *clientRequest) error {
		_, err := conn.Create(path, data, flags, acl)
		return err
	})
}

func newSetRequest(path string, data []byte, version int32) *clientRequest {
	return newClientRequest(opSetData, path, false, func(conn *zk.Conn, r *clientRequest) error {
		st, err := conn.Set(path, data, version)
		r.setStat(st)
		return err
	})
}

func newDeleteRequest(path string, version int32) *clientRequest {
	return newClientRequest(opDelete, path, false, func(conn *zk.Conn, _ *clientRequest) error {
		return conn.Delete(path, version)
	})
}

// newMultiRequest returns a transaction. The ops must have types that zk.Conn.Multi accepts.
func newMultiRequest(ops []any) *clientRequest {
	return newClientRequest(opMulti, "", false, func(conn *zk.Conn, r *clientRequest) error {
		entries, err := conn.Multi(ops...)
		for _, entry := range entries {
			// Only a setData has a Stat. The other entries just keep r.stats aligned with ops.
			r.setStat(entry.Stat)
			r.stats = append(r.stats, r.stat)
		}
		return err
	})
}
