package lab_test

import (
	"errors"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/lab/broker"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/system"
	"kstate/internal/testkit/wait"
	"kstate/model"
	"kstate/model/znode"
)

// These tests run "kstate control" as the controller of simulated brokers, starting with an empty
// ZooKeeper (clitest.StartEmptyZooKeeper). control.AwaitStderr waits for a line on kstate's standard error, and returns
// the pattern's submatches.

// This covers the newest Kafka version, and an old one whose brokers look up the controller's address
// in ZooKeeper.
func TestControlRunsClusterFromStartToResignation(t *testing.T) {
	t.Parallel()
	for _, release := range []model.InterBrokerProtocol{model.IBP_2_4_IV1, model.IBP_3_9_IV0} {
		t.Run(release.Release(), func(t *testing.T) { testControlLifecycle(t, release) })
	}
}

func testControlLifecycle(t *testing.T, release model.InterBrokerProtocol) {
	zooKeeper := clitest.StartEmptyZooKeeper(t)
	store := zooKeeper.Store()
	logFile := tempPath(t, "state-change.log")

	// kstate creates Kafka's persistent paths, but leaves the cluster ID to the brokers.
	control := startControl(t, zooKeeper.Addr()+"/kafka", "--state-change-log", logFile)
	controllerAddr := control.AwaitStderr(`id 1000, listening on PLAINTEXT://(\S+)`)[1]
	control.AwaitStderr(`is the controller, epoch 1`)
	for _, path := range znode.PersistentPaths() {
		checkZnodeExists(t, store, "/kafka"+path)
	}
	checkNoZnode(t, store, "/kafka"+znode.ClusterIDPath)

	// It serves admin clients, and a broker's controlled shutdown.
	brokers := newBrokers(t, zooKeeper.Addr(), "/kafka", 3, broker.Settings{
		Release:                   release,
		InterBrokerProtocol:       release,
		ControlledShutdownBackoff: 100 * time.Millisecond,
	})
	startBrokers(t, brokers)
	checkAdminRequests(t, controllerAddr, release)
	shutdown, err := brokers.Broker(3).Stop(clitest.TimeoutContext(t))
	if err != nil || !shutdown.Controlled {
		t.Errorf("stopping broker 3: got %+v, %v, want a controlled shutdown", shutdown, err)
	}

	// It registers as a broker only for versions that need that to find it.
	registered := znodeExists(store, "/kafka"+znode.BrokerIDPath(1000))
	if want := release < model.IBP_3_0_IV0; registered != want {
		t.Errorf("kstate is registered as a broker: got %v, want %v", registered, want)
	}

	// It resigns when it is interrupted.
	control.Cancel()
	if code := control.Wait(); code != clitest.ExitOK {
		t.Errorf("got exit code %d, want %d", code, clitest.ExitOK)
	}
	control.AwaitStderr("kstate is not the controller")
	checkNoZnode(t, store, "/kafka"+znode.ControllerPath)

	// Its state-change log has Kafka's format, and is private.
	checkContains(t, "the state-change log", string(clitest.MustReadFile(t, logFile)),
		"[Controller id=1000 epoch=1] Changed partition t-0 from NewPartition to OnlinePartition with state LeaderAndIsr(leader=")
	info, err := os.Stat(logFile)
	if err != nil {
		t.Fatal(err)
	}
	if !system.IsPrivate(info.Mode()) {
		t.Errorf("the state-change log has mode %v, want access for its owner only", info.Mode())
	}
}

// checkAdminRequests creates, extends and deletes a topic with a client that knows only the controller.
func checkAdminRequests(t *testing.T, controllerAddr string, release model.InterBrokerProtocol) {
	client := newKafkaClient(t, controllerAddr)
	defer client.Close()
	admin := kadm.NewClient(client)
	ctx := clitest.TimeoutContext(t)
	wait.For(t, "metadata with all brokers and the controller", func() bool {
		metadata := fetchMetadata(t, client)
		var ids []int32
		for _, b := range metadata.Brokers {
			ids = append(ids, b.NodeID)
		}
		return slices.Equal(ids, []int32{1, 2, 3, 1000}) && metadata.ControllerID == 1000 && metadata.ClusterID != nil
	})

	// Create a topic with 6 partitions and 3 replicas, and then try to create it again.
	created, err := admin.CreateTopic(ctx, 6, 3, nil, "t")
	if err != nil {
		t.Fatalf("CreateTopic: %v", err)
	}
	if hasID := created.ID != (kadm.TopicID{}); hasID != release.TopicIDs() {
		t.Fatalf("the new topic has an ID: got %v, want %v", hasID, release.TopicIDs())
	}
	if _, err := admin.CreateTopic(ctx, 1, 1, nil, "t"); !errors.Is(err, kerr.TopicAlreadyExists) {
		t.Errorf("creating the topic again: got error %v, want TOPIC_ALREADY_EXISTS", err)
	}

	// Add partitions. The response may arrive before the metadata is updated.
	updated, err := admin.UpdatePartitions(ctx, 8, "t")
	if err := errors.Join(err, updated.Error()); err != nil {
		t.Fatalf("UpdatePartitions: %v", err)
	}
	var metadata *kmsg.MetadataResponse
	wait.For(t, "metadata with the new partitions", func() bool {
		metadata = fetchMetadata(t, client)
		return len(metadata.Topics) == 1 && len(metadata.Topics[0].Partitions) == 8
	})
	for _, p := range metadata.Topics[0].Partitions {
		if p.Leader < 1 || p.Leader > 3 || slices.Contains(p.Replicas, 1000) {
			t.Errorf("t-%d has leader %d and replicas %v, want only brokers 1 to 3", p.Partition, p.Leader, p.Replicas)
		}
	}

	// Elect the preferred leaders.
	request := kmsg.NewPtrElectLeadersRequest()
	request.TimeoutMillis = 5000
	elected, err := request.RequestWith(ctx, client)
	if err != nil || elected.ErrorCode != 0 {
		t.Errorf("ElectLeaders: got %+v, %v, want no error", elected, err)
	}

	// Delete the topic.
	deleted, err := admin.DeleteTopics(ctx, "t")
	if err := errors.Join(err, deleted.Error()); err != nil {
		t.Fatalf("DeleteTopics: %v", err)
	}
	wait.For(t, "metadata without the topic", func() bool { return len(fetchMetadata(t, client).Topics) == 0 })
}

// When unclean elections become allowed, for one topic or by default, the controller must notice, and
// elect leaders for the partitions that had none.
func TestControlFollowsSettings(t *testing.T) {
	t.Parallel()
	zooKeeper := clitest.StartEmptyZooKeeper(t)
	addr := zooKeeper.Addr()
	store := zooKeeper.Store()
	startControl(t, addr).AwaitStderr(`is the controller`)
	brokers := newBrokers(t, addr, "", 2, broker.Settings{AwaitOldRegistration: true})
	startBrokers(t, brokers)
	for i, name := range []string{"one", "two"} {
		topic := znode.TopicAssignment{Version: 3, ID: model.Uuid{byte(i + 1)}, Partitions: assignmentOf([]int32{1, 2})}
		mustCreateZnode(t, store, znode.TopicPath(name), znode.EncodeTopic(topic))
	}
	waitForOnline(t, addr, 2, 4) // partitions and replicas

	// Take both topics offline, and bring back only the replica that is out of sync.
	killAndExpire(store, brokers.Broker(2))
	clitest.AwaitState(t, addr, "that broker 1 is the only ISR member", func(st *clitest.ClusterState) bool {
		return hasLeader(st, "one", 1) && hasLeader(st, "two", 1) &&
			len(st.Partitions[0].ISR) == 1 && len(st.Partitions[1].ISR) == 1
	})
	killAndExpire(store, brokers.Broker(1))
	clitest.AwaitState(t, addr, "that both topics are leaderless", func(st *clitest.ClusterState) bool {
		return hasLeader(st, "one", model.NoLeader) && hasLeader(st, "two", model.NoLeader)
	})
	startBrokers(t, brokers, 2)

	// A topic's config affects only that topic.
	allowUnclean := znode.EncodeConfig(map[string]string{"unclean.leader.election.enable": "true"})
	mustCreateZnode(t, store, znode.TopicConfigPath("one"), allowUnclean)
	mustCreateZnode(t, store, znode.ConfigChangePath("0000000000"), znode.EncodeConfigChange("topics/one"))
	clitest.AwaitState(t, addr, "that broker 2 leads topic one", func(st *clitest.ClusterState) bool {
		return hasLeader(st, "one", 2)
	})
	current, err := clitest.LiveState(t, addr)
	if err != nil {
		t.Fatal(err)
	}
	if !hasLeader(&current, "two", model.NoLeader) {
		t.Errorf("topic two has a leader, want none: %+v", current.Partitions)
	}

	// The cluster-wide default affects the other one.
	mustCreateZnode(t, store, znode.BrokerDefaultConfigPath(), allowUnclean)
	mustCreateZnode(t, store, znode.ConfigChangePath("0000000001"), znode.EncodeConfigChange("brokers/<default>"))
	clitest.AwaitState(t, addr, "that broker 2 leads topic two", func(st *clitest.ClusterState) bool {
		return hasLeader(st, "two", 2)
	})
}

// hasLeader reports whether a partition of the topic has the given leader.
func hasLeader(st *clitest.ClusterState, topic string, leader int32) bool {
	for _, p := range st.Partitions {
		if p.Topic == topic && p.Leader != nil && *p.Leader == leader {
			return true
		}
	}
	return false
}

// Until a broker is up, kstate has to assume default settings, and so queues a pending deletion. The
// first broker turns out to forbid deletions, so the topic must survive.
func TestControlAdoptsSettingsOfFirstBroker(t *testing.T) {
	t.Parallel()
	zooKeeper := clitest.StartEmptyZooKeeper(t)
	store := zooKeeper.Store()
	mustCreateZnodeWithParents(t, store, "/brokers/topics/t", []byte(`{"version":1,"partitions":{"0":[1]}}`))
	mustCreateZnodeWithParents(t, store, "/brokers/topics/t/partitions/0/state",
		[]byte(`{"controller_epoch":0,"leader":-1,"version":1,"leader_epoch":1,"isr":[1]}`))
	mustCreateZnodeWithParents(t, store, "/admin/delete_topics/t", nil)

	control := startControl(t, zooKeeper.Addr(), "--accept-data-loss")
	control.AwaitStderr(`WARNING: some settings are unknown \(no broker is registered yet\).* delete.topic.enable=true.* --override`)
	control.AwaitStderr(`resume 1 deletion`)
	control.AwaitStderr(`is the controller, epoch 1`)

	brokers := newBrokers(t, zooKeeper.Addr(), "", 1, broker.Settings{})
	brokers.SetProperties(map[string]string{"delete.topic.enable": "false"})
	startBrokers(t, brokers)

	control.AwaitStderr(`settings from broker 1: .*delete.topic.enable=false`)
	waitForOnline(t, zooKeeper.Addr(), 1, 1)
	checkNoZnode(t, store, znode.DeleteTopicPath("t"))
}
