package state

import (
	"testing"

	"kstate/model"
)

func TestCoverageNamesTheReasonForMissingFacts(t *testing.T) {
	denied := func(path string, facts Facts) *MissingFacts {
		return &MissingFacts{Facts: facts, Reason: PermissionDenied, Path: path}
	}
	hideState := func(b *backlogTree) { b.hide(t0StatePath) }
	paste := Paste{Tool: "kafka-topics --describe"}

	for name, c := range map[string]struct {
		stage func(*backlogTree)
		topic string
		facts Facts
		want  *MissingFacts
	}{
		"everything can be read":     {topic: "t", facts: AllFacts},
		"a hidden state":             {stage: hideState, topic: "t", facts: States, want: denied(t0StatePath, States)},
		"other facts of its topic":   {stage: hideState, topic: "t", facts: Assignments},
		"the states of other topics": {stage: hideState, topic: "u", facts: States},
		"hidden deletion requests": {stage: func(b *backlogTree) { b.hide(model.DeleteTopicsPath) },
			topic: "t", facts: Deletions, want: denied(model.DeleteTopicsPath, Deletions)},
		"a read that failed": {stage: func(b *backlogTree) { b.Apply(model.Znode{Path: t0StatePath, Err: model.CodeConnectionLoss.String()}) },
			topic: "t", facts: States, want: &MissingFacts{Facts: States, Reason: ReadFailed, Path: t0StatePath}},
		"a malformed state was still read": {stage: func(b *backlogTree) { b.put(t0StatePath, "{") }, topic: "t", facts: States},
		"a paste": {stage: func(b *backlogTree) { b.Config.Paste = paste },
			topic: "t", facts: Znodes, want: &MissingFacts{Facts: paste.missingFacts(), Reason: NotInPaste}},
		"a KRaft controller that may not write": {stage: (*backlogTree).migrate,
			topic: "t", facts: States, want: &MissingFacts{Facts: ZooKeeperMode | LiveBrokers | States, Reason: OwnedByKRaft}},
		"a KRaft controller in dual write": {topic: "t", facts: States, stage: func(b *backlogTree) {
			b.migrate()
			b.Config.DualWrite = true
		}},
	} {
		s := staged(c.stage)

		equal(t, name, s.CheckTopicFacts(c.topic, c.facts), c.want)
		equal(t, name+": listed as missing", s.Coverage().Missing(c.topic)&c.facts != 0, c.want != nil)
	}
}

func TestCoverageListsOnlyUnreadableZnodesAsUnread(t *testing.T) {
	coverage := staged(func(b *backlogTree) {
		b.hide(t0StatePath)
		b.hide(model.DeleteTopicsPath)
	}).Coverage()

	equal(t, "the unread facts", coverage.Unread().Missing("t"), States|Deletions)
	equal(t, "the paths", coverage.Paths(States|ControllerMemory), []string{t0StatePath})
	equal(t, "messages about states", len(coverage.NotRead(States)), 1)
	equal(t, "messages about assignments", coverage.NotRead(Assignments), nil)
}

func TestCheckFactsSuggestsQueryingTheBrokersOnlyOnce(t *testing.T) {
	hideConfig := func(b *backlogTree) { b.hide(model.BrokerDefaultConfigPath()) }
	suggestsQuery := func(s *Cluster) bool { return s.CheckFacts(BrokerSettings).Supply() == "pass --ask-brokers" }

	equal(t, "before the query", suggestsQuery(staged(hideConfig)), true)
	equal(t, "after the query", suggestsQuery(staged(hideConfig, askAll)), false)
	equal(t, "facts that are known", staged(hideConfig, askAll).CheckFacts(States), nil)
}

func TestCheckZnode(t *testing.T) {
	const usersPath = "/config/users"
	s := staged(func(b *backlogTree) {
		b.hide(model.TopicPath("t"))
		b.hide(usersPath)
		b.hide(model.DeleteTopicsPath)
		b.mark("u")
	})

	for name, c := range map[string]struct {
		path    string
		unknown bool
	}{
		"a readable znode":                 {path: model.TopicPath("u")},
		"a hidden znode":                   {path: model.TopicPath("t"), unknown: true},
		"a znode below a hidden one":       {path: t0StatePath, unknown: true},
		"one that was seen all the same":   {path: model.DeleteTopicPath("u")},
		"a hidden znode that has no facts": {path: usersPath},
	} {
		equal(t, name+": unknown", s.CheckZnode(c.path) != nil, c.unknown)
	}
}
