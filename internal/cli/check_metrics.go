package cli

import (
	"fmt"
	"io"
	"maps"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/audit"
	"kstate/internal/diagnose/rules"
	"kstate/internal/ops/admin"
	"kstate/model"
)

func (c *checkResult) writeMetrics(out io.Writer, cluster string) error {
	m := metrics{cluster: cluster}
	m.verdict(c)
	m.findings(c)
	m.unknown(c.audit.Cluster)
	m.brokers(c.audit.Cluster)
	m.controller(c.audit)
	m.deletions(c.audit)
	m.reassignments(c.audit)
	if z, there := c.audit.Cluster.Znode(model.ClusterIDPath); there {
		if id, err := model.DecodeClusterID(z.Path, z.Data); err == nil {
			m.add(gaugeCluster, 1, id)
		}
	}
	_, err := io.WriteString(out, m.String())
	return err
}

// addCount adds a sample for n, unless n is 0 and missing facts could be the reason.
func (m *metrics) addCount(g gauge, n int, missing *state.MissingFacts, values ...string) {
	if n > 0 || missing == nil {
		m.add(g, n, values...)
	}
}

// mayStop has the same answer for all brokers, because they were stopped together.
func (m *metrics) mayStop(brokers []int32, yes bool) {
	for _, id := range brokers {
		m.add(gaugeMayStop, oneIf(yes), fmt.Sprint(id))
	}
}

func (m *metrics) verdict(c *checkResult) {
	m.add(gaugeUp, 1)
	assumed := c.Assumed
	if c.IfDown != nil {
		assumed = c.IfDown.Assumed
		m.mayStop(c.IfDown.Brokers, c.passed())
	} else {
		m.add(gaugeHealthy, oneIf(c.passed()))
	}
	m.add(gaugeComplete, oneIf(c.Complete))
	m.add(gaugeAssumptions, oneIf(assumed != ""))
}

func (m *metrics) findings(c *checkResult) {
	for _, severity := range slices.Sorted(maps.Keys(c.Found)) {
		m.addCount(gaugeFindings, c.Found[severity], c.coverage.CheckFacts(state.AllFacts), string(severity))
	}
	for _, x := range c.partitionCounts() {
		m.addCount(gaugePartitions, x.n, c.coverage.CheckFacts(x.needs), x.name)
	}
	type series struct{ kind, severity string }
	counts := map[series]int{}
	for _, f := range c.audit.Counted() {
		counts[series{f.Kind, string(f.Severity)}]++
	}
	for s, n := range counts {
		m.add(gaugeKinds, n, s.kind, s.severity)
	}
	slices.Sort(m.lines[gaugeKinds])
	m.add(gaugeIgnored, c.Ignored)
}

func (m *metrics) unknown(cluster *state.Cluster) {
	unread := cluster.Coverage().Unread()
	topics, partitions := 0, 0
	for status := range cluster.Topics() {
		if unread.CheckTopicFacts(status.Name, state.States) == nil {
			continue
		}
		topics++
		if t := cluster.View().Topic(status.Name); t != nil {
			for n := range t.Partitions() {
				partitions += oneIf(cluster.CheckZnode(model.TopicPartitionStatePath(model.TP(t.Name, n))) != nil)
			}
		}
	}
	m.add(gaugeUnknownTopics, topics)
	m.addCount(gaugeUnknownPartitions, partitions, unread.CheckFacts(state.Assignments))
}

func (m *metrics) brokers(cluster *state.Cluster) {
	counts := map[model.BrokerState]int{}
	for _, b := range cluster.Brokers() {
		counts[b.State]++
		if b.State != model.BrokerUnknown {
			m.add(gaugeBrokerUp, oneIf(b.State != model.BrokerDead), fmt.Sprint(b.ID))
		}
	}
	for _, s := range []model.BrokerState{model.BrokerLive, model.BrokerDead, model.BrokerUnknown} {
		m.addCount(gaugeBrokers, counts[s], cluster.CheckFacts(state.LiveBrokers|state.Assignments), string(s))
	}
}

func (m *metrics) controller(a *audit.Result) {
	role := a.Cluster.Role()
	if role.Status != model.ControllerUnknown && role.Status != model.ControllerKRaft {
		m.add(gaugeController, oneIf(role.Status == model.ControllerActive && rules.First(a.Findings, rules.ControllerOutOfAction...) == nil))
	}
	if role.ID >= 0 {
		m.add(gaugeControllerID, int(role.ID))
	}
	if role.Epoch >= 0 && a.Cluster.CheckFacts(state.ControllerEpoch) == nil {
		m.add(gaugeControllerEpoch, int(role.Epoch))
	}
}

func (m *metrics) deletions(a *audit.Result) {
	marked := 0
	for t := range a.Cluster.Topics() {
		marked += oneIf(t.Exists && a.Cluster.View().IsQueued(t.Name))
	}
	blocked := map[string]bool{}
	for _, f := range a.Findings {
		if f.Is(rules.DeletionBlocked) {
			blocked[f.Topic] = true
		}
	}
	m.addCount(gaugeDeletions, marked, a.Cluster.CheckFacts(state.Deletions))
	m.addCount(gaugeBlockedDeletions, len(blocked), a.Cluster.CheckFacts(state.AllFacts))
}

func (m *metrics) reassignments(a *audit.Result) {
	blocked := 0
	moves := admin.Moves(a.Cluster.View())
	down := map[int32]bool{}
	for _, b := range a.Cluster.Brokers() {
		down[b.ID] = b.State == model.BrokerDead
	}
	for _, move := range moves {
		target := model.Without(move.Replicas, move.Removing)
		blocked += oneIf(slices.ContainsFunc(target, func(id int32) bool { return down[id] }))
	}
	m.addCount(gaugeReassignments, len(moves), a.Cluster.CheckFacts(state.Assignments))
	m.addCount(gaugeBlockedReassignments, blocked, a.Cluster.CheckFacts(state.Assignments|state.LiveBrokers))
}
