package audit

import (
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
	"kstate/model/finding"
)

// A partition's service (finding.Service) says how well it serves clients. For example, it may be
// offline, or it may reject acks=all writes.

// summarizeServices summarizes which partitions can serve clients and which topics are in trouble,
// for finding.Attention.Services.
func summarizeServices(c *state.Cluster, findings []finding.Finding) *finding.Services {
	v := c.View()
	minISR := c.MinISR()
	overrides := servicesFromOwnController(findings)

	summary := &finding.Services{Topics: map[string]finding.TopicService{}}
	for t := range v.Topics() {
		if v.IsQueued(t.Name) || t.Unreadable != "" {
			summary.Troubled = append(summary.Troubled, t.Name)
			continue
		}

		topic := topicService(c, t, minISR, overrides)
		for service, count := range topic.Counts {
			summary.Counts[service] += count
		}
		if topic.Partitions != nil || topic.UnderReplicated > 0 {
			summary.Topics[t.Name] = topic
		}

		// A partition that is assumed to accept writes doesn't make its topic troubled.
		hasImpairedPartition := len(topic.Partitions) > topic.Counts[finding.ServiceAssumed]
		if hasImpairedPartition || topic.UnderReplicated > 0 {
			summary.Troubled = append(summary.Troubled, t.Name)
		}
	}

	rankTroubledTopics(summary)
	return summary
}

// topicService lists and counts the partitions of t whose service is not finding.ServiceOK, and counts
// those that are under-replicated. An entry in overrides takes precedence over the znodes.
func topicService(
	c *state.Cluster, t *model.Topic, minISR *state.MinISR, overrides map[model.TopicPartition]finding.Service,
) finding.TopicService {
	v := c.View()
	var topic finding.TopicService
	for n, p := range t.Partitions() {
		tp := model.TP(t.Name, n)
		service, isOverridden := overrides[tp]
		if !isOverridden {
			if p.Leadership == nil && c.IsNew(tp) {
				continue // a finding already says that its creation is in progress
			}
			service = serviceOf(minISR.TakesWrites(v, tp, p))
		}

		if service != finding.ServiceOK {
			topic.Partitions = append(topic.Partitions, finding.PartitionService{Partition: n, Service: service})
			topic.Counts[service]++
		}
		if p.IsUnderReplicated() {
			topic.UnderReplicated++
			if topic.FewestInSync == 0 || len(p.ISR()) < topic.FewestInSync {
				topic.FewestInSync = len(p.ISR())
			}
		}
	}
	return topic
}

// serviceOf returns a partition's service, given whether it accepts acks=all writes.
func serviceOf(w state.Writable) finding.Service {
	switch {
	case w.Verdict == state.Yes:
		return finding.ServiceOK
	case w.Verdict == state.No && w.Obstacle == state.Leaderless:
		return finding.ServiceOffline
	case w.Verdict == state.No && w.Obstacle == state.LeaderRefuses:
		return finding.ServiceRefused
	case w.Verdict == state.No:
		return finding.ServiceNoAcksAll
	case w.Missing != nil:
		return finding.ServiceAssumed
	default:
		return finding.ServiceUnknown
	}
}

// servicesFromOwnController returns the services that are known to kstate's own controller but not
// visible in the znodes. It covers partitions that the controller hasn't initialized.
func servicesFromOwnController(findings []finding.Finding) map[model.TopicPartition]finding.Service {
	services := map[model.TopicPartition]finding.Service{}
	for i := range findings {
		f := &findings[i]
		if !f.Is(rules.PartitionNotInitialized) {
			continue
		}

		subject := f.About()
		tp := model.TP(subject.Topic, subject.Partition)
		switch {
		case f.Because == string(rules.ControllerPaused) && f.Severity == finding.SeverityInfo:
			// The controller is paused before the partition's first election.
			services[tp] = finding.ServiceUnknown
		case f.DashboardOnly:
			// The controller missed that the partition already has a leader.
			services[tp] = finding.ServiceOffline
		}
	}
	return services
}
