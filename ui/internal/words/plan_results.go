package words

import (
	"strings"

	"kstate/model"
)

// ExpectedByResult returns p.Expect with each result of its unclean elections stated once, above the names
// of all the partitions that share it:
//
//	2 partitions: leader none -> 2, UNCLEAN: any records it is missing will be lost
//	  orders-0, orders-1
//
// It returns nil if no two of them share a result.
func ExpectedByResult(p *model.Plan) []string {
	if p.Leaders == nil {
		return nil
	}

	isUnclean := map[string]bool{}
	for i := range p.Leaders.Changes {
		if change := &p.Leaders.Changes[i]; change.Unclean {
			isUnclean[change.TopicPartition.String()] = true
		}
	}

	partitionsByResult := map[string][]string{}
	for _, line := range p.Expect {
		if partition, result, _ := strings.Cut(line, ": "); isUnclean[partition] {
			partitionsByResult[result] = append(partitionsByResult[result], partition)
		}
	}

	// A shared result takes the place of its first partition.
	var lines []string
	anyShared := false
	for _, line := range p.Expect {
		partition, result, _ := strings.Cut(line, ": ")
		sharing := partitionsByResult[result]
		switch {
		case !isUnclean[partition] || len(sharing) == 1:
			lines = append(lines, line)
		case partition == sharing[0]:
			anyShared = true
			lines = append(lines, model.Plural(len(sharing), "partition")+": "+result, "  "+strings.Join(sharing, ", "))
		}
	}
	if !anyShared {
		return nil
	}
	return lines
}
