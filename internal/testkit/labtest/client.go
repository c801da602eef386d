package labtest

import (
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"kstate/model"
)

// quiet drops the log lines of the ZooKeeper client.
type quiet struct{}

func (quiet) Printf(string, ...any) {}

// Client returns a ZooKeeper client that is connected to the lab.
func Client(t testing.TB, addr string) *zk.Conn {
	t.Helper()
	c, events, err := zk.Connect([]string{addr}, 10*time.Second, zk.WithLogger(quiet{}))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	deadline := time.After(Timeout)
	for {
		select {
		case e := <-events:
			if e.State == zk.StateHasSession {
				return c
			}
		case <-deadline:
			t.Fatal("the foreign client gets no session")
		}
	}
}

// CreateMarker marks a topic for deletion in ZooKeeper, as old admin clients do.
func CreateMarker(t testing.TB, c *zk.Conn, topic string) {
	t.Helper()
	if _, err := c.Create(model.DeleteTopicPath(topic), nil, 0, zk.WorldACL(zk.PermAll)); err != nil {
		t.Fatal(err)
	}
}
