package state

import (
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// Facts are the kinds of information that a diagnosis can depend on, such as partition states.
// These tests check that a Cluster knows which ones it lacks, and why. They use a testTree (see
// fixture_test.go), which has the topics t and u.

func TestCheckTopicFactsNamesReasonForMissingFacts(t *testing.T) {
	denyReadingState := func(tree *testTree) { tree.denyRead(t0StatePath) }
	paste := Paste{Tool: "kafka-topics --describe"}

	tests := []struct {
		name  string
		setup treeChange
		topic string
		facts Facts
		want  *MissingFacts // nil if the facts are known
	}{
		{
			name:  "everything is readable",
			topic: "t",
			facts: AllFacts,
		},
		{
			name:  "unreadable state",
			setup: denyReadingState,
			topic: "t",
			facts: States,
			want:  &MissingFacts{Facts: States, Reason: PermissionDenied, Path: t0StatePath},
		},
		{
			name:  "unreadable state does not affect other facts",
			setup: denyReadingState,
			topic: "t",
			facts: Assignments,
		},
		{
			name:  "unreadable state does not affect other topics",
			setup: denyReadingState,
			topic: "u",
			facts: States,
		},
		{
			name:  "unreadable deletion markers",
			setup: func(tree *testTree) { tree.denyRead(znode.DeleteTopicsPath) },
			topic: "t",
			facts: Deletions,
			want:  &MissingFacts{Facts: Deletions, Reason: PermissionDenied, Path: znode.DeleteTopicsPath},
		},
		{
			name: "failed read",
			setup: func(tree *testTree) {
				tree.Apply(model.Znode{Path: t0StatePath, Err: model.CodeConnectionLoss.String()})
			},
			topic: "t",
			facts: States,
			want:  &MissingFacts{Facts: States, Reason: ReadFailed, Path: t0StatePath},
		},
		{
			name:  "malformed state counts as read",
			setup: func(tree *testTree) { tree.put(t0StatePath, "{") },
			topic: "t",
			facts: States,
		},
		{
			name:  "pasted tool output",
			setup: func(tree *testTree) { tree.Config.Paste = paste },
			topic: "t",
			facts: Znodes,
			want:  &MissingFacts{Facts: paste.missingFacts(), Reason: NotInPaste},
		},
		{
			name:  "KRaft controller that may not be writing to ZooKeeper",
			setup: func(tree *testTree) { tree.migrateToKRaft() },
			topic: "t",
			facts: States,
			want:  &MissingFacts{Facts: ZooKeeperMode | LiveBrokers | States, Reason: OwnedByKRaft},
		},
		{
			name: "KRaft controller in dual-write mode",
			setup: func(tree *testTree) {
				tree.migrateToKRaft()
				tree.Config.DualWrite = true
			},
			topic: "t",
			facts: States,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := clusterAfter(tt.setup)

			checkEqual(t, "CheckTopicFacts", s.CheckTopicFacts(tt.topic, tt.facts), tt.want)
			listedAsMissing := s.Coverage().Missing(tt.topic)&tt.facts != 0
			checkEqual(t, "listed by Coverage.Missing", listedAsMissing, tt.want != nil)
		})
	}
}

func TestCoverageListsOnlyUnreadableZnodesAsUnread(t *testing.T) {
	tree := newTestTree()
	tree.denyRead(t0StatePath)
	tree.denyRead(znode.DeleteTopicsPath)

	coverage := tree.cluster().Coverage()

	checkEqual(t, "unread facts", coverage.Unread().Missing("t"), States|Deletions)
	checkEqual(t, "paths", coverage.Paths(States|ControllerMemory), []string{t0StatePath})
	checkEqual(t, "number of messages about states", len(coverage.NotRead(States)), 1)
	checkEqual(t, "messages about assignments", coverage.NotRead(Assignments), nil)
}

func TestCheckFactsSuggestsQueryOnlyUntilBrokersAreQueried(t *testing.T) {
	const suggestQuery = "pass --ask-brokers"
	tree := newTestTree()
	tree.denyRead(znode.BrokerDefaultConfigPath())
	checkEqual(t, "advice before the query", tree.cluster().CheckFacts(BrokerSettings).Supply(), suggestQuery)

	tree.queryBrokers()
	tree.reportLog("t", 1, 2, 3)
	s := tree.cluster()
	if got := s.CheckFacts(BrokerSettings).Supply(); got == suggestQuery {
		t.Errorf("advice after the query: got %q, want something else", got)
	}
	checkEqual(t, "missing states", s.CheckFacts(States), nil)
}

func TestCheckZnode(t *testing.T) {
	const usersPath = "/config/users"
	tree := newTestTree()
	tree.denyRead(znode.TopicPath("t"))
	tree.denyRead(usersPath)
	tree.denyRead(znode.DeleteTopicsPath)
	tree.markForDeletion("u")
	s := tree.cluster()

	tests := []struct {
		name        string
		path        string
		wantUnknown bool
	}{
		{"readable", znode.TopicPath("u"), false},
		{"unreadable", znode.TopicPath("t"), true},
		{"below an unreadable znode", t0StatePath, true},
		{"seen although its parent is unreadable", znode.DeleteTopicPath("u"), false},
		{"unreadable, but holds no facts", usersPath, false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			checkEqual(t, tt.path+" is unknown", s.CheckZnode(tt.path) != nil, tt.wantUnknown)
		})
	}
}
