package audit

import (
	"context"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/util/progress"
	"kstate/model/finding"
)

// An Audit checks one cluster snapshot for problems and finds remedies for them.
type Audit struct {
	Snapshot *state.Snapshot
	Cluster  *state.Cluster // Snapshot, decoded
	Target   rules.Target   // how the commands in remedies address the cluster
	Ignore   IgnoreList     // the findings that Verdict and IfDown accept

	checker         *rules.Checker
	startupBlockers []state.ZnodeError // the znodes that would keep a new controller from starting

	maxPartitions int            // limits the size of a simulation; see whatif.PartFor
	tries         *progress.Task // counts the simulations; nil unless CountTries was called

	isObsolete func(finding.Kind) bool // may be nil; see Monitor.SkipRemedies
}

// maxSimulatedPartitions is the default for Audit.maxPartitions.
const maxSimulatedPartitions = 2000

// Prepare returns an Audit of snap. It simulates a controller startup on the parts of the cluster that
// look suspect, to find any znodes that would block one.
func Prepare(ctx context.Context, snap *state.Snapshot) (*Audit, error) {
	return prepareDecoded(ctx, snap, state.Decode(ctx, snap))
}

// Of is like Prepare but for a snapshot that was just read from the given source. It may read the
// source again, as described in source.Decode.
func Of(ctx context.Context, from source.Source, snap *state.Snapshot) (*Audit, error) {
	snap, cluster, err := source.Decode(ctx, from, snap)
	if err != nil {
		return nil, err
	}
	return prepareDecoded(ctx, snap, cluster)
}

// CountTries starts a progress task that counts the simulated remedies. The caller must end the task.
func (a *Audit) CountTries(ctx context.Context) *progress.Task {
	a.tries = progress.Begin(ctx, "testing fixes on a copy", "attempt")
	return a.tries
}

// prepareDecoded is like Prepare but for a snapshot that has already been decoded into cluster.
func prepareDecoded(ctx context.Context, snap *state.Snapshot, cluster *state.Cluster) (*Audit, error) {
	blockers, err := whatif.StartupBlockers(ctx, snap, cluster)
	if err != nil {
		return nil, err
	}
	return newAudit(snap, cluster, blockers), nil
}

// newAudit returns an Audit of a cluster whose startup blockers are already known. The stopped
// brokers are those that are still registered but were seen to stop.
func newAudit(snap *state.Snapshot, cluster *state.Cluster, blockers []state.ZnodeError, stopped ...int32) *Audit {
	a := &Audit{
		Snapshot:        snap,
		Cluster:         cluster,
		startupBlockers: blockers,
		maxPartitions:   maxSimulatedPartitions,
	}

	facts := rules.Facts{
		Snapshot:        snap,
		StartupBlockers: blockers,
		Chroots:         snap.OtherChroots(),
		Stopped:         stopped,
		Created: func(path string) int64 {
			if znode := snap.Znodes.Find(path); znode != nil {
				return znode.Ctime
			}
			return 0
		},
		Written: func(path string) int64 {
			if znode := snap.Znodes.Find(path); znode != nil {
				return znode.Mtime
			}
			return 0
		},
	}
	facts.ObjectionToStop = a.objectionToStop(facts)

	a.checker = rules.OfCluster(cluster).WithFacts(facts)
	return a
}

// Check runs all rules and returns the findings, most severe first.
func (a *Audit) Check() []finding.Finding { return a.checker.Findings() }

// A Result is an Audit together with its findings.
type Result struct {
	*Audit
	Findings []finding.Finding // worst first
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
	findings := a.checker.FindingsWithCache(nil, detail, task)
	return &Result{Audit: a, Findings: findings}, nil
}
