package debugger

import "kstate/model"

// A forecastRecorder adds records to a forecast. To limit memory use in a large forecast, it counts
// repeated transitions instead of storing each one.
type forecastRecorder struct {
	*model.Forecast
	externalSteps int                    // and requests
	first         map[transitionKind]int // index in Records, for the current phase
	unclean       bool                   // the current phase has a record of an unclean decision
}

// A transitionKind is the key for grouping similar state transitions, so that a single record can
// represent them all.
type transitionKind struct {
	partition [2]model.PartitionState // from and to
	replica   [2]model.ReplicaState
	refused   bool
	topic     string
	broker    int32
}

func transitionKindOf(step model.Step) transitionKind {
	switch s := step.(type) {
	case *model.MovePartition:
		return transitionKind{partition: [...]model.PartitionState{s.From, s.To}, topic: s.Topic}
	case *model.RefusePartition:
		return transitionKind{refused: true, topic: s.Topic, broker: model.NoBroker}
	case *model.MoveReplica:
		return transitionKind{replica: [...]model.ReplicaState{s.From, s.To}, topic: s.Topic, broker: s.Broker}
	case *model.RefuseReplica:
		return transitionKind{refused: true, topic: s.Topic, broker: s.Broker}
	}
	return transitionKind{}
}

func (k *forecastRecorder) add(r *model.Record) {
	if r.BeginsPhase || k.first == nil {
		k.first = map[transitionKind]int{}
		k.unclean = false
	}
	_, marks := r.Step.(*model.Mark)
	decision, decides := r.Step.(*model.Elect)
	switch {
	case Performed(r.Step):
		k.externalSteps++
	case len(k.Records) < detailedForecastRecords, marks, r.BeginsPhase:
	case decides && decision.Verdict.Unclean && !k.unclean:
		k.unclean = true
	case r.IsTransition():
		kind := transitionKindOf(r.Step)
		if i, repeats := k.first[kind]; repeats {
			k.Repeats[i]++
			return
		}
		k.first[kind] = len(k.Records)
	default:
		return
	}
	k.Records = append(k.Records, *r)
}
