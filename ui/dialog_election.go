package ui

import (
	"fmt"
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/words"
)

// The election dialog lets the operator choose a method of changing partition leaders, and a scope:
// one partition, a topic, the partitions on a broker, or all partitions. It previews the result, and
// runs the change when the operator presses y.
//
// This file has the dialog's state and the choice of method and scope. The other dialog_election_*.go
// files request the preview (preview), format it (forecast), draw it (draw) and handle keys (keys).

// A electionMethod is one of the election dialog's options for changing partition leaders. It either runs
// one of Kafka's election strategies or reorders replicas to reach a goal, such as draining a
// broker. Each method has a tab in the dialog.
type electionMethod struct {
	name        string // the label of its tab
	paletteName string // its name in the command palette
	explanation string // one or two sentences that explain it

	// Exactly one of these is set.
	strategy model.Strategy
	goal     model.LeaderGoal
}

// The indexes into methods. The digit key 1 selects the first method, 2 the second, and so on.
const (
	preferredMethod = iota
	offlineMethod
	uncleanMethod
	reassignMethod
	controlledShutdownMethod
	balanceMethod
	drainMethod
	restoreMethod
	namedLeaderMethod
)

// undecidedMethod stands in for an index until the first preview has shown which method would help.
const undecidedMethod = -1

var electionMethods = []electionMethod{
	preferredMethod: {
		name:        "preferred",
		paletteName: "preferred leader election",
		explanation: "Rebalances leadership by electing the first replica if it is in sync.",
		strategy:    model.PreferredStrategy,
	},
	offlineMethod: {
		name:        "offline",
		paletteName: "offline leader election",
		explanation: "Elects the first live, in-sync replica when a leader fails.",
		strategy:    model.OfflineStrategy,
	},
	uncleanMethod: {
		name:        "unclean",
		paletteName: "unclean leader election",
		explanation: "Last resort, even if disabled: elects an out-of-sync replica. Risks data loss.",
		strategy:    model.OfflineUncleanStrategy,
	},
	reassignMethod: {
		name:        "reassign",
		paletteName: "reassign leader election",
		explanation: "Elects the first in-sync target replica if the leader is reassigned.",
		strategy:    model.ReassignStrategy,
	},
	controlledShutdownMethod: {
		name:        "controlled shutdown",
		paletteName: "controlled shutdown leader election",
		explanation: "Elects the first remaining in-sync replica when a leader shuts down.",
		strategy:    model.ControlledShutdownStrategy,
	},
	balanceMethod: {
		name:        "balance",
		paletteName: "balance leaders",
		explanation: "Spreads leaders evenly across brokers with as few changes as possible.",
		goal:        model.BalanceLeaders,
	},
	drainMethod: {
		name:        "drain",
		paletteName: "drain brokers or a rack",
		explanation: "Moves all leaders off the chosen brokers or rack and keeps them off.",
		goal:        model.DrainLeaders,
	},
	restoreMethod: {
		name:        "restore",
		paletteName: "restore leaders",
		explanation: "Moves leaders back to where they were before the last balance or drain.",
		goal:        model.RestoreLeaders,
	},
	namedLeaderMethod: {
		name:        "named leader",
		paletteName: "named leader election",
		explanation: "Makes the broker you choose both the leader and the preferred replica.",
		goal:        model.NamedLeader,
	},
}

// electionMethodIndex returns the index of the method with the given strategy or goal. The other argument must be 0.
func electionMethodIndex(strategy model.Strategy, goal model.LeaderGoal) int {
	return slices.IndexFunc(electionMethods, func(m electionMethod) bool { return m.strategy == strategy && m.goal == goal })
}

// reordersReplicas reports whether the method has a goal instead of one of Kafka's strategies.
func (m electionMethod) reordersReplicas() bool { return m.goal != 0 }

// isClusterWide reports whether the method is about whole brokers, so that it starts with all
// partitions as its scope instead of the selected row.
func (m electionMethod) isClusterWide() bool {
	return m.reordersReplicas() && m.goal != model.NamedLeader
}

// leaderElectionDialog is the dialog that previews a leadership change and runs it when the operator presses y.
type leaderElectionDialog struct {
	// The method.
	method      int  // an index into methods, or undecidedMethod
	autoSelects bool // the dialog may switch to a better method, until the operator presses a key
	whatIf      bool // the tab previews a broker's failure or shutdown, instead of an election to run

	// The scope. The cluster-wide methods remember their choice separately from the others.
	scopes         []model.Scope // those that the tab key cycles through
	wideScopeIndex int           // the choice of the cluster-wide methods
	rowScopeIndex  int           // the choice of the other methods

	// The broker, in the tabs that are about one.
	brokers     list[int32] // the list beside the preview
	broker      int32       // the broker that the preview is about
	drainTarget drainTarget // if set, a drain uses this instead of the list's cursor

	// The preview. See dialog_election_preview.go for how these fields change.
	needsRequest bool            // no preview has been requested for the current choices
	pending      *previewRequest // the request that awaits its response, or nil
	basis        previewBasis    // the cluster's state at the latest request
	requestedAt  int64           // the time of that request, in Unix milliseconds
	forecast     *forecast       // the formatted preview; nil until one arrives for the current choices

	// The confirmation.
	guard          confirmGuard
	planDialog     *planDialog // holds the plan that a real cluster needs; nil until that is requested
	hiddenWarnings int         // the number of warnings for which the screen had no room

	// What is on the screen.
	openGroup   int       // the index of the forecast's group whose partitions are listed
	rows        list[int] // the cursor in that group
	showReasons bool      // on a narrow screen, explain the selected row instead of showing the brokers
	message     span      // a remark on the last key, or on a choice that the dialog has made
}

// newElection returns the election dialog, for the selected row or for all partitions. While leaders
// are being moved in batches, it returns a question that offers to stop that instead.
func newElection(d *dashboard) dialog {
	if isMovingLeaders(d.frame) {
		return &question{
			name:     words.Capitalized(d.frame.Batches.What),
			lines:    []string{"Leaders are still being moved. If you stop now, completed moves won't be undone."},
			yesLabel: "stop after this batch",
			onYes:    outcome{close: 1, command: model.StopBatches{}},
		}
	}
	return newElectionWith(d, undecidedMethod, scopesOf(d.subjectToChange())[0])
}

// newElectionWith returns an election dialog that starts with the given method and scope.
func newElectionWith(d *dashboard, method int, scope model.Scope) *leaderElectionDialog {
	e := &leaderElectionDialog{
		method:      method,
		autoSelects: method == undecidedMethod,
		scopes:      scopesOf(d.subjectToChange()),
		broker:      model.NoBroker,
	}
	e.wideScopeIndex = len(e.scopes) - 1 // all partitions
	e.selectScope(scope)
	e.brokers.choose(words.BrokerIn(d.subjectToChange()))
	return e
}

// previewDialogFor returns the dialog that previews c, or nil if there is none. Elections, most
// reorderings of replicas and the dropping of a step have one.
func previewDialogFor(d *dashboard, c model.Command) dialog {
	switch c := c.(type) {
	case model.RunElection:
		return newElectionWith(d, electionMethodIndex(c.Strategy, 0), c.Scope)

	case model.DropStep:
		return newDropDialog(d, c)

	case model.MoveLeaders:
		if c.Partitions != nil || c.Order != nil {
			return nil // the dialog can't express a list of partitions or a given order
		}
		e := newElectionWith(d, electionMethodIndex(0, c.Goal), c.Scope)
		if c.Goal == model.NamedLeader {
			e.brokers.choose(c.Leader)
		} else {
			e.setDrainTarget(drainTarget{brokers: c.Brokers, rack: c.Rack})
		}
		return e
	}
	return nil
}

// chosenMethod returns the selected method, or the zero method while that is undecided.
func (e *leaderElectionDialog) chosenMethod() electionMethod {
	if e.method == undecidedMethod {
		return electionMethod{}
	}
	return electionMethods[e.method]
}

// selectMethod switches to the tab of another method.
func (e *leaderElectionDialog) selectMethod(method int) {
	e.method = method
	e.whatIf = false
	e.discardPreview()
}

// scopesOf returns the scopes that fit a subject, starting with the narrowest and ending with all
// partitions. For example, a partition yields itself, its topic and all partitions.
func scopesOf(subject model.Subject) []model.Scope {
	var scopes []model.Scope
	add := func(s model.Subject) { scopes = append(scopes, model.Scope{Subject: s}) }

	switch subject.Kind {
	case model.ReplicaSubject, model.PartitionSubject:
		add(model.PartitionAsSubject(model.TP(subject.Topic, subject.Partition)))
		add(words.TopicSubject(subject.Topic))
		if subject.Kind == model.ReplicaSubject {
			add(words.BrokerSubject(subject.Broker))
		}
	case model.TopicSubject, model.BrokerSubject:
		add(subject)
	}
	return append(scopes, allPartitionsScope)
}

// allPartitionsScope is the scope without a subject, which selects the whole cluster.
var allPartitionsScope = model.Scope{}

func scopeName(s model.Scope) string {
	switch s.Subject.Kind {
	case model.NoSubject:
		return "all partitions"
	case model.BrokerSubject:
		return "the partitions on broker " + itoa(s.Subject.Broker)
	}
	return words.SubjectName(s.Subject)
}

// canChooseScope reports whether the current tab lets the operator choose a scope.
func (e *leaderElectionDialog) canChooseScope() bool { return e.method != restoreMethod && !e.whatIf }

// scopeIndex returns the index in e.scopes of the selected method's scope.
func (e *leaderElectionDialog) scopeIndex() int {
	if e.chosenMethod().isClusterWide() {
		return e.wideScopeIndex
	}
	return e.rowScopeIndex
}

func (e *leaderElectionDialog) chosenScope() model.Scope { return e.scopes[e.scopeIndex()] }

func (e *leaderElectionDialog) nextScope() model.Scope {
	return e.scopes[(e.scopeIndex()+1)%len(e.scopes)]
}

// selectScope sets the scope of the selected method, and adds it to e.scopes if it is new.
func (e *leaderElectionDialog) selectScope(scope model.Scope) {
	if !slices.Contains(e.scopes, scope) {
		e.scopes = append(e.scopes, scope)
	}

	index := slices.Index(e.scopes, scope)
	if e.chosenMethod().isClusterWide() {
		e.wideScopeIndex = index
	} else {
		e.rowScopeIndex = index
	}
	e.discardPreview()
}

// scopeForm returns a form that sets the scope to any topic, partition or broker.
func (e *leaderElectionDialog) scopeForm() dialog {
	return &form{
		name:        "Elect leaders for",
		submitLabel: "preview",
		about:       []string{"Enter a topic, a partition such as orders-0, or broker 3."},
		fields:      []formField{newField("name", "", "empty: all partitions").withPicker(offerScopes)},
		build: func(d *dashboard, values []string) (model.Command, error) {
			scope, err := parseElectionScope(d.frame, values[0])
			if err != nil {
				return nil, err
			}
			e.selectScope(scope)
			return nil, nil // there is no command to send
		},
	}
}

// parseElectionScope returns the scope for a name such as "orders", "orders-0" or "broker 3". An
// empty name means all partitions.
func parseElectionScope(f *model.Frame, name string) (model.Scope, error) {
	if name == "" {
		return allPartitionsScope, nil
	}
	if subject := subjectNamed(f.Cluster(), name); subject.Kind != model.NoSubject {
		return scopesOf(subject)[0], nil
	}

	id, isID := model.ParseID(strings.TrimPrefix(name, "broker "))
	if isID && facts.BrokerOf(f, id) != nil {
		return model.Scope{Subject: words.BrokerSubject(id)}, nil
	}
	return model.Scope{}, nameNotFoundError(f, "topic, partition or broker", name)
}

func (e *leaderElectionDialog) title() string {
	if e.whatIf && e.broker != model.NoBroker {
		return e.whatIfTitle()
	}

	scope := e.chosenScope()
	if fc := e.forecast; fc != nil {
		switch {
		case fc.isReordering():
			return strings.TrimSuffix(words.Sentence(fc.description), ".")
		case fc.preview.Scope.OnlyOffline:
			return "Elect leaders for " + model.Plural(fc.preview.Total, "offline partition")
		case fc.preview.Total > 1 && scope == allPartitionsScope:
			return fmt.Sprintf("Elect leaders for all %d partitions", fc.preview.Total)
		}
	}
	return "Elect leaders for " + scopeName(scope)
}

func (e *leaderElectionDialog) size(*dashboard) (w, h int) { return wholeScreen, wholeScreen }
