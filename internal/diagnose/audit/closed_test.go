package audit

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// said is all that kstate says of a cluster without trying anything on a copy.
type said struct {
	healthy  state.Verdict
	findings map[string]model.Finding // by kind and subject
	answers  map[model.Subject]*model.Explanation
}

func allSaid(t *testing.T, snap *state.Snapshot, about []model.Subject) said {
	t.Helper()
	a := auditOf(t, snap)
	r := &Result{a, a.Check()}
	s := said{r.Verdict(model.SeverityWarning, nil).Healthy, map[string]model.Finding{}, map[model.Subject]*model.Explanation{}}
	for _, f := range r.Findings {
		s.findings[f.Kind+" of "+f.About().Name()] = f
	}
	for _, subject := range about {
		if e, err := a.checker.Explain(subject); err == nil {
			s.answers[subject] = e
		}
	}
	return s
}

// everySubject has the replicas and the leadership, too.
func everySubject(s *state.Cluster) []model.Subject {
	list := subjects(s)
	for _, x := range subjects(s) {
		if x.Kind == model.PartitionSubject {
			for _, id := range s.View().Assignment(model.TP(x.Topic, x.Partition)).Replicas {
				list = append(list, model.Subject{Kind: model.ReplicaSubject, Topic: x.Topic, Partition: x.Partition, Broker: id})
			}
		}
	}
	return append(list, model.Subject{Kind: model.LeadershipSubject})
}

// stillTrue are findings and causes that the open tree leaves out only because it shows that their topic is being
// deleted.
var stillTrue = []rules.Kind{rules.OfflinePartition, rules.PartitionNotInitialized, rules.UnderReplicated, rules.UnderMinISR, rules.LeaderNotPreferred,
	rules.BrokerInNoISR, rules.NoFollowerInSync, rules.CoordinatorUnavailable, rules.InternalTopicSingleReplica}

// overstated lists where kstate says more with a znode closed than with all open.
func overstated(open, closed said, path string) (faults []string) {
	fault := func(format string, args ...any) { faults = append(faults, fmt.Sprintf(format, args...)) }
	excused := func(kind string) bool {
		return rules.Kind(kind) == rules.NoPermission || rules.Kind(kind) == rules.UnderReplicated && state.FactsAt(path) == state.Registrations ||
			state.FactsAt(path)&state.Deletions != 0 && slices.Contains(stillTrue, rules.Kind(kind))
	}
	assumes := state.FactsAt(path) == state.BrokerSettings // as on every secured cluster; the answer says so
	if open.healthy == state.No && closed.healthy == state.Yes && !assumes {
		fault("it is called healthy")
	}
	if state.FactsAt(path)&state.AllFacts == 0 && open.healthy == state.Yes && closed.healthy != state.Yes {
		fault("it is no longer called healthy")
	}
	for key, f := range closed.findings {
		if _, real := open.findings[key]; !real && !excused(f.Kind) {
			fault("finding %s: %s", key, f.Text)
		}
	}
	for subject, was := range open.answers {
		e := closed.answers[subject]
		if e == nil {
			fault("there is no %s %s", subject.Kind, subject.Name())
			continue
		}
		topic := model.ParsePath(path).Topic
		ofOtherTopic := topic != "" && subject.Topic != "" && topic != subject.Topic
		if was.Found && !e.Found && !e.Undecided && !assumes && !(ofOtherTopic && strings.Contains(fmt.Sprint(e.NotKnown), path)) {
			fault("%s %s is called well: %s", subject.Kind, subject.Name(), e.Answer)
		}
		for _, x := range e.Causes {
			real := slices.ContainsFunc(was.Causes, func(y model.Cause) bool { return y.What == x.What }) || rules.First(was.Problems, rules.Kind(x.What)) != nil
			if !real && !excused(x.What) {
				fault("cause %s of %s %s: %s", x.What, subject.Kind, subject.Name(), x.Subject)
			}
		}
	}
	return faults
}

// The broken clusters raise every kind of finding, so this guards the Needs of each rule.
func TestWithAZnodeClosedKstateSaysTheSameOrLess(t *testing.T) {
	const maxZnodes = 120
	for name, snap := range sampleOf(brokenClusters(t)) {
		if snap.Znodes.Len() > maxZnodes || snap.Config.Pasted() || snap.OtherChroots() != nil {
			continue
		}
		about := everySubject(state.ClusterOf(snap))
		open := allSaid(t, snap, about)
		for z := range snap.All {
			if z.Path == "/" || z.Err != "" {
				continue
			}
			c := &cluster{snap.Fork()}
			refuse(z.Path)(c)
			for _, fault := range overstated(open, allSaid(t, c.Snapshot, about), z.Path) {
				t.Errorf("%s with %s closed: %s", name, z.Path, fault)
			}
		}
	}
}
