package labtest

import (
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"kstate/model/znode"
)

// silentLogger drops the log lines of the ZooKeeper client.
type silentLogger struct{}

func (silentLogger) Printf(string, ...any) {}

// Client returns a plain ZooKeeper client with a session on addr. It is closed at the end of the test.
func Client(t testing.TB, addr string) *zk.Conn {
	t.Helper()
	conn, events, err := zk.Connect([]string{addr}, 10*time.Second, zk.WithLogger(silentLogger{}))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(conn.Close)

	deadline := time.After(Timeout)
	for {
		select {
		case e := <-events:
			if e.State == zk.StateHasSession {
				return conn
			}
		case <-deadline:
			t.Fatalf("no ZooKeeper session on %s within %v", addr, Timeout)
		}
	}
}

// CreateMarker marks a topic for deletion in ZooKeeper, as old admin clients do.
func CreateMarker(t testing.TB, conn *zk.Conn, topic string) {
	t.Helper()
	if _, err := conn.Create(znode.DeleteTopicPath(topic), nil, 0, zk.WorldACL(zk.PermAll)); err != nil {
		t.Fatal(err)
	}
}
