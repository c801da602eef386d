package migrate

import (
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

// The IDs that a fake broker gives as the controller's. One that a KRaft controller has reached names a
// random broker each time. Otherwise it names the old controller, or none.
var (
	reachedByKRaft    = []int32{1, 2}
	namesZKController = []int32{1}
	namesNoController = []int32{-1}
)

// startMetadataBroker starts a fake hybrid broker of cluster "ours", which stands in for both brokers 1
// and 2. It claims to know every topic, with one partition at the given leader epoch.
func startMetadataBroker(t *testing.T, leaderEpoch int32, controllerIDs []int32) (address string) {
	address = startFakeNode(t, func(req kmsg.Request, resp kmsg.Response) {
		switch resp := resp.(type) {
		case *kmsg.ApiVersionsResponse:
			advertiseAPIs(resp, kmsg.ApiVersions, kmsg.Metadata)
			resp.ZkMigrationReady = true

		case *kmsg.MetadataResponse:
			resp.Brokers = brokersAt(address, address)
			resp.ClusterID = new("ours")
			// If the IDs were given in turn, two concurrent queries could each get the same one every time.
			resp.ControllerID = controllerIDs[rand.IntN(len(controllerIDs))]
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
func connectToMetadataBroker(t *testing.T, controllerIDs []int32) *client.Client {
	return newPlaintextClient(t, startMetadataBroker(t, 0, controllerIDs))
}

// dualWriteWithTopicAt returns a cluster in dual-write mode whose topic t was created at czxid. Only
// a topic created after takeoverZxid can prove that the current controller reaches a broker.
func dualWriteWithTopicAt(czxid int64) *state.Cluster {
	cluster := moment{owner: kraftLeader, migration: migrationCopied, dualWrite: true}.cluster()
	cluster.Apply(model.Znode{
		Path: "/brokers/topics/t",
		Data: []byte(`{"partitions":{"0":[1]}}`),
		Stat: model.Stat{Czxid: czxid},
	})
	return cluster
}

func TestQueryMetadataSync(t *testing.T) {
	tests := []struct {
		name          string
		leaderEpoch   int32 // in the broker's metadata
		controllerIDs []int32
		want          MetadataSync
	}{
		{"up to date", 4, reachedByKRaft, SyncConfirmed},
		{"lacks a recent change", 3, reachedByKRaft, SyncLagging},
		{"still names the old controller", 3, namesZKController, SyncNeverStarted},
		{"names no controller", 3, namesNoController, SyncNeverStarted},
		{"lacks an old change", 2, reachedByKRaft, SyncOutdated},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			// In ZooKeeper, t-0 reached leader epoch 3 long ago. Topic u is new, and u-0 has just reached 4.
			changes := &recentChanges{
				settled: leaderEpochs{"t": {0: 3}},
				recent:  leaderEpochs{"u": {0: 4}},
				created: leaderEpochs{"u": {}},
			}
			broker := startMetadataBroker(t, tt.leaderEpoch, tt.controllerIDs)

			got := queryMetadataSyncAt(t.Context(), newPlaintextClient(t, broker), broker, changes)

			if got != tt.want {
				t.Errorf("MetadataSync = %d, want %d", got, tt.want)
			}
		})
	}
}

// A broker is expected to know of a change only once it has had time to arrive.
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
		const writtenAt = 1_700_000_000_000
		cluster := state.NewCluster(state.DefaultConfig())
		cluster.Apply(model.Znode{Path: "/brokers/topics/t", Data: []byte(`{"partitions":{"0":[1]}}`)})
		cluster.Apply(model.Znode{
			Path: "/brokers/topics/t/partitions/0/state",
			Data: []byte(`{"controller_epoch":7,"leader":1,"version":1,"leader_epoch":3,"isr":[1]}`),
			Stat: model.Stat{Mtime: writtenAt},
		})
		cluster.Tick(writtenAt+tt.age.Milliseconds(), state.DefaultTimeouts, false)

		got := recentChangesOf(cluster)

		if len(got.recent) != tt.wantRecent || len(got.settled) != tt.wantSettled {
			t.Errorf("after %v: got %d recent and %d settled topics, want %d and %d",
				tt.age, len(got.recent), len(got.settled), tt.wantRecent, tt.wantSettled)
		}
	}
}

func TestDeniedTopicDoesNotProveSync(t *testing.T) {
	changes := recentChangesOf(dualWriteWithTopicAt(takeoverZxid + 1))
	denied := kmsg.MetadataResponseTopic{Topic: new("t"), ErrorCode: kerr.TopicAuthorizationFailed.Code}

	got := changes.metadataSyncOf(&kmsg.MetadataResponse{Topics: []kmsg.MetadataResponseTopic{denied}})

	if got != SyncUnproven {
		t.Errorf("MetadataSync = %d, want SyncUnproven (%d)", got, SyncUnproven)
	}
}

func TestBrokerThatLacksTopicIsBehind(t *testing.T) {
	inZooKeeper := leaderEpochs{"t": {0: 0}}
	unknown := kmsg.MetadataResponseTopic{Topic: new("t"), ErrorCode: int16(model.ErrUnknownTopicOrPartition)}

	if !inZooKeeper.areAheadOf(&kmsg.MetadataResponse{Topics: []kmsg.MetadataResponseTopic{unknown}}) {
		t.Error("areAheadOf = false for UNKNOWN_TOPIC_OR_PARTITION, want true")
	}
}

func TestStopRequiresOtherBrokersToReceiveMetadata(t *testing.T) {
	cluster := dualWriteWithTopicAt(takeoverZxid + 1)

	t.Run("broker 2 receives it", func(t *testing.T) {
		objection, err := AgainstAStop(t.Context(), cluster, connectToMetadataBroker(t, reachedByKRaft), []int32{1})
		if objection != "" || err != nil {
			t.Errorf("stopping broker 1: got %q, %v; want no objection", objection, err)
		}
	})

	t.Run("broker 2 does not", func(t *testing.T) {
		objection, err := AgainstAStop(t.Context(), cluster, connectToMetadataBroker(t, namesZKController), []int32{1})
		if want := "broker 2 does not hear"; !strings.HasPrefix(objection, want) || err != nil {
			t.Errorf("stopping broker 1: got %q, %v; want an objection that starts with %q", objection, err, want)
		}
	})
}

func TestStopRequiresOtherBrokersToRespond(t *testing.T) {
	// Broker 3 is registered, but doesn't respond.
	cluster := dualWriteWithTopicAt(takeoverZxid + 1)
	cluster.Apply(model.Znode{
		Path: "/brokers/ids/3",
		Data: []byte(`{"version":2,"host":"h","port":1,"jmx_port":-1,"timestamp":"1","endpoints":["PLAINTEXT://h:1"]}`),
		Stat: model.Stat{EphemeralOwner: 1},
	})
	brokers := connectToMetadataBroker(t, reachedByKRaft)

	_, err := AgainstAStop(t.Context(), cluster, brokers, []int32{1})
	if want := "whether broker 3 hears"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("stopping broker 1: error = %v, want one that contains %q", err, want)
	}

	objection, err := AgainstAStop(t.Context(), cluster, brokers, []int32{3})
	if objection != "" || err != nil {
		t.Errorf("stopping broker 3 itself: got %q, %v; want no objection", objection, err)
	}
}

// The brokers may know an older topic from an earlier controller. kstate then suggests creating a new one.
func TestTopicFromBeforeTakeoverDoesNotAllowStop(t *testing.T) {
	cluster := dualWriteWithTopicAt(takeoverZxid - 1)

	_, err := AgainstAStop(t.Context(), cluster, connectToMetadataBroker(t, reachedByKRaft), []int32{1})

	if want := "kafka-topics.sh"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("stopping broker 1: error = %v, want one that contains %q", err, want)
	}
}

func TestEarlierTopicOfSameNameDoesNotAllowStop(t *testing.T) {
	// Topic t is created again, with an ID that the fake broker doesn't report.
	cluster := dualWriteWithTopicAt(takeoverZxid + 1)
	cluster.Apply(model.Znode{
		Path: "/brokers/topics/t",
		Data: []byte(`{"version":3,"topic_id":"MkU3OEVBNTcwNTJENDM2Qg","partitions":{"0":[1]}}`),
		Stat: model.Stat{Czxid: takeoverZxid + 2},
	})

	objection, err := AgainstAStop(t.Context(), cluster, connectToMetadataBroker(t, reachedByKRaft), []int32{1})

	if objection == "" && err == nil {
		t.Error("stopping broker 1 is allowed, want an objection or an error")
	}
}
