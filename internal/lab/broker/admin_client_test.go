package broker

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
	"kstate/model/command"
)

// These tests query the brokers of a testLab (lab_test.go) with franz-go, an independent client
// that negotiates the request versions itself.

// query sends req to a broker's client listener and returns the response, which is of type R.
func query[R kmsg.Response](lab *testLab, id int32, req kmsg.Request) R {
	lab.t.Helper()
	address, _ := lab.broker(id).ClientAddress()
	client, err := kgo.NewClient(kgo.SeedBrokers(hostPort(address)))
	must(lab.t, err)
	defer client.Close()

	resp, err := client.SeedBrokers()[0].Request(lab.ctx, req)
	must(lab.t, err)
	return resp.(R)
}

func TestAdminClientDiscoversCluster(t *testing.T) {
	lab := startLab(t, labOptions{})
	lab.sendMetadata(toBrokers(1, 2, 3))

	// Announce two partitions, and give each broker its real address so that the client can reach it.
	req := withoutBrokerEpoch.updateMetadata(clusterMetadata{
		controller: 2,
		live:       lab.broker(1).Snapshot().Alive,
		leaders:    []partitionLeader{{tp: tp0, id: topicID, leader: 1}, {tp: tp1, id: topicID, leader: 3}},
	})
	for i, live := range req.LiveBrokers {
		if live.ID != controllerID {
			address, _ := lab.broker(live.ID).Address()
			req.LiveBrokers[i] = newLiveBroker(live.ID, address.Host, address.Port)
		}
	}
	for _, id := range []int32{1, 2, 3} {
		lab.mustCall(id, req)
	}

	seed, _ := lab.broker(1).Address()
	client, err := kgo.NewClient(kgo.SeedBrokers(hostPort(seed)))
	must(t, err)
	defer client.Close()
	metadata, err := kadm.NewClient(client).Metadata(lab.ctx)
	must(t, err)

	checkEqual(t, "controller", metadata.Controller, 2)
	checkEqual(t, "brokers", metadata.Brokers.NodeIDs(), []int32{1, 2, 3, controllerID})
	checkEqual(t, "cluster ID", metadata.Cluster, labClusterID)
	topic := metadata.Topics["t"]
	checkEqual(t, "topic ID", model.Uuid(topic.ID), topicID)
	checkEqual(t, "number of partitions", len(topic.Partitions), 2)
	checkEqual(t, "leader of t-0", topic.Partitions[0].Leader, 1)
	checkEqual(t, "leader of t-1", topic.Partitions[1].Leader, 3)
}

// anyLeaderEpoch in a ListOffsets request skips the check of the leader epoch.
const anyLeaderEpoch = -1

// latestOffset asks a broker for the latest offset of t-0.
func (l *testLab) latestOffset(id, replicaID, leaderEpoch int32) kmsg.ListOffsetsResponseTopicPartition {
	l.t.Helper()
	partition := kmsg.ListOffsetsRequestTopicPartition{CurrentLeaderEpoch: leaderEpoch, Timestamp: latestTimestamp}
	req := kmsg.NewPtrListOffsetsRequest()
	req.ReplicaID = replicaID
	req.Topics = []kmsg.ListOffsetsRequestTopic{
		{Topic: tp0.Topic, Partitions: []kmsg.ListOffsetsRequestTopicPartition{partition}},
	}
	return query[*kmsg.ListOffsetsResponse](l, id, req).Topics[0].Partitions[0]
}

func TestListOffsets(t *testing.T) {
	// The leader has 105 records, broker 2 has only 100, and broker 3 has lost its log.
	lab := startLab(t, labOptions{clock: newManualClock(), settings: Settings{LogDirs: 2}})
	lab.sendMetadata(toBrokers(1, 2, 3))
	lab.setLeader(partitionState{leader: 1, leaderEpoch: 4, isr: []int32{1, 2, 3}}, toBrokers(1, 2, 3))
	lab.produce(100)
	lab.broker(2).SetBehavior(Behavior{Mode: command.Lagging})
	lab.produce(5)
	must(t, lab.broker(3).FailLogDir("/lab/broker-3/0"))

	tests := []struct {
		name                           string
		broker, replicaID, leaderEpoch int32
		wantError                      int16
		wantOffset                     int64
	}{
		{
			name:   "consumer gets the high watermark",
			broker: 1, replicaID: consumerReplica, leaderEpoch: anyLeaderEpoch,
			wantOffset: 100,
		},
		{
			name:   "debugging client gets the log end",
			broker: 1, replicaID: debuggingReplica, leaderEpoch: 4,
			wantOffset: 105,
		},
		{
			name:   "consumer asks a follower",
			broker: 2, replicaID: consumerReplica, leaderEpoch: anyLeaderEpoch,
			wantError: codeNotLeaderOrFollower, wantOffset: noOffset,
		},
		{
			name:   "debugging client asks a follower",
			broker: 2, replicaID: debuggingReplica, leaderEpoch: anyLeaderEpoch,
			wantOffset: 100,
		},
		{
			name:   "failed log directory",
			broker: 3, replicaID: debuggingReplica, leaderEpoch: anyLeaderEpoch,
			wantError: codeKafkaStorageError, wantOffset: noOffset,
		},
		{
			name:   "newer leader epoch",
			broker: 1, replicaID: consumerReplica, leaderEpoch: 5,
			wantError: codeUnknownLeaderEpoch, wantOffset: noOffset,
		},
		{
			name:   "older leader epoch",
			broker: 1, replicaID: consumerReplica, leaderEpoch: 3,
			wantError: codeFencedLeaderEpoch, wantOffset: noOffset,
		},
	}
	for _, tt := range tests {
		got := lab.latestOffset(tt.broker, tt.replicaID, tt.leaderEpoch)
		checkEqual(t, tt.name+": error", got.ErrorCode, tt.wantError)
		checkEqual(t, tt.name+": offset", got.Offset, tt.wantOffset)
	}

	// What holds back the high watermark also blocks writes with acks=all.
	if lab.cluster.Writable(tp0) == nil {
		t.Error("Writable: got nil, want an error because in-sync followers aren't fetching")
	}
}

// The directories and the log of startBrokerWithThreeDirs.
const (
	failedDirIndex  = 0 // had lost-0
	strayDirIndex   = 1 // has stray-0, which the controller has not assigned to the broker
	replicaDirIndex = 2 // has t-0

	t0LogBytes = 10 * recordBytes
)

// startBrokerWithThreeDirs starts broker 1 as the leader of t-0, with 10 records. Other data fills 97%
// of its disks.
func startBrokerWithThreeDirs(t *testing.T) *testLab {
	lab := startLab(t, labOptions{brokers: []int32{1}, settings: Settings{
		LogDirs:  3,
		LostLogs: []model.TopicPartition{model.TP("lost", 0)},
		Logs:     []model.TopicPartition{model.TP("stray", 0), tp0},
	}})
	lab.sendMetadata(toBrokers(1))
	lab.setLeader(partitionState{leader: 1, isr: []int32{1}}, toBrokers(1))
	lab.produce(10)
	lab.broker(1).SetBehavior(Behavior{DiskFilled: 97})
	return lab
}

func TestDescribeLogDirs(t *testing.T) {
	lab := startBrokerWithThreeDirs(t)

	dirs := query[*kmsg.DescribeLogDirsResponse](lab, 1, kmsg.NewPtrDescribeLogDirsRequest()).Dirs

	const unknownSize = -1
	failed := dirs[failedDirIndex]
	checkEqual(t, "error of the failed directory", failed.ErrorCode, codeKafkaStorageError)
	checkEqual(t, "topics in the failed directory", len(failed.Topics), 0)
	checkEqual(t, "size of the failed directory", failed.TotalBytes, unknownSize)

	stray := dirs[strayDirIndex].Topics[0]
	checkEqual(t, "topic of the stray log", stray.Topic, "stray")
	checkEqual(t, "lag of the stray log", stray.Partitions[0].OffsetLag, unknownOffsetLag)

	replicaDir := dirs[replicaDirIndex]
	replica := replicaDir.Topics[0].Partitions[0]
	checkEqual(t, "size of t-0", replica.Size, t0LogBytes)
	checkEqual(t, "lag of t-0", replica.OffsetLag, 0)
	leftByOtherData := replicaDir.TotalBytes / 100 * (100 - 97)
	checkEqual(t, "usable bytes", replicaDir.UsableBytes, leftByOtherData-t0LogBytes)
}

// Unlike a null list of topics, an empty list asks for no logs.
func TestDescribeLogDirsWithEmptyTopicList(t *testing.T) {
	lab := startBrokerWithThreeDirs(t)

	nullList := kmsg.NewPtrDescribeLogDirsRequest()
	dirs := query[*kmsg.DescribeLogDirsResponse](lab, 1, nullList).Dirs
	checkEqual(t, "topics for a null list", len(dirs[replicaDirIndex].Topics), 1)

	emptyList := &kmsg.DescribeLogDirsRequest{Topics: []kmsg.DescribeLogDirsRequestTopic{}}
	dirs = query[*kmsg.DescribeLogDirsResponse](lab, 1, emptyList).Dirs
	mustEqual(t, "directories for an empty list", len(dirs), 3)
	checkEqual(t, "topics for an empty list", len(dirs[replicaDirIndex].Topics), 0)
}

// kstate lists the consumer groups when it plans a topic deletion, and warns if it gets no response.
func TestListGroupsReturnsEmptyList(t *testing.T) {
	lab := startLab(t, labOptions{brokers: []int32{1}})

	resp := query[*kmsg.ListGroupsResponse](lab, 1, kmsg.NewPtrListGroupsRequest())

	checkEqual(t, "error", resp.ErrorCode, codeNone)
	checkEqual(t, "number of groups", len(resp.Groups), 0)
}

// describeBrokerConfigs returns a request for the same three configs of each broker.
func describeBrokerConfigs(brokers ...string) *kmsg.DescribeConfigsRequest {
	req := kmsg.NewPtrDescribeConfigsRequest()
	for _, id := range brokers {
		req.Resources = append(req.Resources, kmsg.DescribeConfigsRequestResource{
			ResourceType: kmsg.ConfigResourceTypeBroker,
			ResourceName: id,
			ConfigNames:  []string{"delete.topic.enable", minISRSetting, "ssl.key.password"},
		})
	}
	return req
}

func TestDescribeConfigs(t *testing.T) {
	lab := startLab(t, labOptions{brokers: []int32{1}})
	lab.cluster.SetProperties(map[string]string{minISRSetting: "2", "ssl.key.password": "secret"})

	resources := query[*kmsg.DescribeConfigsResponse](lab, 1, describeBrokerConfigs("1", "2")).Resources

	configs := resources[0].Configs
	unset, set, secret := configs[0], configs[1], configs[2] // in the order of the request
	checkEqual(t, "delete.topic.enable", *unset.Value, "true")
	checkEqual(t, "source of delete.topic.enable", unset.Source, kmsg.ConfigSourceDefaultConfig)
	checkEqual(t, "min.insync.replicas", *set.Value, "2")
	checkEqual(t, "source of min.insync.replicas", set.Source, kmsg.ConfigSourceStaticBrokerConfig)
	checkEqual(t, "ssl.key.password", secret.Value, nil)
	checkEqual(t, "error for another broker's configs", resources[1].ErrorCode, codeInvalidRequest)
}

// A denying broker treats its clients as Kafka treats a principal without ACLs.
func TestDenyingBrokerRejectsClients(t *testing.T) {
	tests := []struct {
		release          model.InterBrokerProtocol
		wantLogDirsError int16 // older versions of the response have no field for it
	}{
		{model.IBP_1_0_IV0, codeNone},
		{model.IBP_2_8_IV1, codeNone},
		{model.IBP_3_9_IV0, codeClusterAuthorizationFailed},
	}
	for _, tt := range tests {
		t.Run(tt.release.String(), func(t *testing.T) {
			settings := Settings{Release: tt.release, InterBrokerProtocol: tt.release, ClientListener: "CLIENT"}
			lab := startLab(t, labOptions{brokers: []int32{1}, settings: settings})
			lab.putInCache(1, partitionMetadata{})
			lab.broker(1).SetBehavior(Behavior{Mode: command.Denying})

			all := query[*kmsg.MetadataResponse](lab, 1, kmsg.NewPtrMetadataRequest())
			checkEqual(t, "visible topics", len(all.Topics), 0)

			byName := &kmsg.MetadataRequest{Topics: []kmsg.MetadataRequestTopic{{Topic: &tp0.Topic}}}
			topic := query[*kmsg.MetadataResponse](lab, 1, byName).Topics[0]
			checkEqual(t, "Metadata error", topic.ErrorCode, codeTopicAuthorizationFailed)

			dirs := query[*kmsg.DescribeLogDirsResponse](lab, 1, kmsg.NewPtrDescribeLogDirsRequest())
			checkEqual(t, "DescribeLogDirs error", dirs.ErrorCode, tt.wantLogDirsError)
			checkEqual(t, "visible directories", len(dirs.Dirs), 0)

			configs := query[*kmsg.DescribeConfigsResponse](lab, 1, describeBrokerConfigs("1"))
			checkEqual(t, "DescribeConfigs error", configs.Resources[0].ErrorCode, codeClusterAuthorizationFailed)

			offset := lab.latestOffset(1, consumerReplica, anyLeaderEpoch)
			checkEqual(t, "ListOffsets error", offset.ErrorCode, codeTopicAuthorizationFailed)
		})
	}
}
