package requesttest

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/go-zookeeper/zk"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

// asked is a partition in a request to a broker, in the format of the recordings.
type asked struct {
	Broker      int32   `json:"broker"`
	Request     string  `json:"request"`
	Version     int16   `json:"version"`
	TP          string  `json:"tp"`
	Leader      int32   `json:"leader"`
	LeaderEpoch int32   `json:"leader_epoch"`
	ISR         []int32 `json:"isr"`
	Replicas    []int32 `json:"replicas"`
	Adding      []int32 `json:"adding"`
	Removing    []int32 `json:"removing"`
	Offline     []int32 `json:"offline"`
	IsNew       bool    `json:"is_new"`
	Recovery    int8    `json:"recovery"`
	Delete      bool    `json:"delete"`
}

// String shows all fields. It sorts the ISR and the offline replicas, because their order
// doesn't matter.
func (a asked) String() string {
	set := func(ids []int32) []int32 { return slices.Sorted(slices.Values(ids)) }
	return fmt.Sprintf("%d %s v%d %s leader %d epoch %d isr %v replicas %v adding %v removing %v offline %v new %v recovery %d delete %v",
		a.Broker, a.Request, a.Version, a.TP, a.Leader, a.LeaderEpoch, set(a.ISR), a.Replicas, a.Adding, a.Removing, set(a.Offline), a.IsNew, a.Recovery, a.Delete)
}

// askedStep is a recorded step: the requests since the previous step, and the state znodes
// at its end.
type askedStep struct {
	Step       string                         `json:"step"`
	Entries    []asked                        `json:"entries"`
	Partitions map[string]realkafka.Partition `json:"partitions"`
}

// lines returns the entries as sorted text, without duplicates.
func lines(entries []asked) []string {
	var out []string
	for _, e := range entries {
		if !strings.HasPrefix(e.TP, barrier) {
			out = append(out, e.String())
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// entriesOf splits a controller's request into partitions.
func entriesOf(id int32, r kmsg.Request) []asked {
	var out []asked
	put := func(topic string, partition int32, a asked) {
		a.Broker, a.Request, a.Version, a.TP = id, kmsg.NameForKey(r.Key()), r.GetVersion(), fmt.Sprintf("%s-%d", topic, partition)
		a.Request = strings.ReplaceAll(a.Request, "ISR", "Isr")
		out = append(out, a)
	}
	switch r := r.(type) {
	case *kmsg.LeaderAndISRRequest:
		for _, t := range r.TopicStates {
			for _, p := range t.PartitionStates {
				put(t.Topic, p.Partition, asked{Leader: p.Leader, LeaderEpoch: p.LeaderEpoch, ISR: p.ISR, Replicas: p.Replicas,
					Adding: p.AddingReplicas, Removing: p.RemovingReplicas, IsNew: p.IsNew, Recovery: p.LeaderRecoveryState})
			}
		}
	case *kmsg.UpdateMetadataRequest:
		for _, t := range r.TopicStates {
			for _, p := range t.PartitionStates {
				put(t.Topic, p.Partition, asked{Leader: p.Leader, LeaderEpoch: p.LeaderEpoch, ISR: p.ISR, Replicas: p.Replicas, Offline: p.OfflineReplicas})
			}
		}
	case *kmsg.StopReplicaRequest:
		for _, t := range r.Topics {
			for _, p := range t.PartitionStates {
				put(t.Topic, p.Partition, asked{LeaderEpoch: p.LeaderEpoch, Delete: p.Delete})
			}
		}
	}
	return out
}

// barrier is the prefix of the topics that mark the end of a step. When all live brokers
// have heard of such a topic, they have also got all earlier requests.
const barrier = "barrier-"

// Stagehand repeats what was done for the recordings. It plays three brokers, 101 to 103,
// and an operator who writes znodes.
type Stagehand struct {
	T        *testing.T
	Zk       string // host:port
	Chroot   string
	Conn     *zk.Conn
	Brokers  *Answerers
	Sessions map[int32]*zk.Conn // of the live brokers
	golden   []askedStep
	at       int // the current step

	Mu   sync.Mutex
	Seen []asked // since the previous step
}

const requestsChroot = "/kafka"

// AsksAsKafka runs the script with kstate as the controller, and compares its requests with
// those of Kafka's own controller.
func AsksAsKafka(t *testing.T, zookeeper, release string, protocol model.InterBrokerProtocol) {
	data, err := os.ReadFile(clitest.Testdata + "kafka-" + release + "-requests.json")
	if err != nil {
		t.Fatal(err)
	}
	s := &Stagehand{T: t, Zk: zookeeper, Chroot: requestsChroot, Conn: realkafka.Dial(t, zookeeper), Sessions: map[int32]*zk.Conn{}}
	if err := json.Unmarshal(data, &s.golden); err != nil {
		t.Fatal(err)
	}
	s.Brokers = StartAnswerers(t, s.Heard, 101, 102, 103)
	c := clitest.StartControl(t, "--zookeeper", zookeeper+requestsChroot, "--listener", "127.0.0.1:0", "--id", "1", "--inter-broker-protocol", protocol.Release())
	c.Says(`is the controller, epoch 1`)
	s.play()
	if s.at != len(s.golden) {
		t.Errorf("%d of %d steps were played", s.at, len(s.golden))
	}
	c.Cancel()
	if code := c.End(); code != clitest.ExitOK {
		t.Errorf("exit code %d", code)
	}
}

func (s *Stagehand) Heard(id int32, r kmsg.Request) {
	s.Mu.Lock()
	defer s.Mu.Unlock()
	s.Seen = append(s.Seen, entriesOf(id, r)...)
}

// play runs the script.
func (s *Stagehand) play() {
	for _, id := range s.Brokers.Ids {
		s.Up(id)
	}
	s.step("brokers up")
	s.topic("t", 1, []int32{101, 102, 103}, []int32{102, 103, 101})
	s.step("topic t created")
	s.Down(102)
	s.step("102 down")
	s.Up(102)
	s.step("102 up")
	s.rejoin("t", []int32{101, 102, 103}, []int32{102, 103, 101})
	s.step("102 back in the ISR")
	s.Create("/admin/preferred_replica_election", `{"version":1,"partitions":[{"topic":"t","partition":0},{"topic":"t","partition":1}]}`, 0)
	s.step("preferred election")
	s.Create("/admin/reassign_partitions", `{"version":1,"partitions":[{"topic":"t","partition":0,"replicas":[103,101]}]}`, 0)
	s.step("t-0 reassigned to 103,101")
	s.topic("u", 2, []int32{102}, []int32{103, 101})
	s.step("topic u created")
	s.Down(102)
	s.step("102 down, u-0 leaderless")
	s.Up(102)
	s.step("102 up, u-0 back")
	s.Down(103)
	s.step("103 down")
	s.Create("/admin/delete_topics/t", "", 0)
	s.step("t deleted while 103 is down")
	s.Up(103)
	s.step("103 up, t goes")
	s.Set("/brokers/topics/u", TopicZnode(2, []int32{102}, []int32{103, 101}, []int32{101, 103}))
	s.step("u grows")
	s.Create("/admin/reassign_partitions", `{"version":1,"partitions":[{"topic":"u","partition":2,"replicas":[101,102]}]}`, 0)
	s.step("u-2 to 101,102: the new replica never joins the ISR")
	s.Create("/admin/delete_topics/u", "", 0)
	s.step("u deleted while being reassigned")
}

// step waits until all recorded requests have come and the state znodes are as recorded.
// After a barrier, it compares everything.
func (s *Stagehand) step(name string) {
	s.T.Helper()
	if s.at >= len(s.golden) || s.golden[s.at].Step != name {
		s.T.Fatalf("step %d, %q, is not the recording's", s.at, name)
	}
	want := s.golden[s.at]
	s.at++
	asks, states := lines(want.Entries), Standing(want.Partitions)
	wait.Within(wait.Timeout, func() bool { // a difference is reported below
		return len(Only(asks, s.Lines())) == 0 && slices.Equal(states, Standing(s.states()))
	})
	s.barrier()
	got := s.Lines()
	for _, l := range Only(asks, got) {
		s.T.Errorf("%s: only Kafka asks\n%s", name, l)
	}
	for _, l := range Only(got, asks) {
		s.T.Errorf("%s: only kstate asks\n%s", name, l)
	}
	if got := Standing(s.states()); !slices.Equal(got, states) {
		s.T.Errorf("%s: the state znodes\n%q, under Kafka\n%q", name, got, states)
	}
	s.Mu.Lock()
	s.Seen = nil
	s.Mu.Unlock()
}

func (s *Stagehand) Lines() []string {
	s.Mu.Lock()
	defer s.Mu.Unlock()
	return lines(s.Seen)
}

// barrier creates a topic and waits until each live broker knows it.
func (s *Stagehand) barrier() {
	s.T.Helper()
	name := fmt.Sprintf("%s%d", barrier, s.at)
	s.topic(name, byte(100+s.at), []int32{101})
	wait.For(s.T, "metadata of "+name+" at each broker", func() bool {
		s.Mu.Lock()
		defer s.Mu.Unlock()
		told := map[int32]bool{}
		for _, e := range s.Seen {
			if e.Request == "UpdateMetadata" && e.TP == name+"-0" && e.Leader == 101 {
				told[e.Broker] = true
			}
		}
		return len(told) == len(s.Sessions)
	})
}

// states reads the state znodes, except those of barriers.
func (s *Stagehand) states() map[string]realkafka.Partition {
	s.T.Helper()
	seen, err := realkafka.Snapshot(s.Conn, s.Chroot)
	if err != nil {
		s.T.Fatal(err)
	}
	maps.DeleteFunc(seen.Partitions, func(tp string, _ realkafka.Partition) bool { return strings.HasPrefix(tp, barrier) })
	return seen.Partitions
}

// Up registers a broker with its own session.
func (s *Stagehand) Up(id int32) {
	s.T.Helper()
	own := realkafka.Dial(s.T, s.Zk)
	data := model.EncodeBroker(&model.Broker{ID: id, Endpoints: []model.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "127.0.0.1", Port: s.Brokers.Ports[id]}}}, 5, -1, 1)
	if _, err := own.Create(s.Chroot+model.BrokerIDPath(id), data, zk.FlagEphemeral, zk.WorldACL(zk.PermAll)); err != nil {
		s.T.Fatalf("register broker %d: %v", id, err)
	}
	s.Sessions[id] = own
}

// Down ends a broker's session.
func (s *Stagehand) Down(id int32) {
	s.Sessions[id].Close()
	delete(s.Sessions, id)
}

func (s *Stagehand) Create(path, data string, flags int32) {
	s.T.Helper()
	if _, err := s.Conn.Create(s.Chroot+path, []byte(data), flags, zk.WorldACL(zk.PermAll)); err != nil {
		s.T.Fatalf("create %s: %v", path, err)
	}
}

func (s *Stagehand) Get(path string) []byte {
	s.T.Helper()
	data, _, err := s.Conn.Get(s.Chroot + path)
	if err != nil {
		s.T.Fatalf("get %s: %v", path, err)
	}
	return data
}

func (s *Stagehand) Set(path string, data []byte) {
	s.T.Helper()
	if _, err := s.Conn.Set(s.Chroot+path, data, -1); err != nil {
		s.T.Fatalf("set %s: %v", path, err)
	}
}

// topic creates a topic in the same order as Kafka: the settings first.
func (s *Stagehand) topic(name string, id byte, replicas ...[]int32) {
	s.T.Helper()
	s.Create(model.TopicConfigPath(name), `{"version":1,"config":{}}`, 0)
	s.Create(model.TopicPath(name), string(TopicZnode(id, replicas...)), 0)
}

func TopicZnode(id byte, replicas ...[]int32) []byte {
	a := model.TopicAssignment{Version: 3, ID: model.Uuid{15: id}}
	for p, r := range replicas {
		a.Partitions = append(a.Partitions, model.PartitionAssignment{Partition: int32(p), ReplicaAssignment: model.ReplicaAssignment{Replicas: r}})
	}
	return model.EncodeTopic(a)
}

// rejoin adds all replicas to the ISR again. It does that like the leaders before Kafka
// 2.7, with the state znode and a notification.
func (s *Stagehand) rejoin(topic string, replicas ...[]int32) {
	s.T.Helper()
	var told []string
	for p, isr := range replicas {
		tp := model.TP(topic, int32(p))
		data := s.Get(model.TopicPartitionStatePath(tp))
		state, _, err := model.DecodePartitionState(model.TopicPartitionStatePath(tp), data)
		if err != nil {
			s.T.Fatal(err)
		}
		isr = slices.DeleteFunc(slices.Clone(isr), func(id int32) bool { return id == state.LeaderAndIsr.Leader })
		state.LeaderAndIsr.ISR = slices.Insert(isr, 0, state.LeaderAndIsr.Leader)
		s.Set(model.TopicPartitionStatePath(tp), model.EncodePartitionState(state))
		told = append(told, fmt.Sprintf(`{"topic":%q,"partition":%d}`, topic, p))
	}
	s.Create("/isr_change_notification/isr_change_", `{"version":1,"partitions":[`+strings.Join(told, ",")+`]}`, zk.FlagSequence)
}

// RecordedRequests are the recordings and their inter-broker protocols.
var RecordedRequests = []struct {
	Release  string
	Protocol model.InterBrokerProtocol
}{{"3.9.2", model.IBP_3_9_IV0}, {"2.8.2", model.IBP_2_8_IV1}}

// barrierPrefix starts the names of the topics that awaitBarrier creates. Comparisons ignore them.
const barrierPrefix = "barrier-"
