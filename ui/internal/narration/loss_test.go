package narration

import (
	"testing"

	"kstate/model"
	"kstate/ui/internal/story"
)

// pausedBefore returns the narrator of a lab that deletes the topic orders, and has taken some steps. The frame has a
// forecast if the held step is followed by others.
func pausedBefore(size model.Grain, taken, ahead []model.Step) *Narrator {
	cluster := model.NewCluster()
	cluster.QueueTopicDeletion("orders")
	history := model.NewHistory(0)
	for _, step := range taken {
		history.Append(model.Record{EventSeq: 1, Step: step})
	}
	f := &model.Frame{Mode: model.LabMode, Run: model.Paused, View: cluster.Freeze(), History: history.Snapshot(), At: ahead[0]}
	if len(ahead) > 1 {
		f.Forecast = &model.Forecast{}
		for _, step := range ahead {
			f.Forecast.Records = append(f.Forecast.Records, model.Record{EventSeq: 1, Step: step})
		}
	}
	n := &Narrator{Frame: f, Following: &story.Following{}, Pace: &Pace{Held: true}, StepSize: size, Shown: &ShownSteps{}}
	n.Following.Update(f)
	return n
}

func TestLoss(t *testing.T) {
	type steps = []model.Step
	begin := func(e model.Event) model.Step { return &model.Begin{Event: model.QueuedEvent{Event: e}} }
	stop := func(topic string, deletes bool) model.Step {
		entry := model.StopReplicaEntry{TopicPartition: model.TP(topic, 0), Delete: deletes}
		return &model.Send{Broker: 1, Request: &model.StopReplicaRequest{Entries: []model.StopReplicaEntry{entry}}}
	}
	tp := model.TP("clicks", 0)
	var (
		brokerChange  = begin(&model.BrokerChange{})
		askUnclean    = begin(&model.OperatorElection{Strategy: model.OfflineUncleanStrategy})
		queueClicks   = &model.Mark{Topic: "clicks", Set: model.ToBeDeleted, On: true}
		startDeletion = &model.MoveReplica{Replica: model.Replica{TopicPartition: model.TP("orders", 0)}, To: model.ReplicaDeletionStarted}
		clean         = &model.Elect{TopicPartition: tp, Verdict: model.Verdict{Leader: 1}}
		unclean       = &model.Elect{TopicPartition: tp, Verdict: model.Verdict{Leader: 1, Unclean: true}}
		write         = &model.Call{Ops: []model.Op{{Kind: model.OpSet, Path: model.TopicPartitionStatePath(tp)}}}
	)
	for _, c := range []struct {
		name         string
		size         model.Grain
		taken, ahead steps
		warns        bool
	}{
		{"a resumed deletion", model.EventGrain, nil, steps{brokerChange, stop("orders", true)}, true},
		{"a deletion that a failover finds", model.EventGrain, nil, steps{begin(&model.Startup{}), queueClicks, stop("clicks", true)}, true},
		{"the old replica of a reassignment", model.EventGrain, nil, steps{brokerChange, stop("clicks", true)}, false},
		{"a replica that is only stopped", model.EventGrain, nil, steps{brokerChange, stop("orders", false)}, false},
		{"an unclean election in an event", model.EventGrain, nil, steps{brokerChange, unclean, write}, true},
		{"a clean election", model.EventGrain, nil, steps{brokerChange, clean, write}, false},
		{"a decision without its write", model.EffectGrain, nil, steps{brokerChange, unclean}, false},
		{"an earlier unclean decision", model.TransitionGrain, steps{unclean}, steps{clean, write}, true},

		{"no forecast: the start of a deletion", model.EffectGrain, nil, steps{startDeletion}, true},
		{"no forecast: the request that deletes", model.IOGrain, nil, steps{stop("orders", true)}, true},
		{"no forecast: the write of an unclean election", model.EffectGrain, steps{unclean}, steps{write}, true},
		{"no forecast: a request for an unclean election", model.EventGrain, nil, steps{askUnclean}, true},
		{"a forecast takes no warning away", model.EventGrain, nil, steps{askUnclean, clean, write}, true},
	} {
		if loss := pausedBefore(c.size, c.taken, c.ahead).Loss(); (loss != "") != c.warns {
			t.Errorf("%s: the loss is %q", c.name, loss)
		}
	}
}
