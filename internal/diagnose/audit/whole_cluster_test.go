package audit

import (
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// kstate simulates a remedy on only a part of the cluster, and some remedies not at all. This test
// checks that their warnings are complete nonetheless. It takes clusters with every kind of finding,
// adds unrelated topics that can easily lose records, and collects all the advice. It then applies
// each piece of advice to the whole cluster, where it must lose only the records that it warns of.

func TestNoRemedyLosesMoreOnTheWholeClusterThanItSays(t *testing.T) {
	clusters := sampleOf(brokenClusters(t))
	checkedCount := 0

	for seed := range uint64(rounds.Of(1, 10)) {
		random := rand.New(rand.NewPCG(seed, 0))
		for _, name := range slices.Sorted(maps.Keys(clusters)) {
			if !canSimulateWhole(clusters[name]) {
				continue
			}
			snap := addTopicsAtRisk(clusters[name], random)

			checked := map[string]bool{}
			for _, advice := range collectAdvice(t, snap, random) {
				key := advice.Do + advice.Price
				if checked[key] || advice.Steps == nil {
					continue
				}
				checked[key] = true
				checkedCount++

				for _, partition := range lossesOnWholeCluster(t, snap, &advice) {
					if !slices.Contains(advice.AllLosses, partition) {
						t.Errorf("%s, seed %d: %q loses records of %s, but warns only of %q",
							name, seed, advice.Do, partition, advice.Price)
					}
				}
			}
		}
	}

	if checkedCount < len(clusters) {
		t.Errorf("checked %d remedies, want at least %d", checkedCount, len(clusters))
	}
}

// canSimulateWhole reports whether a cluster is small, fully readable and has brokers.
func canSimulateWhole(snap *state.Snapshot) bool {
	const maxZnodes = 120
	decoded := state.ClusterOf(snap)
	return snap.Znodes.Len() <= maxZnodes && decoded.CheckFacts(state.AllFacts) == nil && len(decoded.Brokers()) > 0
}

// addTopicsAtRisk returns snap with two offline topics, one at each end of the alphabet. Each usually
// allows unclean elections, and then loses records if the wrong broker starts or the controller changes.
func addTopicsAtRisk(snap *state.Snapshot, random *rand.Rand) *state.Snapshot {
	const deadBroker = 77
	brokers := state.ClusterOf(snap).Brokers()

	c := &cluster{snap.Fork()}
	for _, topic := range []string{"a-at-risk", "z-at-risk"} {
		outOfSync := brokers[random.IntN(len(brokers))].ID
		c.setTopic(topic, replicas(deadBroker, outOfSync), noLeader, isr(deadBroker), controllerEpoch(0))
		c.setTopicConfig(topic, model.UncleanSetting, strconv.FormatBool(random.IntN(4) > 0))
	}
	return c.Snapshot
}

// lossesOnWholeCluster applies the advice to a full copy, and returns the partitions that lose records.
func lossesOnWholeCluster(t *testing.T, snap *state.Snapshot, advice *model.Advice) []string {
	decoded := state.ClusterOf(snap)

	if simulation, err := whatif.Adopt(snap, decoded); err == nil {
		defer simulation.Close()
		// The steps of unsimulated advice may fail, because changesFromSteps leaves out its repairs.
		err := simulation.Change(advice.Steps...)
		if err != nil && advice.Tried {
			t.Errorf("applying %+v to the whole cluster: %v", advice.Steps, err)
		}
		return whatif.Names(simulation.Lost())
	}

	// There is no working controller, so nothing is lost unless a new one starts.
	startsController := func(step model.Change) bool {
		return step.EndsController(decoded.Controller().ID) || step.Do == "broker_up"
	}
	if !slices.ContainsFunc(advice.Steps, startsController) {
		return nil
	}
	successor, err := whatif.Successor(snap, decoded, advice.Steps)
	if err != nil {
		return nil
	}
	defer successor.Close()
	return whatif.Names(successor.Lost())
}

// collectAdvice returns the advice of kstate audit, kstate why and the dashboard, and the advice for a
// paste of the cluster. It limits the simulations to one partition.
func collectAdvice(t *testing.T, snap *state.Snapshot, random *rand.Rand) []model.Advice {
	a := mustAudit(t, snap)
	a.maxPartitions = 1
	result := findWithRemedies(a)

	// Unsimulated advice has no steps, so derive them from what it prints.
	all := unsimulatedAdvice(result)
	if pasted := pasteOf(snap); pasted != nil {
		all = append(all, unsimulatedAdvice(runAudit(t, pasted))...)
	}
	for i := range all {
		all[i].Steps = changesFromSteps(&all[i].Remedy, a.Cluster)
	}

	// Simulated advice is expensive, so ask kstate why about only one finding.
	findings := result.Findings
	if explanation, err := a.Explain(findings[random.IntN(len(findings))].About()); err == nil {
		findings = append(findings, explanation.Problems...)
	}

	var m Monitor
	m.Check(snap, &model.Frame{})
	m.audit.maxPartitions = 1
	dashboardFindings := m.znodeFindings
	m.Try() // adds advice to dashboardFindings

	for _, finding := range slices.Concat(findings, dashboardFindings) {
		all = append(all, filter(finding.Advice, func(advice model.Advice) bool { return advice.Tried })...)
	}
	return all
}

// unsimulatedAdvice returns the advice without a simulation, for all findings and all subjects.
func unsimulatedAdvice(result *Result) []model.Advice {
	var all []model.Advice
	for _, finding := range result.Findings {
		all = append(all, finding.Advice...)
	}
	for _, subject := range allSubjects(result.Cluster) {
		explanation, err := result.checker.ExplainWith(subject, result.checker, nil, result.Target)
		if err != nil {
			continue // some snapshots name replicas that don't exist
		}
		for _, cause := range explanation.Causes {
			all = append(all, cause.Resumes...)
		}
	}
	return filter(all, func(advice model.Advice) bool { return !advice.Tried })
}

// disablesUnclean matches a command that disables unclean elections, and captures its topic.
var disablesUnclean = regexp.MustCompile(`(?:--entity-name |/config/topics/)(\S+) .*unclean.leader.election.enable(?:=|":")false`)

// changesFromSteps translates the steps of a remedy that affect elections into changes: disabling
// unclean elections, moving the controller, and stopping or starting brokers.
func changesFromSteps(remedy *model.Remedy, decoded *state.Cluster) []model.Change {
	var steps []model.Action
	for _, action := range remedy.Order {
		steps = append(steps, action.Steps()...)
	}

	var changes []model.Change
	isUp := setOf(decoded.View().Live())
	for _, step := range steps {
		if match := disablesUnclean.FindStringSubmatch(step.Command); match != nil {
			changes = append(changes, disableUncleanChange(decoded, match[1]))
		}
		if step.Command == "kstate controller move" || strings.HasPrefix(step.Command, "kstate topics delete --cancel") {
			changes = append(changes, model.Change{Do: "delete", Path: model.ControllerPath})
		}
		if step.Operands == nil {
			continue
		}

		// Assume that manual work on a broker restarts it.
		restarts := step.Kind == model.ActionRestart || step.Kind == model.ActionOther
		stops := restarts || step.Kind == model.ActionStop
		starts := restarts || step.Kind == model.ActionStart
		for _, id := range step.Brokers {
			if stops && isUp[id] {
				isUp[id] = false
				changes = append(changes, model.Change{Do: "broker_down", Broker: id})
			}
			if starts && !isUp[id] {
				isUp[id] = true
				changes = append(changes, model.Change{Do: "broker_up", Broker: id})
			}
		}
	}
	return changes
}

func disableUncleanChange(decoded *state.Cluster, topic string) model.Change {
	data := string(model.EncodeConfig(map[string]string{model.UncleanSetting: "false"}))
	change := model.Change{Do: "create", Path: model.TopicConfigPath(topic), Data: &data}
	if decoded.SettingsData(topic) != nil {
		change.Do = "set"
	}
	return change
}
