package audit

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/report"
	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/diagnose/rules"
	"kstate/internal/testkit/rounds"
	"kstate/model"
)

const racks, brokersInRack = 3, 10

// outages say which brokers fail. The rack of a broker is its id modulo racks.
var outages = []struct {
	name  string
	fails func(id int32) bool
}{
	{"three brokers", func(id int32) bool { return id < 3 }},
	{"a rack", func(id int32) bool { return id%racks == 0 }},
	{"two racks", func(id int32) bool { return id%racks != 0 }},
	{"most brokers", func(id int32) bool { return id >= 5 }},
	{"all brokers", func(int32) bool { return true }},
}

// afterOutage has topics of 100 partitions, each with a replica in every rack. The brokers have failed in a random
// order. Every tenth topic allows unclean elections; for the others, that is not known.
func afterOutage(topics int, fails func(id int32) bool) *state.Snapshot {
	c, random := &cluster{state.NewSnapshot("")}, rand.New(rand.NewPCG(1, 1))
	for _, path := range model.PersistentPaths() {
		c.put(path, "")
	}
	c.put(model.ControllerEpochPath, "1")
	failedAt := random.Perm(racks * brokersInRack)
	for id := range int32(len(failedAt)) {
		if !fails(id) {
			c.putEphemeral(model.BrokerIDPath(id), registration(id+1))
			c.putEphemeral(model.ControllerPath, string(model.EncodeController(2, id, 1, -1)))
		}
	}
	for i := range topics {
		name, assignment := fmt.Sprint("t", i), model.TopicAssignment{Version: 3, ID: model.Uuid{1, byte(i), byte(i >> 8)}}
		for n := range int32(100) {
			var replicas []int32
			for _, rack := range random.Perm(racks) {
				replicas = append(replicas, int32(rack+racks*random.IntN(brokersInRack)))
			}
			last := slices.MaxFunc(replicas, func(a, b int32) int { return failedAt[a] - failedAt[b] })
			l := model.LeaderAndIsr{Leader: model.NoLeader, ISR: []int32{last}}
			if up := slices.DeleteFunc(slices.Clone(replicas), fails); len(up) > 0 {
				l = model.LeaderAndIsr{Leader: up[0], ISR: up}
			}
			assignment.Partitions = append(assignment.Partitions, model.PartitionAssignment{Partition: n, ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas}})
			c.put(model.TopicPartitionStatePath(model.TP(name, n)), string(model.EncodePartitionState(model.LeaderIsrAndControllerEpoch{LeaderAndIsr: l, ControllerEpoch: 1})))
		}
		c.put(model.TopicPath(name), string(model.EncodeTopic(assignment)))
		if i%10 == 0 {
			c.set("topics/"+name, model.UncleanSetting, "true")
		}
	}
	return c.With(new(config.Broker).With(config.OverrideSource, config.MinISR, "2"))
}

// fullAudit does what kstate audit does once it has read the cluster.
func fullAudit(t testing.TB, snap *state.Snapshot) (list []model.Finding, text string) {
	a := auditOf(t, snap)
	list = a.checker.FindingsExcept(nil, rules.ByBroker, nil)
	a.AddRemedies(list)
	var out strings.Builder
	if err := rules.WriteFindings(&out, a.Cluster, list, 12, a.Target); err != nil {
		t.Fatal(err)
	}
	return list, out.String()
}

func TestALargeOutageIsOneCauseWithOneRemedy(t *testing.T) {
	for _, outage := range outages[1:] {
		list, text := fullAudit(t, afterOutage(2, outage.fails))
		if strings.Count(text, " down") != 1 || strings.Count(text, "Fix:") != 1 || strings.Count(text, "\n") > 60 {
			t.Errorf("%s:\n%s", outage.name, text)
		}
		ordered := strings.Contains(text, "2. start broker")
		if offline := rules.First(list, rules.OfflinePartition) != nil; ordered != offline {
			t.Errorf("%s: the order of the start matters: %t\n%s", outage.name, offline, text)
		}
	}
}

// Each topic that allows unclean elections adds steps to the cases of lost disks.
func TestALargeOutageStaysShortInEveryForm(t *testing.T) {
	const topics = 12
	for _, outage := range rounds.Sample(outages[3:], sampleStride) { // those with offline partitions
		for _, unclean := range []int{7, topics} {
			c := &cluster{afterOutage(topics, outage.fails)}
			for i := range unclean {
				c.set(fmt.Sprint("topics/t", i), model.UncleanSetting, "true")
			}
			a := auditOf(t, c.Snapshot)
			list := a.Check()
			a.AddRemedies(list)
			var short, whole, asJSON strings.Builder
			err := errors.Join(rules.WriteFindings(&short, a.Cluster, list, 12, a.Target),
				rules.WriteFindings(&whole, a.Cluster, list, 0, a.Target), report.WriteAudit(&asJSON, a.Cluster, list, nil))
			if err != nil {
				t.Fatal(err)
			}
			if strings.Count(short.String(), "\n") > 60 || !strings.Contains(short.String(), "lost") {
				t.Errorf("%s, %d unclean topics:\n%s", outage.name, unclean, &short)
			}
			if !strings.Contains(whole.String(), "lost their disks") || strings.Contains(whole.String(), "--limit 0") {
				t.Errorf("%s, %d unclean topics: without a limit, a case or a command is missing", outage.name, unclean)
			}
			if cases := strings.Count(asJSON.String(), `"else"`); cases > 3*len(list) {
				t.Errorf("%s: %d findings have %d cases in JSON", outage.name, len(list), cases)
			}
			down := slices.DeleteFunc(rules.Concerns(list), func(c model.Concern) bool { return rules.Kind(c.Kind) != rules.BrokerDown })
			if len(down) != 1 || len(down[0].Others) != racks*brokersInRack-len(a.Cluster.View().Live()) {
				t.Errorf("%s: the dashboard has %d causes, or a wrong count of brokers", outage.name, len(down))
			}
		}
	}
}

func TestOutagesGrowLikeTheCluster(t *testing.T) {
	measuresGrowth(t)
	for _, outage := range outages {
		checkGrowth(t, outage.name, afterOutage(2, outage.fails), afterOutage(2*growth, outage.fails))
	}
}

func TestNoTextNeedsAFindingForEachReplica(t *testing.T) {
	for name, snap := range sampleOf(brokenClusters(t)) {
		a := auditOf(t, snap)
		if rules.First(a.Check(), rules.ReplicaOnMissingBroker) == nil {
			continue
		}
		var texts [2]strings.Builder
		for _, detail := range []rules.Detail{rules.ByReplica, rules.ByBroker} {
			list := a.checker.FindingsExcept(nil, detail, nil)
			a.AddRemedies(list)
			if err := rules.WriteFindings(&texts[detail], a.Cluster, list, 0, a.Target); err != nil {
				t.Fatal(err)
			}
		}
		if texts[0].String() != texts[1].String() {
			t.Errorf("%s:\n%s\nbut by broker:\n%s", name, &texts[0], &texts[1])
		}
	}
}

// BenchmarkOutage audits 100,000 partitions on 30 brokers.
func BenchmarkOutage(b *testing.B) {
	for _, outage := range outages {
		b.Run(outage.name, func(b *testing.B) {
			snap := afterOutage(1000, outage.fails)
			b.ReportAllocs()
			for b.Loop() {
				fullAudit(b, snap)
			}
		})
	}
}
