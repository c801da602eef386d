package ui

import (
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/words"
)

// The scope of an election is the set of partitions that it covers: one partition, a topic, the
// partitions on a broker, or all partitions. This file has the election dialog's choice of scope.

// electionScopes holds the scopes that the tab key cycles through, and the operator's choice among them.
// The cluster-wide methods, such as a drain, remember their choice separately from the others.
type electionScopes struct {
	all          []model.Scope
	wideIndex    int // the choice of the cluster-wide methods
	regularIndex int // the choice of the other methods
}

// newElectionScopes returns the scopes that fit the selected row. The cluster-wide methods start with
// all partitions, and the others with the narrowest scope.
func newElectionScopes(selected model.Subject) electionScopes {
	all := scopesOf(selected)
	return electionScopes{all: all, wideIndex: len(all) - 1}
}

// regular returns the scope of the methods that aren't cluster-wide, which include Kafka's strategies.
func (s *electionScopes) regular() model.Scope { return s.all[s.regularIndex] }

// indexFor returns the index in s.all of the scope that is chosen for a method.
func (s *electionScopes) indexFor(m electionMethod) int {
	if m.isClusterWide() {
		return s.wideIndex
	}
	return s.regularIndex
}

// choose sets the scope for a method, and adds it to s.all if it is new.
func (s *electionScopes) choose(m electionMethod, scope model.Scope) {
	if !slices.Contains(s.all, scope) {
		s.all = append(s.all, scope)
	}

	index := slices.Index(s.all, scope)
	if m.isClusterWide() {
		s.wideIndex = index
	} else {
		s.regularIndex = index
	}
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

func (e *leaderElectionDialog) chosenScope() model.Scope {
	return e.scopes.all[e.scopes.indexFor(e.chosenMethod())]
}

// nextScope returns the scope that the tab key switches to.
func (e *leaderElectionDialog) nextScope() model.Scope {
	next := e.scopes.indexFor(e.chosenMethod()) + 1
	return e.scopes.all[next%len(e.scopes.all)]
}

// selectScope sets the scope of the selected method.
func (e *leaderElectionDialog) selectScope(scope model.Scope) {
	e.scopes.choose(e.chosenMethod(), scope)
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
