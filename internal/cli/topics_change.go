package cli

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/source"
	"kstate/internal/ops/admin"
	"kstate/internal/util/limit"
	"kstate/model"
	"kstate/model/command"
)

// maxReplicationFactor is the largest value that fits into Kafka's CreateTopics request.
const maxReplicationFactor = math.MaxInt16

var (
	partitionsFlag = intFlag("partitions", "N", 1, unbounded, "number of partitions")
	assignmentFlag = stringFlag("replica-assignment", "1:2,2:3",
		"assign replicas manually, with colons between brokers and commas between partitions").
		withNormalizer(trimComma)
	configFlag         = repeated(stringFlag("config", "KEY=VALUE", "set a topic config"))
	topicsToDeleteFlag = repeated(topicFlag.withUsage("topic name (alternative to the argument)"))
)

func topicsCreateCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:         "create TOPIC",
		Short:       "Create a topic",
		Long:        "Replicas are spread across the live brokers using Kafka's algorithm. If every broker has a rack, replicas are also spread across racks." + planAndConfirmHelp,
		Annotations: changeExits.annotations(),
		Example:     `  kstate topics create orders --partitions 6 --replication-factor 3 --zookeeper zk1:2181/kafka`,
		RunE:        handler(withTopic(createTopic)),
	},
		topicFlag.withUsage("topic name (alternative to the argument)").withCompletion(cobra.NoFileCompletions),
		partitionsFlag,
		replicationFactorFlag.withUsage("number of replicas per partition").withCheck(inRange(1, maxReplicationFactor)),
		assignmentFlag, configFlag, brokerQueryFlags, changeFlags)
}

func topicsAlterCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:               "alter TOPIC",
		ValidArgsFunction: completeTopics,
		Short:             "Add partitions to a topic",
		Long:              "This command cannot change the topic's configuration. --replica-assignment lists only the new partitions, whereas kafka-topics expects the existing ones too." + planAndConfirmHelp,
		Annotations:       changeExits.annotations(),
		Example:           `  kstate topics alter orders --partitions 12 --zookeeper zk1:2181/kafka`,
		RunE:              handler(withTopic(alterTopic)),
	},
		topicFlag.withUsage("topic name (alternative to the argument)"),
		partitionsFlag.withUsage("new total number of partitions"),
		assignmentFlag, brokerQueryFlags, changeFlags)
}

func topicsDeleteCommand() *cobra.Command {
	return withFlags(&cobra.Command{
		Use:               "delete TOPIC...",
		ValidArgsFunction: completeTopics,
		Short:             "Delete topics, or cancel a deletion",
		Long: `TOPIC is a literal name, whereas kafka-topics takes a regular expression. Topics are deleted one at a time; each deletion starts when the previous one has finished or is blocked. kstate stops if a deletion is refused or fails.

A client that still uses a deleted topic will recreate it if auto.create.topics.enable is on. If the brokers can be queried, the plan shows that setting and which consumer groups read the topic.

Use --cancel to stop a stuck deletion and keep the topic. kstate first shows what is left of the topic. The topic's committed consumer offsets are usually gone, and transactions that ended during the deletion may be wrongly committed or aborted. For that reason, --yes also needs --accept-data-loss here. Cancelling also forces a controller election because the current controller still has the deletion queued. This also works if the request was removed from ZooKeeper by hand, provided that the brokers can be queried.` + planAndConfirmHelp,
		Annotations: changeExits.annotations(),
		Example:     `  kstate topics delete orders --zookeeper zk1:2181/kafka`,
		RunE:        handler(withTopic(deleteTopics)),
	},
		topicsToDeleteFlag,
		cancelFlag.withUsage("cancel the deletion and keep the topic"),
		brokerQueryFlags, changeFlags)
}

// withTopic wraps a command that needs a topic, which may be given as an argument or with --topic.
// In both cases, run finds the topic in --topic.
func withTopic(run commandFunc) commandFunc {
	return func(inv *invocation) error {
		if inv.has(topicFlag) {
			if len(inv.args) > 0 { // a stray word must not become a topic to delete
				return inv.usageErrorf("name topics either as arguments or with --topic, not both")
			}
			return run(inv)
		}

		if len(inv.args) == 0 || slices.Contains(inv.args, "") {
			return inv.usageErrorf("which topic? Pass --topic, or the name as an argument")
		}
		takesSeveral := valueOf(lookupFlag(inv.command, topicFlag)).repeatable
		if len(inv.args) > 1 && !takesSeveral {
			const tooMany = "%s takes one topic. Pass numbers with flags, such as --partitions"
			return inv.usageErrorf(tooMany, commandName(inv.command))
		}
		inv.set(topicFlag, inv.args...)
		return run(inv)
	}
}

func createTopic(inv *invocation) error {
	if inv.has(assignmentFlag) {
		if inv.hasAny(partitionsFlag, replicationFactorFlag) {
			return inv.usageErrorf("--replica-assignment already gives the number of partitions and replicas; omit --partitions and --replication-factor")
		}
	} else if !inv.has(partitionsFlag) || !inv.has(replicationFactorFlag) {
		return inv.usageErrorf("how many partitions and replicas? Pass --partitions and --replication-factor, or --replica-assignment")
	}

	assignment, err := readAssignment(inv)
	if err != nil {
		return err
	}
	configs, err := readTopicConfigs(inv)
	if err != nil {
		return err
	}

	request := command.CreateTopic{
		Topic:             inv.get(topicFlag),
		Partitions:        inv.get(partitionsFlag),
		ReplicationFactor: inv.get(replicationFactorFlag),
		Assignment:        assignment,
		Config:            configs,
	}
	return runTopicChange(inv, func(p *admin.Planner) (*admin.Plan, error) { return p.CreateTopic(request) })
}

func alterTopic(inv *invocation) error {
	if !inv.has(partitionsFlag) {
		return inv.usageErrorf("how many partitions? Pass --partitions")
	}
	assignment, err := readAssignment(inv)
	if err != nil {
		return err
	}

	request := command.AddPartitions{
		Topic:      inv.get(topicFlag),
		Total:      inv.get(partitionsFlag),
		Assignment: assignment,
	}
	return runTopicChange(inv, func(p *admin.Planner) (*admin.Plan, error) { return p.AddPartitions(request) })
}

// runTopicChange is runZnodeChange for a change that only adds partitions to the topic in --topic.
func runTopicChange(inv *invocation, plan admin.PlanFunc) error {
	return runOperation(inv, func(a *admin.Administrator) (*admin.Operation, error) {
		return a.PrepareForTopic(inv.get(topicFlag), plan)
	})
}

// maxSharedRoundAge is how long one round of queries serves the deletions of a command.
const maxSharedRoundAge = 10 * time.Second

// newDeleter returns a function that deletes one topic. Its calls share their queries of the brokers.
func newDeleter(inv *invocation) func(topic string) error {
	round := &admin.SharedQueryRound{MaxAge: maxSharedRoundAge}
	if inv.has(dryRunFlag) { // nothing is written, so there is no reason to look again
		round.MaxAge = math.MaxInt64
	}

	var prober *probe.Prober // remembers what the brokers have denied
	return func(topic string) error {
		return runOperation(inv, func(a *admin.Administrator) (*admin.Operation, error) {
			prober = cmp.Or(prober, a.Probe)
			a.Probe = prober
			return a.PrepareWithSharedQueries(round, func(p *admin.Planner) (*admin.Plan, error) {
				return p.DeleteTopic(topic)
			})
		})
	}
}

// deleteTopics deletes the topics one after the other, or cancels their deletions.
func deleteTopics(inv *invocation) error {
	topics := inv.get(topicsToDeleteFlag)

	// Cancelling forces a new controller, which would resume any deletion that is still requested.
	// So all of them are cancelled in one change.
	if inv.has(cancelFlag) {
		return runZnodeChange(inv, func(p *admin.Planner) (*admin.Plan, error) { return p.CancelDeletion(topics...) })
	}

	if len(topics) > 1 {
		if err := checkDeletable(inv, topics); err != nil {
			return err
		}
	}

	// A blocked deletion doesn't hold up the others, but any other error does.
	var blocked error
	deleteTopic := newDeleter(inv)
	for _, topic := range topics {
		err := deleteTopic(topic)
		if exit, ok := errors.AsType[*exitCodeError](err); ok && exit.code == exitFound {
			blocked = errors.Join(blocked, err)
		} else if err != nil {
			return errors.Join(err, blocked)
		}
	}
	return blocked
}

// checkDeletable plans the deletion of every topic without writing anything, so that a mistake in
// the list is found before the first topic is gone.
func checkDeletable(inv *invocation, topics []string) error {
	a := &admin.Administrator{Ctx: inv.ctx}
	defer a.Close()

	return withPlanner(inv, a, func() error {
		for _, topic := range topics {
			plan, err := a.Planner.DeleteTopic(topic)
			if err != nil {
				return err
			}
			if why := plan.Refused(); why != "" {
				return source.Tag(errRefused, fmt.Errorf("nothing was deleted: cannot %s: %s", plan.What, why))
			}
		}
		return nil
	})
}

// readAssignment returns each partition's replicas from --replica-assignment, or nil without that
// flag. The format is that of Kafka's tools.
func readAssignment(inv *invocation) ([][]int32, error) {
	text := inv.get(assignmentFlag)
	if text == "" {
		return nil, nil
	}

	assignment, err := model.ParseAssignment(text, ",", ":")
	if err != nil {
		return nil, inv.usageErrorf("--replica-assignment %s: %v; for example, 1:2,2:3", text, err)
	}
	for _, replicas := range assignment {
		if err := limit.Replicas.Check(int64(len(replicas))); err != nil {
			return nil, inv.usageErrorf("--replica-assignment: %v", err)
		}
	}
	return assignment, nil
}

// readTopicConfigs returns the configs in --config, or nil without that flag.
func readTopicConfigs(inv *invocation) (map[string]string, error) {
	if !inv.has(configFlag) {
		return nil, nil
	}

	configs := map[string]string{}
	for _, pair := range inv.get(configFlag) {
		key, value, err := model.ParseSetting(pair)
		if err != nil {
			return nil, inv.usageErrorf("--config %s: must be KEY=VALUE", pair)
		}
		configs[key] = value
	}
	return configs, nil
}
