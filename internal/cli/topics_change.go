package cli

import (
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"kstate/internal/cluster/source"
	"kstate/internal/ops/admin"
	"kstate/internal/util/limit"
	"kstate/model"
)

func topicsCreateCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:         "create TOPIC",
		Short:       "Create a topic",
		Long:        "Replicas are spread across the live brokers using Kafka's algorithm. If every broker has a rack, replicas are also spread across racks." + changeDetail,
		Annotations: changeExits.annotations(),
		Example:     `  kstate topics create orders --partitions 6 --replication-factor 3 --zookeeper zk1:2181/kafka`,
		RunE:        handler(withTopic(createTopic)),
	},
		stringFlag("topic", "TOPIC", "topic name (alternative to the argument)"),
		intFlag("partitions", "N", 1, unbounded, "number of partitions"),
		intFlag("replication-factor", "N", 1, 32767, "number of replicas per partition"),
		assignmentFlag(),
		repeated(stringFlag("config", "KEY=VALUE", "set a topic config")),
		askFlags(), changeFlags())
}

func topicsAlterCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:               "alter TOPIC",
		ValidArgsFunction: completeTopics,
		Short:             "Add partitions to a topic",
		Long:              "This command cannot change the topic's configuration. --replica-assignment lists only the new partitions, whereas kafka-topics expects the existing ones too." + changeDetail,
		Annotations:       changeExits.annotations(),
		Example:           `  kstate topics alter orders --partitions 12 --zookeeper zk1:2181/kafka`,
		RunE:              handler(withTopic(alterTopic)),
	},
		topicFlag("topic name (alternative to the argument)"),
		intFlag("partitions", "N", 1, unbounded, "new total number of partitions"),
		assignmentFlag(), askFlags(), changeFlags())
}

func topicsDeleteCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:               "delete TOPIC...",
		ValidArgsFunction: completeTopics,
		Short:             "Delete topics, or cancel a deletion",
		Long: `TOPIC is a literal name, whereas kafka-topics takes a regular expression. Topics are deleted one at a time; each deletion starts when the previous one has finished or is blocked. kstate stops if a deletion is refused or fails.

A client that still uses a deleted topic will recreate it if auto.create.topics.enable is on. With --ask-brokers, the plan shows that setting and which consumer groups read the topic.

Use --cancel to stop a stuck deletion and keep the topic. kstate first shows what is left of the topic. The topic's committed consumer offsets are usually gone, and transactions that ended during the deletion may be wrongly committed or aborted. Cancelling also forces a controller election because the current controller still has the deletion queued. If the deletion request was removed from ZooKeeper by hand, add --ask-brokers.` + changeDetail,
		Annotations: changeExits.annotations(),
		Example:     `  kstate topics delete orders --zookeeper zk1:2181/kafka`,
		RunE:        handler(withTopic(deleteTopics)),
	}, repeated(topicFlag("topic name (alternative "+
		"to the argument)")), boolFlag("cancel", "cancel the deletion and keep the topic"), askFlags(), changeFlags())
}

// withTopic requires a topic, and turns the arguments into --topic.
func withTopic(run func(*invocation) error) func(*invocation) error {
	return func(inv *invocation) error {
		several := inv.command.Flags().Lookup("topic").Value.(*flagValue).repeatable
		switch {
		case inv.has("topic") && len(inv.args) > 0: // a stray word must not become a topic to delete
			return inv.usageErrorf("name topics either as arguments or with --topic, not both")
		case inv.has("topic"):
			return run(inv)
		case len(inv.args) == 0 || slices.Contains(inv.args, ""):
			return inv.usageErrorf("which topic? Pass --topic, or the name as an argument")
		case len(inv.args) > 1 && !several:
			return inv.usageErrorf("%s takes one topic", commandName(inv.command))
		}
		inv.flagValues["topic"] = inv.args
		return run(inv)
	}
}

func assignmentFlag() flags {
	return withNormalizer(stringFlag("replica-assignment", "1:2,2:3", "assign replicas manually, with colons between brokers and commas between "+
		"partitions"), trimComma)
}

func createTopic(inv *invocation) error {
	c := model.CreateTopic{Topic: inv.text("topic"), Partitions: inv.number("partitions", 0), ReplicationFactor: inv.number("replication-factor", 0)}
	byNumber := inv.has("partitions") || inv.has("replication-factor")
	switch {
	case inv.has("replica-assignment") && byNumber:
		return inv.usageErrorf("--replica-assignment already gives the number of partitions and replicas; omit --partitions and --replication-factor")
	case !inv.has("replica-assignment") && (c.Partitions == 0 || c.ReplicationFactor == 0):
		return inv.usageErrorf("how many partitions and replicas? Pass --partitions and --replication-factor, or --replica-assignment")
	}
	var err error
	if c.Assignment, err = readAssignment(inv); err != nil {
		return err
	}
	for _, pair := range inv.flagValues["config"] {
		k, v, err := model.ParseSetting(pair)
		if err != nil {
			return inv.usageErrorf("--config %s: must be KEY=VALUE", pair)
		}
		if c.Config == nil {
			c.Config = map[string]string{}
		}
		c.Config[k] = v
	}
	return runZnodeChange(inv, func(p *admin.Planner) (*admin.Plan, error) { return p.CreateTopic(c) })
}

func alterTopic(inv *invocation) error {
	if !inv.has("partitions") {
		return inv.usageErrorf("how many partitions? Pass --partitions")
	}
	c := model.AddPartitions{Topic: inv.text("topic"), Total: inv.number("partitions", 0)}
	var err error
	if c.Assignment, err = readAssignment(inv); err != nil {
		return err
	}
	return runZnodeChange(inv, func(p *admin.Planner) (*admin.Plan, error) { return p.AddPartitions(c) })
}

// deleteTopics deletes one topic after the other, or cancels their deletions. One that has to
// wait does not hold up the others.
func deleteTopics(inv *invocation) error {
	if inv.has("cancel") { // all together: the controller has to change for it, and then deletes the others
		return runZnodeChange(inv, func(p *admin.Planner) (*admin.Plan, error) { return p.CancelDeletion(inv.flagValues["topic"]...) })
	}
	if err := checkDeletable(inv); err != nil {
		return err
	}
	var waits error
	for _, topic := range inv.flagValues["topic"] {
		err := runZnodeChange(inv, func(p *admin.Planner) (*admin.Plan, error) { return p.DeleteTopic(topic) })
		if e, ok := errors.AsType[*exitCodeError](err); ok && e.code == exitFound {
			waits = errors.Join(waits, err)
		} else if err != nil {
			return errors.Join(err, waits)
		}
	}
	return waits
}

// checkDeletable checks all topics before the first one is deleted.
func checkDeletable(inv *invocation) error {
	if len(inv.flagValues["topic"]) < 2 {
		return nil
	}
	a := &admin.Administrator{Ctx: inv.ctx}
	defer a.Close()
	return withPlanner(inv, a, func() error {
		for _, topic := range inv.flagValues["topic"] {
			p, err := a.Planner.DeleteTopic(topic)
			if err != nil {
				return err
			}
			if why := p.Refused(); why != "" {
				return source.Tag(errRefused, fmt.Errorf("nothing was deleted: cannot %s: %s", p.What, why))
			}
		}
		return nil
	})
}

// readAssignment reads --replica-assignment, in the format of Kafka's tools.
func readAssignment(inv *invocation) ([][]int32, error) {
	text := inv.text("replica-assignment")
	if text == "" {
		return nil, nil
	}
	lists, err := model.ParseAssignment(text, ",", ":")
	if err != nil {
		return nil, inv.usageErrorf("--replica-assignment %s: %v; for example, 1:2,2:3", text, err)
	}
	for _, replicas := range lists {
		if err := limit.Replicas.Check(int64(len(replicas))); err != nil {
			return nil, inv.usageErrorf("--replica-assignment: %v", err)
		}
	}
	return lists, nil
}
