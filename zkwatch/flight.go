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

// A flight tracks a single request that is sent through go-zookeeper.
type clientRequest struct {
	op    int32
	path  string // with the chroot; empty for a multi
	watch bool
	call  func(*zk.Conn, *clientRequest) error

	sent     chan struct{}
	sentOnce sync.Once
	done     chan struct{}
	reply    atomic.Pointer[replyInfo] // nil until there is an answer

	// Valid after done, unless the answer was an error.
	lost       bool // no answer came; the server may still have carried it out
	code       model.Code
	data       []byte
	stat       model.Stat
	dataLength int32
	children   []string
	stats      []model.Stat // of a multi: one for each entry
}

// An outcome holds the fields that the link extracts from a response before go-zookeeper decodes it.
type replyInfo struct {
	code    model.Code
	zxid    int64
	seq     uint64
	entries []model.Code // of a multi: one for each entry
}

func newClientRequest(op int32, path string, watch bool, call func(*zk.Conn, *clientRequest) error) *clientRequest {
	return &clientRequest{op: op, path: path, watch: watch, call: call, sent: make(chan struct{}), done: make(chan struct{})}
}

func (f *clientRequest) markSent() { f.sentOnce.Do(func() { close(f.sent) }) }

// run sends the request and stores its result. The code is the one that the link read,
// because go-zookeeper's errors lose the codes that it doesn't know.
func (f *clientRequest) run(conn *zk.Conn) {
	defer close(f.done)
	err := f.call(conn, f)
	o := f.reply.Load()
	switch {
	case errors.Is(err, zk.ErrInvalidPath):
		f.code = model.CodeBadArguments
		if f.op == opGetData || f.op == opExists || f.op == opGetChildren2 {
			f.code = model.CodeNoNode
		}
	case o == nil || errors.Is(err, zk.ErrConnectionClosed):
		f.lost, f.code = true, model.CodeConnectionLoss
	default:
		f.code = o.code
	}
}

// matches reports whether an outgoing frame belongs to this flight.
func (f *clientRequest) matches(op int32, body []byte) bool {
	if op != f.op {
		return false
	}
	if op == opMulti {
		return true
	}
	d := decoder{b: body}
	return bytes.Equal(d.strBytes(), []byte(f.path))
}

func (f *clientRequest) setStat(st *zk.Stat) {
	if st == nil {
		return
	}
	f.dataLength = st.DataLength
	f.stat = model.Stat{Czxid: st.Czxid, Mzxid: st.Mzxid, Pzxid: st.Pzxid, Ctime: st.Ctime, Mtime: st.Mtime, Version: st.Version,
		CVersion: st.Cversion, AVersion: st.Aversion, EphemeralOwner: st.EphemeralOwner, NumChildren: st.NumChildren}
}

// These reads can arm a watch. The link sets the flag for it; see armed.

func newGetRequest(path string, watch bool) *clientRequest {
	return newClientRequest(opGetData, path, watch, func(conn *zk.Conn, f *clientRequest) error {
		data, st, err := conn.Get(path)
		f.data = data
		f.setStat(st)
		return err
	})
}

func newExistsRequest(path string, watch bool) *clientRequest {
	return newClientRequest(opExists, path, watch, func(conn *zk.Conn, f *clientRequest) error {
		_, st, err := conn.Exists(path)
		f.setStat(st)
		return err
	})
}

func newChildrenRequest(path string, watch bool) *clientRequest {
	return newClientRequest(opGetChildren2, path, watch, func(conn *zk.Conn, f *clientRequest) error {
		names, st, err := conn.Children(path)
		slices.Sort(names)
		f.children = names
		f.setStat(st)
		return err
	})
}
