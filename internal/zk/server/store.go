package server

import (
	"crypto/rand"
	"io"
	"maps"
	"sync"
	"time"

	"kstate/internal/util/clock"
	"kstate/internal/zk/znodes"
)

// Limits caps how much a Store may hold. A write that would exceed a limit fails with
// QuotaExceeded. Fields left at zero use their defaults.
type Limits struct {
	Nodes   int   // znodes, default 5,000,000
	Bytes   int64 // size of paths, data and ACLs together, default 4 GiB
	Watches int   // paths that one session or Watcher may watch, default 2,000,000
}

// Options configures a Store. The zero value uses the real clock.
type Options struct {
	// Now is the clock. It determines when sessions expire, ctime and mtime, and a new store's first
	// zxid and session ID. If it is nil, sessions use ServerOptions.Clock and the rest time.Now.
	Now func() time.Time
	// FirstZxid is the zxid of the first transaction. If it is 0, it is derived from the clock, so
	// that it is above the zxids of all earlier stores. Otherwise a client of an earlier store
	// could have seen a higher zxid than this one has, and would be refused forever.
	FirstZxid int64
	// Random provides the first session ID and the passwords, so that a run with a seeded reader
	// can be repeated exactly. If it is nil, the ID comes from the clock and the passwords from
	// crypto/rand.
	Random io.Reader

	// SuperDigest is user:base64(sha1(user:password)) of a user to whom no ACL applies.
	// It is empty if there is no such user.
	SuperDigest string
	Limits      Limits

	// OnTxn is called for every transaction in order, even for rejected ones, before watchers get
	// the events.
	OnTxn func(Txn)
	// Intercept can delay, fail or cut off requests. See Verdict.
	Intercept func(Request) Verdict
	// Log gets a line when Open repairs something, and when the log cannot be written.
	Log func(line string)
}

// A Store holds a ZooKeeper server's znodes, sessions and watches. It is safe for concurrent use,
// and each method call is atomic.
type Store struct {
	mu  sync.Mutex
	opt Options

	// The znodes.
	content content
	acls    map[string]*znodes.ACL // lists that znodes share; see internACL

	// The transactions.
	zxid      int64     // of the latest transaction
	lastTxnAt time.Time // when the latest transaction began
	tx        tx
	log       *txnLog // nil unless the store was created by Open

	// The sessions.
	sessions    map[int64]*session
	lastSession int64        // the next session's ID is one higher
	serverClock *clock.Clock // nil until a Server uses the store

	// The watches.
	watchers         map[Watcher]*watcherState
	watchersByPath   map[string][]*watcherState
	recursiveWatches int    // while this is 0, an event needn't visit its ancestors
	eventSeq         uint64 // numbers the events, so that no watcher gets one twice
}

// A tx holds the state of the transaction in progress. Transactions run one at a time, so a store
// reuses a single tx.
type tx struct {
	zxid    int64
	millis  int64 // its time, in Unix milliseconds
	changes []change

	// rollbackPoint is the content to restore on failure. It is nil if a failure can't leave changes behind.
	rollbackPoint *content
}

// NewStore returns an in-memory store that contains only ZooKeeper's built-in znodes.
func NewStore(o Options) *Store {
	s := emptyStore(o)
	s.zxid = s.firstZxid() - 1
	return s
}

func emptyStore(o Options) *Store {
	if o.Limits.Nodes == 0 {
		o.Limits.Nodes = 5_000_000
	}
	if o.Limits.Bytes == 0 {
		o.Limits.Bytes = 4 << 30
	}
	if o.Limits.Watches == 0 {
		o.Limits.Watches = 2_000_000
	}
	s := &Store{
		opt:            o,
		content:        content{Tree: znodes.New()},
		sessions:       map[int64]*session{},
		watchers:       map[Watcher]*watcherState{},
		watchersByPath: map[string][]*watcherState{},
		acls:           map[string]*znodes.ACL{},
	}
	s.lastSession = s.sessionIDBase()
	s.addBuiltins()
	return s
}

// Fork returns an independent store with the same znodes, sessions and clock. It is cheap
// regardless of the tree's size. The new store has none of the original's watchers, connections or
// hooks, and no transaction log.
func (s *Store) Fork() *Store {
	s.mu.Lock()
	defer s.mu.Unlock()

	f := &Store{
		opt:            Options{Now: s.opt.Now, Random: s.opt.Random, SuperDigest: s.opt.SuperDigest, Limits: s.opt.Limits},
		content:        s.content.fork(),
		acls:           maps.Clone(s.acls),
		zxid:           s.zxid,
		lastTxnAt:      s.lastTxnAt,
		sessions:       make(map[int64]*session, len(s.sessions)),
		lastSession:    s.lastSession,
		serverClock:    s.serverClock,
		watchers:       map[Watcher]*watcherState{},
		watchersByPath: map[string][]*watcherState{},
	}
	for id, sess := range s.sessions {
		f.sessions[id] = &session{id: id, passwd: sess.passwd, timeout: sess.timeout, deadline: sess.deadline}
	}
	return f
}

// Znodes returns a copy-on-write snapshot of the store's tree.
func (s *Store) Znodes() znodes.Tree {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.content.Tree.Fork()
}

// addBuiltins creates the znodes that every ZooKeeper has. No transaction has created them, so
// they don't count in their parents' Node.Created.
func (s *Store) addBuiltins() {
	open := s.internACL(OpenACL)
	root := s.content.Edit("/")
	root.Data = []byte{}
	root.ACL = open
	for _, path := range []string{"/zookeeper", "/zookeeper/config", "/zookeeper/quota"} {
		s.content.addLeaf(path, &znodes.Node{Data: []byte{}, ACL: open})
	}

	// As in ZooKeeper, the config is read-only and its ACL has the version -1.
	config := s.content.Edit("/zookeeper/config")
	config.ACL = s.internACL([]ACL{{Perms: PermRead, Scheme: "world", ID: "anyone"}})
	config.AVersion = -1

	// addLeaf has counted neither the root nor that ACL.
	s.content.bytes += int64(len("/") + config.ACL.Bytes)
}

// clockOrigin is the origin of the zxids and session IDs that are derived from the clock.
var clockOrigin = time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)

// firstZxid returns Options.FirstZxid or its default.
func (s *Store) firstZxid() int64 {
	if s.opt.FirstZxid != 0 {
		return s.opt.FirstZxid
	}
	return zxidFromTime(s.currentTime()) + 1
}

// zxidFromTime returns a zxid above those of all stores that were started earlier, unless one of them
// has run more than 1,024 transactions per microsecond.
//
// A real ensemble counts its epochs in the upper half of the zxid. Putting seconds there would be
// too coarse, because a lab that is reset starts its next store within the same second.
func zxidFromTime(now time.Time) int64 {
	const zxidsPerMicrosecond = 1024
	return int64(now.Sub(clockOrigin)/time.Microsecond) * zxidsPerMicrosecond
}

func (s *Store) currentTime() time.Time {
	if s.opt.Now != nil {
		return s.opt.Now()
	}
	return time.Now()
}

func (s *Store) random() io.Reader {
	if s.opt.Random != nil {
		return s.opt.Random
	}
	return rand.Reader
}

// Zxid returns the zxid of the latest transaction.
func (s *Store) Zxid() int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.zxid
}

// Len returns the number of znodes, including the root and ZooKeeper's built-in znodes.
func (s *Store) Len() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.content.Len()
}
