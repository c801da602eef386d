package migrate

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/cluster/state"
	"kstate/internal/kafka/client"
	"kstate/model"
)

// In dual-write mode, the KRaft controller sends metadata to the brokers in ZooKeeper mode. These tests
// check how kstate finds out whether it arrives, and that no broker may be stopped unless it does.

// A controllerNamer returns the controller ID for a fake broker's next Metadata response.
type controllerNamer func() int32

// Once a KRaft controller has reached a real broker, that broker names a random live broker as the
// controller in each Metadata response. kstate recognizes this by asking several times.
func namesRandomBroker() int32 { return 1 + rand.Int32N(2) }

// Until then, a broker keeps naming the old controller, or none.
func namesZKController() int32 { return 1 }
func namesNoController() int32 { return -1 }

// startMetadataBroker starts a fake hybrid broker of cluster "ours", which stands in for both brokers 1
// and 2. It claims to know every topic, with one partition at the given leader epoch.
func startMetadataBroker(t *testing.T, leaderEpoch int32, nameController controllerNamer) (address string) {
	address = startFakeNode(t, func(req kmsg.Request, resp kmsg.Response) {
		switch resp := resp.(type) {
		case *kmsg.ApiVersionsResponse:
			advertiseAPIs(resp, kmsg.ApiVersions, kmsg.Metadata)
			resp.ZkMigrationReady = true

		case *kmsg.MetadataResponse:
			resp.Brokers = brokersAt(address, address) // brokers 1 and 2
			resp.ClusterID = new("ours")
			resp.ControllerID = nameController()
			for _, topic := range req.(*kmsg.MetadataRequest).Topics {
				resp.Topics = append(resp.Topics, kmsg.MetadataResponseTopic{
					Topic:      topic.Topic,
					Partitions: []kmsg.MetadataResponseTopicPartition{{LeaderEpoch: leaderEpoch}},
				})
			}
		}
	})
	return address
}

// connectToMetadataBroker returns a client for a new fake broker whose partitions have leader epoch 0.
func connectToMetadataBroker(t *testing.T, nameController controllerNamer) *client.Client {
	const leaderEpoch = 0
	return newPlaintextClient(t, startMetadataBroker(t, leaderEpoch, nameController))
}

// dualWriteWithTopicAt returns a cluster in dual-write mode whose topic t was created at czxid. Only
// a topic created after takeoverZxid can prove that the current controller reaches a broker.
func dualWriteWithTopicAt(czxid int64) *state.Cluster {
	justAfterTakeover := healthyDualWrite().withAge(0)
	cluster := justAfterTakeover.cluster()
	cluster.Apply(model.Znode{
		Path: "/brokers/topics/t",
		Data: []byte(`{"partitions":{"0":[1]}}`),
		Stat: model.Stat{Czxid: czxid},
	})
	return cluster
}

func dualWriteWithNewTopic() *state.Cluster { return dualWriteWithTopicAt(takeoverZxid + 1) }
func dualWriteWithOldTopic() *state.Cluster { return dualWriteWithTopicAt(takeoverZxid - 1) }

// kstate compares a broker's leader epochs with those in ZooKeeper. There, t-0 reached its epoch long ago.
// Topic u is new, and u-0 has only just reached its epoch. The fake broker reports one epoch for both.
func TestQueryMetadataSync(t *testing.T) {
	const settledEpoch, recentEpoch = 3, 4 // of t-0 and u-0
	tests := []struct {
		name           string
		leaderEpoch    int32 // in the broker's metadata
		nameController controllerNamer
		want           MetadataSync
	}{
		{"up to date", recentEpoch, namesRandomBroker, SyncConfirmed},
		{"lacks a recent change", settledEpoch, namesRandomBroker, SyncLagging},
		{"still names the old controller", settledEpoch, namesZKController, SyncNeverStarted},
		{"names no controller", settledEpoch, namesNoController, SyncNeverStarted},
		{"lacks an old change", settledEpoch - 1, namesRandomBroker, SyncOutdated},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			changes := &topicSample{
				settled: leaderEpochs{"t": {0: settledEpoch}},
				recent:  leaderEpochs{"u": {0: recentEpoch}},
				created: leaderEpochs{"u": {}}, // only the name counts here
			}
			broker := startMetadataBroker(t, tt.leaderEpoch, tt.nameController)

			got := queryMetadataSyncAt(t.Context(), newPlaintextClient(t, broker), broker, changes)

			if got != tt.want {
				t.Errorf("MetadataSync = %d, want %d", got, tt.want)
			}
		})
	}
}

// A broker is expected to know of a change only once it has had time to arrive. A change counts as
// recent after 2 s, when it has normally arrived, and also as settled after 45 s, when it must have.
func TestRecentChangesDependOnAge(t *testing.T) {
	tests := []struct {
		age                     time.Duration
		wantRecent, wantSettled int // numbers of topics
	}{
		{age: time.Second},
		{age: 10 * time.Second, wantRecent: 1},
		{age: time.Minute, wantRecent: 1, wantSettled: 1},
	}
	for _, tt := range tests {
		const writtenAt = 1_700_000_000_000 // in Unix milliseconds
		const supervised = false
		cluster := state.NewCluster(state.DefaultConfig())
		cluster.Apply(model.Znode{Path: "/brokers/topics/t", Data: []byte(`{"partitions":{"0":[1]}}`)})
		cluster.Apply(model.Znode{
			Path: "/brokers/topics/t/partitions/0/state",
			Data: []byte(`{"controller_epoch":7,"leader":1,"version":1,"leader_epoch":3,"isr":[1]}`),
			Stat: model.Stat{Mtime: writtenAt},
		})
		cluster.Tick(writtenAt+tt.age.Milliseconds(), state.DefaultTimeouts, supervised)

		got := sampleTopics(cluster)

		if len(got.recent) != tt.wantRecent || len(got.settled) != tt.wantSettled {
			t.Errorf("after %v: got %d recent and %d settled topics, want %d and %d",
				tt.age, len(got.recent), len(got.settled), tt.wantRecent, tt.wantSettled)
		}
	}
}

func TestDeniedTopicDoesNotProveSync(t *testing.T) {
	changes := sampleTopics(dualWriteWithNewTopic())
	denied := kmsg.MetadataResponseTopic{Topic: new("t"), ErrorCode: kerr.TopicAuthorizationFailed.Code}

	got := changes.metadataSyncOf(&kmsg.MetadataResponse{Topics: []kmsg.MetadataResponseTopic{denied}})

	if got != SyncUnconfirmed {
		t.Errorf("MetadataSync = %d, want SyncUnconfirmed (%d)", got, SyncUnconfirmed)
	}
}

func TestBrokerThatLacksTopicIsBehind(t *testing.T) {
	inZooKeeper := leaderEpochs{"t": {0: 0}}
	unknown := kmsg.MetadataResponseTopic{Topic: new("t"), ErrorCode: int16(model.ErrUnknownTopicOrPartition)}

	if !inZooKeeper.areAheadOf(&kmsg.MetadataResponse{Topics: []kmsg.MetadataResponseTopic{unknown}}) {
		t.Error("areAheadOf = false for UNKNOWN_TOPIC_OR_PARTITION, want true")
	}
}

// ObjectionToStopping returns an objection to stopping the given brokers, or an error if it can't tell.
func TestStopRequiresOtherBrokersToReceiveMetadata(t *testing.T) {
	cluster := dualWriteWithNewTopic()

	t.Run("broker 2 receives it", func(t *testing.T) {
		objection, err := ObjectionToStopping(t.Context(), cluster, connectToMetadataBroker(t, namesRandomBroker), []int32{1})
		if objection != "" || err != nil {
			t.Errorf("stopping broker 1: got %q, %v; want no objection", objection, err)
		}
	})

	t.Run("broker 2 does not", func(t *testing.T) {
		objection, err := ObjectionToStopping(t.Context(), cluster, connectToMetadataBroker(t, namesZKController), []int32{1})
		if err != nil {
			t.Fatalf("stopping broker 1: %v", err)
		}
		if want := "broker 2 does not hear from the KRaft controller"; !strings.HasPrefix(objection, want) {
			t.Errorf("stopping broker 1: got the objection %q, want one that starts with %q", objection, want)
		}
	})
}

func TestStopRequiresOtherBrokersToRespond(t *testing.T) {
	// Broker 3 is registered, but doesn't respond.
	cluster := dualWriteWithNewTopic()
	cluster.Apply(model.Znode{
		Path: "/brokers/ids/3",
		Data: []byte(`{"version":2,"host":"h","port":1,"jmx_port":-1,"timestamp":"1","endpoints":["PLAINTEXT://h:1"]}`),
		Stat: model.Stat{EphemeralOwner: 1},
	})
	brokers := connectToMetadataBroker(t, namesRandomBroker)

	_, err := ObjectionToStopping(t.Context(), cluster, brokers, []int32{1})
	checkContains(t, fmt.Sprint(err), "cannot tell whether broker 3 hears from the KRaft controller")

	objection, err := ObjectionToStopping(t.Context(), cluster, brokers, []int32{3})
	if objection != "" || err != nil {
		t.Errorf("stopping broker 3 itself: got %q, %v; want no objection", objection, err)
	}
}

func TestUnreadableRegistrationDoesNotAllowStop(t *testing.T) {
	cluster := dualWriteWithNewTopic()
	cluster.Apply(model.Znode{Path: "/brokers/ids/3", Data: []byte("{"), Stat: model.Stat{EphemeralOwner: 1}})

	_, err := ObjectionToStopping(t.Context(), cluster, connectToMetadataBroker(t, namesRandomBroker), []int32{1})

	checkContains(t, fmt.Sprint(err), "cannot tell whether broker 3 hears from the KRaft controller")
}

// The brokers may know an older topic from an earlier controller. kstate then suggests creating a new one.
func TestTopicFromBeforeTakeoverDoesNotAllowStop(t *testing.T) {
	cluster := dualWriteWithOldTopic()

	_, err := ObjectionToStopping(t.Context(), cluster, connectToMetadataBroker(t, namesRandomBroker), []int32{1})

	checkContains(t, fmt.Sprint(err), "kafka-topics.sh")
}

func TestEarlierTopicOfSameNameDoesNotAllowStop(t *testing.T) {
	// Topic t is created again, with an ID that the fake broker doesn't report.
	cluster := dualWriteWithNewTopic()
	cluster.Apply(model.Znode{
		Path: "/brokers/topics/t",
		Data: []byte(`{"version":3,"topic_id":"MkU3OEVBNTcwNTJENDM2Qg","partitions":{"0":[1]}}`),
		Stat: model.Stat{Czxid: takeoverZxid + 2}, // later than its first creation
	})

	objection, err := ObjectionToStopping(t.Context(), cluster, connectToMetadataBroker(t, namesRandomBroker), []int32{1})

	if objection == "" && err == nil {
		t.Error("stopping broker 1 is allowed, want an objection or an error")
	}
}
