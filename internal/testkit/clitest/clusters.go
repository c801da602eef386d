package clitest

import (
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/lab"
	"kstate/internal/lab/broker"
	"kstate/internal/testkit/labtest"
	"kstate/internal/zk/server"
	"kstate/model"
)

// BusyLab is a cluster on which each kind of change has something to do. Broker 5 is down, and broker 4 copies nothing.
type BusyLab struct {
	*labtest.Lab
	Changer *Changer
	Rand    *rand.Rand
	Topic   model.CreateTopic
}

func StartBusyLab(t *testing.T, seed uint64) *BusyLab {
	b := &BusyLab{Rand: rand.New(rand.NewPCG(seed, 0)), Topic: model.CreateTopic{Topic: "t", Assignment: [][]int32{{1, 2}}}}
	for range 2 + b.Rand.IntN(3) {
		b.Topic.Assignment = append(b.Topic.Assignment, [][]int32{{1, 2, 3}, {1, 3, 2}, {1, 3}}[b.Rand.IntN(3)])
	}
	on := func(topic string, replicas ...int32) model.CreateTopic {
		return model.CreateTopic{Topic: topic, Assignment: [][]int32{replicas}}
	}
	b.Lab = labtest.Start(t, lab.Options{Brokers: 5, Topics: []model.CreateTopic{b.Topic, on("dark", 5, 4), on("doomed", 5, 3), on("moving", 1), on("skewed", 2, 3)}})
	b.Changer = NewChanger(t, b.Cluster().Addr())
	b.Await("all is online", func(f *model.Frame) bool {
		return f.View.PartitionCounts[model.OnlinePartition] == len(b.Topic.Assignment)+4
	})
	b.Cut(4)
	b.Cut(5)
	b.Back(4)
	b.Do(model.SetBehavior{Broker: 4, Behavior: model.Lagging})
	b.Do(model.DeleteTopic{Topic: "doomed"})
	b.Changer.JSON(ExitOK, "reassign --topic skewed --partition 0 --replicas 3,2")
	b.Do(model.Reassign{TopicPartition: model.TP("moving", 0), Target: []int32{2, 4}})
	b.Await("broker 2 has caught up", func(f *model.Frame) bool { return len(f.View.Partition(model.TP("moving", 0)).ISR()) == 2 })
	return b
}

func (b *BusyLab) Expand(line string) string {
	e := b.Frame().View.Broker(4).Endpoints[0]
	file := filepath.Join(filepath.Dir(b.Changer.Log), "order.json")
	return strings.NewReplacer("VIA", fmt.Sprintf("--bootstrap-server %s:%d", e.Host, e.Port), "FILE", file).Replace(line)
}

func ListenWith(t *testing.T, serve func(net.Conn)) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			go func() {
				defer c.Close()
				serve(c)
			}()
		}
	}()
	return l.Addr().String()
}

// PlainCluster is a ZooKeeper with the tree of a report, but without controller or brokers.
func PlainCluster(t *testing.T, open ...server.ACL) (*server.Store, *Changer) {
	t.Helper()
	f := LoadReport(t, "35-auto-rebalance-imbalance.json")
	store, addr := labtest.ServeTree(t, f, open...)
	return store, NewChanger(t, addr+f.Chroot)
}

// TopicOf returns any topic of a tree.
func TopicOf(t *testing.T) (name, path string) {
	t.Helper()
	f := LoadReport(t, "35-auto-rebalance-imbalance.json")
	for st := range state.ClusterOf(f.Snapshot()).Topics() {
		return st.Name, model.JoinChroot(f.Chroot, model.DeleteTopicPath(st.Name))
	}
	t.Fatal("no topic")
	return "", ""
}

// ProxyTo serves a healthy cluster behind a proxy. greet gets both connections first, and returns
// that to the client, or nil to close them.
func ProxyTo(t *testing.T, greet func(client, server net.Conn) net.Conn) string {
	f := labtest.LoadTree(t, TreeFile(t, "52"))
	_, address := labtest.ServeTree(t, f)
	address, _, _ = strings.Cut(address, "/")
	return ListenWith(t, func(client net.Conn) {
		server, err := net.Dial("tcp", address)
		if err != nil {
			return
		}
		defer server.Close()
		if client = greet(client, server); client != nil {
			go func() { io.Copy(client, server); client.Close() }()
			io.Copy(server, client)
		}
	}) + f.Chroot
}

// FreePort returns a local port that was free a moment ago.
func FreePort(t *testing.T) string {
	t.Helper()
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer ln.Close()
	_, port, err := net.SplitHostPort(ln.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	return port
}

// ServeStore returns the address of a ZooKeeper server that ends with the test.
func ServeStore(t testing.TB, store *server.Store) string {
	t.Helper()
	zooKeeper := server.NewServer(store, server.ServerOptions{})
	t.Cleanup(func() { zooKeeper.Close() })
	address, err := zooKeeper.Listen("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	return address.String()
}

// Keeper is an embedded, empty ZooKeeper.
func Keeper(t testing.TB) *lab.Lab {
	t.Helper()
	l, err := lab.Start(context.Background(), lab.Options{TickTime: time.Second})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	return l
}

// Serve loads a tree file into an embedded ZooKeeper and returns its address. The ephemeral
// znodes belong to a session of the server.
func Serve(t testing.TB, f *state.File) string {
	t.Helper()
	_, addr := labtest.ServeTree(t, f)
	return addr
}

var Lagging = broker.Behavior{Mode: model.Lagging}
