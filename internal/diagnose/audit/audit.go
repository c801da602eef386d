package audit

import (
	"context"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/util/progress"
	"kstate/model"
)

// An Audit checks one cluster snapshot for problems and finds remedies for them.
type Audit struct {
	Snapshot *state.Snapshot
	Cluster  *state.Cluster // what follows from it
	Target   rules.Target   // for the commands of remedies
	Ignore   IgnoreList     // for Verdict and IfDown

	startupBlockers []state.ZnodeError
	checker         *rules.Checker
	tries           *progress.Task // may be nil

	maxPartitions int // of a copy; see whatif.PartFor
}

// New returns an Audit of snap. It simulates a controller startup on the parts of the cluster that
// look suspect, to find any znodes that would block one.
func New(snap *state.Snapshot) (*Audit, error) { return Prepare(context.Background(), snap) }

// Prepare is like New but takes a context, which is used to report progress.
func Prepare(ctx context.Context, snap *state.Snapshot) (*Audit, error) {
	return ofCluster(ctx, snap, state.Decode(ctx, snap))
}

// Of is like Prepare but for a snapshot that was just read from the given source. It may read the
// source again, as described in source.Decode.
func Of(ctx context.Context, from source.Source, snap *state.Snapshot) (*Audit, error) {
	snap, cluster, err := source.Decode(ctx, from, snap)
	if err != nil {
		return nil, err
	}
	return ofCluster(ctx, snap, cluster)
}

// CountTries starts a progress task that counts the simulated remedies. The caller must end the task.
func (a *Audit) CountTries(ctx context.Context) *progress.Task {
	a.tries = progress.Begin(ctx, "testing fixes on a copy", "attempt")
	return a.tries
}

// ofCluster is like Prepare but for a snapshot that has already been decoded into cluster.
func ofCluster(ctx context.Context, snap *state.Snapshot, cluster *state.Cluster) (*Audit, error) {
	blockers, err := whatif.StartupBlockers(ctx, snap, cluster)
	if err != nil {
		return nil, err
	}
	return newAudit(snap, cluster, blockers), nil
}

func newAudit(snap *state.Snapshot, cluster *state.Cluster, blockers []state.ZnodeError, stopped ...int32) *Audit {
	written := func(path string) int64 {
		if n := snap.Znodes.Find(path); n != nil {
			return n.Mtime
		}
		return 0
	}
	created := func(path string) int64 {
		if n := snap.Znodes.Find(path); n != nil {
			return n.Ctime
		}
		return 0
	}
	facts := rules.Facts{Snapshot: snap, Created: created, StartupBlockers: blockers, Chroots: snap.OtherChroots(), Written: written, Stopped: stopped}
	a := &Audit{Snapshot: snap, Cluster: cluster, startupBlockers: blockers, maxPartitions: maxSimulatedPartitions}
	facts.ObjectionToStop = a.objectionToStop(facts)
	a.checker = rules.OfCluster(cluster).With(facts)
	return a
}

// Check runs all rules and returns the findings, most severe first.
func (a *Audit) Check() []model.Finding { return a.checker.Findings() }

// A Result is an Audit together with its findings.
type Result struct {
	*Audit
	Findings []model.Finding // worst first
}

// Run reads a cluster from a source and runs all rules on it.
func Run(ctx context.Context, from source.Source) (*Result, error) {
	return RunWith(ctx, from, rules.ByReplica)
}

// RunWith is like Run but lets the caller choose the level of detail. A dead broker can be reported
// just once, or with an additional finding for each of its replicas.
func RunWith(ctx context.Context, from source.Source, detail rules.Detail) (*Result, error) {
	snap, err := from.Snapshot(ctx, source.ControllerZnodes)
	if err != nil {
		return nil, err
	}
	a, err := Of(ctx, from, snap)
	if err != nil {
		return nil, err
	}
	task := progress.Begin(ctx, "checking the cluster", progress.Partitions)
	defer task.End()
	return &Result{a, a.checker.FindingsExcept(nil, detail, task)}, nil
}
