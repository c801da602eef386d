package zkwatch

import (
	"context"
	"fmt"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"kstate/internal/zk/server"
	"kstate/model"
)

// A testServer is an in-process ZooKeeper server. A test can change its znodes directly, see the
// requests that it has received, and inject faults with onRequest:
//
//	srv := newTestServer(t)
//	srv.seed("/brokers/ids/1=data")
//	conn := srv.connect(Options{})
//	srv.cutOnce(server.OpGetData, server.CutAfter)
type testServer struct {
	*server.Server
	t     testing.TB
	store *server.Store

	mu       sync.Mutex // guards the fields below, and is held while hook runs
	hook     func(server.Request) server.Verdict
	requests []server.Request
	txns     []server.Txn
}

func newTestServer(t testing.TB) *testServer { return newTestServerWith(t, server.ServerOptions{}) }

func newTestServerWith(t testing.TB, opt server.ServerOptions) *testServer {
	opt.TickTime = 100 * time.Millisecond
	s := &testServer{t: t}
	s.store = server.NewStore(server.Options{
		FirstZxid: 1, // the default comes from the date, which is too early on a simulated clock
		Intercept: s.intercept,
		OnTxn:     s.recordTxn,
	})
	s.Server = server.NewServer(s.store, opt)
	t.Cleanup(func() { s.Close() })
	return s
}

// forNewAndOldServer runs a test twice: with a server that supports multiRead and recursive watches,
// and with one that, like ZooKeeper before 3.6, has only single reads and one-shot watches. The
// subtests are named after the kind of watch.
func forNewAndOldServer(t *testing.T, test func(t *testing.T, srv *testServer)) {
	t.Run("recursive", func(t *testing.T) { test(t, newTestServer(t)) })
	t.Run("one-shot", func(t *testing.T) {
		srv := newTestServer(t)
		srv.onRequest(actAsOldServer)
		test(t, srv)
	})
}

// actAsOldServer is a request hook that rejects the operations added in ZooKeeper 3.6.
func actAsOldServer(req server.Request) server.Verdict {
	if req.Op == server.OpMultiRead || req.Op == server.OpAddWatch {
		return server.Verdict{Code: server.Unimplemented}
	}
	return server.Verdict{}
}

func (s *testServer) intercept(req server.Request) server.Verdict {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.requests = append(s.requests, req)
	if s.hook == nil {
		return server.Verdict{}
	}
	return s.hook(req)
}

func (s *testServer) recordTxn(txn server.Txn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.txns = append(s.txns, txn)
}

// onRequest sets the hook that decides how each request is handled, or removes it if hook is nil.
// The zero Verdict handles a request normally.
func (s *testServer) onRequest(hook func(server.Request) server.Verdict) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.hook = hook
}

// applyToAllRequests makes the server handle every request according to verdict.
func (s *testServer) applyToAllRequests(verdict server.Verdict) {
	s.onRequest(func(server.Request) server.Verdict { return verdict })
}

// cutOnce closes the connection at the next request of type op, before or after executing it.
func (s *testServer) cutOnce(op server.OpCode, cut server.Cut) {
	done := false
	s.onRequest(func(req server.Request) server.Verdict {
		if done || req.Op != op {
			return server.Verdict{}
		}
		done = true
		return server.Verdict{Cut: cut}
	})
}

// cutAfterRequest closes the connection after it has executed the nth request from now. The current
// hook, if any, still handles the other requests.
func (s *testServer) cutAfterRequest(n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	previous := s.hook
	count := 0
	s.hook = func(req server.Request) server.Verdict {
		count++
		switch {
		case count == n:
			return server.Verdict{Cut: server.CutAfter}
		case previous != nil:
			return previous(req)
		}
		return server.Verdict{}
	}
}

// takeRequests returns the requests received since the last call, one line for each, such as
// "getData /a", "multiRead /a /b" or "multi check:/controller_epoch create:/a".
func (s *testServer) takeRequests() []string {
	s.mu.Lock()
	defer s.mu.Unlock()

	var lines []string
	for _, req := range s.requests {
		line := req.Op.String()
		for _, path := range req.Paths {
			line += " " + path
		}
		for _, op := range req.Ops {
			line += fmt.Sprintf(" %s:%s", op.Kind, op.Path)
		}
		lines = append(lines, line)
	}
	s.requests = nil
	return lines
}

// takeTxns returns the transactions logged since the last call.
func (s *testServer) takeTxns() []server.Txn {
	s.mu.Lock()
	defer s.mu.Unlock()
	txns := s.txns
	s.txns = nil
	return txns
}

// dialContext is an Options.Dialer that reaches the server under any address.
func (s *testServer) dialContext(_ context.Context, _, address string) (net.Conn, error) {
	return s.Dial(address)
}

// connect returns a connection to the server. opt.Servers defaults to "zk:2181".
func (s *testServer) connect(opt Options) *Conn {
	s.t.Helper()
	if opt.Servers == "" {
		opt.Servers = "zk:2181"
	}
	if opt.Dialer == nil {
		opt.Dialer = s.dialContext
	}
	return mustDial(s.t, opt)
}

// connectWithFastRetries returns a connection that retries at once, and that a slow machine won't time out.
func (s *testServer) connectWithFastRetries() *Conn {
	return s.connect(Options{SessionTimeout: waitLimit, maxRetryPause: time.Nanosecond})
}

// connectController returns a connection with the Controller gate. It also returns the connection's
// inputs, which are its watch events and session changes, as text.
func (s *testServer) connectController(opt Options) (*Conn, *recorder[string]) {
	s.t.Helper()
	inputs := newRecorder[string]()
	opt.OnInput = func(input model.Input) { inputs.add(input.String()) }
	opt.Gate = Controller()
	return s.connect(opt), inputs
}

// noChroot is the chroot of a cluster at the root of the server.
const noChroot = ""

// noSession is the session ID for writing directly to the store.
const noSession = 0

// mustApply writes directly to the store, as if another client had made the change.
func (s *testServer) mustApply(op server.Op) {
	s.t.Helper()
	result, _ := s.store.Apply(noSession, op)
	if result.Code != server.OK {
		s.t.Fatalf("%s %s: got %s, want OK", op.Kind, op.Path, result.Code)
	}
}

// seed creates znodes and their missing parents. Each znode is "path=data", or just "path" for null data.
func (s *testServer) seed(znodes ...string) {
	s.t.Helper()
	for _, znode := range znodes {
		path, data := parseSeed(znode)
		for _, parent := range ancestorsOf(path) {
			s.store.Apply(noSession, server.Create(parent, nil, server.Persistent)) // it may exist already
		}
		s.mustApply(server.Create(path, data, server.Persistent))
	}
}

// parseSeed splits "path=data". Without an equals sign, data is nil.
func parseSeed(znode string) (path string, data []byte) {
	path, text, hasData := strings.Cut(znode, "=")
	if !hasData {
		return path, nil
	}
	return path, []byte(text)
}

// ancestorsOf returns /a and /a/b for /a/b/c.
func ancestorsOf(path string) []string {
	var ancestors []string
	for i := 1; i < len(path); i++ {
		if path[i] == '/' {
			ancestors = append(ancestors, path[:i])
		}
	}
	return ancestors
}

// seedCluster creates a small Kafka cluster under chroot, with brokers 1 and 2, and topics a and b
// of three partitions each.
func (s *testServer) seedCluster(chroot string) {
	znodes := []string{
		"/controller_epoch=1", "/controller={}", "/cluster/id={}",
		"/brokers/ids/1=b1", "/brokers/ids/2=b2", "/brokers/seqid",
		"/admin/delete_topics", "/isr_change_notification",
		"/config/topics/a={}", "/config/users/u=secret", "/consumers/g",
	}
	for _, znode := range znodes {
		s.seed(chroot + znode)
	}

	for _, topic := range []string{"a", "b"} {
		s.seed(chroot + "/brokers/topics/" + topic + "=assignment")
		for i := range 3 {
			s.seed(fmt.Sprintf("%s/brokers/topics/%s/partitions/%d/state=s%d", chroot, topic, i, i))
		}
	}
}

func (s *testServer) set(path, data string) {
	s.t.Helper()
	s.mustApply(server.Set(path, []byte(data), anyVersion))
}

func (s *testServer) remove(path string) {
	s.t.Helper()
	s.mustApply(server.Delete(path, anyVersion))
}

// unreadableACL grants access only to a user that no test logs in as.
var unreadableACL = []server.ACL{{Perms: server.PermAll, Scheme: "digest", ID: server.Digest("a:b")}}

func (s *testServer) createWithACL(path string, data []byte, acl []server.ACL) {
	s.t.Helper()
	s.mustApply(server.Op{Kind: server.OpCreate, Path: path, Data: data, ACL: acl})
}

func (s *testServer) setACL(path string, acl []server.ACL) {
	s.t.Helper()
	s.mustApply(server.Op{Kind: server.OpSetACL, Path: path, ACL: acl, Version: anyVersion})
}
