package rules

import (
	"cmp"
	"fmt"
	"strconv"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
)

// This file names the subjects of findings, such as partitions and brokers, for a line that sums up several.

// listFindingSubjects lists at most maxNames subjects of similar findings, with 0 meaning no limit. If there are
// too many partitions to name, it counts them by topic instead.
func listFindingSubjects(findings []*finding.Finding, maxNames int) string {
	first := findings[0]
	tooMany := maxNames > 0 && len(findings) > maxNames
	listsPartitions := first.Partition != "" && !Of(first).SummaryListsPaths
	if tooMany && listsPartitions {
		partitions := make([]model.TopicPartition, len(findings))
		for i, f := range findings {
			partitions[i] = partitionOf(f)
		}
		return text.Printable(countByTopic(partitions, min(maxNames, ShortListLen)))
	}

	subjects := make([]string, len(findings))
	for i, f := range findings {
		subjects[i] = findingSubjectName(f)
	}
	return ListSubjects(subjects, maxNames)
}

// findingSubjectName returns a short name for f's subject, such as a znode path, topic, partition or broker ID.
func findingSubjectName(f *finding.Finding) string {
	switch {
	case Of(f).SummaryListsPaths:
		return f.Path
	case f.Partition != "" && f.Broker != nil:
		return fmt.Sprintf("%s@%d", f.Partition, *f.Broker) // a replica
	case f.Partition != "" || f.Topic != "":
		return f.Partition + f.Topic // a finding normally has only one of the two
	case f.Broker != nil:
		return strconv.Itoa(int(*f.Broker))
	case len(f.Topics) > 0:
		return text.FirstOf(f.Topics, maxItemsShown, " and ")
	}
	return cmp.Or(f.Path, f.Endpoint)
}
