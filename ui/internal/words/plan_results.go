package words

import (
	"strings"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
)

// ExpectedByResult returns p.Expect with each result of its unclean elections stated once, above the names
// of all the partitions that share it:
//
//	2 partitions: leader none -> 2, UNCLEAN: any records it is missing will be lost
//	  orders-0, orders-1
//
// It returns nil if no two of them share a result.
func ExpectedByResult(p *command.Plan) []command.Expectation {
	if p.Leaders == nil {
		return nil
	}

	unclean := map[model.TopicPartition]bool{}
	for i := range p.Leaders.Changes {
		if change := &p.Leaders.Changes[i]; change.Unclean {
			unclean[change.TopicPartition] = true
		}
	}
	isUnclean := func(e command.Expectation) bool {
		return e.Kind == command.PartitionExpectation && unclean[e.Partition]
	}

	partitionsByResult := map[string][]string{}
	for _, e := range p.Expect {
		if isUnclean(e) {
			partitionsByResult[e.Text] = append(partitionsByResult[e.Text], e.Partition.String())
		}
	}

	// A shared result takes the place of its first partition.
	var lines []command.Expectation
	anyShared := false
	for _, e := range p.Expect {
		sharing := partitionsByResult[e.Text]
		switch {
		case !isUnclean(e) || len(sharing) == 1:
			lines = append(lines, e)
		case e.Partition.String() == sharing[0]:
			anyShared = true
			lines = append(lines,
				command.Expectation{Text: text.Plural(len(sharing), "partition") + ": " + e.Text},
				command.Expectation{Text: "  " + strings.Join(sharing, ", ")})
		}
	}
	if !anyShared {
		return nil
	}
	return lines
}
