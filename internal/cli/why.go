package cli

import (
	"context"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/audit"
	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
	"kstate/model/znode"
)

// kstate why explains the state of one subject, such as a topic or a broker. Each kind of subject
// has a subcommand, and they all share runWhy.

var whyLimitFlag = limitFlag.withDefault(40).
	withUsage("show at most N causes and N rows per table (default {default}); 0 shows them all, along with every remedy command")

const whyHelp = `Each cause is shown with its evidence (the znode's path, version and content) and a remedy. Related audit findings are included. The output also lists anything that cannot be determined from ZooKeeper.`

var whyExits = exitCodeHelp{
	exitOK:    "nothing is blocked or unavailable; there may be warnings",
	exitError: "the name was not found, or another error occurred",
	exitFound: "something is blocked or unavailable, or kstate audit reports an error for the resource you asked about " +
		"(including a topic's partitions)",
	exitUnknown: "the cluster could not be read in full, or no broker could be queried",
}

// A whySpec describes the subcommand for one kind of subject.
type whySpec struct {
	kind    model.SubjectKind
	summary string

	// The argument that names the subject. These are unset if a cluster has only one such subject.
	placeholder string
	example     string

	complete cobra.CompletionFunc
}

func whyCommand() *cobra.Command {
	completePartitions := completeChildren(znode.TopicsPath, "-")
	group := newGroup("why", "Explain what is wrong and how to fix it",
		whySubcommand(whySpec{
			kind:        model.TopicSubject,
			summary:     "Explain why a topic's deletion is stuck or what is wrong with its partitions",
			placeholder: "TOPIC",
			example:     "orders",
			complete:    completeTopics,
		}),
		whySubcommand(whySpec{
			kind:        model.PartitionSubject,
			summary:     "Explain why a partition is unavailable and how to bring it back",
			placeholder: "TOPIC-PARTITION",
			example:     "orders-0",
			complete:    completePartitions,
		}),
		whySubcommand(whySpec{
			kind:        model.ReplicaSubject,
			summary:     "Explain why a replica is offline or out of sync",
			placeholder: "TOPIC-PARTITION@BROKER",
			example:     "orders-0@3",
			complete:    completePartitions,
		}),
		whySubcommand(whySpec{
			kind:        model.BrokerSubject,
			summary:     "Explain what is wrong with a broker and what it is blocking",
			placeholder: "BROKER",
			example:     "3",
			complete:    completeBrokers,
		}),
		whySubcommand(whySpec{
			kind:     model.LeadershipSubject,
			summary:  "Show leader distribution and what automatic balancing would change",
			complete: cobra.NoFileCompletions,
		}),
		whySubcommand(whySpec{
			kind:     model.ControllerSubject,
			summary:  "Show the current controller and its pending work",
			complete: cobra.NoFileCompletions,
		}))

	// A name needs no subcommand, because its form tells its kind.
	group.Long = "You can leave out the subcommand if only one thing has the name, as in kstate why orders-0."
	group.DisableFlagParsing = false
	group.RunE = func(c *cobra.Command, args []string) error {
		kind := impliedSubjectKind(c, args)
		if kind == model.NoSubject {
			return unknownCommandError(c, args)
		}
		return queryHandler(func(inv *invocation) error { return runWhy(inv, kind) })(c, args)
	}
	return withFlags(group, whyFlags(model.ReplicaSubject))
}

func whySubcommand(spec whySpec) *cobra.Command {
	use := spec.kind.String()
	example := "  kstate why " + spec.kind.String()
	if spec.placeholder != "" {
		use += " " + spec.placeholder
		example += " " + spec.example
	}

	return withFlags(&cobra.Command{
		Use:               use,
		ValidArgsFunction: spec.complete,
		Short:             spec.summary,
		Long:              whyHelp,
		Annotations:       whyExits.annotations(),
		Example:           example + " --zookeeper zk1:2181/kafka",
		RunE:              queryHandler(func(inv *invocation) error { return runWhy(inv, spec.kind) }),
	}, whyFlags(spec.kind))
}

func whyFlags(kind model.SubjectKind) flags {
	return joinFlags(sourceFlags, subjectFlags(kind), jsonFlags, whyLimitFlag)
}

func runWhy(inv *invocation, kind model.SubjectKind) error {
	subject, err := subjectOf(inv, kind)
	if err != nil {
		return err
	}
	from, err := sourceToJudge(inv)
	if err != nil {
		return err
	}

	// A name such as logs-2024 looks like a partition's, but may be a topic's.
	mayBeTopic := inv.command.HasSubCommands() && len(inv.args) > 0 && kind != model.TopicSubject
	var namesakes []string
	if mayBeTopic {
		namesakes = inv.args
	}

	snap, err := snapshotAbout(inv.ctx, from, subject, namesakes...)
	if err != nil {
		return err
	}
	inv.noteAge(snap.Brokers, time.Now())

	// ZooKeeper's transaction logs can show what became of a topic that no longer exists.
	if dir, ok := from.(*source.DataDir); ok && kind == model.TopicSubject {
		if snap.Ended, err = dir.EndedTopics(subject.Topic); err != nil {
			return err
		}
	}

	audited, err := audit.Of(inv.ctx, from, snap)
	if err != nil {
		return err
	}
	if mayBeTopic {
		if subject, err = preferExistingTopic(inv, audited.Cluster.View(), subject); err != nil {
			return err
		}
	}

	audited.Target = commandTarget(inv, from, snap.Brokers)
	return printExplanation(inv, audited, subject, from.String())
}

// printExplanation explains a subject, and returns the error that determines the exit code.
func printExplanation(inv *invocation, audited *audit.Audit, subject model.Subject, sourceName string) error {
	// Explaining can be slow, because the remedies are tried on a copy of the cluster.
	task := audited.CountTries(inv.ctx)
	explanation, explainErr := audited.Explain(subject)
	task.End()

	var writeErr error
	if explainErr == nil {
		explanation.Flags = audited.Target.Flags
		explanation.WhyFlags = audited.Target.WhyFlags
		if inv.has(jsonFlag) {
			writeErr = rules.WriteJSON(inv.console.out, explanation)
		} else {
			writeErr = rules.WriteText(inv.console.out, explanation, inv.get(whyLimitFlag))
		}
	}

	untrustworthy := reportZnodeErrors(inv.console.err, sourceName, audited.Cluster)
	switch {
	case writeErr != nil:
		return writeErr
	case explainErr == nil && explanation.Found && problemsAreConclusive(audited.Cluster):
		return &exitCodeError{code: exitFound}
	case untrustworthy != nil:
		// This takes precedence over "not found", because the subject may be in an unreadable znode.
		return untrustworthy
	case explainErr != nil:
		return explainErr
	case explanation.Undecided:
		return &exitCodeError{code: exitUnknown}
	}
	return nil
}

// snapshotAbout reads as much of the cluster as is needed to explain a subject. For a healthy
// subject, its own topic and alsoRead are enough. Otherwise it reads all topics, because the cause may lie in
// another one and because remedies are tried on a copy of the whole cluster.
func snapshotAbout(
	ctx context.Context, from source.Source, subject model.Subject, alsoRead ...string,
) (*state.Snapshot, error) {
	from, endSession, err := source.InOneSession(ctx, from)
	if err != nil {
		return nil, err
	}
	defer endSession()

	if subject.Topic != "" {
		isSubjectTopic := func(topic string) bool { return topic == subject.Topic || slices.Contains(alsoRead, topic) }
		snap, err := from.Snapshot(ctx, source.Extent{Topics: isSubjectTopic, Outlines: true})
		if err != nil {
			return nil, err
		}
		hasAllTopics := len(snap.Unread) == 0
		if hasAllTopics || isHealthy(state.ClusterOf(snap), subject) {
			return snap, nil
		}
	}
	return from.Snapshot(ctx, source.ControllerZnodes)
}

// isHealthy reports whether nothing is wrong with a subject, and nothing in its topic may keep a
// controller from starting.
func isHealthy(cluster *state.Cluster, subject model.Subject) bool {
	// If a leader's broker has returned, only other topics can show whether the controller has noticed.
	if cluster.ReturnedLeaders() != nil {
		return false
	}

	e, err := rules.OfCluster(cluster).Explain(subject)
	if err != nil || len(e.Causes) > 0 || len(e.Problems) > 0 || e.Found || e.Undecided {
		return false
	}
	return !slices.Contains(whatif.SuspectTopics(cluster), subject.Topic)
}
