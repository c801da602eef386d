package audit

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// stepsByHand are those of all advice that no program can take.
func stepsByHand(t *testing.T, snap *state.Snapshot) (steps []model.Action) {
	a := auditOf(t, snap)
	a.Target = rules.Target{Flags: " --zookeeper zk", ZooKeeper: "zk"}
	list := a.Check()
	a.AddRemedies(list)
	for _, first := range rules.Advice(list) {
		for r := &first; r != nil; r = r.Else {
			steps = append(steps, filter(r.Order, func(a model.Action) bool { return a.Kind == model.ActionOther })...)
		}
	}
	return steps
}

// Only many reassignments to a broker that has never run are left to a person.
func TestALargerClusterNeedsNoMoreStepsByHand(t *testing.T) {
	editsZnode := regexp.MustCompile(`(write|delete|create|set|give|edit|make the replica) .*(/brokers|/config|/admin|/controller)|zookeeper-shell`)
	for name, snap := range fewClustersUnlessSweep(troubledClusters(t)) {
		few := stepsByHand(t, snap)
		many := slices.Concat(stepsByHand(t, withMoreTopics(snap, 9)), stepsByHand(t, withMorePartitions(snap, 9)))
		for _, step := range many {
			if len(few) == 0 && !strings.Contains(step.Do+step.Command, "kstate reassign") {
				t.Errorf("%s: only a person can %s", name, step.Do)
			}
			if step.Command == "" && editsZnode.MatchString(step.Do) {
				t.Errorf("%s: no command to %s", name, step.Do)
			}
		}
	}
}

func TestEachOfManyPartitionsKeepsItsLongestLog(t *testing.T) {
	const partitions = 30
	c := healthy()
	c.Znodes.Remove(model.TopicPath("u"))
	c.Znodes.Remove(model.BrokerIDPath(3))
	c.lead("t", -1, 1, "3")
	snap := withMorePartitions(c.Snapshot, partitions)
	var short, long []state.Log
	for n := range int32(partitions) {
		short = append(short, state.Log{Partition: n, End: 100})
		long = append(long, state.Log{Partition: n, End: 400})
	}
	snap.Brokers = answers(map[int32]map[string][]state.Log{1: {"t": short}, 2: {"t": long}})
	if whole, _, _ := strings.Cut(auditText(t, snap), "gone for good"); strings.Count(whole, "kstate elect run --leader 2 ") != partitions {
		t.Error(whole)
	}
	_, text := fullAudit(t, snap)
	says(t, text, "will be lost (stored on broker 3)", "1. run an unclean election that picks the replica with the most records", "--limit 0", "2. start an empty broker")
}
