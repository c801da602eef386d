package debugger

import (
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
)

// detailedForecastRecords is how many records a forecast stores before it starts to leave some out.
const detailedForecastRecords = 1000

// A forecastRecorder adds records to a forecast, which is a list of the steps that the controller is
// predicted to take. To limit memory use, it stores only the following steps once the forecast is large:
//
//   - steps with external effects, such as ZooKeeper calls and broker requests;
//   - changes to the sets of topics that are being deleted (model.Mark);
//   - the first step of each phase, which is a batch of related transitions;
//   - in each phase, the first unclean election and the first state transition of each kind.
//
// It counts the other transitions in Forecast.Repeats, and discards the remaining steps.
type forecastRecorder struct {
	*frame.Forecast
	externalSteps int // the number of steps with external effects so far

	// These fields describe the current phase.
	firstOfKind        map[transitionKind]int // the index in Records of the transition that represents each kind
	hasUncleanElection bool
}

// A transitionKind is the key for grouping similar state transitions, so that a single record can
// represent them all.
type transitionKind struct {
	partitionFrom, partitionTo model.PartitionState
	replicaFrom, replicaTo     model.ReplicaState

	refused bool
	topic   string
	broker  int32
}

func transitionKindOf(step model.Step) transitionKind {
	switch s := step.(type) {
	case *model.MovePartition:
		return transitionKind{partitionFrom: s.From, partitionTo: s.To, topic: s.Topic}
	case *model.RefusePartition:
		return transitionKind{refused: true, topic: s.Topic, broker: model.NoBroker}
	case *model.MoveReplica:
		return transitionKind{replicaFrom: s.From, replicaTo: s.To, topic: s.Topic, broker: s.Broker}
	case *model.RefuseReplica:
		return transitionKind{refused: true, topic: s.Topic, broker: s.Broker}
	}
	return transitionKind{}
}

// add stores, counts or discards r.
func (f *forecastRecorder) add(r *history.Record) {
	if r.BeginsPhase || f.firstOfKind == nil {
		f.firstOfKind = map[transitionKind]int{}
		f.hasUncleanElection = false
	}

	isSmall := len(f.Records) < detailedForecastRecords
	_, isMark := r.Step.(*model.Mark)
	switch {
	case HasExternalEffect(r.Step):
		f.externalSteps++
		f.store(r)
	case isSmall, isMark, r.BeginsPhase:
		f.store(r)
	case isUncleanElection(r.Step) && !f.hasUncleanElection:
		f.hasUncleanElection = true
		f.store(r)
	case r.IsTransition():
		f.storeOrCountTransition(r)
	}
}

// storeOrCountTransition stores r if it is the phase's first transition of its kind. Otherwise it counts
// r as a repeat of that one.
func (f *forecastRecorder) storeOrCountTransition(r *history.Record) {
	kind := transitionKindOf(r.Step)
	if first, ok := f.firstOfKind[kind]; ok {
		f.Repeats[first]++
		return
	}
	f.firstOfKind[kind] = len(f.Records)
	f.store(r)
}

func (f *forecastRecorder) store(r *history.Record) { f.Records = append(f.Records, *r) }

func isUncleanElection(step model.Step) bool {
	election, ok := step.(*model.Elect)
	return ok && election.Verdict.Unclean
}
