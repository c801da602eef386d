package cli

import (
	"testing"
)

// kstate tries each change on a copy of the cluster first, so the plan of a dry run predicts the result.
// In a plan, "ok" marks a check that passed and "NO" one that failed.
func TestDryRunPredictsResult(t *testing.T) {
	const (
		move   = "controller move"
		remove = "topics delete --topic "
		keep   = "topics delete --cancel --topic "
	)
	tests := []struct {
		name, tree, line string
		wantExit         int
		wantStdout       string
	}{
		// Controller failovers.
		{
			name: "next controller would crash", tree: crashingControllerTree, line: move,
			wantExit:   exitError,
			wantStdout: "NO  no other broker can become the controller: startup fails on /brokers/topics/moved",
		},
		{
			name: "electable partition", tree: offlinePartitionsTree, line: move,
			wantExit: exitOK, wantStdout: "these partitions get a leader: payments-2",
		},
		{
			name: "unclean election is enabled", tree: uncleanTopicTree, line: move,
			wantExit:   exitOK,
			wantStdout: "WARNING: out-of-sync replicas will be elected, and records will be LOST: events-0",
		},
		{
			name: "missing topic ID", tree: missingTopicIDTree, line: move,
			wantExit:   exitOK,
			wantStdout: "WARNING: grown has lost its topic id. The next controller will generate one, and brokers will then refuse to serve the topic",
		},
		{
			name: "malformed topic znode", tree: malformedTopicTree, line: move,
			wantExit:   exitOK,
			wantStdout: "WARNING: the next controller will replace the broken znode for broken with one that has no partitions",
		},
		{
			name: "partition without replicas", tree: testTree("no-replicas"), line: move,
			wantExit:   exitError,
			wantStdout: "NO  no other broker can become the controller: startup fails on /brokers/topics/void",
		},
		{
			name: "stray znode", tree: testTree("stray-znode"), line: move,
			wantExit: exitOK, wantStdout: "ok  the cluster will have a working controller: tested on a copy",
		},
		{
			name: "stalled deletion", tree: stalledControllerTree, line: move,
			wantExit: exitOK, wantStdout: "WARNING: a blocked deletion will resume: scratch will be deleted",
		},

		// Deletions, reassignments and elections.
		{
			name: "deletion with a dead replica", tree: offlinePartitionsTree, line: remove + "payments",
			wantExit: exitOK, wantStdout: "WARNING: afterwards, the deletion of payments is waiting for broker 2",
		},
		{
			name: "deletion with live replicas", tree: stuckDeletionTree, line: remove + "clicks",
			wantExit: exitOK, wantStdout: "nothing is blocking the deletion",
		},
		{
			name:     "canceled reassignment",
			tree:     testTree("moved-to-the-only-copy"),
			line:     "reassign --cancel --topic t --partition 0 --bootstrap-server 127.0.0.1:1",
			wantExit: exitError, wantStdout: "NO  the only in-sync replica would be removed from t-0",
		},
		{
			name:       "unclean election",
			tree:       offlinePartitionsTree,
			line:       "elect run --strategy unclean --topic payments --bootstrap-server 127.0.0.1:1",
			wantExit:   exitOK,
			wantStdout: "WARNING: out-of-sync replicas will be elected, and records will be LOST: payments-0",
		},

		// Canceled deletions.
		{
			name: "deletion has not begun", tree: stuckDeletionTree, line: keep + "orders",
			wantExit: exitOK, wantStdout: "orders: 3 partitions unchanged, because the deletion had not reached them",
		},
		{
			name: "cancellation needs a controller", tree: crashingControllerTree, line: keep + "moved",
			wantExit:   exitError,
			wantStdout: "NO  no other broker can become the controller: startup fails on /brokers/topics/moved",
		},
		{
			name: "records may survive", tree: testTree("deletion-has-begun"), line: keep + "t",
			wantExit: exitOK, wantStdout: "t-0: offline until you start broker 3, which may still have its records",
		},
		{
			name: "records may be gone", tree: testTree("deletion-has-begun"), line: keep + "t",
			wantExit:   exitOK,
			wantStdout: "these partitions will come back empty, because every broker that had their records may have been told to delete them: t-1",
		},
		{
			name: "topic is not being deleted", tree: offlinePartitionsTree, line: keep + "payments",
			wantExit: exitError, wantStdout: "NO  there is no request to delete payments",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			runKstate(t, tt.line+" --dry-run --tree", tt.tree).wantExit(tt.wantExit).wantInStdout(tt.wantStdout)
		})
	}
}
