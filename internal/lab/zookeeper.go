package lab

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"time"

	"kstate/internal/lab/broker"
	"kstate/internal/lab/hosted"
	"kstate/internal/zk/server"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// ZooKeeper is the interface through which the lab itself reads and writes znodes. It is
// implemented by the embedded *server.Store and by *hosted.Chroot, whose methods block on an
// external server. Session 0 is the lab's own session.
type ZooKeeper interface {
	Get(path string) ([]byte, server.Stat, server.Code)
	Exists(path string) (server.Stat, server.Code)
	Children(path string) ([]string, server.Stat, server.Code)
	Apply(session int64, op server.Op) (server.OpResult, int64)
	Multi(session int64, ops []server.Op) ([]server.OpResult, int64)
	CreateSession(timeout time.Duration) (id int64, password []byte)
	Expire(session int64) bool
}

// A Host is an external ZooKeeper that a lab uses instead of the embedded server.
type Host struct {
	*hosted.Chroot
	// Mirror returns a recent copy of the lab's znodes at once, and an error if that is missing changes.
	Mirror func() (znodes.Tree, error)
}

// connect starts the embedded server unless there is a host, and returns the way there for the brokers.
func (l *Lab) connect() (broker.Config, error) {
	cfg := broker.Config{ClusterID: cmp.Or(l.opt.ClusterID, ClusterID), Observe: l.onBrokerEvent, Rand: rand.New(newRandomSource(l.opt.Seed)), Clock: l.opt.Clock,
		Znode: func(path string) []byte { return l.Peek(path).Data }}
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
	l.server = server.NewServer(l.store, server.ServerOptions{TickTime: l.opt.TickTime, Clock: l.opt.Clock})
	addr, err := l.server.Listen(l.opt.address())
	if err != nil {
		l.server.Close()
		l.store.Close()
		return cfg, l.opt.cannotListen(err)
	}
	l.addr = addr.String()
	cfg.ZooKeeper = []string{l.addr}
	return cfg, nil
}

// Read returns the current state of a znode. In a hosted lab, it blocks until the server responds.
func (l *Lab) Read(path string) model.Znode {
	data, stat, code := l.zk.Get(path)
	z := model.Znode{Path: path, Data: data, Stat: stat.Stat, Missing: code == server.NoNode}
	if code != server.OK && !z.Missing {
		z.Err = fmt.Sprintf("get %s: %s", path, code)
	}
	return z
}

// Peek is like Read but never waits for ZooKeeper. In a hosted lab, the result may be slightly out of date.
func (l *Lab) Peek(path string) model.Znode {
	if l.opt.Host == nil {
		return l.Read(path)
	}
	tree, _ := l.opt.Host.Mirror() // a broker, too, keeps its last settings while ZooKeeper is away
	return tree.Znode(path)
}

// Znodes returns all the lab's znodes without waiting for ZooKeeper. An error means that they are
// out of date.
func (l *Lab) Znodes() (znodes.Tree, error) {
	if l.opt.Host != nil {
		return l.opt.Host.Mirror()
	}
	return l.store.Znodes(), nil
}

// ErrTooManyBrokers and ErrTooManyPartitions are the limits on a Host.
var (
	ErrTooManyBrokers    = fmt.Errorf("on your ZooKeeper, the lab has at most %d brokers, to stay within %d connections", hosted.MaxBrokers, hosted.MaxConnections)
	ErrTooManyPartitions = fmt.Errorf("on your ZooKeeper, the lab has at most %d partitions", hosted.MaxPartitions)
)

// writeError explains why a write has failed.
func writeError(verb, path string, code server.Code) error {
	if code == model.CodeQuotaExceeded {
		return ErrTooManyPartitions
	}
	return fmt.Errorf("%s %s: %s", verb, path, code)
}
