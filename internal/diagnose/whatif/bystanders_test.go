package whatif

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// anyCluster is mostly healthy, and has a few of the things that make a controller act or fail.
func anyCluster(r *rand.Rand) *state.Snapshot {
	const brokers = 6
	snap := state.NewSnapshot("")
	put := func(path string, data []byte, owner int64) {
		snap.Apply(model.Znode{Path: path, Data: data, Stat: model.Stat{Czxid: 1, EphemeralOwner: owner}})
	}
	rarely := func(once int) bool { return r.IntN(once) == 0 }
	for _, path := range model.PersistentPaths() {
		put(path, nil, 0)
	}
	put(model.ControllerPath, model.EncodeController(2, 1, 1, -1), 1)
	put(model.ControllerEpochPath, []byte("3"), 0)
	var features map[string]model.VersionRange
	if rarely(8) {
		features = map[string]model.VersionRange{"f": {Min: 1, Max: 1}}
		put(model.FeaturePath, []byte(`{"version":2,"status":1,"features":{"f":{"min_version_level":1,"max_version_level":1}}}`), 0)
	}
	var live []int32
	for id := int32(1); id <= brokers; id++ {
		if id > 1 && rarely(6) {
			continue
		}
		b := &model.Broker{Endpoints: []model.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "a", Port: id}}}
		if id < brokers {
			b.Features = features
		}
		put(model.BrokerIDPath(id), model.EncodeBroker(b, 5, -1, 0), 1)
		live = append(live, id)
	}
	failedDir := map[string][]int32{} // of broker 1
	for i := range 6 {
		name, a := fmt.Sprint("t", i), model.TopicAssignment{ID: model.Uuid{1, byte(i)}}
		for n := range int32(1 + r.IntN(5)) {
			tp, replicas := model.TP(name, n), model.ReplicaAssignment{}
			for _, at := range r.Perm(brokers)[:1+r.IntN(3)] {
				replicas.Replicas = append(replicas.Replicas, int32(at+1))
			}
			l := model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: model.NoLeader, LeaderEpoch: 2, ISR: replicas.Replicas[:1]}, ControllerEpoch: 3}
			if isr := slices.DeleteFunc(slices.Clone(replicas.Replicas), func(id int32) bool { return !slices.Contains(live, id) != rarely(8) }); len(isr) > 0 {
				l.Leader, l.ISR = isr[r.IntN(len(isr))], isr
			}
			switch r.IntN(200) {
			case 0, 1, 2:
				replicas = replicas.ReassignTo([]int32{1 + r.Int32N(brokers)})
			case 3, 4, 5:
				l.Leader = 1 + r.Int32N(brokers)
			case 6, 7, 8:
				l.ISR = model.Distinct(append(slices.Clone(l.ISR), 1+r.Int32N(brokers)))
			case 9:
				l.ControllerEpoch = 9
			case 10:
				replicas.Replicas = []int32{}
			case 11, 12:
				put(model.PreferredReplicaElectionPath, model.EncodePreferredReplicaElection([]model.TopicPartition{tp}), 0)
			case 13, 14:
				put(model.ReassignPartitionsPath, fmt.Appendf(nil, `{"version":1,"partitions":[{"topic":%q,"partition":%d,"replicas":[2,1]}]}`, name, n), 0)
			case 15, 16, 17, 18, 19, 20:
				failedDir[name] = append(failedDir[name], n)
			}
			a.Partitions = append(a.Partitions, model.PartitionAssignment{Partition: n, ReplicaAssignment: replicas})
			if !rarely(40) {
				put(model.TopicPartitionStatePath(tp), model.EncodePartitionState(l), 0)
			}
		}
		if rarely(15) {
			a.ID = model.Uuid{byte(r.IntN(2))} // none, or that of t0
		}
		put(model.TopicPath(name), model.EncodeTopic(a), 0)
		switch config, first := model.TopicConfigPath(name), model.TopicPartitionStatePath(model.TP(name, 0)); r.IntN(60) {
		case 0, 1, 2, 3, 4, 5:
			put(config, model.EncodeConfig(map[string]string{model.UncleanSetting: "true"}), 0)
		case 6, 7, 8, 9, 10, 11:
			put(config, model.EncodeConfig(map[string]string{"min.insync.replicas": "2"}), 0)
		case 12, 13:
			put(config, model.EncodeConfig(map[string]string{"retention.ms": "soon"}), 0)
		case 14, 15, 16:
			put(model.DeleteTopicPath(name), nil, 0)
		case 17:
			put([]string{model.TopicPath(name), first}[r.IntN(2)], []byte([]string{"{", "{}"}[r.IntN(2)]), 0)
		case 18:
			snap.Apply(model.Znode{Path: []string{config, first, model.TopicPartitionsPath(name)}[r.IntN(3)], Err: "NoAuth"})
		}
	}
	if rarely(3) {
		snap.Brokers = state.BrokerAnswers{At: 1, Brokers: map[int32]*state.BrokerAnswer{1: {Epoch: 1, Contact: state.Answered, Offline: failedDir}}}
	}
	return snap
}

func asText(values ...any) string {
	text, _ := json.Marshal(values)
	return string(text)
}

// ifStopped is all that a copy says of brokers that stop. With broker 1, the controller changes.
func ifStopped(before *Copy, err error, ids []int32) string {
	if err != nil {
		return err.Error()
	}
	defer before.Close()
	after := before.Fork()
	defer after.Close()
	var steps []model.Change
	for _, id := range ids {
		steps = append(steps, model.Change{Do: "broker_down", Broker: id})
	}
	if slices.Contains(ids, 1) {
		steps = append(steps, model.Change{Do: "delete", Path: model.ControllerPath})
	}
	err = after.Change(steps...)
	d := Compare(before, after)
	return asText(fmt.Sprint(err, d.NoController), d)
}

func TestBystandersDontChangeWhatFollowsFromStoppingBrokers(t *testing.T) {
	all, kept := 0, 0
	for seed := range uint64(rounds.Of(120, 5000)) {
		r := rand.New(rand.NewPCG(seed, 1))
		snap := anyCluster(r)
		whole := state.ClusterOf(snap)
		ids := whole.View().Live()
		r.Shuffle(len(ids), func(i, j int) { ids[i], ids[j] = ids[j], ids[i] })
		ids = ids[:min(len(ids), 1+r.IntN(2))]
		full, err := Adopt(snap, state.ClusterOf(snap))
		want := ifStopped(full, err, ids)
		part, err := AdoptFor(t.Context(), OnBrokers(ids), snap, whole)
		if err == nil {
			all, kept = all+whole.View().PartitionCount(), kept+part.engine.View().PartitionCount()
		}
		if got := ifStopped(part, err, ids); got != want {
			t.Fatalf("seed %d, brokers %v:\n got %s\nwant %s", seed, ids, got, want)
		}
	}
	if kept > all*4/5 {
		t.Errorf("%d of %d partitions were copied, so this shows little", kept, all)
	}
}

// Neither leaving out the bystanders nor asking for many partitions at once changes the result of an election.
func TestAnElectionIsThatOfTheWholeClusterOneByOne(t *testing.T) {
	for seed := range uint64(rounds.Of(120, 5000)) {
		r := rand.New(rand.NewPCG(seed, 2))
		snap := anyCluster(r)
		if state.ClusterOf(snap).CheckFacts(ControllerReads) != nil {
			continue
		}
		s := []model.Strategy{model.PreferredStrategy, model.OfflineUncleanStrategy, model.Strategies[r.IntN(len(model.Strategies))]}[r.IntN(3)]
		filter, topic := PartitionFilter(Everything), ""
		if r.IntN(3) > 0 {
			topic = fmt.Sprint("t", r.IntN(6))
			filter = InTopics(map[string]bool{topic: true})
		}
		elected := func(c *Copy, takeover *Takeover, together int) string {
			defer c.Close()
			var all []Election
			for some := range slices.Chunk(c.Partitions(topic), together) {
				elections, err := c.Elect(t.Context(), s, some)
				if err != nil {
					t.Fatalf("seed %d: %v", seed, err)
				}
				all = append(all, elections...)
			}
			for i := range all {
				all[i].Why += "; " + all[i].Reason // which the JSON lacks
			}
			return asText(takeover, ByName(all))
		}
		full, _ := NewFailover(snap)
		takeover, _ := full.Start()
		want := elected(full, takeover, 1)
		part, takeover, err := StartFor(t.Context(), filter, snap, state.ClusterOf(snap))
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		if got := elected(part, takeover, electionBatchSize); got != want {
			t.Fatalf("seed %d, %s election of %q:\n got %s\nwant %s", seed, s, topic, got, want)
		}
	}
}

func TestBystandersDontChangeWhatTheNextControllerDoes(t *testing.T) {
	for seed := range uint64(rounds.Of(100, 5000)) {
		r := rand.New(rand.NewPCG(seed, 3))
		snap := anyCluster(r)
		whole := state.ClusterOf(snap)
		var steps []model.Change
		for range r.IntN(4) {
			tp := model.TP(fmt.Sprint("t", r.IntN(6)), 0)
			steps = append(steps, []model.Change{
				{Do: "broker_up", Broker: 2 + r.Int32N(5)}, {Do: "broker_down", Broker: 2 + r.Int32N(5)}, {Do: "lose_disk", Broker: 2 + r.Int32N(5)},
				{Do: "elect", Strategy: "unclean", Partition: tp.String()}, {Do: "delete", Path: model.TopicPartitionStatePath(tp)},
				{Do: "set", Path: model.TopicPartitionStatePath(tp), Data: new(`{"controller_epoch":3,"leader":1,"version":1,"leader_epoch":0,"isr":[1]}`)},
			}[r.IntN(6)])
		}
		c, err := Adopt(snap, state.ClusterOf(snap))
		if r.IntN(3) == 0 {
			c, err = Unattended(snap, whole, nil)
		}
		if err != nil {
			continue
		}
		for i := range steps {
			if c.Active() {
				_ = c.Change(steps[i]) // a step that is not possible changes nothing
			} else if steps[i].Path != "" {
				_ = c.applyStep(&steps[i], &After{})
			}
		}
		described := func(next *Copy, err error) string {
			if err != nil {
				return err.Error()
			}
			defer next.Close()
			d := next.Since(whole)
			d.Gone = nil // it names the topics that were left out
			return asText(d)
		}
		now := state.ClusterOf(c.Snapshot())
		if got, want := described(c.NextController(now)), described(c.nextController(Everything, now)); got != want {
			t.Fatalf("seed %d, after %s:\n got %s\nwant %s", seed, asText(steps), got, want)
		}
		c.Close()
	}
}
