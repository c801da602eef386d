package whatif

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// onlyPartition is that of oneTopic.
var onlyPartition = model.TP("t", 0)

func ledBy(leader int32, isr string) *state.Snapshot {
	return oneTopic(fmt.Sprintf(`{"controller_epoch":1,"leader":%d,"version":1,"leader_epoch":3,"isr":[%s]}`, leader, isr))
}

func lostState() *state.Snapshot {
	return withZnode(oneTopic(""), model.TopicPartitionPath(onlyPartition), "")
}

func withZnode(snap *state.Snapshot, path, data string) *state.Snapshot {
	snap.Apply(model.Znode{Path: path, Data: []byte(data), Stat: model.Stat{Czxid: 1}})
	return snap
}

func withSetting(snap *state.Snapshot, name, value string) *state.Snapshot {
	return withZnode(snap, model.TopicConfigPath("t"), string(model.EncodeConfig(map[string]string{name: value})))
}

// answered adds the answers of the brokers 1 and 2, whose logs end at 10 and 20. edit changes that of broker 2.
func answered(snap *state.Snapshot, edit func(*state.BrokerAnswer)) *state.Snapshot {
	answers := state.BrokerAnswers{ControllerEpoch: 1, Brokers: map[int32]*state.BrokerAnswer{}}
	for _, id := range []int32{1, 2} {
		answers.Brokers[id] = &state.BrokerAnswer{Epoch: 1, Contact: state.Answered, Dirs: []state.LogDir{{Path: "/data"}},
			Logs: map[string][]state.Log{"t": {{End: int64(10 * id)}}}}
	}
	edit(answers.Brokers[2])
	return snap.WithAnswers(answers)
}

func failDir(b *state.BrokerAnswer) {
	b.Dirs[0].Failed = true
	b.Offline = map[string][]int32{"t": {0}}
}

// filledFields names what a difference has, in alphabetical order.
func filledFields(d *Difference) string {
	var names []string
	for name, count := range map[string]int{
		"Offline": len(d.Offline), "Online": len(d.Online), "Refusing": len(d.Refusing), "Lost": len(d.Lost), "Erased": len(d.Erased),
		"Defiant": len(d.Rejecting), "Stranded": len(d.Stranded), "Guessed": len(d.Guessed), "Unsure": len(d.Unsure),
	} {
		if count > 0 {
			names = append(names, name)
		}
	}
	if d.NoController != nil {
		names = append(names, "NoController")
	}
	slices.Sort(names)
	return strings.Join(names, " ")
}

func TestWhatAComparisonShows(t *testing.T) {
	down := func(id int32) model.Change { return model.Change{Do: "broker_down", Broker: id} }
	up := func(id int32) model.Change { return model.Change{Do: "broker_up", Broker: id} }
	create := func(path string) model.Change { return model.Change{Do: "create", Path: path} }
	failover := model.Change{Do: "delete", Path: model.ControllerPath}
	silent := func(b *state.BrokerAnswer) { b.Contact = state.Silent }
	for name, c := range map[string]struct {
		snap  *state.Snapshot
		steps []model.Change
		want  string
	}{
		"the ISR shrinks":              {ledBy(1, "1,2"), []model.Change{down(2)}, "Unsure"},
		"the ISR becomes too small":    {withSetting(ledBy(1, "1,2"), "min.insync.replicas", "2"), []model.Change{down(2)}, "Refusing"},
		"the new leader is silent":     {answered(ledBy(1, "1,2"), silent), []model.Change{down(1)}, "Defiant Offline"},
		"no controller can start":      {ledBy(1, "1,2"), []model.Change{create("/brokers/ids/one"), failover}, "NoController"},
		"a deletion begins":            {ledBy(1, "1,2"), []model.Change{create(model.DeleteTopicPath("t"))}, "Erased Offline"},
		"a lost state is written anew": {lostState(), []model.Change{failover}, "Defiant Guessed"},
		"the same with restarts":       {lostState(), []model.Change{failover, down(2), up(2), down(1), up(1)}, "Guessed Online Stranded"},
		"the leader loses its disk":    {ledBy(2, "2"), []model.Change{down(2), {Do: "lose_disk", Broker: 2}, up(2)}, "Lost"},
		"the leader loses its logs": {ledBy(2, "2"),
			[]model.Change{down(2), {Do: "remove_logs", Broker: 2, Path: model.TopicPath("t")}, up(2)}, "Lost"},
		"a replica leads that has left the ISR": {withSetting(ledBy(1, "1,2"), model.UncleanSetting, "true"),
			[]model.Change{down(2), down(1), up(2)}, "Lost Unsure"},
		"the last copy is in a failed directory": {answered(ledBy(model.NoLeader, "2"), failDir), []model.Change{failover}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			if have := filledFields(afterSteps(t, c.snap, c.steps...)); have != c.want {
				t.Errorf("%q, want %q", have, c.want)
			}
		})
	}
}

func TestAPartitionOutsideTheCopyLosesRecords(t *testing.T) {
	for name, c := range map[string]struct {
		snap *state.Snapshot
		lost bool
	}{
		"its follower is behind":         {ledBy(1, "1"), true},
		"its follower cannot be elected": {answered(ledBy(1, "1"), failDir), false},
	} {
		whole := withZnode(withSetting(c.snap, model.UncleanSetting, "true"), model.TopicPath("t"), `{"version":2,"partitions":{"0":[1,2]}}`)
		part, err := Adopt(whole.OnlyTopics(func(string) bool { return false }), state.ClusterOf(whole))
		if err != nil {
			t.Fatal(err)
		}
		defer part.Close()
		err = part.Change(model.Change{Do: "broker_down", Broker: 1})
		if err != nil || (part.Lost() != nil) != c.lost {
			t.Errorf("%s: lost %v; %v", name, part.Lost(), err)
		}
	}
}
