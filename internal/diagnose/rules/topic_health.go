package rules

import (
	"fmt"

	"kstate/model"
)

// notDeleting says briefly how a topic is that nobody deletes.
func (e *explainer) notDeleting(name string) opening {
	e.State = NotDeleting
	e.topicFact(name)
	e.creationFact(name)
	if e.flaggedOff() {
		e.Facts = append(e.Facts, e.flagEvidence())
	}
	for _, x := range e.markerAccessCauses() { // somebody may wonder why the request is not there
		e.Facts = append(e.Facts, e.at(model.DeleteTopicsPath, x.Subject+"; "+x.Evidence[0].Says, ""))
	}
	if why := e.unreadableTopic(name); why != "" {
		return e.brokenTopic(name, why)
	}
	var bad, unseen []int32
	t := e.view.Topic(name)
	for n, p := range t.Partitions() {
		switch {
		case e.whyUnseen(model.TP(name, n), p) != "":
			unseen = append(unseen, n)
		case p.State != model.OnlinePartition:
			bad = append(bad, n)
		}
	}
	o := well("%s is not being deleted", name)
	switch {
	case len(bad) > 0:
		e.Causes = append(e.Causes, model.Cause{What: string(OfflinePartition), Subject: offlineText(t, bad), Holds: true,
			Evidence: []model.Evidence{e.stateEvidence(model.TP(name, bad[0]))}, Resumes: seePartition(model.TP(name, bad[0]))})
		o = unwell("%s", offlineText(t, bad))
	case len(unseen) > 0:
		o = undecided("It is not known whether %s has a leader for %d of %s: %s", name, len(unseen), model.Plural(t.PartitionCount(), "partition"),
			e.whyUnseen(model.TP(name, unseen[0]), t.Partition(unseen[0])))
	case t != nil && t.PartitionCount() > 0:
		o = well("%s has a leader for each partition", name)
		o.flawless = name + " is healthy"
	}
	e.Causes = append(e.Causes, e.droppedRequests(name)...)
	if e.view.TopicsIneligibleForDeletion.Has(name) {
		e.Causes = append(e.Causes, model.Cause{What: TopicMarkedIneligible, Subject: "it cannot be deleted at once: the controller still remembers that an earlier topic of this name could not be deleted",
			Evidence: []model.Evidence{remembers("%s is in topicsIneligibleForDeletion", name)}, Resumes: e.hints(moveController())})
	}
	return o
}

func offlineText(t *model.Topic, offline []int32) string {
	if len(offline) == 1 {
		return model.TP(t.Name, offline[0]).String() + " is offline"
	}
	return fmt.Sprintf("%d of %d partitions of %s are offline: %s",
		len(offline), t.PartitionCount(), t.Name, model.FirstOf(offline, numbersShown, ","))
}
