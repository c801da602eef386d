package broker

import (
	"net"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// ask sends a request through franz-go, which chooses the version.
func ask[R kmsg.Response](l *lab, id int32, req kmsg.Request) R {
	l.t.Helper()
	e, _ := l.broker(id).ClientAddress()
	client, err := kgo.NewClient(kgo.SeedBrokers(net.JoinHostPort(e.Host, strconv.Itoa(int(e.Port)))))
	if err != nil {
		l.t.Fatal(err)
	}
	defer client.Close()
	resp, err := client.SeedBrokers()[0].Request(l.ctx, req)
	if err != nil {
		l.t.Fatal(err)
	}
	return resp.(R)
}

// latest asks a broker where t0 ends.
func (l *lab) latest(id, replica, epoch int32) (code int16, offset int64) {
	l.t.Helper()
	req := kmsg.NewPtrListOffsetsRequest()
	req.ReplicaID = replica
	req.Topics = []kmsg.ListOffsetsRequestTopic{{Topic: t0.Topic,
		Partitions: []kmsg.ListOffsetsRequestTopicPartition{{CurrentLeaderEpoch: epoch, Timestamp: latestTimestamp}}}}
	p := ask[*kmsg.ListOffsetsResponse](l, id, req).Topics[0].Partitions[0]
	return p.ErrorCode, p.Offset
}

// tell gives t0 a leader, as a controller does.
func (l *lab) tell(s state, ids ...int32) {
	l.t.Helper()
	s.tp, s.id = t0, idA
	l.lead(s, ids...)
	for _, id := range ids {
		l.c.update(func() {
			l.c.brokers[id].process.replicas.cache.put(t0.Topic, partitionMetadata{Leader: s.leader, LeaderEpoch: s.epoch})
		})
	}
}

func (l *lab) produce(n int64) {
	l.t.Helper()
	if _, _, err := l.c.Produce(t0, n, 100); err != nil {
		l.t.Fatal(err)
	}
}

func (l *lab) expectEnds(want ...int64) {
	l.t.Helper()
	var got []int64
	for _, id := range l.c.IDs() {
		end, _ := l.broker(id).LogEnd(t0)
		got = append(got, end)
	}
	if !slices.Equal(got, want) {
		l.t.Fatalf("the logs end at %v, want %v", got, want)
	}
}

func TestListOffsets(t *testing.T) {
	l := newLab(t, oldLabOptions{clock: newHandClock(), set: Settings{LogDirs: 2}})
	l.metadata(1, 2, 3)
	l.tell(state{leader: 1, epoch: 4, isr: []int32{1, 2, 3}}, 1, 2, 3)
	l.produce(100)
	l.broker(2).SetBehavior(Behavior{Mode: model.Lagging})
	l.produce(5)
	if err := l.broker(3).FailLogDir("/lab/broker-3/0"); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		broker, replica, epoch int32
		code                   int16
		offset                 int64
	}{{1, -1, -1, 0, 100}, {1, -2, 4, 0, 105}, {2, -1, -1, 6, -1}, {2, -2, -1, 0, 100}, {3, -2, -1, 56, -1}, {1, -1, 5, 75, -1}, {1, -1, 3, 74, -1}} {
		if code, offset := l.latest(c.broker, c.replica, c.epoch); code != c.code || offset != c.offset {
			t.Errorf("want %+v, got error %d and offset %d", c, code, offset)
		}
	}
	if l.c.Writable(t0) == nil {
		t.Error("writes succeed although followers in the ISR do not fetch")
	}
}

func TestUncleanElectionTruncates(t *testing.T) {
	l := newLab(t, oldLabOptions{clock: newHandClock()})
	l.metadata(1, 2, 3)
	l.tell(state{leader: 3, epoch: 1, isr: []int32{1, 2, 3}}, 1, 2, 3)
	l.produce(100)
	l.broker(1).SetBehavior(Behavior{Mode: model.Lagging})
	l.produce(300)
	l.broker(2).SetBehavior(Behavior{Mode: model.Lagging})
	l.produce(600)
	l.expectEnds(100, 400, 1000)
	l.broker(3).Kill()
	l.tell(state{leader: 1, epoch: 2, partitionEpoch: 1, isr: []int32{1}}, 1, 2)
	l.produce(7)
	l.broker(2).SetBehavior(Behavior{})
	l.expectEnds(107, 107, 1000)
}

func TestAThrottleHoldsACopyBack(t *testing.T) {
	clock := newHandClock()
	l := newLab(t, oldLabOptions{clock: clock})
	configs := map[string][]byte{
		model.TopicConfigPath(t0.Topic): model.EncodeConfig(map[string]string{"follower.replication.throttled.replicas": "0:3"}),
		model.BrokerConfigPath(3):       model.EncodeConfig(map[string]string{"follower.replication.throttled.rate": "2000"})}
	l.c.update(func() { l.c.cfg.Znode = func(path string) []byte { return configs[path] } })
	l.metadata(1, 2, 3)
	l.tell(state{leader: 1, epoch: 1, isr: []int32{1, 2}}, 1, 2)
	l.produce(1000)
	l.tell(state{leader: 1, epoch: 1, isr: []int32{1, 2}}, 3)
	clock.move(10 * time.Second)
	l.expectEnds(1000, 1000, 200)
	if h := l.hosted(1, t0); h.Pending != nil {
		t.Errorf("a follower that lacks records is proposed for the ISR: %+v", h)
	}
	l.c.update(func() { clear(configs) })
	clock.move(time.Second)
	l.expectEnds(1000, 1000, 1000)
	if h := l.hosted(1, t0); len(h.Pending) != 3 {
		t.Errorf("without the throttle: %+v", h)
	}
}

func TestDescribeLogDirs(t *testing.T) {
	stray := model.TP("stray", 0)
	l := newLab(t, oldLabOptions{brokers: []int32{1}, set: Settings{LogDirs: 3, Logs: []model.TopicPartition{stray, t0}, LostLogs: []model.TopicPartition{model.TP("lost", 0)}}})
	l.metadata(1)
	l.tell(state{leader: 1, isr: []int32{1}}, 1)
	l.produce(10)
	l.broker(1).SetBehavior(Behavior{DiskFilled: 97})
	dirs := ask[*kmsg.DescribeLogDirsResponse](l, 1, kmsg.NewPtrDescribeLogDirsRequest()).Dirs
	if d := dirs[0]; d.ErrorCode != 56 || len(d.Topics) != 0 || d.TotalBytes != -1 {
		t.Errorf("the failed directory: %+v", d)
	}
	if d := dirs[1].Topics[0]; d.Topic != "stray" || d.Partitions[0].OffsetLag != -1 {
		t.Errorf("the stray: %+v", d)
	}
	if d := dirs[2]; d.Topics[0].Partitions[0].Size != 1000 || d.Topics[0].Partitions[0].OffsetLag != 0 || d.UsableBytes != d.TotalBytes/100*3-1000 {
		t.Errorf("the replica: %+v", d)
	}
	none := &kmsg.DescribeLogDirsRequest{Topics: []kmsg.DescribeLogDirsRequestTopic{}}
	if dirs := ask[*kmsg.DescribeLogDirsResponse](l, 1, none).Dirs; len(dirs) != 3 || len(dirs[2].Topics) != 0 {
		t.Errorf("with an empty list: %+v", dirs)
	}
}

// The plan of a deletion asks for them, and warns if it gets no answer.
func TestABrokerListsNoGroups(t *testing.T) {
	l := newLab(t, oldLabOptions{brokers: []int32{1}})
	if got := ask[*kmsg.ListGroupsResponse](l, 1, kmsg.NewPtrListGroupsRequest()); got.ErrorCode != 0 || len(got.Groups) != 0 {
		t.Errorf("got %+v, want an empty list", got)
	}
}

func configsOf(ids ...string) *kmsg.DescribeConfigsRequest {
	req := kmsg.NewPtrDescribeConfigsRequest()
	for _, id := range ids {
		req.Resources = append(req.Resources, kmsg.DescribeConfigsRequestResource{ResourceType: kmsg.ConfigResourceTypeBroker, ResourceName: id,
			ConfigNames: []string{"delete.topic.enable", minISRSetting, "ssl.key.password"}})
	}
	return req
}

func TestDescribeConfigs(t *testing.T) {
	l := newLab(t, oldLabOptions{brokers: []int32{1}})
	l.c.SetProperties(map[string]string{minISRSetting: "2", "ssl.key.password": "secret"})
	got := ask[*kmsg.DescribeConfigsResponse](l, 1, configsOf("1", "2")).Resources
	if c := got[0].Configs; *c[0].Value != "true" || c[0].Source != kmsg.ConfigSourceDefaultConfig ||
		*c[1].Value != "2" || c[1].Source != kmsg.ConfigSourceStaticBrokerConfig || c[2].Value != nil {
		t.Errorf("its own: %+v", c)
	}
	if got[1].ErrorCode != 42 {
		t.Errorf("another broker's: %+v", got[1])
	}
}

func TestAClientWithoutACLs(t *testing.T) {
	for release, dirsCode := range map[model.InterBrokerProtocol]int16{model.IBP_1_0_IV0: 0, model.IBP_2_8_IV1: 0, model.IBP_3_9_IV0: 31} {
		l := newLab(t, oldLabOptions{brokers: []int32{1}, set: Settings{Release: release, InterBrokerProtocol: release, ClientListener: "CLIENT"}})
		l.c.update(func() { l.c.brokers[1].process.replicas.cache.put(t0.Topic, partitionMetadata{}) })
		l.broker(1).SetBehavior(Behavior{Mode: model.Denying})
		all := ask[*kmsg.MetadataResponse](l, 1, kmsg.NewPtrMetadataRequest())
		named := ask[*kmsg.MetadataResponse](l, 1, &kmsg.MetadataRequest{Topics: []kmsg.MetadataRequestTopic{{Topic: &t0.Topic}}})
		dirs := ask[*kmsg.DescribeLogDirsResponse](l, 1, kmsg.NewPtrDescribeLogDirsRequest())
		configs := ask[*kmsg.DescribeConfigsResponse](l, 1, configsOf("1"))
		offsets, _ := l.latest(1, -1, -1)
		if len(all.Topics) != 0 || named.Topics[0].ErrorCode != 29 || offsets != 29 || configs.Resources[0].ErrorCode != 31 || len(dirs.Dirs) != 0 || dirs.ErrorCode != dirsCode {
			t.Errorf("%s: %+v\n%+v\n%d\n%+v\n%+v", release, all, named, offsets, configs, dirs)
		}
	}
}

func TestAFrozenBrokerAnswersWhenItGoesOn(t *testing.T) {
	l := newLab(t, oldLabOptions{brokers: []int32{1}})
	b := l.broker(1)
	b.SetBehavior(Behavior{Mode: model.Frozen})
	answered := make(chan error)
	go func() {
		_, err := l.tryCall(1, kmsg.NewPtrApiVersionsRequest())
		answered <- err
	}()
	l.await("the request", func() (waits bool) {
		l.c.withLock(func() { waits = b.process.blocked.thawed != nil })
		return waits
	})
	if n := l.count(1, Received, anyAPI); n != 0 {
		t.Errorf("it has carried out %d requests", n)
	}
	b.SetBehavior(Behavior{})
	if err := <-answered; err != nil {
		t.Error(err)
	}
}

func TestAWrongAddressIsOnlyForClients(t *testing.T) {
	l := newLab(t, oldLabOptions{brokers: []int32{1}, set: Settings{ClientListener: "CLIENT"}})
	ports := func() (out []int32) {
		data, _, _ := l.get(model.BrokerIDPath(1))
		reg, _ := model.DecodeBroker(model.BrokerIDPath(1), []byte(data))
		for _, e := range reg.Endpoints {
			out = append(out, e.Port)
		}
		return out
	}
	right := ports()
	l.broker(1).SetBehavior(Behavior{Mode: model.Misadvertised})
	l.await("the wrong address", func() bool { return slices.Equal(ports(), []int32{0, right[1]}) })
	l.broker(1).SetBehavior(Behavior{})
	l.await("the right address", func() bool { return slices.Equal(ports(), right) })
}

// put changes nothing but one partition.
func (m *metadataCache) put(topic string, p partitionMetadata) {
	m.apply(&metadataUpdate{request: &kmsg.UpdateMetadataRequest{ControllerID: m.controller}, brokers: m.brokers,
		topics: []topicUpdate{{name: topic, partitions: []partitionMetadata{p}}}})
}
