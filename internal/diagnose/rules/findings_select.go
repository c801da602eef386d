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
	switch s.Kind {
	case model.TopicSubject:
		return f.About().Topic == s.Topic || slices.Contains(f.Topics, s.Topic)
	case model.PartitionSubject:
		return findingConcernsPartition(f, s)
	case model.ReplicaSubject:
		return findingConcernsReplica(f, s)
	case model.BrokerSubject:
		return findingConcernsBroker(f, s.Broker)
	case model.LeadershipSubject:
		return f.Is(LeaderNotPreferred, PreferredReplicasUneven)
	default: // model.ControllerSubject
		return findingConcernsController(f)
	}
}

func findingConcernsPartition(f *finding.Finding, partition model.Subject) bool {
	if f.About() == partition {
		return true
	}

	// A finding about a broker may list partitions, but it concerns them only if they fail to replicate.
	if f.Broker != nil && !f.Is(FollowerNotFetching, LogNotReplicating, ISRNotExpanding) {
		return false
	}
	return f.Reported != nil && slices.Contains(f.Reported.Partitions, partition.Name())
}

func findingConcernsReplica(f *finding.Finding, replica model.Subject) bool {
	subject := f.About()
	samePartition := subject.Topic == replica.Topic && subject.Partition == replica.Partition
	sameBroker := f.Broker != nil && *f.Broker == replica.Broker
	return subject.Kind == model.PartitionSubject && samePartition && sameBroker
}

func findingConcernsBroker(f *finding.Finding, id int32) bool {
	if f.Broker == nil {
		return slices.Contains(f.Brokers, id)
	}
	isAboutOneReplica := f.Partition != ""
	return *f.Broker == id && !isAboutOneReplica
}

func findingConcernsController(f *finding.Finding) bool {
	isAboutBrokerGroup := f.Broker == nil && len(f.Brokers) > 0
	return f.About().Kind == model.ControllerSubject ||
		isAboutBrokerGroup ||
		f.Is(ControllerCannotStart, VendorRegistration)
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
		key := groupKey{kind: f.Kind, awaitsController: awaitsController(f)}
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

// awaitsController reports whether f will be resolved by a step that the controller is about to take.
// That excludes reassignments and their throttles, which are waiting for the brokers to replicate.
func awaitsController(f *finding.Finding) bool {
	return f.InProgress && !f.Is(ReassignmentInProgress, ReassignmentThrottled, LeftoverThrottle)
}
