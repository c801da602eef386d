package narration

import (
	"strings"
	"testing"

	"kstate/model"
)

const (
	logsLost  = "All records will be lost: brokers will delete the logs"
	tailsLost = "Records missing from the new leaders will be lost"
)

func askOperatorElection(s model.Strategy) model.Step {
	return begin(&model.OperatorElection{Strategy: s})
}

func TestLossInTheForecast(t *testing.T) {
	queueClicks := &model.Mark{Topic: "clicks", Set: model.ToBeDeleted, On: true}
	askUnclean := askOperatorElection(model.OfflineUncleanStrategy)
	for _, c := range []struct {
		name         string
		size         model.Grain
		taken, ahead steps
		want         string
	}{
		{"a resumed deletion", model.EventGrain, nil, steps{beginBrokerChange, stop("orders", true)}, logsLost},
		{"a deletion that a failover finds", model.EventGrain, nil, steps{begin(&model.Startup{}), queueClicks, stop("clicks", true)}, logsLost},
		{"the old replica of a reassignment", model.EventGrain, nil, steps{beginBrokerChange, stop("clicks", true)}, ""},
		{"a replica that is only stopped", model.EventGrain, nil, steps{beginBrokerChange, stop("orders", false)}, ""},
		{"an unclean election in an event", model.EventGrain, nil, steps{beginBrokerChange, unclean, write}, tailsLost},
		{"a clean election", model.EventGrain, nil, steps{beginBrokerChange, clean, write}, ""},
		{"a decision without its write", model.EffectGrain, nil, steps{beginBrokerChange, unclean}, ""},
		{"an earlier unclean decision", model.TransitionGrain, steps{unclean}, steps{clean, write}, tailsLost},
		{"one of two is unclean", model.EffectGrain, steps{unclean, elect(clicks1, 2)}, steps{write, tell}, "Records can be lost in 1 partition; notifies broker 1"},
		{"the unclean leader is written already", model.EffectGrain, steps{unclean, write}, steps{goOnline, tell}, ""},
		{"a forecast takes no warning away", model.EventGrain, nil, steps{askUnclean, clean, write}, tailsLost},
	} {
		t.Run(c.name, func(t *testing.T) {
			loss := pausedBefore(c.size, c.taken, c.ahead).LossWarning()
			expect(t, loss, c.want)
			// A narrow screen shows only the first clause, so that clause has to fit.
			firstClause := loss[:strings.IndexAny(loss+":", ":;")]
			if row := " Effect  " + NoWayBackBadge + " " + firstClause + "."; len(row) > 80 {
				t.Errorf("cut off at 80 columns: %s", row)
			}
		})
	}
}

func TestLossWithoutAForecast(t *testing.T) {
	electLeaders := func(kind model.ElectionType) model.Step {
		return begin(&model.ReplicaLeaderElection{Request: &model.ElectLeaders{Type: kind}})
	}
	removeOld := moveReplica(clicks0, model.OfflineReplica, model.ReplicaDeletionStarted)
	stopOrders := moveReplica(orders0, model.OnlineReplica, model.OfflineReplica)
	started := steps{startDeletion}
	for _, c := range []struct {
		name  string
		size  model.Grain
		taken steps
		held  model.Step
		want  string
	}{
		{"the start of a deletion", model.EffectGrain, nil, startDeletion, logsLost},
		{"its transition alone", model.IOGrain, nil, startDeletion, ""},
		{"the request that deletes", model.IOGrain, nil, stop("orders", true), logsLost},
		{"a request that only stops", model.IOGrain, nil, stop("orders", false), ""},
		{"a reassignment removes a replica", model.EffectGrain, nil, removeOld, ""},
		{"a reassignment deletes its log", model.EffectGrain, steps{removeOld}, stop("clicks", true), ""},

		{"unsent deletions: the end of the batch", model.EffectGrain, started, &model.CloseBatch{}, logsLost},
		{"unsent deletions: another request first", model.EffectGrain, started, stop("clicks", false), logsLost},
		{"unsent deletions: another replica first", model.EffectGrain, started, removeOld, logsLost},
		{"unsent deletions: a step too small to send", model.IOGrain, started, &model.CloseBatch{}, ""},
		{"a batch that only stops", model.EffectGrain, steps{stopOrders}, &model.CloseBatch{}, ""},
		{"a later batch: a write", model.EffectGrain, started, write, ""},
		{"a later batch: a transition", model.EffectGrain, started, stopOrders, ""},
		{"a later batch: metadata", model.EffectGrain, started, tell, ""},
		{"the end of the event", model.EventGrain, started, &model.End{}, ""},

		{"the write of an unclean election", model.EffectGrain, steps{unclean}, write, "Records can be lost"},
		{"the write of a clean election", model.EffectGrain, steps{clean}, write, ""},
		{"the operator's unclean election", model.EventGrain, nil, askOperatorElection(model.OfflineUncleanStrategy), tailsLost},
		{"the operator's offline election", model.EventGrain, nil, askOperatorElection(model.OfflineStrategy), ""},
		{"an unclean ElectLeaders", model.EventGrain, nil, electLeaders(model.UncleanElection), tailsLost},
		{"only the beginning of that", model.EffectGrain, nil, electLeaders(model.UncleanElection), ""},
		{"a preferred ElectLeaders", model.EventGrain, nil, electLeaders(model.PreferredElection), ""},
		{"a preferred election by znode", model.EventGrain, nil, begin(&model.ReplicaLeaderElection{}), ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			n := pausedBefore(c.size, c.taken, steps{c.held})
			n.Frame.Open = &model.OpenRequests{}
			expect(t, n.LossWarning(), c.want)
		})
	}
}

// The request that deletes is a loss also while the controller runs, when there is no next step to read.
func TestLossWithoutAPause(t *testing.T) {
	n := pausedBefore(model.IOGrain, nil, steps{stop("orders", true)})
	n.Pace.Held = false
	expect(t, n.LossWarning(), logsLost)
}

// onlyParent is a tree of znodes in which one path has children.
type onlyParent struct {
	model.Znodes
	path string
}

func (z onlyParent) HasChildren(path string) bool { return path == z.path }

func TestLossOfAWholeDeletionEvent(t *testing.T) {
	for _, c := range []struct {
		name   string
		change func(*Narrator)
		want   string
	}{
		{"at its beginning", func(*Narrator) {}, logsLost},
		{"in its middle", func(n *Narrator) {
			n.Frame.Event = &model.QueuedEvent{Event: &model.TopicDeletion{}}
			n.Frame.At = logLine
		}, logsLost},
		{"no event", func(n *Narrator) { n.Frame.At = logLine }, ""},
		{"another event", func(n *Narrator) { n.Frame.At = beginBrokerChange }, ""},
		{"a smaller step", func(n *Narrator) { n.StepSize = model.EffectGrain }, ""},
		{"no request is left", func(n *Narrator) { n.Frame.Znodes = onlyParent{} }, ""},
		{"control mode stops before it erases", func(n *Narrator) { n.Frame.Mode = model.ControlMode }, ""},
		{"deletion is disabled", func(n *Narrator) {
			n.Frame.Settings = []model.SettingValue{{Name: "delete.topic.enable", Value: "false"}}
		}, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			n := pausedBefore(model.EventGrain, nil, steps{begin(&model.TopicDeletion{})})
			n.Frame.Znodes = onlyParent{path: model.DeleteTopicsPath}
			c.change(n)
			expect(t, n.LossWarning(), c.want)
		})
	}
}

func TestLossOnRealBrokers(t *testing.T) {
	for _, c := range []struct {
		name              string
		size              model.Grain
		erases, logs      bool
		outdated          *model.Outdated
		loss              string
		risksTransactions bool
	}{
		{name: "nothing", size: model.EffectGrain},
		{name: "offsets", size: model.EffectGrain, erases: true, risksTransactions: true},
		{name: "offsets, but the step is dropped", size: model.EffectGrain, erases: true, outdated: &model.Outdated{}},
		{name: "logs", size: model.EffectGrain, erases: true, logs: true, loss: logsLost},
		{name: "logs, but the step is dropped", size: model.EffectGrain, erases: true, logs: true, outdated: &model.Outdated{}},
		{name: "logs, but the step sends nothing", size: model.IOGrain, erases: true, logs: true},
	} {
		n := pausedBefore(c.size, nil, steps{logLine})
		n.Frame.Mode = model.ControlMode
		n.Frame.Erases = c.erases
		n.Frame.ErasesLogs = c.logs
		n.Frame.Outdated = c.outdated
		if n.LossWarning() != c.loss || n.RisksTransactions() != c.risksTransactions {
			t.Errorf("%s: the loss is %q; risks transactions: %v", c.name, n.LossWarning(), n.RisksTransactions())
		}
	}
}

func TestLossOfOffsets(t *testing.T) {
	cluster := model.NewCluster()
	for tp, state := range map[model.TopicPartition]model.PartitionState{orders0: model.NonExistentPartition, clicks0: model.OfflinePartition} {
		cluster.AddTopic(tp.Topic)
		cluster.UpdateAssignment(tp, model.ReplicaAssignment{Replicas: []int32{1}})
		cluster.PutPartitionState(tp, state)
	}
	deleting := func(topic, lost string) *model.HeldRequest {
		return &model.HeldRequest{Lost: lost, Withdrawal: model.Withdrawal{Deletions: []string{topic}}}
	}
	for _, c := range []struct {
		name  string
		frame model.Frame
		want  bool
	}{
		{"the frame says so", model.Frame{Erases: true}, true},
		{"it erases logs", model.Frame{Erases: true, ErasesLogs: true}, false},
		{"a partition is removed", model.Frame{At: removePartition}, true},
		{"a partition goes offline", model.Frame{At: goOffline}, false},
		{"the brokers are yet to be told", model.Frame{At: tell, Request: deleting("orders", "")}, true},
		{"they have been told", model.Frame{At: tell, Request: deleting("orders", "the offsets")}, false},
		{"no partition is removed yet", model.Frame{At: tell, Request: deleting("clicks", "")}, false},
		{"the topic is gone", model.Frame{At: tell, Request: deleting("gone", "")}, false},
		{"another request", model.Frame{At: tell, Request: &model.HeldRequest{}}, false},
	} {
		c.frame.View = cluster.Freeze()
		if got := erasesOffsets(&c.frame); got != c.want {
			t.Errorf("%s: %v", c.name, got)
		}
	}
}

func TestLossFromAPlanIsOnlyForItsLeader(t *testing.T) {
	for leader, want := range map[int32]string{1: "About 40 records are lost", 2: "Records can be lost"} {
		n := pausedBefore(model.EffectGrain, steps{unclean}, steps{write})
		change := model.LeaderChange{TopicPartition: clicks0, Leader: leader, Loss: "about 40 records are lost"}
		n.Frame.Plan = &model.Plan{Leaders: &model.LeaderPlan{Changes: []model.LeaderChange{change}}}
		n.Frame.Outcome = &model.PlanProgress{}
		expect(t, n.LossWarning(), want)
	}
}
