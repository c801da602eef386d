package admin

import (
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/testkit/rounds"
	"kstate/model"
)

func withUnclean(snap *state.Snapshot, value string) *state.Snapshot {
	return snap.With(new(config.Broker).With(config.OverrideSource, model.UncleanSetting, value))
}

func TestAVerdictNamesOnlyAnAssumptionThatMatters(t *testing.T) {
	const path = "/brokers/topics/t/partitions/1/state"
	degraded := world("/brokers/ids/2", absent, "/brokers/topics/t/partitions/0/state", `{"controller_epoch":7,"leader":1,"version":1,"leader_epoch":3,"isr":[1]}`,
		path, `{"controller_epoch":7,"leader":3,"version":1,"leader_epoch":3,"isr":[3]}`).Snapshot()
	offline := degraded.Fork()
	offline.Apply(model.Znode{Path: path, Data: []byte(`{"controller_epoch":7,"leader":-1,"version":1,"leader_epoch":3,"isr":[2]}`)})
	for snap, want := range map[*state.Snapshot]model.Risk{
		degraded:                      model.NoDataLoss,
		offline:                       model.NoDataLossAssumed,
		withUnclean(offline, "false"): model.NoDataLoss,
		withUnclean(offline, "true"):  model.MayLoseData,
	} {
		p, err := prepared(t, snap, (*Planner).MoveController)
		if err != nil || p.Risk != want || (p.Assumed != nil) != (want == model.NoDataLossAssumed) || p.Accepts("y") != (want == model.NoDataLoss) {
			t.Errorf("want %q: %v %+v", want, err, p)
		}
	}
}

func TestAPlanThatAnotherValueWouldRefuseIsUntestable(t *testing.T) {
	refuseIfUnclean := func(p *Plan, s decodedSnapshot) error {
		if s.snap.Config.UncleanElection() {
			p.refuseAndClear(workingControllerCheck, "it depends on the setting")
		}
		return nil
	}
	degraded := world(stateOfT0, `{"controller_epoch":7,"leader":2,"version":1,"leader_epoch":3,"isr":[2]}`).Snapshot()
	offline := world("/brokers/ids/2", absent, stateOfT0, `{"controller_epoch":7,"leader":-1,"version":1,"leader_epoch":3,"isr":[2]}`).Snapshot()
	for name, c := range map[string]struct {
		snap       *state.Snapshot
		batches    *batches
		untestable bool
	}{
		"the setting is unknown":          {degraded, nil, true},
		"the setting is known":            {withUnclean(degraded, "false"), nil, false},
		"elections of online partitions":  {degraded, &batches{}, false},
		"elections of offline partitions": {offline, &batches{}, true},
	} {
		err := simulateUnknownSettings(&Plan{batches: c.batches}, decodeSnapshot(t.Context(), c.snap), refuseIfUnclean)
		if _, lacks := errors.AsType[*state.MissingFacts](err); lacks != c.untestable {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// With a znode closed or a setting unknown, a plan is refused as before or can't be tested, and is never safer.
func TestAPlanThatKnowsLessPromisesNoMore(t *testing.T) {
	files, _ := filepath.Glob("../../cluster/state/testdata/reports/*.json")
	if len(files) == 0 {
		t.Fatal("no trees")
	}
	for seed, file := range files {
		whole, random := readTree(t, file), rand.New(rand.NewPCG(uint64(seed), 0))
		var paths []string
		for z := range whole.All {
			paths = append(paths, z.Path)
		}
		for _, plan := range somePlans(state.ClusterOf(whole).View(), random) {
			known, err := prepared(t, whole, plan)
			if err != nil {
				continue
			}
			if on, err := prepared(t, withUnclean(whole, "true"), plan); err == nil && known.Risk == model.NoDataLoss && on.Risk != known.Risk {
				if _, given := whole.Config.Settings.Lookup(model.UncleanSetting); !given {
					t.Errorf("%s: %s: no data loss, but with unclean election: %s", file, known.What, on.Risk)
				}
			}
			for range rounds.Tiered(1, 2, 40) {
				path, closed := paths[1+random.IntN(len(paths)-1)], whole.Fork()
				closed.Znodes.Remove(path)
				closed.Apply(model.Znode{Path: path, Err: "NoAuth"})
				p, err := prepared(t, closed, plan)
				_, lacks := errors.AsType[*state.MissingFacts](err)
				_, unknown := errors.AsType[*source.UnknownError](err)
				switch {
				case lacks || unknown:
				case err != nil:
					t.Errorf("%s without %s: %s: %v", file, path, known.What, err)
				case (p.Refused() == "") != (known.Refused() == ""), p.Risk == model.NoDataLoss && known.Risk != p.Risk:
					t.Errorf("%s without %s:\n%v\nand with it:\n%v", file, path, p.Summary(), known.Summary())
				}
			}
		}
	}
}

func readTree(t *testing.T, file string) *state.Snapshot {
	f, err := os.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	snap, err := state.ReadSnapshot(f)
	if err != nil {
		t.Fatal(err)
	}
	return snap
}

func somePlans(v *model.View, random *rand.Rand) []planning {
	var topics []string
	for t := range v.Topics() {
		topics = append(topics, t.Name)
	}
	if len(topics) == 0 || len(v.Live()) == 0 || v.PartitionCount() > 100 {
		return nil
	}
	topic, broker := topics[random.IntN(len(topics))], v.Live()[random.IntN(len(v.Live()))]
	return []planning{(*Planner).MoveController, elects(""), drains(broker, ""), deletes(topic), moves(to(topic, 0, broker)),
		grows(model.AddPartitions{Topic: topic, Total: 20}), func(p *Planner) (*Plan, error) { return p.CancelDeletion(topic) }}
}

func TestALeaderForALostStateMayLoseData(t *testing.T) {
	snap := world("/brokers/topics/t/partitions/0/state", absent).Snapshot()
	p, err := prepared(t, snap, (*Planner).MoveController)
	if err != nil || p.Risk != model.MayLoseData {
		t.Errorf("%v %+v", err, p)
	}
}

func TestWhatAWrongAssumptionAddsToAPlan(t *testing.T) {
	lost := []model.TopicPartition{model.TP("t", 0)}
	for name, c := range map[string]struct {
		risk        model.Risk // if the assumption is right; otherwise the plan may lose data
		lostIfWrong []model.TopicPartition
		assumed     bool
	}{
		"nothing":        {model.MayLoseData, nil, false},
		"a higher risk":  {model.NoDataLoss, nil, true},
		"further losses": {model.MayLoseData, lost, true},
	} {
		p := &Plan{Plan: model.Plan{Risk: c.risk}}
		other := &Plan{Plan: model.Plan{Risk: model.MayLoseData}, effects: effects{lost: c.lostIfWrong}}
		p.addAssumption(state.Assumption{Setting: model.UncleanSetting, Value: "false", Missing: &state.MissingFacts{}}, other)
		if (p.Assumed != nil) != c.assumed || !slices.Equal(p.effects.atRisk, c.lostIfWrong) || len(p.Warnings) != len(c.lostIfWrong) {
			t.Errorf("%s: assumes %q, risks %v, warns %q", name, p.Assumed, p.effects.atRisk, p.Warnings)
		}
	}
}
