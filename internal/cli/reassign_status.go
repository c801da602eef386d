package cli

import (
	"strings"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/ops/admin"
	"kstate/internal/util/term"
	"kstate/model/znode"
)

// This file has the read-only modes of kstate reassign: --list shows the running reassignments, and
// --verify compares the cluster with a list of target assignments.

// movesReport is the --json output of kstate reassign with --list or --verify.
type movesReport struct {
	Moves          []admin.Move `json:"reassignments"`
	StillThrottled []string     `json:"still_throttled,omitempty"`
}

// showMoves prints the running reassignments for --list, or the progress of the given ones for --verify.
func showMoves(inv *invocation, toVerify []znode.PartitionReassignment) error {
	loaded, err := loadCluster(inv, source.ControllerZnodes)
	if err != nil {
		return err
	}
	cluster := loaded.cluster

	var moves []admin.Move
	unfinished := 0
	if inv.has(verifyFlag) {
		moves, unfinished = admin.VerifyMoves(cluster.View(), toVerify)
	} else {
		moves = admin.Moves(cluster.View())
	}
	admin.AddCopyProgress(moves, cluster)
	result := movesReport{Moves: moves, StillThrottled: admin.StillThrottled(moves, cluster)}

	if inv.has(jsonFlag) {
		err = writeJSON(inv.console.out, result)
	} else {
		err = writeMoves(inv, result, cluster)
	}
	if err := loaded.finish(err); err != nil {
		return err
	}
	if unfinished > 0 {
		return &exitCodeError{code: exitFound}
	}
	return nil
}

func writeMoves(inv *invocation, result movesReport, cluster *state.Cluster) error {
	p := term.NewPrinter(inv.console.out)
	for i := range result.Moves {
		p.Line(term.Plain.Of(result.Moves[i].String()))
	}

	if inv.has(listFlag) {
		if len(result.Moves) == 0 {
			p.Line(term.Plain.Of("no partitions are being reassigned"))
		} else if cluster.Predates24() {
			p.Line(term.Warn.Of("these brokers are older than Kafka 2.4 and cannot cancel a reassignment"))
		}
	}
	if topics := result.StillThrottled; len(topics) > 0 {
		p.Line(term.Warn.Sprintf("WARNING: the throttle on %s is still set. To remove it:", strings.Join(topics, ", ")))
		for _, command := range throttleRemovalCommands(topics) {
			p.Item(term.Plain.Of("  "), term.Command.Sprintf("%s %s", command, liveClusterArguments(inv)))
		}
	}
	return p.Flush()
}
