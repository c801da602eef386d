package hosted

import (
	"context"
	"encoding/binary"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"kstate/internal/testkit/wait"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/zkwatch"
)

func outside(t *testing.T) (*server.Server, string) {
	s := server.NewServer(server.NewStore(server.Options{}), server.ServerOptions{})
	addr, err := s.Listen("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	return s, addr.String()
}

func created(t *testing.T, addr string) *Chroot {
	c, err := Connect(t.Context(), []string{addr}, time.Minute, nil)
	if err == nil {
		err = c.Create()
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.conn.Close)
	return c
}

func dialed(t *testing.T, opt zkwatch.Options) int64 {
	conn, err := zkwatch.Dial(t.Context(), opt)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(conn.Close)
	return conn.State().SessionID
}

func TestExpireEndsOnlyOwnSessions(t *testing.T) {
	s, addr := outside(t)
	c := created(t, addr)
	own, foreign := dialed(t, c.Options()), dialed(t, zkwatch.Options{Servers: c.Address().String()})
	if !c.Expire(own) || s.Store().Expire(own) {
		t.Error("its own session goes on")
	}
	if c.Expire(foreign) || !s.Store().Expire(foreign) {
		t.Error("it has ended another client's session")
	}
}

func TestConnectionsAreLimited(t *testing.T) {
	_, addr := outside(t)
	c := created(t, addr)
	defer c.Close()
	for n := range maxClients + 1 {
		if _, err := c.DialBroker("tcp", addr, time.Minute); (err == nil) != (n < maxClients) {
			t.Fatalf("connection %d: %v", n+1, err)
		}
	}
}

func TestBrokersCannotWriteOutside(t *testing.T) {
	_, addr := outside(t)
	c := created(t, addr)
	defer c.Close()
	conn, err := c.DialBroker("tcp", addr, time.Minute)
	if err != nil {
		t.Fatal(err)
	}
	conn.Write(withLength(append(make([]byte, 24), withLength(make([]byte, 16))...)))
	deletion := slices.Concat(binary.BigEndian.AppendUint64(nil, uint64(server.OpDelete)), withLength([]byte("/controller")), make([]byte, 4))
	if _, err := conn.Write(withLength(deletion)); err == nil || !strings.Contains(err.Error(), "outside the chroot") {
		t.Errorf("the deletion of /controller: %v", err)
	}
}

func topic(partitions int32) []byte {
	a := model.TopicAssignment{Version: 1}
	for n := range partitions {
		a.Partitions = append(a.Partitions, model.PartitionAssignment{Partition: n, ReplicaAssignment: model.ReplicaAssignment{Replicas: []int32{1}}})
	}
	return model.EncodeTopic(a)
}

func TestPartitionsAreLimited(t *testing.T) {
	_, addr := outside(t)
	c := created(t, addr)
	for _, step := range []struct {
		op   server.Op
		want model.Code
	}{
		{server.Create(model.BrokersPath, nil, 0), model.CodeOK},
		{server.Create(model.TopicsPath, nil, 0), model.CodeOK},
		{server.Create(model.TopicPath("a"), topic(MaxPartitions-1), 0), model.CodeOK},
		{server.Create(model.TopicPath("b"), topic(2), 0), model.CodeQuotaExceeded},
		{server.Set(model.TopicPath("a"), topic(MaxPartitions), -1), model.CodeOK},
		{server.Set(model.TopicPath("a"), topic(MaxPartitions+1), -1), model.CodeQuotaExceeded},
		{server.Delete(model.TopicPath("a"), -1), model.CodeOK},
		{server.Create(model.TopicPath("b"), topic(2), 0), model.CodeOK},
	} {
		if r, _ := c.Apply(0, step.op); r.Code != step.want {
			t.Fatalf("%s: %s, want %s", step.op.Path, r.Code, step.want)
		}
	}
}

func TestWipeFreesAllPartitions(t *testing.T) {
	_, addr := outside(t)
	c := created(t, addr)
	for _, name := range []string{"before", "after"} {
		c.Apply(0, server.Create(model.BrokersPath, nil, 0))
		c.Apply(0, server.Create(model.TopicsPath, nil, 0))
		if r, _ := c.Apply(0, server.Create(model.TopicPath(name), topic(MaxPartitions), 0)); r.Code != model.CodeOK {
			t.Fatalf("the largest topic %s a reset: %s", name, r.Code)
		}
		if err := c.Wipe(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
}

func TestCloseRemovesOnlyItsOwn(t *testing.T) {
	s, addr := outside(t)
	killed, running, c := created(t, addr), created(t, addr), created(t, addr)
	for _, lab := range []*Chroot{running, c} {
		lab.Apply(0, server.Create(model.ControllerPath, nil, server.Ephemeral))
	}
	if left, err := c.Abandoned(t.Context()); err != nil || len(left) != 1 || left[0].Chroot != killed.Address().Chroot {
		t.Errorf("abandoned are %v, %v", left, err)
	}
	if err := c.Close(); err != nil {
		t.Fatal(err)
	}
	for lab, want := range map[*Chroot]model.Code{killed: model.CodeOK, running: model.CodeOK, c: model.CodeNoNode} {
		if _, code := s.Store().Exists(lab.Address().Chroot); code != want {
			t.Errorf("%s: %s, want %s", lab.Address(), code, want)
		}
	}
}

func TestCloseWithoutTheServerNamesTheCommand(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		defer time.Sleep(time.Minute) // until go-zookeeper has ended
		const addr = "127.0.0.1:2181" // only a name: the simulated clock needs a connection in memory
		s := server.NewServer(server.NewStore(server.Options{FirstZxid: 1}), server.ServerOptions{})
		address := zkwatch.Address{Servers: []string{addr}, Chroot: model.LabChrootPrefix + "test"}
		dial := func(context.Context, string, string) (net.Conn, error) { return s.Dial("lab") }
		conn, err := zkwatch.Dial(t.Context(), zkwatch.Options{Servers: address.String(), Gate: zkwatch.Lab(), Dialer: dial})
		if err != nil {
			t.Fatal(err)
		}
		c := &Chroot{address: address, conn: conn}
		if err := c.Create(); err != nil {
			t.Fatal(err)
		}
		s.Close()
		wait.For(t, "the loss of the server", func() bool { return c.Unreachable() != nil })
		if err := c.Close(); err == nil || !strings.HasSuffix(err.Error(), "zkCli.sh -server "+addr+" deleteall "+c.Address().Chroot) {
			t.Error(err)
		}
	})
}

func TestAWriteOutlastsAReconnection(t *testing.T) {
	s, addr := outside(t)
	broken := make(chan struct{})
	noteBreak := sync.OnceFunc(func() { close(broken) })
	c, err := Connect(t.Context(), []string{addr}, time.Minute, func(state zkwatch.State) {
		if state.Phase == zkwatch.Disconnected {
			noteBreak()
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	s.Cut(c.conn.State().SessionID)
	<-broken
	if err := c.Create(); err != nil {
		t.Error(err)
	}
}
