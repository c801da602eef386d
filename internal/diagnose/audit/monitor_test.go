package audit

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/testkit/cost"
	"kstate/internal/testkit/rounds"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// While znodes of broken clusters come and go, a monitor says what an audit of the whole tree says.
func TestAMonitorAgreesWithAnAudit(t *testing.T) {
	files, _ := filepath.Glob(reports + "*.json")
	if len(files) == 0 {
		t.Fatal("no reports")
	}
	r := rand.New(rand.NewPCG(1, 2))
	for _, name := range rounds.Sample(files, sampleStride) {
		f, now := loadFile(t, name), znodes.New()
		all := slices.Collect(f.All)[1:] // without the root
		put := func(z model.Znode, missing bool) {
			z.Missing = missing
			now.Apply(&z)
		}
		var m Monitor
		var got *model.Attention
		for round := range 7 {
			if round%3 == 0 {
				for _, z := range all {
					put(z, false)
				}
			} else if len(all) > 0 {
				put(all[r.IntN(len(all))], true)
			}
			whole := &state.Snapshot{Znodes: now.Fork(), Config: f.Config}
			if m.Check(whole, &model.Frame{}) != nil {
				got = m.Try()
			}
			a := auditOf(t, whole)
			s, list := a.Cluster, a.Check()
			a.AddRemedies(list)
			if have, want := concernsText(got.Concerns), concernsText(rules.Concerns(list)); have != want || got.Health != s.Health() {
				t.Fatalf("%s, round %d:\n%swant\n%s", name, round, have, want)
			}
		}
	}
}

// grid is a cluster of 12 brokers, with topics of 100 partitions. Everything was written at time 5.
func grid(topics int) (t *znodes.Tree, setISR func(model.TopicPartition, ...int32)) {
	t = new(znodes.New())
	put := func(path string, data []byte, owner int64) {
		t.Apply(&model.Znode{Path: path, Data: data, Stat: model.Stat{Czxid: 1, Mtime: 5, EphemeralOwner: owner}})
	}
	setISR = func(tp model.TopicPartition, isr ...int32) {
		put(model.TopicPartitionStatePath(tp), model.EncodePartitionState(model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: isr[0], ISR: isr}, ControllerEpoch: 1}), 0)
	}
	put(model.ControllerPath, model.EncodeController(2, 1, 1, -1), 1)
	put(model.ControllerEpochPath, []byte("1"), 0)
	for id := range int32(12) {
		put(model.BrokerIDPath(id), model.EncodeBroker(&model.Broker{Endpoints: []model.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "a", Port: id + 1}}}, 5, -1, 0), 1)
	}
	for i := range topics {
		name, a := fmt.Sprint("t", i), model.TopicAssignment{Version: 3, ID: model.Uuid{1, byte(i), byte(i >> 8)}}
		for n := range int32(100) {
			ids := []int32{n % 12, (n + 1) % 12, (n + 2) % 12}
			a.Partitions = append(a.Partitions, model.PartitionAssignment{Partition: n, ReplicaAssignment: model.ReplicaAssignment{Replicas: ids}})
			setISR(model.TP(name, n), ids...)
		}
		put(model.TopicPath(name), model.EncodeTopic(a), 0)
	}
	return t, setISR
}

func TestSinceWhen(t *testing.T) {
	now, setISR := grid(1)
	setISR(model.TP("t0", 0), 0, 1)
	var m Monitor
	m.Check(&state.Snapshot{Znodes: now.Fork(), Config: state.DefaultConfig()}, &model.Frame{Now: 100})
	m.Try()
	if m.Check(&state.Snapshot{Znodes: now.Fork(), Config: state.DefaultConfig()}, &model.Frame{Now: 150}) != nil {
		t.Error("news without a change")
	}
	now.Remove(model.BrokerIDPath(7))
	m.Check(&state.Snapshot{Znodes: now.Fork(), Config: state.DefaultConfig()}, &model.Frame{Now: 200})
	a := m.Try()
	if old, fresh := a.Find("under-replicated"), a.Find("broker-down 7"); old.Since != 5 || !old.Earlier || fresh.Since != 200 || fresh.Earlier {
		t.Errorf("%+v\n%+v", old, fresh)
	}
}

// After one change, the monitor must not read the whole cluster again.
func TestAMonitorReadsOnlyWhatChanged(t *testing.T) {
	now, setISR := grid(100)
	var m Monitor
	look := func() { m.Check(&state.Snapshot{Znodes: now.Fork(), Config: state.DefaultConfig()}, &model.Frame{}) }
	first, _ := cost.Allocations(look)
	setISR(model.TP("t7", 0), 0, 1)
	second, _ := cost.Allocations(look)
	if t.Logf("%d allocations for the first look, %d after one znode has changed", first, second); second > first/3 {
		t.Error("the second look is too dear")
	}
	if a := m.Try(); a.UnderReplicated != 1 {
		t.Errorf("%+v", a.Health)
	}
}

// At 200,000 partitions, the findings should follow a change within a second.
func BenchmarkMonitor(b *testing.B) {
	for b.Loop() {
		measureMonitor(b)
	}
}

func measureMonitor(b *testing.B) {
	now, setISR := grid(2000)
	var m Monitor
	look := func(what string, aim time.Duration) *model.Attention {
		began := time.Now()
		m.Check(&state.Snapshot{Znodes: now.Fork(), Config: state.DefaultConfig()}, &model.Frame{})
		found := time.Since(began)
		a := m.Try()
		b.Logf("%s: findings after %v (aim %v), remedies after %v", what, found, aim, time.Since(began))
		return a
	}
	look("the first look", 3*time.Second)
	setISR(model.TP("t7", 0), 0, 1)
	if a := look("one znode", time.Second/2); a.UnderReplicated != 1 {
		b.Errorf("%+v", a.Health)
	}
	now.Remove(model.BrokerIDPath(7))
	if a := look("a broker dies", time.Second); a.Offline != 16_000 || a.Concerns[0].Fix[0].Kind != rules.StartBroker {
		b.Errorf("%+v, %+v", a.Health, a.Concerns[0].Fix)
	}
}
