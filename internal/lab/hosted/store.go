package hosted

import (
	"context"
	"slices"
	"time"

	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/zkwatch"
)

// This file implements lab.ZooKeeper, the interface through which a lab reads and writes znodes. The
// methods mimic those of the embedded server's store, but send requests to the external server.

// Special session IDs.
const (
	ownSession    = 0  // stands for the lab's own connection
	failedSession = -1 // has no connection, so all its writes fail
)

// isConnected reports whether conn is connected. If the connection has only just broken, as when the
// client moves to another server, it waits briefly for it to return.
func isConnected(conn *zkwatch.Conn) bool {
	const (
		grace = 3 * time.Second
		pause = 10 * time.Millisecond
	)
	state := conn.State()
	for state.Phase == zkwatch.Disconnected && time.Since(state.Since) < grace {
		time.Sleep(pause)
		state = conn.State()
	}
	return state.Phase == zkwatch.Connected
}

// perform executes a call and returns a result for each operation. If conn is nil or the server is
// down, the operations fail with CONNECTIONLOSS.
func perform(conn *zkwatch.Conn, call *model.Call) []model.OpResult {
	r := model.Result{Code: model.CodeConnectionLoss}
	if conn != nil && isConnected(conn) {
		r = conn.Do(call)
	}
	if len(r.Ops) != len(call.Ops) {
		return failAll(call, r.Code)
	}
	return r.Ops
}

// failAll returns a result with the given code for each of the call's operations.
func failAll(call *model.Call, code server.Code) []model.OpResult {
	return slices.Repeat([]model.OpResult{{Code: code}}, len(call.Ops))
}

func (c *Chroot) do(op model.Op) model.OpResult {
	return perform(c.conn, &model.Call{Ops: []model.Op{op}})[0]
}

// read performs a read operation. In an ensemble it syncs first, so that it sees what the lab's other
// clients have written through other servers.
func (c *Chroot) read(kind model.OpKind, path string) model.OpResult {
	if c.Unreachable() != nil {
		return model.OpResult{Code: model.CodeConnectionLoss}
	}
	if c.conn.HasOtherServers() {
		if err := c.conn.Sync(context.Background()); err != nil {
			return model.OpResult{Code: model.CodeConnectionLoss}
		}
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

var opKinds = map[server.OpCode]model.OpKind{
	server.OpCreate:  model.OpCreate,
	server.OpSetData: model.OpSet,
	server.OpDelete:  model.OpDelete,
}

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
		call.Ops = append(call.Ops, model.Op{
			Kind:       opKinds[op.Kind],
			Path:       op.Path,
			Data:       op.Data,
			Version:    op.Version,
			Ephemeral:  op.Flags == server.Ephemeral,
			Sequential: op.Flags == server.Sequential,
		})
	}

	c.mu.Lock()
	conn := c.sessions[session]
	if session == ownSession && !c.closed {
		conn = c.conn
	}
	c.mu.Unlock()

	r := c.WithinLimit(call, func() model.Result { return model.Result{Ops: perform(conn, call)} })
	for _, x := range r.Ops {
		results = append(results, server.OpResult{Code: x.Code})
	}
	return results, 0
}

// CreateSession opens a session that lasts until Expire is called. If it can't connect, it returns
// a session ID for which all writes fail.
func (c *Chroot) CreateSession(time.Duration) (id int64, password []byte) {
	opt := c.Options()
	opt.Gate = zkwatch.Lab()
	conn, err := zkwatch.Dial(context.Background(), opt)
	if err != nil {
		return failedSession, nil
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

	// The session may belong to a broker or to the controller.
	if c.Unreachable() != nil {
		return false
	}
	return c.clients.endSession(session, c.conn.State().Server)
}

// closeSessions closes the sessions opened by CreateSession.
func (c *Chroot) closeSessions() {
	c.mu.Lock()
	sessions := c.sessions
	c.sessions = map[int64]*zkwatch.Conn{}
	c.mu.Unlock()

	for _, conn := range sessions {
		conn.Close()
	}
}
