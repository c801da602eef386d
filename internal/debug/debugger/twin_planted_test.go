package debugger_test

import (
	"slices"
	"strings"
	"testing"

	"kstate/internal/debug/debugger"
	"kstate/internal/debug/hold"
	"kstate/internal/zk/server"
	"kstate/model"
)

// plantedBug puts a fault between kstate and the cluster, or between kstate and the operator.
type plantedBug func(*twin, *debugger.Options)

// inDrop changes what a drop tells the engine to do.
func inDrop(change func(*twin, *model.StepDropped)) plantedBug {
	return func(w *twin, options *debugger.Options) {
		judge := options.Dropping
		options.Dropping = func(d *hold.Drop) {
			w.update(func() { change(w, &d.Input) })
			judge(d)
		}
	}
}

// inDescription changes what the operator is told about the held request.
func inDescription(change func(*twin, *model.HeldRequest)) plantedBug {
	return func(w *twin, _ *debugger.Options) {
		w.falsifyDescription = func(r *model.HeldRequest) { change(w, r) }
	}
}

// markerKeeper reports the removal of a deletion's marker, but puts the marker back.
type markerKeeper struct{ *twinCluster }

func (c markerKeeper) Perform(step model.Step) model.Result {
	result := c.twinCluster.Perform(step)
	if call, ok := step.(*model.Call); ok && call.Ops[0].Kind == model.OpDelete {
		c.update(func() {
			if ref := model.ParsePath(call.Ops[0].Path); ref.Kind == model.DeleteTopicZnode && c.topicExists(ref.Topic) {
				c.store.Apply(0, server.Create(call.Ops[0].Path, nil, 0))
			}
		})
	}
	return result
}

func keepsMarkers(w *twin, options *debugger.Options) { options.Env = markerKeeper{w.twinCluster} }

// takesOutdatedSteps uses the lab's rules.
func takesOutdatedSteps(_ *twin, options *debugger.Options) { options.Mode = model.LabMode }

var (
	hidesErasedLogs = inDescription(func(w *twin, r *model.HeldRequest) {
		r.TooLate = ""
		r.Withdrawal.Deletions = []string{w.partition.Topic}
	})
	hidesErasedOffsets = inDescription(func(_ *twin, r *model.HeldRequest) { r.Lost = "" })

	forgetsGoneBrokers = inDrop(func(_ *twin, in *model.StepDropped) { in.Withdraw.Gone = nil })
	keepsDeletions     = inDrop(func(_ *twin, in *model.StepDropped) { in.Withdraw.Deletions = nil })
	keepsMoves         = inDrop(func(_ *twin, in *model.StepDropped) { in.Withdraw.Reassignments = nil })
	keepsUnclean       = inDrop(func(_ *twin, in *model.StepDropped) { in.Withdraw.ForbidUnclean = nil })
	refusesNobody      = inDrop(func(_ *twin, in *model.StepDropped) { in.Refuse = nil })
	refusesEverybody   = inDrop(func(w *twin, in *model.StepDropped) { in.Refuse = w.partitions })
	withdrawsSubject   = inDrop(func(w *twin, in *model.StepDropped) { in.Withdraw.Deletions = []string{w.partition.Topic} })
	fillsISR           = inDrop(func(w *twin, in *model.StepDropped) {
		in.Withdraw.Leaders = []model.FormerLeader{{TopicPartition: w.partition, Leader: w.originalReplicas[0], ISR: w.originalReplicas}}
	})
)

func TestEachOracleOfTheTwinsCanFail(t *testing.T) {
	const seedsTried = 1000
	firstSeeds := map[string]uint64{"were to be prevented": 267, "although that is forbidden": 66} // shorten the longest searches
	for _, c := range []struct {
		plant                    plantedBug
		operation, ending, fault string
	}{
		{hidesErasedLogs, "a stepped deletion", "space", "promises the logs"},
		{hidesErasedOffsets, "a stepped deletion", "space", "promises the offsets"},
		{withdrawsSubject, "an inherited, blocked deletion", "quitting", "is withdrawn after its logs"},
		{withdrawsSubject, "a deletion by znode", "quitting", "the request of a client is withdrawn"},
		{keepsDeletions, "a stepped deletion", "the timer", "deleted without a key"},
		{keepsDeletions, "a deletion by znode", "abandoning", "although its deletion was abandoned"},
		{keepsMarkers, "a stepped deletion", "abandoning", "is still being deleted"},
		{keepsMoves, "a move", "abandoning", "although it was to return"},
		{keepsUnclean, "a move of an offline partition", "abandoning", "were to be prevented"},
		{refusesNobody, "a deletion", "abandoning", "but its client was told"},
		{refusesNobody, "a move", "abandoning", "but its client was told"},
		{refusesNobody, "a preferred election", "abandoning", "but its client was told"},
		{refusesNobody, "an unclean election", "the timer", "but its client was told"},
		{refusesEverybody, "a deletion", "quitting", "a client is refused"},
		{forgetsGoneBrokers, "a stepped deletion", "quitting", "and after a crash"},
		{fillsISR, "an unclean election", "quitting", "although it lacks records"},
		{takesOutdatedSteps, "an unclean failover", "the timer", "although a broker of the ISR"},
		{takesOutdatedSteps, "an unclean failover", "the timer", "although that is forbidden"},
	} {
		t.Run(c.operation+": "+c.fault, func(t *testing.T) {
			op := operations[slices.IndexFunc(operations, func(o operation) bool { return o.name == c.operation })]
			by := endings[slices.IndexFunc(endings, func(e ending) bool { return e.name == c.ending })]
			for seed := firstSeeds[c.fault]; seed < seedsTried; seed++ {
				if _, faults := compareTwins(t, seed, op, by, c.plant); strings.Contains(faults, c.fault) {
					t.Logf("found with seed %d", seed)
					return
				}
			}
			t.Errorf("not found with %d seeds", seedsTried)
		})
	}
}
