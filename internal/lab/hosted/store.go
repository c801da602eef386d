package hosted

import (
	"context"
	"slices"
	"time"

	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/zkwatch"
)

// This file implements lab.ZooKeeper.

// MaxPartitions is how many partitions a lab may have on a server that is not its own.
const MaxPartitions = 2000

// isConnected waits only for a connection that has just broken, as when the client moves to another server.
func isConnected(conn *zkwatch.Conn) bool {
	const grace, pause = 3 * time.Second, 10 * time.Millisecond
	state := conn.State()
	for state.Phase == zkwatch.Disconnected && time.Since(state.Since) < grace {
		time.Sleep(pause)
		state = conn.State()
	}
	return state.Phase == zkwatch.Connected
}

// perform returns a result for each operation. It does not wait for a server that is down.
func perform(conn *zkwatch.Conn, call *model.Call) []model.OpResult {
	r := model.Result{Code: model.CodeConnectionLoss}
	if conn != nil && isConnected(conn) {
		r = conn.Do(call)
	}
	if len(r.Ops) != len(call.Ops) {
		return slices.Repeat([]model.OpResult{{Code: r.Code}}, len(call.Ops))
	}
	return r.Ops
}

func (c *Chroot) do(op model.Op) model.OpResult {
	return perform(c.conn, &model.Call{Ops: []model.Op{op}})[0]
}

// read sees what the lab's other clients have written through other servers of an ensemble.
func (c *Chroot) read(kind model.OpKind, path string) model.OpResult {
	if c.Unreachable() != nil || (c.conn.HasOtherServers() && c.conn.Sync(context.Background()) != nil) {
		return model.OpResult{Code: model.CodeConnectionLoss}
	}
	return c.do(model.Op{Kind: kind, Path: path})
}

// Get returns a znode's data and stat.
func (c *Chroot) Get(path string) ([]byte, server.Stat, server.Code) {
	r := c.read(model.OpGet, path)
	return r.Data, server.Stat{Stat: r.Stat}, r.Code
}

// Exists is like Get but doesn't return the data.
func (c *Chroot) Exists(path string) (server.Stat, server.Code) {
	r := c.read(model.OpExists, path)
	return server.Stat{Stat: r.Stat}, r.Code
}

// Children returns the names of a znode's children.
func (c *Chroot) Children(path string) ([]string, server.Stat, server.Code) {
	r := c.read(model.OpChildren, path)
	return r.Children, server.Stat{Stat: r.Stat}, r.Code
}

var opKinds = map[server.OpCode]model.OpKind{server.OpCreate: model.OpCreate, server.OpSetData: model.OpSet, server.OpDelete: model.OpDelete}

// Apply performs a single write. The returned zxid is always 0.
func (c *Chroot) Apply(session int64, op server.Op) (server.OpResult, int64) {
	results, zxid := c.Multi(session, []server.Op{op})
	return results[0], zxid
}

// Multi performs ops in a single transaction. session must be an ID returned by CreateSession, or 0
// for the lab's own session.
func (c *Chroot) Multi(session int64, ops []server.Op) (results []server.OpResult, zxid int64) {
	call := &model.Call{Atomic: len(ops) > 1}
	for _, op := range ops {
		call.Ops = append(call.Ops, model.Op{Kind: opKinds[op.Kind], Path: op.Path, Data: op.Data, Version: op.Version,
			Ephemeral: op.Flags == server.Ephemeral, Sequential: op.Flags == server.Sequential})
	}
	c.mu.Lock()
	conn := c.sessions[session]
	if session == 0 && !c.closed {
		conn = c.conn
	}
	c.mu.Unlock()
	r := c.WithinLimit(call, func() model.Result { return model.Result{Ops: perform(conn, call)} })
	for _, x := range r.Ops {
		results = append(results, server.OpResult{Code: x.Code})
	}
	return results, 0
}

// WithinLimit enforces the lab's limit of MaxPartitions partitions on a ZooKeeper call. If the call
// is within the limit, WithinLimit runs do to perform it and returns the result. Otherwise it fails
// every operation with QUOTAEXCEEDED.
func (c *Chroot) WithinLimit(call *model.Call, do func() model.Result) model.Result {
	sizes := map[int]int{} // of the topics that it writes, by the index of the operation
	for i, op := range call.Ops {
		if op.Kind.Writes() && model.ParentPath(op.Path) == model.TopicsPath {
			a, _, _ := model.DecodeTopic(op.Path, op.Data) // what cannot be read gets no partitions
			sizes[i] = len(a.Partitions)
		}
	}
	if len(sizes) == 0 {
		return do()
	}
	total := 0
	c.mu.Lock()
	for _, n := range c.partitions {
		total += n
	}
	for i, n := range sizes {
		total += n - c.partitions[model.ChildName(call.Ops[i].Path)]
	}
	c.mu.Unlock()
	if total > MaxPartitions {
		return model.Result{At: time.Now().UnixMilli(), Ops: slices.Repeat([]model.OpResult{{Code: model.CodeQuotaExceeded}}, len(call.Ops))}
	}
	r := do()
	c.mu.Lock()
	defer c.mu.Unlock()
	for i, n := range sizes {
		if i < len(r.Ops) && r.Ops[i].Code == model.CodeOK {
			c.partitions[model.ChildName(call.Ops[i].Path)] = n
		}
	}
	return r
}

// CreateSession opens a session that lasts until Expire is called. If it can't connect, it returns
// a session ID for which all writes fail.
func (c *Chroot) CreateSession(time.Duration) (id int64, password []byte) {
	opt := c.Options()
	opt.Gate = zkwatch.Lab()
	conn, err := zkwatch.Dial(context.Background(), opt)
	if err != nil {
		return -1, nil
	}
	id = conn.State().SessionID
	c.mu.Lock()
	defer c.mu.Unlock()
	c.sessions[id] = conn
	return id, nil
}

// Expire closes the session if it belongs to the lab, and reports whether it did so.
func (c *Chroot) Expire(session int64) bool {
	c.mu.Lock()
	conn := c.sessions[session]
	delete(c.sessions, session)
	c.mu.Unlock()
	if conn != nil {
		conn.Close()
		return true
	}
	return c.Unreachable() == nil && c.clients.endSession(session, c.conn.State().Server)
}

func (c *Chroot) closeSessions() {
	c.mu.Lock()
	extra := c.sessions
	c.sessions = map[int64]*zkwatch.Conn{}
	c.mu.Unlock()
	for _, conn := range extra {
		conn.Close()
	}
}
