package cli

import (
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
	"kstate/internal/testkit/system"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/znode"
)

// kstate lab --fork copies a live cluster's znodes into a lab, which is an embedded ZooKeeper with
// simulated brokers. These tests check that the copy is faithful and leaves the original alone.

// A sourceCluster plays the live cluster. It is a ZooKeeper server with brokers 5 and 7, and with the
// topic orders, which also has a replica on the dead broker 9. Several znodes hold the secret "hunter2".
type sourceCluster struct {
	store *server.Store
	addr  string // with the chroot

	writes            atomic.Int32 // to ZooKeeper
	brokerConnections atomic.Int32 // to the brokers' advertised listeners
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

	// The brokers advertise listeners that only count connections.
	count := func(net.Conn) { s.brokerConnections.Add(1) }
	registration := func(rack string) []byte {
		const format = `{"version":5,"host":"x","port":1,"jmx_port":-1,"timestamp":"1","rack":%q,"features":{},` +
			`"endpoints":["CLIENT://%s","INTERNAL://%s"],` +
			`"listener_security_protocol_map":{"CLIENT":"SASL_SSL","INTERNAL":"SSL"}}`
		return fmt.Appendf(nil, format, rack, clitest.ListenWith(t, count), clitest.ListenWith(t, count))
	}

	err := s.store.Load([]server.Znode{
		{Path: "/kafka/brokers/ids/5", Data: registration("east"), Owner: owner, Czxid: 71},
		{Path: "/kafka/brokers/ids/7", Data: registration("west"), Owner: owner, Czxid: 72},
		{Path: "/kafka/cluster/id", Data: []byte(`{"version":"1","id":"the-real-cluster-id-22"}`)},
		{Path: "/kafka/controller", Data: []byte(`{"version":2,"brokerid":5,"timestamp":"1","kraftControllerEpoch":-1}`), Owner: owner},
		{Path: "/kafka/controller_epoch", Data: []byte("41"), Version: 41},
		{Path: "/kafka/consumers/g/ids/member", Data: []byte("x"), Owner: owner},
		{Path: "/kafka/admin/delete_topics"},

		// The secrets.
		{Path: "/kafka/config/users/u", Data: []byte(`{"version":1,"config":{"SCRAM-SHA-256":"salt=hunter2"}}`)},
		{Path: "/kafka/config/brokers/<default>", Data: []byte(`{"version":1,"config":{"ssl.keystore.password":"hunter2"}}`)},
		{Path: "/kafka/delegation_token/tokens/t", Data: []byte("hunter2")},

		// Other applications' secrets.
		{Path: "/kafka/app/db", Data: []byte(`{"user":"bob","pw":"hunter2"}`)},
		{Path: "/kafka/config/app/db", Data: []byte(`{"user":"bob","pw":"hunter2"}`)},

		// The topic.
		{Path: "/kafka/brokers/topics/orders", Data: []byte(`{"version":2,"partitions":{"0":[5,7],"1":[7,9]},"adding_replicas":{},"removing_replicas":{}}`)},
		{Path: "/kafka/brokers/topics/orders/partitions/0/state", Version: 3,
			Data: []byte(`{"controller_epoch":41,"leader":5,"version":1,"leader_epoch":12,"isr":[5,7]}`)},
		{Path: "/kafka/brokers/topics/orders/partitions/1/state", Version: 4,
			Data: []byte(`{"controller_epoch":41,"leader":7,"version":1,"leader_epoch":4,"isr":[7]}`)},
	})
	if err != nil {
		t.Fatal(err)
	}

	s.addr = clitest.ServeStore(t, s.store) + "/kafka"
	return s
}

func (s *sourceCluster) checkUntouched(t *testing.T) {
	t.Helper()
	if got := s.writes.Load(); got != 0 {
		t.Errorf("got %d writes to the source's ZooKeeper, want none", got)
	}
	if got := s.brokerConnections.Load(); got != 0 {
		t.Errorf("got %d connections to the source's brokers, want none", got)
	}
}

func TestTopicCanBeDeletedInForkWithoutTouchingSource(t *testing.T) {
	source := startSourceCluster(t)
	znodes, origin := mustCopyCluster(t, source)

	// The fork identifies itself as a copy, and continues where the source left off.
	fork := labtest.Start(t, lab.Options{Brokers: 3, Znodes: znodes}, func(o *app.LabOptions) { o.ForkOf = origin })
	shown := fork.Await("the fork's controller is active", func(f *frame.Frame) bool {
		return labtest.Idle(f) && f.Controller.Self && f.View.PartitionCounts[model.OnlinePartition] == 2
	})
	forkAddr := fork.Cluster().Addr()
	checkContains(t, "the frame's source", shown.Source, origin.String(), forkAddr)
	if shown.Address != forkAddr {
		t.Errorf("got address %s, want the fork's own, %s", shown.Address, forkAddr)
	}
	if got := shown.Controller.Epoch; got != 42 {
		t.Errorf("got controller epoch %d, want 42, one more than the source's", got)
	}
	if got := fork.State(model.TP("orders", 0)); got.Leader != 5 || got.LeaderEpoch != 12 {
		t.Errorf("orders-0: got leader %d in epoch %d, want leader 5 in epoch 12", got.Leader, got.LeaderEpoch)
	}

	// It has the source's cluster ID and brokers.
	const wantID = "the-real-cluster-id-22"
	store := fork.Cluster().Store()
	idZnode, _, _ := store.Get(znode.ClusterIDPath)
	checkContains(t, znode.ClusterIDPath, string(idZnode), wantID)
	if got := fork.Cluster().ClusterID(); got != wantID {
		t.Errorf("got cluster ID %q, want %q", got, wantID)
	}
	checkForkedBroker(t, store, 5, "east")
	checkForkedBroker(t, store, 7, "west")

	// As on the real cluster, a deletion has to wait for the dead broker.
	fork.Do(command.DeleteTopic{Topic: "orders"})
	fork.Await("the deletion waits for broker 9", func(f *frame.Frame) bool {
		return labtest.Idle(f) && f.View.IneligibleReason("orders") == model.OfflineReplicas
	})
	fork.Do(command.StartBroker{Broker: 9})
	fork.Await("the topic is gone", func(f *frame.Frame) bool {
		return labtest.Idle(f) && f.View.TopicCount == 0 && f.View.TopicsToBeDeleted.Len() == 0
	})

	if _, code := store.Exists(znode.TopicPath("orders")); code != server.NoNode {
		t.Errorf("topic znode in the fork: got %v, want NoNode", code)
	}
	if _, code := source.store.Exists("/kafka" + znode.TopicPath("orders")); code != server.OK {
		t.Errorf("topic znode in the source: got %v, want OK", code)
	}
	source.checkUntouched(t)
}

// mustCopyCluster copies the source as --fork does. It checks that the copy is labeled as one, and
// that it has neither the secrets nor the source's controller and consumers.
func mustCopyCluster(t *testing.T, source *sourceCluster) ([]server.Znode, *frame.ForkOrigin) {
	t.Helper()
	var stderr strings.Builder
	znodes, origin, err := forkCluster(&invocation{
		ctx:        context.Background(),
		command:    labCommand(),
		flagValues: map[string][]string{"fork": {source.addr}},
		console:    console{err: &stderr},
	})
	if err != nil {
		t.Fatal(err)
	}

	wantPrefix := "COPY of " + source.addr + " at 20" // the current date follows
	if !strings.HasPrefix(origin.String(), wantPrefix) {
		t.Errorf("got origin %q, want prefix %q", origin, wantPrefix)
	}
	checkContains(t, "stderr", stderr.String(), origin.String(), "secrets omitted from 3 znodes")
	for _, z := range znodes {
		checkOmits(t, z.Path, string(z.Data), "hunter2")
		if z.Path == znode.ControllerPath || strings.HasPrefix(z.Path, "/consumers/g/ids/") {
			t.Errorf("got the ephemeral znode %s in the copy", z.Path)
		}
	}
	return znodes, origin
}

// checkForkedBroker checks a simulated broker's registration. It must keep the original's rack and
// listener names, but use PLAINTEXT and have a later broker epoch.
func checkForkedBroker(t *testing.T, store *server.Store, id int32, wantRack string) {
	t.Helper()
	data, stat, _ := store.Get(znode.BrokerIDPath(id))
	reg, err := znode.DecodeBroker(znode.BrokerIDPath(id), data)
	if err != nil {
		t.Fatal(err)
	}

	var names []string
	for _, e := range reg.Endpoints {
		names = append(names, e.Listener+" "+e.Protocol)
	}
	slices.Sort(names)
	if want := []string{"CLIENT PLAINTEXT", "INTERNAL PLAINTEXT"}; !slices.Equal(names, want) {
		t.Errorf("broker %d: got listeners %q, want %q", id, names, want)
	}
	if reg.Rack != wantRack {
		t.Errorf("broker %d: got rack %q, want %q", id, reg.Rack, wantRack)
	}
	if stat.Czxid <= 72 {
		t.Errorf("broker %d: got epoch %d, want more than the source's highest, 72", id, stat.Czxid)
	}
}

// runHeadlessFork runs a fork in its own process until its partitions are online, and returns its output.
func runHeadlessFork(t *testing.T, source *sourceCluster, flags ...string) string {
	t.Helper()
	const partitions, liveReplicas = 2, 3
	process := clitest.Launch(t, append([]string{"lab", "--headless", "--fork", source.addr}, flags...)...)
	clitest.AwaitState(t, process.Addr, "the copied partitions are online", func(st *clitest.ClusterState) bool {
		return clitest.HasOnline(st, partitions, liveReplicas)
	})
	if err := process.Stop(syscall.SIGTERM); err != nil {
		t.Fatalf("stopping the lab: %v", err)
	}
	return process.CombinedOutput()
}

func TestForkStartsHeadless(t *testing.T) {
	source := startSourceCluster(t)

	output := runHeadlessFork(t, source, "--read-rate", "0")

	checkContains(t, "the output", output, "COPY of "+source.addr)
	if got := source.brokerConnections.Load(); got != 0 {
		t.Errorf("got %d connections to the source's brokers, want none", got)
	}
}

func TestForkRejectsInvalidFlags(t *testing.T) {
	tests := []struct{ flags, wantStderr string }{
		{"--fork x:1 --tree y", "pass --fork or --tree, not both"},
		{"--fork x:1 --brokers 3", "the lab has the brokers of the copied cluster"},
		{"--fork x:y", "--fork:"},
		{"--read-rate 3", "needs --fork"},
		{"--zookeeper-tls", "needs --fork"},
	}
	for _, tt := range tests {
		runKstate(t, "lab --headless "+tt.flags).wantExit(exitUsage).wantInStderr(tt.wantStderr)
	}

	closedAddr := system.ClosedAddress(t)
	runKstate(t, "lab --headless --zookeeper-timeout 200ms --fork", closedAddr).
		wantExit(exitUnknown).wantInStderr(closedAddr)
}

// A fork must list each znode that it couldn't read, but fail only if a controller can't work without it.
func TestForkFailsOnlyWithoutEssentialZnode(t *testing.T) {
	wantErrByPath := map[string]bool{
		"/": true, "/brokers": true, "/brokers/ids": true, "/brokers/topics": true,
		"/brokers/topics/a": false, "/config": false,
	}
	for _, chroot := range []string{"", "/kafka"} {
		for relative, wantErr := range wantErrByPath {
			denied := filepath.ToSlash(filepath.Join(chroot, relative))
			tree := &state.File{Chroot: chroot, Znodes: []state.Znode{{Path: denied, Error: "NoAuth"}}}
			var stderr strings.Builder

			err := checkCopyUsable(&stderr, tree.Snapshot())

			if gotErr := err != nil; gotErr != wantErr {
				t.Errorf("without %s: got error %v, want an error: %t", denied, err, wantErr)
			}
			checkContains(t, "stderr", stderr.String(), denied+" is not in the copy: NoAuth")
		}
	}

	aboveChroot := &state.File{Chroot: "/kafka", Znodes: []state.Znode{{Path: "/", Error: "NoAuth"}}}
	if err := checkCopyUsable(io.Discard, aboveChroot.Snapshot()); err != nil {
		t.Errorf("without a znode above the chroot: got error %v, want none", err)
	}
}

func TestForkRefusesDataDirectoryWithCluster(t *testing.T) {
	source := startSourceCluster(t)
	dir := t.TempDir()
	runHeadlessFork(t, source, "--zookeeper-data", dir)

	second := runKstate(t, "lab --headless --fork", source.addr, "--zookeeper-data", dir)
	second.wantExit(exitError).wantInStderr("already has a cluster")
}

func TestExportOmitsSecrets(t *testing.T) {
	src := startSourceCluster(t)
	got := runKstate(t, "export --out - --zookeeper", src.addr).wantExit(exitOK)
	got.wantInStdout("/kafka/config/users/u", "/kafka/config/app/db")
	got.wantNotInStdout("hunter2", "/delegation_token/tokens/t", "/kafka/app")

	file := filepath.Join(t.TempDir(), "tree.json")
	runKstate(t, "export --zookeeper", src.addr, "--out", file).
		wantExit(exitOK).wantInStderr("secrets omitted from 3 znodes")
}
