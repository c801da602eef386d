package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// ofPaste explains the subject using only pasted tool output, such as that of kafka-topics.sh --describe.
func (e *explainer) ofPaste() opening {
	e.State, e.NotKnown = notKnown, e.znodes.NotKnown()
	s := e.Subject
	tp := model.TP(s.Topic, s.Partition)
	p := e.view.Partition(tp)
	switch {
	case s.Kind == model.PartitionSubject && p != nil:
		return e.partitionByState(tp, p)
	case s.Kind == model.ReplicaSubject && p != nil && slices.Contains(p.Assignment.Replicas, s.Broker):
		return e.replicaByState(tp, p)
	case s.Kind == model.TopicSubject && e.view.KnowsTopic(s.Topic):
		return e.topicOfPaste(e.view.Topic(s.Topic))
	case s.Kind == model.BrokerSubject && (e.view.Hosts(s.Broker) > 0 || e.view.IsLive(s.Broker)):
		return e.brokerOfPaste(s.Broker)
	case s.Kind == model.LeadershipSubject && e.znodes.Config().Paste.Partitions:
		o := e.leadership()
		o.words = "In the pasted topics: " + o.words
		return o
	case s.Kind == model.LeadershipSubject:
		return undecided("The leader distribution is unknown: the paste covers only some partitions")
	case s.Kind == model.ControllerSubject && e.status().ID >= 0:
		e.State = string(e.status().Status)
		return well("The paste names broker %d as the controller", e.status().ID)
	case s.Kind == model.ControllerSubject:
		return undecided("The controller is unknown: the paste does not show it")
	}
	o := undecided("The paste does not show %s %s", s.Kind, model.Printable(s.Name()))
	if s.Kind == model.TopicSubject { // it may have the name, with an error
		o = undecided("The paste shows no partitions for topic %s", model.Printable(s.Name()))
	}
	if near := e.nearInPaste(s); len(near) > 0 {
		o.words += "; it includes " + model.Printable(model.FirstOf(near, nearShown, ", "))
	}
	return o
}

func (e *explainer) topicOfPaste(t *model.Topic) opening {
	if e.view.IsQueued(t.Name) {
		e.State = deletionQueued
		x := model.Cause{What: string(DeletionMarked), Subject: e.pastedDeletionWait(t), Holds: true, Evidence: []model.Evidence{inPaste("%s is marked for deletion", t.Name)}}
		e.Causes = append(e.Causes, x)
		return undecided("%s is marked for deletion: %s", t.Name, x.Subject)
	}
	return well("The paste shows %s of %s", model.Plural(t.PartitionCount(), "partition"), t.Name).then(and)
}

func hasReplicaOn(t *model.Topic, id int32) bool {
	for _, p := range t.Partitions() {
		if slices.Contains(p.Assignment.Replicas, id) {
			return true
		}
	}
	return false
}

func (e *explainer) brokerOfPaste(id int32) opening {
	w, st := e.work(id), e.view.BrokerStatus(id).State
	e.State = string(st)
	var o opening
	switch {
	case st == model.BrokerDead:
		o = unwell("Broker %d is down: it is missing from the broker list", id)
	case st == model.BrokerUnknown:
		o = undecided("Cannot tell whether broker %d is up: it is not in the ISR of any partition with a leader", id)
	case e.view.Unlisted:
		o = well("Broker %d seems to be up", id)
	default:
		o = well("Broker %d is up", id)
	}
	o.words += fmt.Sprintf(". In the paste, it hosts %s and leads %d", model.Plural(w.hosts, "replica"), w.leads)
	cause := func(kind Kind, list []model.TopicPartition, format string) {
		if len(list) > 0 {
			e.Causes = append(e.Causes, model.Cause{What: string(kind), Holds: true, Evidence: e.someStates(list), Resumes: e.hints(e.lookAt([]int32{id})...),
				Subject: fmt.Sprintf(format, model.Plural(len(list), "partition"), model.FirstOf(list, numbersShown, ", "))})
		}
	}
	cause(OfflinePartition, w.offline, "it was the last in-sync replica for %s with no leader: %s")
	cause(UnderReplicated, w.lagging, "it is out of sync for %s: %s")
	if len(w.offline) > 0 {
		o.well = state.No
	}
	return o
}
