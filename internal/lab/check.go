package lab

import (
	"fmt"
	"net"
	"strconv"

	"kstate/internal/zk/server"
	"kstate/model/znode"
)

// CheckForCopy returns an error if Start would reject o's data directory or port for a copy of a
// cluster. Call it before fetching the znodes, which is slow. Like Start, it creates the directory
// if needed, expires an earlier lab's sessions and wipes the data if o.Wipe is set.
func (o Options) CheckForCopy() error {
	l := &Lab{opt: o}
	if err := l.openStore(); err != nil {
		return err
	}
	defer l.embedded.store.Close()
	if o.Brokers > 0 && !l.isFresh() {
		return o.notEmpty()
	}

	listener, err := net.Listen("tcp", o.address())
	if err != nil {
		return o.cannotListen(err)
	}
	return listener.Close()
}

// isFresh reports whether the lab's ZooKeeper holds no cluster yet.
func (l *Lab) isFresh() bool {
	_, code := l.zk.Exists(znode.TopicsPath)
	return code != server.OK
}

func (o Options) address() string { return "127.0.0.1:" + strconv.Itoa(o.Port) }

func (o Options) cannotListen(err error) error {
	return fmt.Errorf("the lab's ZooKeeper cannot listen on port %d: %w", o.Port, err)
}

func (o Options) notEmpty() error {
	return fmt.Errorf("the data directory %s already has a cluster; choose an empty one for the copy", o.DataDir)
}
