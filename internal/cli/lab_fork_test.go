package cli

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"kstate/internal/app"
	"kstate/internal/cluster/state"
	"kstate/internal/lab"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/zk/server"
	"kstate/model"
)

// sourceCluster is a ZooKeeper with a cluster's tree under /kafka. The brokers' endpoints are
// listeners that count connections.
type sourceCluster struct {
	store   *server.Store
	addr    string // with the chroot
	callers atomic.Int32
	writes  atomic.Int32
}

// endpoint is an address to which nothing may connect.
func (s *sourceCluster) endpoint(t *testing.T) string {
	t.Helper()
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
			s.callers.Add(1)
			c.Close()
		}
	}()
	return l.Addr().String()
}

func startSourceCluster(t *testing.T) *sourceCluster {
	t.Helper()
	s := &sourceCluster{}
	s.store = server.NewStore(server.Options{OnTxn: func(x server.Txn) {
		if x.Kind == server.TxnRequest {
			s.writes.Add(1)
		}
	}})
	owner, _ := s.store.CreateSession(0)
	registration := func(rack string) []byte {
		return fmt.Appendf(nil, `{"version":5,"host":"x","port":1,"jmx_port":-1,"timestamp":"1","rack":%q,"features":{},"endpoints":["CLIENT://%s","INTERNAL://%s"],`+
			`"listener_security_protocol_map":{"CLIENT":"SASL_SSL","INTERNAL":"SSL"}}`, rack, s.endpoint(t), s.endpoint(t))
	}
	err := s.store.Load([]server.Znode{
		{Path: "/kafka/brokers/ids/5", Data: registration("east"), Owner: owner, Czxid: 71},
		{Path: "/kafka/brokers/ids/7", Data: registration("west"), Owner: owner, Czxid: 72},
		{Path: "/kafka/cluster/id", Data: []byte(`{"version":"1","id":"the-real-cluster-id-22"}`)},
		{Path: "/kafka/controller", Data: []byte(`{"version":2,"brokerid":5,"timestamp":"1","kraftControllerEpoch":-1}`), Owner: owner},
		{Path: "/kafka/controller_epoch", Data: []byte("41"), Version: 41},
		{Path: "/kafka/consumers/g/ids/member", Data: []byte("x"), Owner: owner},
		{Path: "/kafka/admin/delete_topics"},
		{Path: "/kafka/config/users/u", Data: []byte(`{"version":1,"config":{"SCRAM-SHA-256":"salt=hunter2"}}`)},
		{Path: "/kafka/config/brokers/<default>", Data: []byte(`{"version":1,"config":{"ssl.keystore.password":"hunter2"}}`)},
		{Path: "/kafka/delegation_token/tokens/t", Data: []byte("hunter2")},
		{Path: "/kafka/brokers/topics/orders", Data: []byte(`{"version":2,"partitions":{"0":[5,7],"1":[7,9]},"adding_replicas":{},"removing_replicas":{}}`)},
		{Path: "/kafka/brokers/topics/orders/partitions/0/state", Version: 3,
			Data: []byte(`{"controller_epoch":41,"leader":5,"version":1,"leader_epoch":12,"isr":[5,7]}`)},
		{Path: "/kafka/brokers/topics/orders/partitions/1/state", Version: 4,
			Data: []byte(`{"controller_epoch":41,"leader":7,"version":1,"leader_epoch":4,"isr":[7]}`)},
	})
	if err != nil {
		t.Fatal(err)
	}
	server := server.NewServer(s.store, server.ServerOptions{})
	t.Cleanup(func() { server.Close() })
	addr, err := server.Listen("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s.addr = addr.String() + "/kafka"
	return s
}

// forkOf copies a source like --fork does, and returns the copy and the output.
func forkOf(t *testing.T, s *sourceCluster) (znodes []server.Znode, source *model.ForkOrigin, said string) {
	t.Helper()
	var errs bytes.Buffer
	inv := &invocation{ctx: context.Background(), command: labCommand(), flagValues: map[string][]string{"fork": {s.addr}}, console: console{err: &errs}}
	znodes, source, err := forkCluster(inv)
	if err != nil {
		t.Fatal(err)
	}
	return znodes, source, errs.String()
}

// Tries out a deletion on a copy of a live cluster. The simulated brokers must have the
// same ids, racks and listener names, and the epochs must continue. Nothing may write to
// the live cluster or connect to its brokers.
func TestTopicCanBeDeletedInForkWithoutTouchingSource(t *testing.T) {
	src := startSourceCluster(t)
	znodes, source, said := forkOf(t, src)
	if !strings.HasPrefix(source.String(), "COPY of "+src.addr+" at 20") || !strings.Contains(said, source.String()) || !strings.Contains(said, "secrets omitted from 3 znodes") {
		t.Errorf("it is called %q, and it said\n%s", source, said)
	}
	for _, z := range znodes {
		if strings.Contains(string(z.Data), "hunter2") || strings.HasPrefix(z.Path, "/consumers/g/ids/") || z.Path == model.ControllerPath {
			t.Errorf("%s %q is in the copy", z.Path, z.Data)
		}
	}
	d := labtest.Start(t, lab.Options{Brokers: 3, Znodes: znodes}, func(o *app.LabOptions) { o.ForkOf = source })
	store := func() *server.Store { return d.Cluster().Store() }
	f := d.Await("its controller is there", func(f *model.Frame) bool {
		return labtest.Idle(f) && f.Controller.Self && f.View.PartitionCounts[model.OnlinePartition] == 2
	})
	if !strings.Contains(f.Source, source.String()) || f.Address != d.Cluster().Addr() || !strings.Contains(f.Source, d.Cluster().Addr()) {
		t.Errorf("the screen says %q", f.Source)
	}
	if f.Controller.Epoch != 42 {
		t.Errorf("controller epoch %d, want 42, one beyond the source's", f.Controller.Epoch)
	}
	if data, _, _ := store().Get(model.ClusterIDPath); !strings.Contains(string(data), "the-real-cluster-id-22") || d.Cluster().ClusterID() != "the-real-cluster-id-22" {
		t.Errorf("/cluster/id is %s, the lab says %s", data, d.Cluster().ClusterID())
	}
	for id, rack := range map[int32]string{5: "east", 7: "west"} {
		data, stat, _ := store().Get(model.BrokerIDPath(id))
		reg, err := model.DecodeBroker(model.BrokerIDPath(id), data)
		if err != nil {
			t.Fatal(err)
		}
		var names []string
		for _, e := range reg.Endpoints {
			names = append(names, e.Listener+" "+e.Protocol)
		}
		if slices.Sort(names); !slices.Equal(names, []string{"CLIENT PLAINTEXT", "INTERNAL PLAINTEXT"}) || reg.Rack != rack || stat.Czxid <= 72 {
			t.Errorf("broker %d registered %s with epoch %d", id, data, stat.Czxid)
		}
	}
	if st := d.State(model.TP("orders", 0)); st.Leader != 5 || st.LeaderEpoch != 12 {
		t.Errorf("orders-0: %+v", st)
	}

	d.Do(model.DeleteTopic{Topic: "orders"})
	d.Await("the dead broker 9 holds the deletion", func(f *model.Frame) bool {
		return labtest.Idle(f) && f.View.IneligibleReason("orders") == model.OfflineReplicas
	})
	d.Do(model.StartBroker{Broker: 9})
	d.Await("the topic is gone", func(f *model.Frame) bool {
		return labtest.Idle(f) && f.View.TopicCount == 0 && f.View.TopicsToBeDeleted.Len() == 0
	})
	if _, code := store().Exists(model.TopicPath("orders")); code != server.NoNode {
		t.Errorf("the topic's znode: %v", code)
	}
	if _, code := src.store.Exists("/kafka" + model.TopicPath("orders")); code != server.OK {
		t.Errorf("the source's topic: %v", code)
	}
	if src.writes.Load() != 0 || src.callers.Load() != 0 {
		t.Errorf("the source saw %d writes, and %d connections to its brokers", src.writes.Load(), src.callers.Load())
	}
}

func TestForkStartsHeadless(t *testing.T) {
	src := startSourceCluster(t)
	p := clitest.Launch(t, "lab", "--headless", "--fork", src.addr, "--read-rate", "0")
	addr := p.Addr
	clitest.AwaitState(t, addr, "its brokers are there", func(st *clitest.ClusterState) bool { return clitest.OnlineIn(st, 2, 3) })
	if err := p.End(syscall.SIGTERM); err != nil {
		t.Error(err)
	}
	if said := p.Said(); !strings.Contains(said, "COPY of "+src.addr) {
		t.Errorf("it said\n%s", said)
	}
	if src.callers.Load() != 0 {
		t.Errorf("%d connections to the source's brokers", src.callers.Load())
	}
}

func TestForkRejectsInvalidFlags(t *testing.T) {
	for _, c := range []struct{ args, want string }{
		{"--fork x:1 --tree y", "pass --fork or --tree, not both"},
		{"--fork x:1 --brokers 3", "the lab has the brokers of the copied cluster"},
		{"--fork x:y", "--fork:"},
		{"--read-rate 3", "needs --fork"},
		{"--zookeeper-tls", "needs --fork"},
	} {
		clitest.Kstate(t, append([]string{"lab", "--headless"}, strings.Fields(c.args)...)...).Check(t, exitUsage, "", c.want)
	}
	clitest.Kstate(t, "lab", "--headless", "--zookeeper-timeout", "200", "--fork", "127.0.0.1:1").Check(t, exitUnknown, "", "127.0.0.1:1")
}

// The copy must fail if a znode is missing that a controller needs. Other missing znodes
// are only listed.
func TestForkFailsOnlyWithoutEssentialZnode(t *testing.T) {
	for _, chroot := range []string{"", "/kafka"} {
		for path, stops := range map[string]bool{"": true, "/brokers": true, "/brokers/ids": true, "/brokers/topics": true, "/brokers/topics/a": false, "/config": false} {
			z := chroot + path
			if z == "" {
				z = "/"
			}
			var said bytes.Buffer
			err := checkCopyUsable(&said, (&state.File{Chroot: chroot, Znodes: []state.Znode{{Path: z, Error: "NoAuth"}}}).Snapshot())
			if (err != nil) != stops || !strings.Contains(said.String(), z+" is not in the copy: NoAuth") {
				t.Errorf("%s: %v, it said %s", z, err, said.String())
			}
		}
	}
	if err := checkCopyUsable(io.Discard, (&state.File{Chroot: "/kafka", Znodes: []state.Znode{{Path: "/", Error: "NoAuth"}}}).Snapshot()); err != nil {
		t.Errorf("what lies above the chroot: %v", err)
	}
}

// A copy may only use an empty data directory.
func TestForkRefusesDataDirectoryWithCluster(t *testing.T) {
	src := startSourceCluster(t)
	dir := t.TempDir()
	first := clitest.Launch(t, "lab", "--headless", "--fork", src.addr, "--zookeeper-data", dir)
	clitest.AwaitState(t, first.Addr, "the copy is there", func(st *clitest.ClusterState) bool { return clitest.OnlineIn(st, 2, 3) })
	if err := first.End(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	clitest.Kstate(t, "lab", "--headless", "--fork", src.addr, "--zookeeper-data", dir).Check(t, exitError, "", "already has a cluster")
}

func TestExportOmitsSecrets(t *testing.T) {
	src := startSourceCluster(t)
	o := clitest.Kstate(t, "export", "--zookeeper", src.addr, "--out", "-")
	o.Check(t, exitOK, "/kafka/config/users/u", "")
	if strings.Contains(o.Out, "hunter2") || strings.Contains(o.Out, "/delegation_token/tokens/t") {
		t.Errorf("exported was\n%s", o.Out)
	}
	file := filepath.Join(t.TempDir(), "tree.json")
	clitest.Kstate(t, "export", "--zookeeper", src.addr, "--out", file).Check(t, exitOK, "", "secrets omitted from 3 znodes")
}
