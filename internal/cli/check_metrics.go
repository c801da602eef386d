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
	"kstate/model/history"
	"kstate/model/znode"
)

// This file turns the result of kstate check into samples of the gauges in prometheus.go. A value
// that is unknown is omitted rather than reported as 0, which would clear an alert.

// writeMetrics prints the result for Prometheus. Unless clusterLabel is empty, every series has it.
func (c *checkResult) writeMetrics(out io.Writer, clusterLabel string) error {
	cluster := c.audited.Cluster

	m := metrics{clusterLabel: clusterLabel}
	m.addVerdict(c)
	m.addFindings(c)
	m.addUnknowns(cluster)
	m.addBrokers(cluster)
	m.addController(c.audited)
	m.addDeletions(c.audited)
	m.addReassignments(cluster)
	if node, exists := cluster.Znode(znode.ClusterIDPath); exists {
		if id, err := znode.DecodeClusterID(node.Path, node.Data); err == nil {
			m.add(gaugeCluster, 1, id)
		}
	}

	_, err := io.WriteString(out, m.String())
	return err
}

// addCount adds a sample for n, unless n is 0 and missing facts could be the reason.
func (m *metrics) addCount(g gauge, n int, missing *state.MissingFacts, labelValues ...string) {
	if n > 0 || missing == nil {
		m.add(g, n, labelValues...)
	}
}

func (m *metrics) addVerdict(c *checkResult) {
	m.add(gaugeUp, 1)

	assumed := c.Assumed
	if c.IfDown != nil {
		assumed = "" // a stop is never called safe on an assumption
		m.addMayStop(c.IfDown.Brokers, oneIf(c.passed()))
	} else {
		m.add(gaugeHealthy, oneIf(c.passed()))
	}

	m.add(gaugeComplete, oneIf(c.Complete))
	m.add(gaugeAssumptions, oneIf(assumed != ""))
}

// addMayStop gives all the brokers the same value, because the check stops them together.
func (m *metrics) addMayStop(brokers []int32, value int) {
	for _, id := range brokers {
		m.add(gaugeMayStop, value, fmt.Sprint(id))
	}
}

func (m *metrics) addFindings(c *checkResult) {
	for _, severity := range slices.Sorted(maps.Keys(c.Found)) {
		m.addCount(gaugeFindings, c.Found[severity], c.unread.CheckFacts(state.AllFacts), string(severity))
	}
	for _, count := range c.partitionCounts() {
		m.addCount(gaugePartitions, count.n, c.unread.CheckFacts(count.needs), count.name)
	}

	type series struct{ kind, severity string }
	counts := map[series]int{}
	for _, f := range c.audited.Counted() {
		counts[series{kind: string(f.Kind), severity: string(f.Severity)}]++
	}
	for s, n := range counts {
		m.add(gaugeKinds, n, s.kind, s.severity)
	}
	slices.Sort(m.samples[gaugeKinds]) // they were added in map order

	m.add(gaugeIgnored, c.Ignored)
}

// addUnknowns counts the topics and partitions whose znodes could not be read.
func (m *metrics) addUnknowns(cluster *state.Cluster) {
	unread := cluster.Coverage().Unread()
	var topics, partitions int
	for status := range cluster.Topics() {
		if unread.CheckTopicFacts(status.Name, state.States) == nil {
			continue
		}
		topics++

		topic := cluster.View().Topic(status.Name)
		if topic == nil {
			continue
		}
		for number := range topic.Partitions() {
			statePath := znode.TopicPartitionStatePath(model.TP(topic.Name, number))
			if cluster.CheckZnode(statePath) != nil {
				partitions++
			}
		}
	}

	m.add(gaugeUnknownTopics, topics)
	m.addCount(gaugeUnknownPartitions, partitions, unread.CheckFacts(state.Assignments))
}

func (m *metrics) addBrokers(cluster *state.Cluster) {
	counts := map[history.BrokerState]int{}
	for _, b := range cluster.Brokers() {
		counts[b.State]++
		if b.State != history.BrokerUnknown {
			m.add(gaugeBrokerUp, oneIf(b.State != history.BrokerDead), fmt.Sprint(b.ID))
		}
	}

	missing := cluster.CheckFacts(state.LiveBrokers | state.Assignments)
	for _, s := range []history.BrokerState{history.BrokerLive, history.BrokerDead, history.BrokerUnknown} {
		m.addCount(gaugeBrokers, counts[s], missing, string(s))
	}
}

func (m *metrics) addController(audited *audit.Result) {
	role := audited.Cluster.Role()
	if role.Status != model.ControllerUnknown && role.Status != model.ControllerKRaft {
		outOfAction := rules.First(audited.Findings, rules.ControllerOutOfAction...) != nil
		m.add(gaugeController, oneIf(role.Status == model.ControllerActive && !outOfAction))
	}

	// The id and the epoch are negative if ZooKeeper doesn't show them.
	if role.ID >= 0 {
		m.add(gaugeControllerID, int(role.ID))
	}
	if role.Epoch >= 0 && audited.Cluster.CheckFacts(state.ControllerEpoch) == nil {
		m.add(gaugeControllerEpoch, int(role.Epoch))
	}
}

func (m *metrics) addDeletions(audited *audit.Result) {
	cluster := audited.Cluster

	marked := 0
	for topic := range cluster.Topics() {
		if topic.Exists && cluster.View().IsQueued(topic.Name) {
			marked++
		}
	}
	m.addCount(gaugeDeletions, marked, cluster.CheckFacts(state.Deletions))

	blockedTopics := map[string]bool{}
	for _, f := range audited.Findings {
		if f.Is(rules.DeletionBlocked) {
			blockedTopics[f.Topic] = true
		}
	}
	m.addCount(gaugeBlockedDeletions, len(blockedTopics), cluster.CheckFacts(state.AllFacts))
}

func (m *metrics) addReassignments(cluster *state.Cluster) {
	moves := admin.Moves(cluster.View())
	m.addCount(gaugeReassignments, len(moves), cluster.CheckFacts(state.Assignments))

	// A reassignment is blocked while one of its target replicas is on a dead broker.
	states := map[int32]history.BrokerState{}
	for _, b := range cluster.Brokers() {
		states[b.ID] = b.State
	}
	isDead := func(id int32) bool { return states[id] == history.BrokerDead }
	blocked := 0
	for _, move := range moves {
		target := model.Without(move.Replicas, move.Removing)
		if slices.ContainsFunc(target, isDead) {
			blocked++
		}
	}
	m.addCount(gaugeBlockedReassignments, blocked, cluster.CheckFacts(state.Assignments|state.LiveBrokers))
}
