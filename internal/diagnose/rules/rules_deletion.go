package rules

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// Kinds of findings about the deletion of topics.
const (
	DeletionBlocked          Kind = "deletion-blocked"
	DeletionNotBlocked       Kind = "deletion-not-blocked"
	DeletionDisabled         Kind = "deletion-disabled"
	StaleDeleteMarker        Kind = "stale-delete-marker"
	DeleteMarkerNotRemovable Kind = "delete-marker-not-removable"
)

var deletionRules = []Rule{
	{
		Kind: DeletionBlocked, Severity: model.SeverityWarning, Needs: state.Znodes | state.LiveBrokers | state.Assignments | state.Deletions,
		Means: "a topic is to be deleted, and something blocks it", Many: "deletions are blocked",
		Cluster: eachDeletion(func(r *finder, name string, blockers []state.Blocker) {
			switch f := (model.Finding{Topic: name, Waits: r.waits(blockers)}); {
			case len(blockers) == 0:
				if cut := r.unreachableHosts(name); len(cut) > 0 {
					f.Waits = &model.Blockers{Brokers: []int32{cut[0].broker}}
					r.add(f, "the deletion of %s waits for broker %d", name, cut[0].broker).Because = rootOf(AddressNotRoutable, cut[0].broker)
				} else if task := r.deletionTask(name); task.Status == state.Blocked {
					f.Waits = &model.Blockers{Brokers: task.Undeleted}
					r.addLogsOnDisk(r.add(f, "the deletion of %s waits for %s", name, brokers(task.Undeleted)))
				}
			case blockers[0].Kind == state.DisabledDeletion:
				r.add(f, "%s will not be deleted: %s is false", name, blockers[0])
			default:
				if blockers[0].Kind == state.DownBroker {
					f.Because = because(blockers[0].Broker)
					if r.view.IsLive(blockers[0].Broker) {
						f.Because = logDirRoot(blockers[0].Broker)
					}
				}
				r.addLogsOnDisk(r.add(f, "the deletion of %s waits for %s", name, r.blockersText(blockers)))
			}
		}),
		Frame: checkHeldDeletions,
		Logged: func(r *finder, _ *model.Frame) {
			for t := range r.view.Topics() {
				if r.view.TopicsIneligibleForDeletion.Has(t.Name) {
					r.add(model.Finding{Topic: t.Name, Waits: heldBy(r.view, t.Name)}, "the deletion of %s is stuck: %s", t.Name, r.view.IneligibleReason(t.Name).Text())
				}
			}
		},
		Since: sinceRequested, Behind: anyHolding,
		Goal: func(after *knownCluster, f *model.Finding) bool { // a copy ignores the flag, and its brokers answer at any address
			return deletionSettled(after, f) && !after.flaggedOff() && !strings.HasPrefix(f.Because, string(AddressNotRoutable))
		},
		Remedies: []Proposer{startBrokers, anotherController, each((*adviser).unblockDeletion)},
		Task: func(_ *knownCluster, f *model.Finding) (state.TaskID, string) {
			return topicTask(state.DeleteTopic, f), ""
		},
	},
	{
		Kind: DeletionNotBlocked, Severity: model.SeverityInfo, Needs: state.Znodes | state.LiveBrokers | state.Assignments | state.Deletions,
		Means: "a topic is being deleted (a warning if that is overdue, and the evidence does not show why)",
		Many:  "topics are being deleted", ManyIfWorse: "deletions are overdue",
		Cluster: eachDeletion(func(r *finder, name string, blockers []state.Blocker) {
			if len(blockers) == 0 && len(r.unreachableHosts(name)) == 0 && r.deletionTask(name).Status != state.Blocked {
				r.addLogsOnDisk(r.addRunningDeletion(name))
			}
		}),
		Since: sinceRequested,
		Explain: func(e *explainer, f *model.Finding, x *model.Cause) {
			x.Evidence = []model.Evidence{e.markerEvidence(f.Topic)}
			switch {
			case f.InProgress:
				x.Subject = "nothing in ZooKeeper blocks it"
			case e.workStatus(f) == state.Overdue:
				x.Subject = e.whyOverdue(e.deletionTask(f.Topic))
			case e.workStatus(f) == state.AgeUnknown && e.controllerTrouble() == "":
				x.Subject = "it is not known how long it has waited for the controller"
			default:
				x.Subject = "" // the answer says so
			}
		},
		Remedies: []Proposer{func(adv *adviser, same []*model.Finding) []Proposal {
			if !slices.ContainsFunc(same, func(f *model.Finding) bool { return adv.workStatus(f) != state.NotPending }) {
				return nil
			}
			return anotherController(adv, same)
		}},
		Task: awaitsDeletion, ManyInProgress: "topics are being deleted",
	},
	{
		Kind: DeletionDisabled, Severity: model.SeverityWarning, Needs: state.ZooKeeperMode | state.TopicNames | state.Deletions,
		Means: "a topic is to be deleted, but `delete.topic.enable` is false: it will be kept", Many: "topics will be kept, although they are to be deleted: deletion is disabled",
		Cluster: eachDeletion(func(r *finder, name string, blockers []state.Blocker) {
			if len(blockers) > 0 && blockers[0].Kind == state.DisabledDeletion {
				r.add(model.Finding{Topic: name}, "the request to delete %s will be dropped: %s is false", name, blockers[0])
			}
		}),
		Since: sinceRequested, Behind: causeWords(string(model.DeleteTopicDisabled)),
		Remedies: only((*adviser).enableDeletion),
	},
	{
		Kind: StaleDeleteMarker, Severity: model.SeverityWarning, Needs: state.ZooKeeperMode | state.TopicNames | state.Deletions,
		Means: "a request to delete a topic was left behind: the topic is gone", Many: "requests to delete a topic were left behind",
		Cluster: func(r *finder) {
			for _, t := range r.topics() {
				if t.Deleting && !t.Exists {
					f := r.add(ofZnode(model.DeleteTopicPath(t.Name)), "%s is gone, but the request to delete it was left behind", t.Name)
					if r.logsMayRemain(t.Name) != "" { // its remedy may be printed under another finding, without that caveat
						detailed(f, "; the brokers may still have its logs")
					}
				}
			}
		},
		Explain:  func(e *explainer, f *model.Finding, x *model.Cause) { *x = e.staleMarkerCause(f.Topic) },
		Remedies: usualRemedies, Goal: znodeGone,
		Task: awaitsDeletion, ManyInProgress: "topics are being deleted",
		MayBeTorn: tornWithItsTopic,
	},
	{
		Kind: DeleteMarkerNotRemovable, Severity: model.SeverityError, Needs: state.Znodes | state.ZooKeeperMode,
		Means: "the controller can't remove a request to delete a topic, because it has children", Many: "requests to delete a topic cannot be removed",
		Cluster: func(r *finder) {
			for name := range r.view.TopicsToBeDeleted.All() {
				if path := model.DeleteTopicPath(name); r.MarkerHasChildren(name) {
					r.add(ofZnode(path), "the controller cannot remove the request to delete %s, because there are znodes below it", name)
				}
			}
		},
		Explain: func(e *explainer, f *model.Finding, x *model.Cause) {
			x.Subject, x.Holds = "the controller cannot remove the request to delete it, which has children", true
			x.Evidence = []model.Evidence{e.at(f.Path, model.Plural(e.children(f.Path), "znode")+" below it", "")}
			for _, z := range e.kept().below[f.Path] {
				x.Evidence = append(x.Evidence, e.at(z.Path, "it must be deleted first", ""))
			}
		},
		Remedies: only(func(adv *adviser, f *model.Finding) Plan {
			var below []string
			for _, z := range adv.kept().below[f.Path] {
				below = append(below, z.Path)
			}
			return adv.remove(below...)
		}),
	},
}

// addRunningDeletion is for a deletion that nothing in ZooKeeper blocks.
func (r *finder) addRunningDeletion(name string) *model.Finding {
	f := model.Finding{Topic: name}
	if ids := r.znodes.DeletionWaitsFor(name); len(ids) > 0 {
		id := ids[0]
		f.Because = r.firstOutOfAction(id)
		if r.answer(id).HasFailedDir() {
			f.Because = logDirRoot(id)
		}
		return r.add(f, "%s is being deleted, which may wait for broker %d", name, id)
	}
	switch r.deletionTask(name).Status {
	case state.Overdue:
		return r.add(f, "the deletion of %s is overdue", name)
	case state.InProgress:
		return r.add(f, "%s is being deleted", name)
	case state.Stuck:
		return r.add(f, "the deletion of %s waits for the controller", name)
	}
	return r.add(f, "%s is being deleted; if this takes more than a few seconds, check the controller", name)
}

// eachDeletion makes a Rule.Cluster of a check of each topic that exists and is to be deleted.
func eachDeletion(check func(r *finder, topic string, blockers []state.Blocker)) func(*finder) {
	return func(r *finder) {
		for _, t := range r.topics() {
			if t.Deleting && t.Exists {
				check(r, t.Name, r.deletionBlockers(t.Name))
			}
		}
	}
}

// waits sums up the blockers of a deletion.
func (r *finder) waits(blockers []state.Blocker) *model.Blockers {
	down, others := r.splitBlockers(blockers)
	return &model.Blockers{Brokers: down, Other: model.FirstOf(others, 1, "")}
}

// blockersText can follow "waits for".
func (r *finder) blockersText(blockers []state.Blocker) string {
	down, words := r.splitBlockers(blockers)
	if down != nil {
		words = slices.Insert(words, 0, state.NameFirstBrokers(down, numbersShown))
	}
	return model.FirstOf(words, numbersShown, ", ")
}

// splitBlockers sets the brokers that are down apart from the rest, which it words.
func (r *finder) splitBlockers(blockers []state.Blocker) (down []int32, others []string) {
	for _, b := range blockers {
		switch {
		case b.Kind == state.DisabledDeletion:
			others = append(others, b.Switch+", which is false")
		case b.Kind != state.DownBroker:
			others = append(others, b.String())
		case r.view.IsLive(b.Broker):
			others = append(others, logDirOf(b.Broker))
		default:
			down = append(down, b.Broker)
		}
	}
	return down, others
}

func logDirOf(id int32) string { return fmt.Sprintf("a log directory of broker %d", id) }

var heldByWords = map[model.IneligibleReason]string{
	model.OfflineReplicas:        "an offline replica",
	model.ReassignmentInProgress: "a reassignment",
	model.ReplicaDeletionFailed:  "a replica that could not be deleted",
	model.DeleteTopicDisabled:    "delete.topic.enable, which is false",
}

// heldBy is what a controller remembers as the reason why a topic is ineligible for deletion.
func heldBy(v *model.View, topic string) *model.Blockers {
	return &model.Blockers{Other: heldByWords[v.IneligibleReason(topic)]}
}

// Deletions has what some findings say about each topic that is marked for deletion.
func Deletions(lists ...[]model.Finding) map[string]model.Deletion {
	out := map[string]model.Deletion{}
	for _, list := range lists {
		for i := range list {
			if f := &list[i]; KindOf(f) == DeletionBlocked || KindOf(f) == DeletionNotBlocked {
				was := out[f.Topic]
				out[f.Topic] = model.Deletion{Since: cmp.Or(was.Since, f.Since), Waits: cmp.Or(was.Waits, f.Waits)}
			}
		}
	}
	return out
}

func sinceRequested(_ *knownCluster, f *model.Finding) []string {
	return []string{model.DeleteTopicPath(f.Topic)}
}

// checkHeldDeletions finds deletions that wait for a reason that only kstate's own controller knows.
func checkHeldDeletions(r *finder, f *model.Frame) {
	if !f.Controller.Self {
		return
	}
	for name := range f.View.TopicsToBeDeleted.All() {
		switch x, silent, failed := (model.Finding{Topic: name}), f.SilentDeleter(name), failedDir(f.View.Topic(name)); {
		case len(r.deletionBlockers(name)) > 0:
		case silent != nil:
			x.Waits = &model.Blockers{Brokers: []int32{silent.Broker}}
			r.add(x, "the deletion of %s waits for broker %d", name, silent.Broker).Because = rootOf(BrokerSilent, silent.Broker)
		case !f.View.TopicsIneligibleForDeletion.Has(name), r.awaitsOnlyResponses(f.View, name):
		case failed != model.NoBroker:
			x.Waits = &model.Blockers{Other: logDirOf(failed)}
			r.add(x, "the deletion of %s waits for %s", name, logDirOf(failed)).Because = logDirRoot(failed)
		default:
			x.Waits = heldBy(f.View, name)
			detailed(r.add(x, "the deletion of %s is stuck", name), ": %s", f.View.IneligibleReason(name).Text())
		}
	}
}

// failedDir is the first broker with a replica of the topic in a failed log directory, or NoBroker.
func failedDir(t *model.Topic) int32 {
	if t == nil {
		return model.NoBroker
	}
	for _, p := range t.Partitions() {
		if i := slices.IndexFunc(p.Replicas, func(r model.ReplicaStatus) bool { return r.OfflineDir }); i >= 0 {
			return p.Replicas[i].Broker
		}
	}
	return model.NoBroker
}

// awaitsDeletion is a Rule.Task.
func awaitsDeletion(_ *knownCluster, f *model.Finding) (state.TaskID, string) {
	return topicTask(state.DeleteTopic, f), f.Topic + " is being deleted"
}
