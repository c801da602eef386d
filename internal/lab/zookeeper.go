package lab

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"kstate/internal/lab/broker"
	"kstate/internal/lab/hosted"
	"kstate/internal/zk/server"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/znode"
)

// ZooKeeper is the interface through which the lab itself reads and writes znodes. It is
// implemented by the embedded *server.Store and by *hosted.Chroot, whose methods block on an
// external server.
type ZooKeeper interface {
	Get(path string) ([]byte, server.Stat, server.Code)
	Exists(path string) (server.Stat, server.Code)
	Children(path string) ([]string, server.Stat, server.Code)
	Apply(session int64, op server.Op) (server.OpResult, int64)
	Multi(session int64, ops []server.Op) ([]server.OpResult, int64)
	CreateSession(timeout time.Duration) (id int64, password []byte)
	Expire(session int64) bool
}

const (
	ownSession = 0 // the session argument for the lab's own writes, none of which is ephemeral
	noSession  = 0 // stands for a session that doesn't exist, such as the owner of a persistent znode
)

// A Host is an external ZooKeeper that a lab uses instead of the embedded server.
type Host struct {
	*hosted.Chroot
	// Mirror returns a recent copy of the lab's znodes without blocking. An error means that the copy
	// is out of date.
	Mirror func() (znodes.Tree, error)
}

// setUpZooKeeper starts the embedded server unless the lab is hosted. It returns the configuration that the
// brokers need to reach ZooKeeper.
func (l *Lab) setUpZooKeeper() (broker.Config, error) {
	cfg := broker.Config{
		ClusterID: cmp.Or(l.opt.ClusterID, ClusterID),
		Observe:   l.onBrokerEvent,
		Rand:      rand.New(newRandomSource(l.opt.Seed)),
		Clock:     l.opt.Clock,
		Znode:     func(path string) []byte { return l.Peek(path).Data },
	}

	if host := l.opt.Host; host != nil {
		l.zk = host
		l.addr = host.Address().String()
		cfg.ZooKeeper = host.Address().Servers
		cfg.Chroot = host.Address().Chroot
		cfg.Dial = host.DialBroker
		return cfg, nil
	}

	if err := l.openStore(); err != nil {
		return cfg, err
	}
	l.embedded.server = server.NewServer(l.embedded.store, server.ServerOptions{TickTime: l.opt.TickTime, Clock: l.opt.Clock})
	addr, err := l.embedded.server.Listen(l.opt.address())
	if err != nil {
		l.embedded.server.Close()
		l.embedded.store.Close()
		return cfg, l.opt.cannotListen(err)
	}
	l.addr = addr.String()
	cfg.ZooKeeper = []string{l.addr}
	return cfg, nil
}

// openStore opens the embedded server's data tree, in memory or in Options.DataDir.
func (l *Lab) openStore() (err error) {
	if l.opt.DataDir == "" {
		l.embedded.store = server.NewStore(server.Options{Intercept: l.intercept})
		l.zk = l.embedded.store
		return nil
	}

	l.embedded.store, err = server.Open(l.opt.DataDir, server.Options{Intercept: l.intercept, Log: l.opt.Log})
	if err != nil {
		return fmt.Errorf("the lab's ZooKeeper data in %s: %w", l.opt.DataDir, err)
	}
	l.zk = l.embedded.store

	l.expireStaleSessions()
	if l.opt.Wipe {
		return l.wipe()
	}
	return nil
}

// expireStaleSessions ends the sessions that an earlier lab's brokers and controller have left in the
// data directory. Those processes are gone, or else the directory would still be locked.
func (l *Lab) expireStaleSessions() {
	paths := []string{znode.ControllerPath}
	for _, id := range l.liveBrokers() {
		paths = append(paths, znode.BrokerIDPath(id))
	}
	for _, path := range paths {
		l.expireOwner(path)
	}
}

// wipe deletes all znodes except ZooKeeper's own.
func (l *Lab) wipe() error {
	var paths []string
	l.embedded.store.Walk("/", func(path string, _ []byte, _ server.Stat) bool {
		if path != "/" && path != "/zookeeper" && !strings.HasPrefix(path, "/zookeeper/") {
			paths = append(paths, path)
		}
		return true
	})

	for _, path := range slices.Backward(paths) { // children first
		if err := l.deleteZnode(path); err != nil {
			return err
		}
	}
	return nil
}

// write applies one operation in the lab's own session.
func (l *Lab) write(op server.Op) server.Code {
	result, _ := l.zk.Apply(ownSession, op)
	return result.Code
}

func (l *Lab) deleteZnode(path string) error {
	if code := l.write(server.Delete(path, server.AnyVersion)); code != server.OK {
		return fmt.Errorf("delete %s: %s", path, code)
	}
	return nil
}

// Read returns the current state of a znode. In a hosted lab, it blocks until the server responds.
func (l *Lab) Read(path string) model.Znode {
	data, stat, code := l.zk.Get(path)
	z := model.Znode{Path: path, Data: data, Stat: stat.Stat, Missing: code == server.NoNode}
	if code != server.OK && !z.Missing {
		z.Err = fmt.Sprintf("get %s: %s", path, code)
		z.Code = code
	}
	return z
}

// Peek is like Read but never waits for ZooKeeper. In a hosted lab, the result may be slightly out of date.
func (l *Lab) Peek(path string) model.Znode {
	if !l.isHosted() {
		return l.Read(path)
	}

	// A stale copy will do. A real broker also keeps its last settings while ZooKeeper is down.
	tree, _ := l.opt.Host.Mirror()
	return tree.Znode(path)
}

// Znodes returns all the lab's znodes without waiting for ZooKeeper. An error means that they are
// out of date.
func (l *Lab) Znodes() (znodes.Tree, error) {
	if l.isHosted() {
		return l.opt.Host.Mirror()
	}
	return l.embedded.store.Znodes(), nil
}

// ErrTooManyBrokers and ErrTooManyPartitions report that a hosted lab has reached a limit.
var (
	ErrTooManyBrokers    = fmt.Errorf("on your ZooKeeper, the lab has at most %d brokers, to stay within %d connections", hosted.MaxBrokers, hosted.MaxConnections)
	ErrTooManyPartitions = fmt.Errorf("on your ZooKeeper, the lab has at most %d partitions", hosted.MaxPartitions)
)

// writeError returns the error for a failed write. A Host rejects too many partitions with
// QUOTAEXCEEDED.
func writeError(verb, path string, code server.Code) error {
	if code == model.CodeQuotaExceeded {
		return ErrTooManyPartitions
	}
	return fmt.Errorf("%s %s: %s", verb, path, code)
}

// expireOwner ends the session that owns an ephemeral znode, if there is one.
func (l *Lab) expireOwner(path string) {
	if stat, code := l.zk.Exists(path); code == server.OK && stat.EphemeralOwner != noSession {
		l.zk.Expire(stat.EphemeralOwner)
	}
}

// ensureZnode creates a znode and its missing parents. It does not change znodes that exist.
func (l *Lab) ensureZnode(path string, data []byte) error {
	code := l.write(server.Create(path, data, server.Persistent))

	parent := znode.ParentPath(path)
	if code == server.NoNode && len(parent) > len("/") {
		if err := l.ensureZnode(parent, nil); err != nil {
			return err
		}
		code = l.write(server.Create(path, data, server.Persistent))
	}

	if code != server.OK && code != server.NodeExists {
		return writeError("create", path, code)
	}
	return nil
}

// liveBrokers returns the sorted IDs of the registered brokers.
func (l *Lab) liveBrokers() []int32 {
	names, _, _ := l.zk.Children(znode.BrokerIDsPath)
	var out []int32
	for _, n := range names {
		if id, ok := znode.ParseID(n); ok {
			out = append(out, id)
		}
	}
	slices.Sort(out)
	return out
}
