package lab_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/lab/broker"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/system"
	"kstate/internal/testkit/wait"
	"kstate/internal/zk/server"
	"kstate/model"
)

// Begins with an empty ZooKeeper and simulated brokers. It covers the newest version, and
// an old one whose brokers look up the controller in ZooKeeper. A client that knows only
// the controller changes topics, a broker shuts down, and the controller resigns.
func TestControl(t *testing.T) {
	t.Parallel()
	for _, release := range []model.InterBrokerProtocol{model.IBP_2_4_IV1, model.IBP_3_9_IV0} {
		t.Run(release.Release(), func(t *testing.T) {
			l := clitest.Keeper(t)
			log := filepath.Join(t.TempDir(), "state-change.log")
			c := clitest.StartControl(t, "--zookeeper", l.Addr()+"/kafka", "--listener", "127.0.0.1:0", "--state-change-log", log)
			address := c.Says(`id 1000, listening on PLAINTEXT://(\S+)`)[1]
			c.Says(`is the controller, epoch 1`)
			for _, path := range model.PersistentPaths() {
				if _, code := l.Store().Exists("/kafka" + path); code != server.OK {
					t.Errorf("%s: %v", path, code)
				}
			}
			if _, code := l.Store().Exists("/kafka" + model.ClusterIDPath); code != server.NoNode {
				t.Errorf("a cluster id was made up: %v", code)
			}
			brokers := broker.New(broker.Config{ZooKeeper: []string{l.Addr()}, Chroot: "/kafka"})
			t.Cleanup(brokers.Close)
			for id := int32(1); id <= 3; id++ {
				if _, err := brokers.Add(id, broker.Settings{Release: release, InterBrokerProtocol: release, ControlledShutdownBackoff: 100 * time.Millisecond}); err != nil {
					t.Fatal(err)
				}
			}
			if err := brokers.Start(clitest.Soon(t)); err != nil {
				t.Fatal(err)
			}
			useAsClient(t, address, release)
			if how, err := brokers.Broker(3).Stop(clitest.Soon(t)); err != nil || !how.Controlled {
				t.Errorf("broker 3 stopped %+v, %v", how, err)
			}
			_, code := l.Store().Exists("/kafka" + model.BrokerIDPath(1000))
			if registered := code == server.OK; registered != (release < model.IBP_3_0_IV0) {
				t.Errorf("the controller is registered: %v", registered)
			}
			c.Cancel()
			if code := c.End(); code != clitest.ExitOK {
				t.Errorf("exit code %d", code)
			}
			c.Says("kstate is not the controller")
			if _, code := l.Store().Exists("/kafka" + model.ControllerPath); code != server.NoNode {
				t.Errorf("/controller after the end: %v", code)
			}
			written, err := os.ReadFile(log)
			if err != nil || !strings.Contains(string(written), "[Controller id=1000 epoch=1] Changed partition t-0 from NewPartition to OnlinePartition with state LeaderAndIsr(leader=") {
				t.Errorf("state-change log: %v\n%s", err, written)
			}
			if info, err := os.Stat(log); err != nil || !system.IsPrivate(info.Mode()) {
				t.Errorf("others can read the state-change log: %v, %v", info.Mode(), err)
			}
		})
	}
}

// useAsClient creates, extends and deletes topics as an admin client.
func useAsClient(t *testing.T, address string, release model.InterBrokerProtocol) {
	t.Helper()
	client, err := kgo.NewClient(kgo.SeedBrokers(address))
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	admin := kadm.NewClient(client)
	ctx := clitest.Soon(t)
	wait.For(t, "the brokers are known", func() bool {
		m := askMetadata(t, client)
		var ids []int32
		for _, b := range m.Brokers {
			ids = append(ids, b.NodeID)
		}
		return slices.Equal(ids, []int32{1, 2, 3, 1000}) && m.ControllerID == 1000 && m.ClusterID != nil
	})
	created, err := admin.CreateTopic(ctx, 6, 3, nil, "t")
	if err != nil || created.ID == (kadm.TopicID{}) == release.TopicIDs() {
		t.Fatalf("created %+v, %v", created, err)
	}
	if _, err := admin.CreateTopic(ctx, 1, 1, nil, "t"); err == nil || !strings.Contains(err.Error(), "TOPIC_ALREADY_EXISTS") {
		t.Errorf("created again: %v", err)
	}
	grown, err := admin.UpdatePartitions(ctx, 8, "t")
	if err != nil || grown.Error() != nil {
		t.Fatalf("grown %+v, %v", grown, err)
	}
	var m *kmsg.MetadataResponse
	wait.For(t, "the new partitions are known", func() bool { // the answer may come before the metadata is updated
		m = askMetadata(t, client)
		return len(m.Topics) == 1 && len(m.Topics[0].Partitions) == 8
	})
	for _, p := range m.Topics[0].Partitions {
		if p.Leader < 1 || p.Leader > 3 || slices.Contains(p.Replicas, 1000) {
			t.Errorf("t-%d is led by %d, on %v", p.Partition, p.Leader, p.Replicas)
		}
	}
	q := kmsg.NewPtrElectLeadersRequest()
	q.TimeoutMillis = 5000
	elected, err := q.RequestWith(ctx, client)
	if err != nil || elected.ErrorCode != 0 {
		t.Errorf("elected %+v, %v", elected, err)
	}
	deleted, err := admin.DeleteTopics(ctx, "t")
	if err != nil || deleted.Error() != nil {
		t.Fatalf("deleted %+v, %v", deleted, err)
	}
	wait.For(t, "the topic is gone", func() bool { return len(askMetadata(t, client).Topics) == 0 })
}

// askMetadata asks the controller directly, because the client would use its cache.
func askMetadata(t *testing.T, client *kgo.Client) *kmsg.MetadataResponse {
	t.Helper()
	var m *kmsg.MetadataResponse
	wait.For(t, "metadata, which the controller withholds until it knows a broker", func() bool {
		var err error
		m, err = kmsg.NewPtrMetadataRequest().RequestWith(clitest.Soon(t), client.SeedBrokers()[0])
		return err == nil
	})
	return m
}

// If unclean elections become allowed, for one topic or by default, the controller must
// notice, and elect leaders for partitions that had none.
func TestControlFollowsSettings(t *testing.T) {
	t.Parallel()
	l := clitest.Keeper(t)
	c := clitest.StartControl(t, "--zookeeper", l.Addr(), "--listener", "127.0.0.1:0")
	c.Says(`is the controller`)
	brokers := broker.New(broker.Config{ZooKeeper: []string{l.Addr()}})
	t.Cleanup(brokers.Close)
	for id := int32(1); id <= 2; id++ {
		if _, err := brokers.Add(id, broker.Settings{AwaitOldRegistration: true}); err != nil {
			t.Fatal(err)
		}
	}
	if err := brokers.Start(clitest.Soon(t)); err != nil {
		t.Fatal(err)
	}
	put := func(path string, data []byte) {
		t.Helper()
		if r, _ := l.Store().Apply(0, server.Create(path, data, 0)); r.Code != server.OK {
			t.Fatal(path, r.Code)
		}
	}
	for i, topic := range []string{"one", "two"} {
		put(model.TopicPath(topic), model.EncodeTopic(model.TopicAssignment{Version: 3, ID: model.Uuid{byte(i + 1)},
			Partitions: []model.PartitionAssignment{{ReplicaAssignment: model.ReplicaAssignment{Replicas: []int32{1, 2}}}}}))
	}
	leads := func(topic string, want int32) func(*clitest.ClusterState) bool {
		return func(st *clitest.ClusterState) bool {
			return slices.ContainsFunc(st.Partitions, func(p struct {
				Topic     string
				Partition int32
				State     string
				Leader    *int32
				ISR       []int32
				Epoch     *int32 `json:"leader_epoch"`
			}) bool {
				return p.Topic == topic && p.Leader != nil && *p.Leader == want
			})
		}
	}
	clitest.AwaitState(t, l.Addr(), "that all is online", func(st *clitest.ClusterState) bool { return clitest.OnlineIn(st, 2, 4) })
	gone := func(id int32) {
		t.Helper()
		session := brokers.Broker(id).SessionID()
		brokers.Broker(id).Kill()
		l.Store().Expire(session)
	}
	gone(2)
	clitest.AwaitState(t, l.Addr(), "that broker 1 is alone", func(st *clitest.ClusterState) bool {
		return leads("one", 1)(st) && leads("two", 1)(st) && len(st.Partitions[0].ISR)+len(st.Partitions[1].ISR) == 2
	})
	gone(1)
	clitest.AwaitState(t, l.Addr(), "that nobody leads", func(st *clitest.ClusterState) bool { return leads("one", -1)(st) && leads("two", -1)(st) })
	if err := brokers.Start(clitest.Soon(t), 2); err != nil {
		t.Fatal(err)
	}
	put(model.TopicConfigPath("one"), model.EncodeConfig(map[string]string{"unclean.leader.election.enable": "true"}))
	put(model.ConfigChangePath("0000000000"), model.EncodeConfigChange("topics/one"))
	clitest.AwaitState(t, l.Addr(), "an unclean election for the topic", leads("one", 2))
	if st, err := clitest.LiveState(t, l.Addr()); err != nil || !leads("two", -1)(&st) {
		t.Errorf("the other topic: %+v, %v", st.Partitions, err)
	}
	put(model.BrokerDefaultConfigPath(), model.EncodeConfig(map[string]string{"unclean.leader.election.enable": "true"}))
	put(model.ConfigChangePath("0000000001"), model.EncodeConfigChange("brokers/<default>"))
	clitest.AwaitState(t, l.Addr(), "an unclean election by default", leads("two", 2))
}

// If there is another controller, kstate must wait and say which. With --take-over it takes
// the role. If it loses the role, it must wait again.
func TestControlWaitsAndTakesOver(t *testing.T) {
	l := clitest.Keeper(t)
	first := clitest.StartControl(t, "--zookeeper", l.Addr(), "--listener", "127.0.0.1:0")
	first.Says(`is the controller, epoch 1`)
	second := clitest.StartControl(t, "--zookeeper", l.Addr(), "--listener", "127.0.0.1:0", "--id", "1001")
	second.Says(`waiting: the controller is 1000`)
	third := clitest.StartControl(t, "--zookeeper", l.Addr(), "--listener", "127.0.0.1:0", "--id", "1002", "--take-over")
	third.Says(`is the controller, epoch 2`)
	first.Says(`no longer the controller: the controller is 1002`)
	second.Says(`waiting: the controller is 1002`)
	third.Cancel()
	third.End()
	wait.For(t, "one of the others has it", func() bool {
		return strings.Contains(first.Errs.String()+second.Errs.String(), "is the controller, epoch 3")
	})
}

// Two kstates that are started in the same way must get different ids, and so different
// journals. If one is given the other's id, it must say so.
func TestControlBesideItsLike(t *testing.T) {
	l := clitest.Keeper(t)
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	first := clitest.StartControl(t, "--zookeeper", l.Addr(), "--listener", "127.0.0.1:0")
	first.Says(`recording to \S+-1000\.journal`)
	first.Says(`is the controller, epoch 1`)
	second := clitest.StartControl(t, "--zookeeper", l.Addr(), "--listener", "127.0.0.1:0")
	second.Says(`recording to \S+-1001\.journal`)
	second.Says(`waiting: the controller is 1000\n`)
	third := clitest.StartControl(t, "--zookeeper", l.Addr(), "--listener", "127.0.0.1:0", "--id", "1000", "--journal", filepath.Join(t.TempDir(), "third.journal"))
	third.Says(`waiting: the controller is 1000: another kstate with this id`)
}

// If a broker registers with kstate's id, kstate must resign and say why.
func TestControlMakesWayForABroker(t *testing.T) {
	l := clitest.Keeper(t)
	c := clitest.StartControl(t, "--zookeeper", l.Addr(), "--listener", "127.0.0.1:0", "--id", "7")
	c.Says(`is the controller`)
	session, _ := l.Store().CreateSession(time.Minute)
	data := model.EncodeBroker(&model.Broker{ID: 7, Endpoints: []model.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "h", Port: 1}}}, 5, -1, 1)
	if r, _ := l.Store().Apply(session, server.Create(model.BrokerIDPath(7), data, server.Ephemeral)); r.Code != server.OK {
		t.Fatal(r.Code)
	}
	if code := c.End(); code != clitest.ExitError {
		t.Errorf("exit code %d", code)
	}
	c.Says(`a broker with id 7 has registered`)
	if _, code := l.Store().Exists(model.ControllerPath); code != server.NoNode {
		t.Errorf("/controller: %v", code)
	}
}

func TestControlRefuses(t *testing.T) {
	l := clitest.Keeper(t)
	put := func(path string, data []byte) {
		t.Helper()
		for i := 1; i <= len(path); i++ {
			if i == len(path) {
				if r, _ := l.Store().Apply(0, server.Create(path, data, 0)); r.Code != server.OK {
					t.Fatal(path, r.Code)
				}
			} else if path[i] == '/' {
				l.Store().Apply(0, server.Create(path[:i], nil, 0))
			}
		}
	}
	put("/kraft/controller", model.EncodeController(2, 3000, 1, 4))
	put("/migrating/migration", []byte(`{"version":0,"kraft_metadata_offset":0,"kraft_controller_id":3001,"kraft_metadata_epoch":0,"kraft_controller_epoch":0}`))
	put("/held/brokers/topics/t", model.EncodeTopic(model.TopicAssignment{Version: 3, Partitions: []model.PartitionAssignment{{ReplicaAssignment: model.ReplicaAssignment{Replicas: []int32{4, 1000}}}}}))
	put("/held/brokers/ids/5", model.EncodeBroker(&model.Broker{Endpoints: []model.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "h", Port: 1}}}, 5, -1, 1))
	put("/broken/brokers/topics/t", []byte(`{"version":3,"partitions":7}`))
	put("/oddid/brokers/ids/five", []byte(`{}`))
	put("/noepoch/controller_epoch", []byte(`many`))
	properties := filepath.Join(t.TempDir(), "server.properties")
	if err := os.WriteFile(properties, []byte("delete.topic.enable=maybe\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		chroot, args string
		code         int
		want         string
	}{
		{"/kraft", "", clitest.ExitError, "KRaft controller 3000 leads this cluster"},
		{"/migrating", "", clitest.ExitError, "KRaft controller 3001 is migrating this cluster"},
		{"/held", "--id 4", clitest.ExitUsage, "a broker with this id has replicas, for example of t-0"},
		{"/held", "--id 5", clitest.ExitUsage, "a broker with this id is registered"},
		{"/held", "--listener OTHER://127.0.0.1:0 --override inter.broker.listener.name=other --override listener.security.protocol.map=OTHER:PLAINTEXT", clitest.ExitError, "broker 5 has no listener OTHER"},
		{"/held", "--listener A://127.0.0.1:0 --override inter.broker.listener.name=A --override listener.security.protocol.map=A:PLAINTEXT", clitest.ExitError,
			"Pass --listener PLAINTEXT://HOST:PORT, and a broker's server.properties"},
		{"/x", "--listener A://127.0.0.1:0 --listener B://127.0.0.1:0", clitest.ExitUsage, "map=A:PLAINTEXT,B:PLAINTEXT"},
		{"/x", "--listener A://127.0.0.1:0 --listener B://127.0.0.1:0", clitest.ExitUsage, "--override inter.broker.listener.name=NAME"},
		{"/x", "", clitest.ExitError, "is the chroot wrong?"},
		{"/broken", "", clitest.ExitError, "no controller can start on this tree: /broken"},
		{"/oddid", "", clitest.ExitError, `"five" is not a broker id`},
		{"/noepoch", "", clitest.ExitError, "no controller can start on this tree"},
		{"/x", "--inter-broker-protocol 9.9", clitest.ExitUsage, `"9.9" is unknown`},
		{"/x", "--inter-broker-protocol 4.0", clitest.ExitUsage, "the last version with a ZooKeeper controller is 3.9"},
		{"/x", "--override delete.topic.enable=yes", clitest.ExitUsage, "must be true or false"},
		{"/x", "--override num.partitions=0", clitest.ExitUsage, "must be a number from 1"},
		{"/x", "--override nonsense", clitest.ExitUsage, "--override nonsense...: must be KEY=VALUE"},
		{"/x", "--override =hush", clitest.ExitUsage, "must be KEY=VALUE"},
		{"/x", "--override sasl.jaas:hush", clitest.ExitUsage, "--override sasl.jaas...: must be KEY=VALUE"},
		{"/x", "--override process.roles=broker", clitest.ExitUsage, "KRaft"},
		{"/x", "--override zookeeper.metadata.migration.enable=true", clitest.ExitUsage, "cannot take part in a migration"},
		{"/x", "--properties " + properties, clitest.ExitUsage, "delete.topic.enable=maybe: must be true or false"},
		{"/x", "--listener 127.0.0.1:0 --listener SSL://127.0.0.1:0", clitest.ExitUsage, "ssl.keystore.location: a listener with TLS needs a certificate"},
		{"/x", "--listener 127.0.0.1:0 --listener SASL_PLAINTEXT://127.0.0.1:0", clitest.ExitUsage, "gssapi.sasl.jaas.config: it is missing"},
		{"/x", "--listener INSIDE://127.0.0.1:0", clitest.ExitUsage, "listener.security.protocol.map=INSIDE:PLAINTEXT"},
		{"/x", "--listener 127.0.0.1:0 --override listener.security.protocol.map=PLAINTEXT:TLS", clitest.ExitUsage, "is not one of PLAINTEXT, SSL"},
		{"/x", "--listener 127.0.0.1:0 --override listener.security.protocol.map=PLAINTEXT:SASL_PLAINTEXT --override sasl.enabled.mechanisms=SCRAM-SHA-256", clitest.ExitUsage, "cannot connect to brokers on listener PLAINTEXT (SASL_PLAINTEXT): listener.name.plaintext.scram-sha-256.sasl.jaas.config"},
		{"/x", "--override authorizer.class.name=my.Authorizer", clitest.ExitUsage, "a file for --authorization"},
		{"/x", "--override super.users=root", clitest.ExitUsage, "super.users=root: super users must be TYPE:NAME, separated by semicolons, not \"root\""},
		{"/x", "--authorization " + properties, clitest.ExitUsage, "line 1: \"delete.topic.enable=maybe\" is not a flag"},
		{"/x", "--override plain.sasl.jaas.config=hush --override sasl.enabled.mechanisms=PLAIN --override listener.security.protocol.map=PLAINTEXT:SASL_PLAINTEXT", clitest.ExitUsage, "plain.sasl.jaas.config"},
		{"/x", "--listener 0.0.0.0:1", clitest.ExitUsage, "a host they can reach"},
		{"/x", "--listener PLAINTEXT://h:99999", clitest.ExitUsage, "must be NAME://HOST:PORT"},
		{"/x", "--listener 127.0.0.1:0 --listener 127.0.0.1:0", clitest.ExitUsage, "given twice"},
		{"/x", "--override inter.broker.listener.name=INSIDE", clitest.ExitUsage, "pass a --listener with that name, not only PLAINTEXT"},
	} {
		args := append([]string{"control", "--headless", "--zookeeper", l.Addr() + c.chroot}, strings.Fields(c.args)...)
		if !strings.Contains(c.args, "--listener") {
			args = append(args, "--listener", "127.0.0.1:0")
		}
		o := clitest.Kstate(t, args...)
		if c.chroot == "/broken" {
			c.want = "no controller can start on this tree"
		}
		if o.Code != c.code || !strings.Contains(o.Err, c.want) {
			t.Errorf("%s %s: exit code %d, want %d; want %q in\n%s", c.chroot, c.args, o.Code, c.code, c.want, o.Err)
		}
	}
	clitest.Kstate(t, "control", "--headless", "--zookeeper", l.Addr()).Check(t, clitest.ExitUsage, "", "Pass --listener")
	clitest.Kstate(t, "control", "--headless", "--listener", "127.0.0.1:0").Check(t, clitest.ExitUsage, "", "Pass --zookeeper")
	if _, code := l.Store().Exists("/x"); code != server.NoNode {
		t.Error("a command line that means nothing made the chroot")
	}
}

// The id must be the first one from 1000 that no broker has and no replica is assigned to.
func TestControlChoosesAnID(t *testing.T) {
	l := clitest.Keeper(t)
	a := model.TopicAssignment{Version: 3}
	for i, r := range [][]int32{{1000, 1}, {1001}} {
		a.Partitions = append(a.Partitions, model.PartitionAssignment{Partition: int32(i), ReplicaAssignment: model.ReplicaAssignment{Replicas: r}})
	}
	for _, p := range []string{"/brokers", "/brokers/topics"} {
		l.Store().Apply(0, server.Create(p, nil, 0))
	}
	l.Store().Apply(0, server.Create(model.TopicPath("t"), model.EncodeTopic(a), 0))
	c := clitest.StartControl(t, "--zookeeper", l.Addr(), "--listener", "127.0.0.1:0")
	c.Says(`id 1002, listening`)
}

// If ZooKeeper doesn't answer any more when kstate resigns, kstate must still end. Its
// session then expires.
func TestControlEndsWithoutZooKeeper(t *testing.T) {
	t.Parallel()
	var silent atomic.Bool
	server := server.NewServer(server.NewStore(server.Options{Intercept: func(r server.Request) server.Verdict {
		return server.Verdict{DropReply: silent.Load() && slices.Equal(r.Paths, []string{"/kafka" + model.ControllerEpochPath})}
	}}), server.ServerOptions{})
	addr, err := server.Listen("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { server.Close() })
	c := clitest.StartControl(t, "--zookeeper", addr.String()+"/kafka", "--listener", "127.0.0.1:0")
	c.Says("is the controller, epoch 1")
	silent.Store(true)
	c.Cancel()
	if code := c.End(); code != clitest.ExitOK {
		t.Errorf("exit code %d", code)
	}
	c.Says("was not deleted: ZooKeeper did not answer")
}
