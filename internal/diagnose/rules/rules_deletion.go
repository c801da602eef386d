package rules

import (
	"cmp"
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
	DeletionDropped          Kind = "deletion-dropped"
	StaleDeleteMarker        Kind = "stale-delete-marker"
	DeleteMarkerNotRemovable Kind = "delete-marker-not-removable"
)

var deletionRules = []Rule{
	{
		Kind: DeletionBlocked, Severity: model.SeverityWarning, Needs: state.Znodes | state.LiveBrokers | state.Assignments | state.Deletions,
		Means: "a topic is marked for deletion, but something is blocking it", Many: "deletions are blocked",
		Cluster: eachDeletion(func(r *finder, name string, blockers []blocker) {
			if len(blockers) == 0 || blockers[0].remembered {
				return
			}
			f := r.addBlockedDeletion(name, blockers)
			if kind := blockers[0].kind; kind != disabledDeletion && kind != unreachableHost {
				r.addLogsOnDisk(f)
			}
		}),
		Frame: checkHeldDeletions,
		FrameRemedies: func(adv *adviser, _ *model.Frame, f *model.Finding) []Plan {
			switch first := adv.deletionBlockers(f.Topic)[0]; {
			case first.kind == unseenResponse:
				return []Plan{findUndeleted(f.Topic)}
			case first.isStall(), first.kind == failedReplica:
				return []Plan{adv.restartDeletion(f.Topic)}
			}
			return nil
		},
		Logged: func(r *finder, _ *model.Frame) {
			for t := range r.view.Topics() {
				if r.view.TopicsIneligibleForDeletion.Has(t.Name) {
					r.add(model.Finding{Topic: t.Name, Waits: heldBy(r.view, t.Name)}, "the deletion of %s is stuck: %s", t.Name, r.view.IneligibleReason(t.Name).Text())
				}
			}
		},
		Since: sinceRequested, Behind: anyHolding,
		Goal: func(after *knownCluster, f *model.Finding) bool { // a copy ignores the flag, and its brokers answer at any address
			isSettled := deletionSettled(after, f) || after.awaitsOnlyFinishedHosts(f)
			return isSettled && !after.flaggedOff() && !strings.HasPrefix(f.Because, string(AddressNotRoutable))
		},
		Remedies: []Proposer{startBrokers, anotherController, each((*adviser).unblockDeletion)},
		Task: func(_ *knownCluster, f *model.Finding) (state.TaskID, string) {
			return topicTask(state.DeleteTopic, f), ""
		},
	},
	{
		Kind: DeletionNotBlocked, Severity: model.SeverityInfo, Needs: state.Znodes | state.LiveBrokers | state.Assignments | state.Deletions,
		Means: "a topic is being deleted (a warning if the deletion is overdue for no visible reason)",
		Many:  "topics are being deleted", ManyIfWorse: "deletions are overdue",
		Cluster: eachDeletion(func(r *finder, name string, blockers []blocker) {
			if len(blockers) == 0 || blockers[0].remembered { // Join drops the latter, after Deletions has taken its age
				r.addLogsOnDisk(r.addRunningDeletion(name))
			}
		}),
		Since: sinceRequested,
		Explain: func(e *explainer, f *model.Finding, x *model.Cause) {
			x.Evidence = []model.Evidence{e.markerEvidence(f.Topic)}
			switch {
			case f.InProgress:
				x.Subject = "nothing in ZooKeeper is blocking it"
			case e.workStatus(f) == state.Overdue:
				x.Subject = e.whyOverdue(e.deletionTask(f.Topic))
			case e.workStatus(f) == state.AgeUnknown && e.controllerTrouble() == "":
				x.Subject = "kstate can't tell how long it has been waiting for the controller"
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
		Means: "a topic is marked for deletion but will be kept because " +
			"`delete.topic.enable` is false", Many: "topics marked for deletion will be kept: deletion is disabled",
		Cluster: eachDeletion(func(r *finder, name string, blockers []blocker) {
			if len(blockers) > 0 && blockers[0].kind == disabledDeletion {
				_, setting := r.znodes.DeletionSwitch()
				r.add(model.Finding{Topic: name}, "the request to delete %s will be dropped: %s is false", name, setting)
			}
		}),
		Since: sinceRequested, Behind: causeWords(string(model.DeleteTopicDisabled)),
		Remedies: only((*adviser).enableDeletion),
	},
	{
		Kind: DeletionDropped, Severity: model.SeverityWarning, Needs: state.Znodes | state.ZooKeeperMode,
		Means: "dashboard only: a request to delete a topic vanished at once, and the topic is still there",
		Many:  "topics were not deleted: their requests were dropped",
		Topic: func(r *finder, t *model.Topic) {
			if r.znodes.DeletionWasDropped(t.Name) {
				f := r.add(model.Finding{Topic: t.Name}, "the request to delete %s was dropped", t.Name)
				detailed(f, ": delete.topic.enable is probably false on the controller, unless somebody removed the request")
			}
		},
		Explain: func(e *explainer, f *model.Finding, x *model.Cause) {
			x.Evidence = []model.Evidence{e.markerEvidence(f.Topic)}
		},
		Remedies: only(func(adv *adviser, f *model.Finding) Plan {
			return adv.enableDeletion(f).when("if you still want to delete it").withoutTrial()
		}),
	},
	{
		Kind: StaleDeleteMarker, Severity: model.SeverityWarning, Needs: state.ZooKeeperMode | state.TopicNames | state.Deletions,
		Means: "a topic is gone, but its deletion request was left behind", Many: "topic deletion requests were left behind",
		Cluster: func(r *finder) {
			for _, t := range r.topics() {
				if t.Deleting && !t.Exists {
					f := r.add(ofZnode(model.DeleteTopicPath(t.Name)), "%s is gone, but its deletion request was left behind", t.Name)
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
		Means: "the controller can't remove a deletion request because its znode has children", Many: "topic deletion requests cannot be removed",
		Cluster: func(r *finder) {
			for name := range r.view.TopicsToBeDeleted.All() {
				if path := model.DeleteTopicPath(name); r.MarkerHasChildren(name) {
					r.add(ofZnode(path), "the controller cannot remove the request to delete %s, because there are znodes below it", name)
				}
			}
		},
		Explain: func(e *explainer, f *model.Finding, x *model.Cause) {
			x.Subject, x.Holds = "the controller cannot remove its deletion request because that znode has children", true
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

// addRunningDeletion adds a finding for a topic deletion that isn't blocked by anything in
// ZooKeeper. It returns the new finding.
func (r *finder) addRunningDeletion(name string) *model.Finding {
	f := model.Finding{Topic: name}
	if ids := r.znodes.DeletionWaitsFor(name); len(ids) > 0 {
		id := ids[0]
		f.Because = r.firstOutOfAction(id)
		if r.answer(id).HasFailedDir() {
			f.Because = logDirRoot(id)
		}
		return r.add(f, "%s is being deleted and may be waiting for broker %d", name, id)
	}
	switch r.deletionTask(name).Status {
	case state.Overdue:
		return r.add(f, "the deletion of %s is overdue", name)
	case state.InProgress:
		return r.add(f, "%s is being deleted", name)
	case state.Stuck:
		return r.add(f, "the deletion of %s is waiting for the controller", name)
	}
	return r.add(f, "%s is being deleted; if this takes more than a few seconds, check the controller", name)
}

// eachDeletion returns a Rule.Cluster function that calls check for each existing topic that is
// marked for deletion.
func eachDeletion(check func(r *finder, topic string, blockers []blocker)) func(*finder) {
	return func(r *finder) {
		for _, t := range r.topics() {
			if t.Deleting && t.Exists {
				check(r, t.Name, r.deletionBlockers(t.Name))
			}
		}
	}
}

var heldByWords = map[model.IneligibleReason]string{
	model.OfflineReplicas:        "an offline replica",
	model.ReassignmentInProgress: "a reassignment",
	model.ReplicaDeletionFailed:  "a replica that could not be deleted",
	model.DeleteTopicDisabled:    "delete.topic.enable, which is false",
}

// heldBy returns the controller's recorded reason why topic is ineligible for deletion.
func heldBy(v *model.View, topic string) *model.Blockers {
	return &model.Blockers{Other: heldByWords[v.IneligibleReason(topic)]}
}

// Deletions returns the status of each topic that is marked for deletion, as described by the given
// findings. The map is keyed by topic name.
func Deletions(lists ...[]model.Finding) map[string]model.Deletion {
	out := map[string]model.Deletion{}
	for _, list := range lists {
		for i := range list {
			switch f := &list[i]; {
			case f.Is(DeletionBlocked, DeletionNotBlocked):
				was := out[f.Topic]
				out[f.Topic] = model.Deletion{Since: cmp.Or(was.Since, f.Since), Waits: cmp.Or(was.Waits, f.Waits)}
			case f.Is(StaleDeleteMarker) && !f.InProgress:
				out[model.ChildName(f.Path)] = model.Deletion{Since: f.Since, LeftBehind: true}
			}
		}
	}
	return out
}

func sinceRequested(_ *knownCluster, f *model.Finding) []string {
	return []string{model.DeleteTopicPath(f.Topic)}
}

// checkHeldDeletions adds findings for blocked deletions that the znodes don't reveal. In these
// cases, either the request or the obstacle exists only in the controller's in-memory state.
func checkHeldDeletions(r *finder, _ *model.Frame) {
	for _, name := range sorted(r.facts.Blockers) {
		switch blockers := r.deletionBlockers(name); {
		case len(blockers) == 0:
		case r.view.KnowsTopic(name) && !r.view.IsQueued(name):
			r.addBlockedDeletion(name, blockers).Text += "; " + stillQueued
		case blockers[0].remembered:
			r.addBlockedDeletion(name, blockers)
		}
	}
}

const stillQueued = "its request was removed, but the controller still has it queued"

// awaitsDeletion is the Rule.Task for findings that end when the controller finishes deleting their topic.
func awaitsDeletion(_ *knownCluster, f *model.Finding) (state.TaskID, string) {
	return topicTask(state.DeleteTopic, f), f.Topic + " is being deleted"
}
