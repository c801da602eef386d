package rules

import (
	"slices"

	"kstate/model"
	"kstate/model/finding"
)

// This file selects the findings that concern a subject, and groups findings by kind.

// About returns the findings that concern the subject s. For a topic, these include findings about
// its partitions. For the controller, they include findings that affect several brokers or the
// whole cluster.
func About(list []finding.Finding, s model.Subject) []finding.Finding {
	relevant := []finding.Finding{}
	for i := range list {
		if isAbout(&list[i], s) {
			relevant = append(relevant, list[i])
		}
	}
	return relevant
}

// isAbout reports whether f concerns the subject s.
func isAbout(f *finding.Finding, s model.Subject) bool {
	about := f.About()
	sameBroker := f.Broker != nil && *f.Broker == s.Broker

	switch s.Kind {
	case model.TopicSubject:
		return about.Topic == s.Topic || slices.Contains(f.Topics, s.Topic)

	case model.PartitionSubject:
		if about == s {
			return true
		}
		// A finding about a broker concerns the partitions that it lists only if they fail to replicate.
		concernsListed := f.Broker == nil || f.Is(FollowerNotFetching, LogNotReplicating, ISRNotExpanding)
		return concernsListed && f.Reported != nil && slices.Contains(f.Partitions, s.Name())

	case model.ReplicaSubject:
		samePartition := about.Topic == s.Topic && about.Partition == s.Partition
		return about.Kind == model.PartitionSubject && samePartition && sameBroker

	case model.BrokerSubject:
		if f.Broker == nil {
			return slices.Contains(f.Brokers, s.Broker)
		}
		return sameBroker && f.Partition == ""

	case model.LeadershipSubject:
		return f.Is(LeaderNotPreferred, PreferredReplicasUneven)
	}

	// The subject is the controller.
	aboutBrokerGroup := f.Broker == nil && len(f.Brokers) > 0
	return about.Kind == model.ControllerSubject || aboutBrokerGroup || f.Is(ControllerCannotStart, VendorRegistration)
}

// GroupByKind groups findings by kind, in order of first appearance. Findings that the controller
// is about to resolve are grouped separately from others of the same kind.
func GroupByKind(list []*finding.Finding) (groups [][]*finding.Finding) {
	type groupKey struct {
		kind             Kind
		awaitsController bool
	}

	indexOf := map[groupKey]int{}
	for _, f := range list {
		key := groupKey{f.Kind, awaitsController(f)}
		i, ok := indexOf[key]
		if !ok {
			i = len(groups)
			indexOf[key] = i
			groups = append(groups, nil)
		}
		groups[i] = append(groups[i], f)
	}
	return groups
}
