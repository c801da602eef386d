package main

import (
	"errors"
	"strconv"

	"github.com/spf13/cobra"

	"kstate/internal/ops/admin"
	"kstate/model"
)

func electRunCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:     "run",
		Short:   "Elect leaders",
		Long:    `Only partitions that need it get an election: with preferred, those that another replica leads; with unclean, those without a live leader. unclean needs --bootstrap-server. The other strategies cannot be started from outside; kstate says what to do instead.` + changeDetail,
		Example: `  kstate elect run --strategy preferred --all --zookeeper zk1:2181/kafka`,
		RunE:    running(electRun),
	},
		word("strategy", "STRATEGY", strategyWords(), "how to elect"),
		toggle("all", "all partitions"),
		topicFlag("the partitions of this topic"),
		repeated(number("partition", "N", 0, unbounded, "only this partition of the topic")),
		requestFlags(), changeFlags())
}

func strategyWords() (words []string) {
	for _, s := range model.Strategies {
		words = append(words, s.String())
	}
	return words
}

func electRun(inv *invocation) error {
	strategy, err := electionFlags(inv)
	if err != nil {
		return err
	}
	if why := admin.NoWayFromOutside(strategy, inv.has("bootstrap-server")); why != "" {
		return errors.New(why)
	}
	topic := inv.text("topic")
	var partitions []int32
	for _, text := range inv.given["partition"] {
		n, _ := strconv.Atoi(text) // the flag has already checked its value
		partitions = append(partitions, int32(n))
	}
	if !inv.has("bootstrap-server") {
		return runChange(inv, func(p *admin.Planner) (*admin.Plan, error) { return p.Elect(topic, partitions) })
	}
	kind := model.PreferredElection
	if strategy == model.OfflineUncleanStrategy {
		kind = model.UncleanElection
	}
	return changing(inv, func(a *admin.Administrator) (*admin.Operation, error) { return a.AskElection(kind, topic, partitions) })
}
