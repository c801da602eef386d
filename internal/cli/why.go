package cli

import (
	"context"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/audit"
	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
)

// defaultCauses is how many causes and table rows the text output shows.
const defaultCauses = 40

const whyDetail = `Each cause is shown with its evidence (the znode's path, version and content) and a remedy. Related audit findings are included. The output also lists anything that cannot be determined from ZooKeeper.`

var whyExits = exitCodeHelp{
	exitOK:    "nothing is blocked or unavailable; there may be warnings",
	exitError: "the name was not found, or another error occurred",
	exitFound: "something is blocked or unavailable, or kstate audit reports an error for the resource you asked about " +
		"(including a topic's partitions)",
	exitUnknown: "the cluster could not be read in full",
}

// whyCommand explains one subject.
func whyCommand() *cobra.Command {
	return newGroup("why", "Explain what is wrong and how to fix it",
		whySubcommand(model.TopicSubject, " TOPIC", " orders", completeTopics, "Explain why a topic's deletion is stuck or what is wrong with its partitions"),
		whySubcommand(model.PartitionSubject, " TOPIC-PARTITION", " orders-0", completeChildren(model.TopicsPath, "-"), "Explain why a partition is unavailable and how to bring it back"),
		whySubcommand(model.ReplicaSubject, " TOPIC-PARTITION@BROKER", " orders-0@3", completeChildren(model.TopicsPath, "-"), "Explain why a replica is offline or out of sync"),
		whySubcommand(model.BrokerSubject, " BROKER", " 3", completeBrokers, "Explain what is wrong with a broker and what it is blocking"),
		whySubcommand(model.LeadershipSubject, "", "", cobra.NoFileCompletions, "Show leader distribution and what automatic balancing would change"),
		whySubcommand(model.ControllerSubject, "", "", cobra.NoFileCompletions, "Show the current controller and its pending work"))
}

func whySubcommand(kind model.SubjectKind, args, example string, names cobra.CompletionFunc, summary string) *cobra.Command {
	return withFlags(&cobra.Command{
		Use:               kind.String() + args,
		ValidArgsFunction: names,
		Short:             summary,
		Long:              whyDetail,
		Annotations:       whyExits.annotations(),
		Example:           "  kstate why " + kind.String() + example + " --zookeeper zk1:2181/kafka",
		RunE:              queryHandler(func(inv *invocation) error { return runWhy(inv, kind) }),
	}, sourceFlags(), subjectFlags(kind), jsonFlags(),
		intFlag("limit", "N", 0, unbounded, "show at most N causes and N rows per table (default 40); 0 shows them all, along with every "+
			"remedy command"))
}

// subjectParts are the flags that name a subject in place of the argument, each with what stands
// before its value in that argument.
var subjectParts = map[model.SubjectKind][]struct{ flag, after string }{
	model.TopicSubject:     {{"topic", ""}},
	model.PartitionSubject: {{"topic", ""}, {"partition", "-"}},
	model.ReplicaSubject:   {{"topic", ""}, {"partition", "-"}, {"broker", "@"}},
	model.BrokerSubject:    {{"broker", ""}},
}

func subjectFlags(kind model.SubjectKind) (list flags) {
	for _, part := range subjectParts[kind] {
		if usage := "the " + part.flag + " (alternative to the argument)"; part.flag == "topic" {
			list = append(list, topicFlag(usage)...)
		} else {
			list = append(list, intFlag(part.flag, "N", 0, unbounded, usage)...)
		}
	}
	return list
}

// subjectOf reads the argument, or the flags in its place.
func subjectOf(inv *invocation, kind model.SubjectKind) (model.Subject, error) {
	name, given, parts := strings.Join(inv.args, ""), 0, subjectParts[kind]
	var names []string
	for _, part := range parts {
		if names = append(names, "--"+part.flag); inv.has(part.flag) {
			name, given = name+part.after+inv.text(part.flag), given+1
		}
	}
	byArgument, byFlags := len(inv.args) == 1 && given == 0, len(inv.args) == 0 && given == len(parts)
	if _, wanted, _ := strings.Cut(inv.command.Use, " "); !byArgument && !byFlags {
		return model.Subject{}, inv.usageErrorf("which %s? Pass one %s, or %s", kind, wanted, strings.Join(names, " and "))
	}
	subject, err := model.ParseSubject(kind, name)
	if err != nil {
		return subject, inv.usageErrorf("%v", err)
	}
	return subject, nil
}

// snapshotAbout reads only the subject's topic if nothing is wrong with that. Otherwise it reads all: the cause
// can be another topic, and advice is tried on a copy of the whole cluster.
func snapshotAbout(ctx context.Context, from source.Source, subject model.Subject) (*state.Snapshot, error) {
	from, end, err := source.InOneSession(ctx, from)
	if err != nil {
		return nil, err
	}
	defer end()
	if subject.Topic != "" {
		f, err := from.Snapshot(ctx, source.Extent{Topics: func(topic string) bool { return topic == subject.Topic }, Outlines: true})
		if err != nil || len(f.Unread) == 0 {
			return f, err
		}
		if isHealthy(state.ClusterOf(f), subject) {
			return f, nil
		}
	}
	return from.Snapshot(ctx, source.ControllerZnodes)
}

// isHealthy tells that nothing is wrong with a subject, and nothing in its topic may keep a controller from starting.
func isHealthy(s *state.Cluster, subject model.Subject) bool {
	if s.ReturnedLeaders() != nil { // only the other topics can show whether the controller has noticed
		return false
	}
	e, err := rules.OfCluster(s).Explain(subject)
	return err == nil && len(e.Causes)+len(e.Problems) == 0 && !e.Found && !e.Undecided && !slices.Contains(whatif.SuspectTopics(s), subject.Topic)
}

func runWhy(inv *invocation, kind model.SubjectKind) error {
	subject, err := subjectOf(inv, kind)
	if err != nil {
		return err
	}
	from, err := sourceOf(inv)
	if err != nil {
		return err
	}
	f, err := snapshotAbout(inv.ctx, from, subject)
	if err != nil {
		return err
	}
	if past, ok := from.(*source.DataDir); ok && kind == model.TopicSubject {
		if f.Ended, err = past.EndedTopics(subject.Topic); err != nil {
			return err
		}
	}
	a, err := audit.Of(inv.ctx, from, f)
	if err != nil {
		return err
	}
	src := &loadedCluster{cluster: a.Cluster, name: from.String(), stderr: inv.console.err}
	a.Target = commandTarget(inv, from, f.Brokers)
	trying := a.CountTries(inv.ctx)
	e, explainErr := a.Explain(subject)
	trying.End()
	if explainErr == nil {
		e.Flags, e.WhyFlags = a.Target.Flags, a.Target.WhyFlags
		if inv.has("json") {
			err = rules.WriteJSON(inv.console.out, e)
		} else {
			err = rules.WriteText(inv.console.out, e, inv.number("limit", defaultCauses))
		}
	}
	switch doubt := src.finish(nil); {
	case err != nil:
		return err
	case explainErr == nil && e.Found && problemsAreConclusive(a.Cluster):
		return &exitCodeError{code: exitFound}
	case doubt != nil: // if the tree can't be read, we can't tell whether the name exists
		return doubt
	case explainErr != nil:
		return explainErr
	case e.Undecided:
		return &exitCodeError{code: exitUnknown}
	}
	return nil
}
