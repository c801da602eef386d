package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// OfFrame lists what is wrong although the znodes don't show it: what only kstate's own controller
// knows, what the lab has broken, and what was seen over time. A copy of the znodes has none of that,
// so the remedies can't be tried on it.
func OfFrame(f *model.Frame, s *state.Cluster) []model.Finding {
	a := &audit{s: s, v: f.View}
	if f.Mode.Beside() && f.Alert != "" {
		a.say("controller-not-answering", model.Finding{}, "%s", f.Alert)
	}
	if holder := s.Controller(); f.Mode == model.LabMode && !f.Controller.Self && holder.ID >= 0 && holder.ID == f.Controller.ID {
		a.say("controller-rival", untried(nil, "stop the other controller", model.RivalLeaves{}), "another process is the controller, and does nothing")
	}
	for i := range f.Brokers {
		if b := &f.Brokers[i]; b.State == model.BrokerKilled && s.View().IsLive(b.ID) {
			a.say("lab-failure", model.Finding{Broker: &b.ID}, "broker %d was killed; nobody notices until its ZooKeeper session ends", b.ID)
		} else if b.Behavior != "" {
			a.say("lab-failure", untried(&b.ID, fmt.Sprintf("repair broker %d", b.ID), model.HealBroker{Broker: b.ID}), "broker %d is %s", b.ID, b.Behavior)
		}
	}
	if !f.Controller.Self {
		return a.list
	}
	for i := range f.Channels {
		if id := f.Channels[i].Broker; f.Channels[i].Silent(f.Now) > 0 {
			a.say(BrokerNotAnswering, untried(&id, restartBroker(id).Do, model.RestartBroker{Broker: id}), "broker %d is up, but does not answer the controller", id)
		}
	}
	for _, id := range a.v.LiveOrShuttingDown() {
		if n := a.v.OnOfflineDirs(id); n > 0 {
			x := untried(&id, repairLogDir(id)[0].Do, model.RepairLogDirs{Broker: id}, model.RestartBroker{Broker: id})
			a.say(OfflineLogDir, x, "a log directory of broker %d has failed; it has %s", id, model.Plural(n, "replica"))
		}
	}
	a.heldDeletions(f)
	if f.At == nil && f.QueueLen == 0 {
		a.neverStarted()
	}
	return a.list
}

func untried(broker *int32, do string, act ...model.Command) model.Finding {
	return model.Finding{Broker: broker, Try: []model.Remedy{{Do: do, Act: act}}}
}

// heldDeletions finds deletions that wait for a reason that only the controller knows.
func (a *audit) heldDeletions(f *model.Frame) {
	for name := range a.v.TopicsToBeDeleted.All() {
		if len(a.s.IneligibleReasons(name)) > 0 {
			continue
		}
		x := model.Finding{Topic: name}
		if c := f.SilentDeleter(name); c != nil {
			x.Because = BrokerNotAnswering + because(c.Broker)
			a.say("deletion-blocked", x, "the deletion of %s waits for broker %d", name, c.Broker)
		} else if a.v.TopicsIneligibleForDeletion.Has(name) {
			x.Because = a.failedDir(name)
			a.say("deletion-blocked", x, "the deletion of %s is stuck: %s", name, a.v.IneligibleReason(name).Text())
		}
	}
}

// failedDir is the first failed log directory with a replica of the topic, as a cause.
func (a *audit) failedDir(topic string) string {
	for _, p := range a.v.Topic(topic).Partitions() {
		for _, r := range p.Replicas {
			if r.OfflineDir {
				return OfflineLogDir + because(r.Broker)
			}
		}
	}
	return ""
}

// neverStarted finds partitions whose first leader was written without the controller knowing. No
// broker was told of them.
func (a *audit) neverStarted() {
	if a.v.PartitionCounts[model.NewPartition] == 0 {
		return
	}
	for t := range a.v.Topics() {
		if t.PartitionCounts[model.NewPartition] == 0 || a.v.IsQueued(t.Name) {
			continue
		}
		for n, p := range t.Partitions() {
			if tp := model.TP(t.Name, n); p.State == model.NewPartition && a.s.View().PartitionState(tp) == model.OnlinePartition {
				x := untried(nil, moveController().Do, model.MoveController{})
				x.Partition = tp.String()
				a.say("partition-not-initialized", x, "%s has a leader in ZooKeeper, but the controller missed that and has told no broker", tp)
			}
		}
	}
}

// Join adds the findings of a frame to those of the znodes, which they correct.
func Join(ofZnodes, ofFrame []model.Finding) []model.Finding {
	if len(ofFrame) == 0 {
		return ofZnodes
	}
	held := map[string]bool{}
	leftBehind := slices.ContainsFunc(ofFrame, func(f model.Finding) bool { return f.Kind == "migration-left-behind" })
	for i := range ofFrame {
		held[ofFrame[i].Topic] = ofFrame[i].Kind == "deletion-blocked"
	}
	return slices.DeleteFunc(slices.Concat(ofFrame, ofZnodes), func(f model.Finding) bool {
		return f.Kind == "deletion-not-blocked" && held[f.Topic] || f.Kind == "migration-state-present" && leftBehind
	})
}

// OfTransitions lists what is wrong with a cluster that is known only from logs. They name only what has
// changed, so there may be more.
func OfTransitions(f *model.Frame) *model.Attention {
	a := &audit{v: f.View}
	for _, b := range f.Brokers {
		if b.State == model.BrokerDead {
			a.say("broker-down", model.Finding{Broker: &b.ID}, "broker %d is down", b.ID)
		}
	}
	for t := range a.v.Topics() {
		if a.v.TopicsIneligibleForDeletion.Has(t.Name) {
			a.say("deletion-blocked", model.Finding{Topic: t.Name}, "the deletion of %s is stuck: %s", t.Name, a.v.IneligibleReason(t.Name).Text())
		}
		for n, p := range t.Partitions() {
			switch tp := model.TP(t.Name, n); {
			case a.v.IsQueued(t.Name):
			case p.State == model.OfflinePartition:
				a.say("offline-partition", model.Finding{Partition: tp.String()}, "%s is offline", tp)
			case p.IsUnderReplicated():
				a.say("under-replicated", model.Finding{Partition: tp.String()}, "%s was last logged with only %s in sync", tp, model.JoinIDs(p.ISR()))
			}
		}
	}
	out := &model.Attention{Unknown: "this past has no znodes, only what it names", Concerns: Concerns(a.list)}
	for c := range out.All {
		c.Since, c.Earlier = f.Now, true
	}
	return out
}
