package rules

import (
	"cmp"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
	"kstate/model/znode"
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

// deletionRules check topic deletions. A deletion is requested by a marker, which is a znode below
// /admin/delete_topics. A blocker is something that keeps the controller from finishing the
// deletion, such as a broker that is down. If only the controller's in-memory state shows the
// blocker (onlyInMemory), the Frame check reports it rather than the checks that read znodes.
var deletionRules = []Rule{
	{
		Kind:          DeletionBlocked,
		Severity:      finding.SeverityWarning,
		Needs:         state.Znodes | state.LiveBrokers | state.Assignments | state.Deletions,
		Means:         "a topic is marked for deletion, but something is blocking it",
		Many:          "deletions are blocked",
		Cluster:       eachDeletion(findDeletionBlocked),
		Frame:         findDeletionBlockedInMemory,
		Logged:        findDeletionBlockedInLogs,
		Since:         sinceDeletionRequested,
		Task:          deletionBlockedTask,
		Behind:        anyBlockingCause,
		Remedies:      []Proposer{startBrokers, anotherController, each((*adviser).unblockDeletion)},
		Goal:          deletionBlockedResolved,
		FrameRemedies: fixDeletionBlockedInMemory,
	},
	{
		Kind:           DeletionNotBlocked,
		Severity:       finding.SeverityInfo,
		Needs:          state.Znodes | state.LiveBrokers | state.Assignments | state.Deletions,
		Means:          "a topic is being deleted (a warning if the deletion is overdue for no visible reason)",
		Many:           "topics are being deleted",
		ManyIfWorse:    "deletions are overdue",
		ManyInProgress: "topics are being deleted",
		Cluster:        eachDeletion(findDeletionNotBlocked),
		Since:          sinceDeletionRequested,
		Task:           awaitsDeletion,
		Explain:        explainDeletionNotBlocked,
		Remedies:       []Proposer{fixDeletionNotBlocked},
	},
	{
		Kind:     DeletionDisabled,
		Severity: finding.SeverityWarning,
		Needs:    state.ZooKeeperMode | state.TopicNames | state.Deletions,
		Means:    "a topic is marked for deletion but will be kept because `delete.topic.enable` is false",
		Many:     "topics marked for deletion will be kept: deletion is disabled",
		Cluster:  eachDeletion(findDeletionDisabled),
		Since:    sinceDeletionRequested,
		Behind:   causeWithKeyword(string(model.DeleteTopicDisabled)),
		Remedies: only((*adviser).enableDeletion),
	},
	{
		Kind:     DeletionDropped,
		Severity: finding.SeverityWarning,
		Needs:    state.Znodes | state.ZooKeeperMode,
		Means:    "dashboard only: a request to delete a topic vanished at once, and the topic is still there",
		Many:     "topics were not deleted: their requests were dropped",
		Topic:    findDeletionDropped,
		Explain: func(e *explainer, f *finding.Finding, cause *finding.Cause) {
			cause.Evidence = []finding.Evidence{e.markerEvidence(f.Topic)}
		},
		Remedies: only(func(adv *adviser, f *finding.Finding) Plan {
			return adv.enableDeletion(f).when("if you still want to delete it").withoutTrial()
		}),
	},
	{
		Kind:           StaleDeleteMarker,
		Severity:       finding.SeverityWarning,
		Needs:          state.ZooKeeperMode | state.TopicNames | state.Deletions,
		Means:          "a topic is gone, but its deletion request was left behind",
		Many:           "topic deletion requests were left behind",
		ManyInProgress: "topics are being deleted",
		Cluster:        findStaleDeleteMarker,
		Task:           awaitsDeletion,
		MayBeTorn:      tornWithItsTopic,
		Explain: func(e *explainer, f *finding.Finding, cause *finding.Cause) {
			*cause = e.staleMarkerCause(f.Topic)
		},
		Remedies: usualRemedies,
		Goal:     znodeGone,
	},
	{
		Kind:     DeleteMarkerNotRemovable,
		Severity: finding.SeverityError,
		Needs:    state.Znodes | state.ZooKeeperMode,
		Means:    "the controller can't remove a deletion request because its znode has children",
		Many:     "topic deletion requests cannot be removed",
		Cluster:  findDeleteMarkerNotRemovable,
		Explain:  explainDeleteMarkerNotRemovable,
		Remedies: only(func(adv *adviser, f *finding.Finding) Plan {
			var children []string
			for _, z := range adv.indexedZnodes().byParent[f.Path] {
				children = append(children, z.Path)
			}
			return adv.remove(children...)
		}),
	},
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

func findDeletionBlocked(r *finder, topic string, blockers []blocker) {
	if len(blockers) == 0 || blockers[0].onlyInMemory {
		return
	}

	f := r.addBlockedDeletion(topic, blockers)
	if kind := blockers[0].kind; kind != disabledDeletion && kind != unreachableHost {
		r.addLogsOnDisk(f)
	}
}

const stillQueuedText = "its request was removed, but the controller still has it queued"

// findDeletionBlockedInMemory adds findings for blocked deletions that the znodes don't reveal. In
// these cases, either the request or the obstacle exists only in the controller's in-memory state.
func findDeletionBlockedInMemory(r *finder, _ *frame.Frame) {
	for _, topic := range sortedKeys(r.facts.Blockers) {
		blockers := r.deletionBlockers(topic)
		if len(blockers) == 0 {
			continue
		}

		markerRemoved := r.view.KnowsTopic(topic) && !r.view.IsQueued(topic)
		switch {
		case markerRemoved:
			f := r.addBlockedDeletion(topic, blockers)
			f.Text += "; " + stillQueuedText
		case blockers[0].onlyInMemory:
			r.addBlockedDeletion(topic, blockers)
		}
	}
}

// ineligibleReasonText names what a deletion is waiting for, by the reason that the controller has recorded.
var ineligibleReasonText = map[model.IneligibleReason]string{
	model.OfflineReplicas:        "an offline replica",
	model.ReassignmentInProgress: "a reassignment",
	model.ReplicaDeletionFailed:  "a replica that could not be deleted",
	model.DeleteTopicDisabled:    "delete.topic.enable, which is false",
}

func findDeletionBlockedInLogs(r *finder, _ *frame.Frame) {
	for t := range r.view.Topics() {
		if !r.view.TopicsIneligibleForDeletion.Has(t.Name) {
			continue
		}
		reason := r.view.IneligibleReason(t.Name)
		subject := finding.Finding{Topic: t.Name, Waits: &finding.Blockers{Other: ineligibleReasonText[reason]}}
		r.add(subject, "the deletion of %s is stuck: %s", t.Name, reason.Text())
	}
}

// deletionBlockedTask is like awaitsDeletion, but has no text for work in progress. The finding
// therefore stays a warning however recent the request is.
func deletionBlockedTask(_ *knownCluster, f *finding.Finding) (state.TaskID, string) {
	return topicTask(state.DeleteTopic, f), ""
}

// deletionBlockedResolved reports whether a simulated remedy has unblocked the deletion.
func deletionBlockedResolved(after *knownCluster, f *finding.Finding) bool {
	settled := deletionSettled(after, f) || after.awaitsOnlyFinishedHosts(f)

	// The simulation gets past two obstacles that a real cluster doesn't. Its controller ignores
	// /topic_deletion_flag, and its brokers respond at any address.
	return settled && !after.deletionFlaggedOff() && !strings.HasPrefix(f.Because, string(AddressNotRoutable))
}

func fixDeletionBlockedInMemory(adv *adviser, _ *frame.Frame, f *finding.Finding) []Plan {
	first := adv.deletionBlockers(f.Topic)[0]
	switch {
	case first.kind == unseenResponse:
		return []Plan{findUndeleted(f.Topic)}
	case first.isStall(), first.kind == failedReplica:
		return []Plan{adv.restartDeletion(f.Topic)}
	}
	return nil
}

// findDeletionNotBlocked reports a deletion for which the znodes show no blocker. That includes a
// deletion whose blocker is only in memory: Deletions takes the start time from this finding, and
// Join then drops it in favor of DeletionBlocked.
func findDeletionNotBlocked(r *finder, topic string, blockers []blocker) {
	if len(blockers) == 0 || blockers[0].onlyInMemory {
		f := r.addRunningDeletion(topic)
		r.addLogsOnDisk(f)
	}
}

// addRunningDeletion adds a finding for a topic deletion that isn't blocked by anything in
// ZooKeeper. It returns the new finding.
func (r *finder) addRunningDeletion(topic string) *finding.Finding {
	subject := finding.Finding{Topic: topic}

	suspects := r.znodes.DeletionWaitsFor(topic)
	if len(suspects) > 0 {
		id := suspects[0]
		subject.Because = r.firstFaultRoot(id)
		if r.answer(id).HasFailedDir() {
			subject.Because = logDirRoot(id)
		}
	}

	if unanswered := r.facts.Blockers[topic].unanswered; len(unanswered) > 0 {
		brokers := state.NameFirstBrokers(unanswered, maxItemsShown)
		return r.add(subject, "the deletion of %s is waiting for %s to respond", topic, brokers)
	}
	if len(suspects) > 0 {
		return r.add(subject, "%s is being deleted and may be waiting for broker %d", topic, suspects[0])
	}

	switch r.deletionTask(topic).Status {
	case state.Overdue:
		return r.add(subject, "the deletion of %s is overdue", topic)
	case state.InProgress:
		return r.add(subject, "%s is being deleted", topic)
	case state.Stuck:
		return r.add(subject, "the deletion of %s is waiting for the controller", topic)
	}
	return r.add(subject, "%s is being deleted; if this takes more than a few seconds, check the controller", topic)
}

func explainDeletionNotBlocked(e *explainer, f *finding.Finding, cause *finding.Cause) {
	cause.Evidence = []finding.Evidence{e.markerEvidence(f.Topic)}

	switch {
	case f.InProgress:
		cause.Text = "nothing in ZooKeeper is blocking it"
	case e.workStatus(f) == state.Overdue:
		cause.Text = e.whyOverdue(e.deletionTask(f.Topic))
	case e.workStatus(f) == state.AgeUnknown && e.controllerTrouble() == "":
		cause.Text = "kstate can't tell how long it has been waiting for the controller"
	default:
		// Leave the cause out, because the explanation's summary already covers it.
		cause.Text = ""
	}
}

// fixDeletionNotBlocked proposes another controller if any of the deletions is pending work for
// the current one.
func fixDeletionNotBlocked(adv *adviser, findings []*finding.Finding) []Proposal {
	isPending := func(f *finding.Finding) bool { return adv.workStatus(f) != state.NotPending }
	if !slices.ContainsFunc(findings, isPending) {
		return nil
	}
	return anotherController(adv, findings)
}

func findDeletionDisabled(r *finder, topic string, blockers []blocker) {
	if len(blockers) > 0 && blockers[0].kind == disabledDeletion {
		_, setting := r.znodes.DeletionSwitch()
		r.add(finding.Finding{Topic: topic}, "the request to delete %s will be dropped: %s is false", topic, setting)
	}
}

func findDeletionDropped(r *finder, t *model.Topic) {
	if r.znodes.DeletionWasDropped(t.Name) {
		f := r.add(finding.Finding{Topic: t.Name}, "the request to delete %s was dropped", t.Name)
		appendDetails(f, ": delete.topic.enable is probably false on the controller, unless somebody removed the request")
	}
}

func findStaleDeleteMarker(r *finder) {
	for _, t := range r.topics() {
		if !t.Deleting || t.Exists {
			continue
		}
		marker := znode.DeleteTopicPath(t.Name)
		f := r.add(ofZnode(marker), "%s is gone, but its deletion request was left behind", t.Name)

		// The remedy has this caveat too, but may be printed under another finding without it.
		if r.logsMayRemain(t.Name) != "" {
			appendDetails(f, "; the brokers may still have its logs")
		}
	}
}

func findDeleteMarkerNotRemovable(r *finder) {
	for topic := range r.view.TopicsToBeDeleted.All() {
		if r.MarkerHasChildren(topic) {
			r.add(ofZnode(znode.DeleteTopicPath(topic)),
				"the controller cannot remove the request to delete %s, because there are znodes below it", topic)
		}
	}
}

func explainDeleteMarkerNotRemovable(e *explainer, f *finding.Finding, cause *finding.Cause) {
	cause.Text = "the controller cannot remove its deletion request because that znode has children"
	cause.Blocking = true

	cause.Evidence = []finding.Evidence{
		e.citeZnode(f.Path, text.Plural(e.countChildren(f.Path), "znode")+" below it", ""),
	}
	for _, child := range e.indexedZnodes().byParent[f.Path] {
		cause.Evidence = append(cause.Evidence, e.citeZnode(child.Path, "it must be deleted first", ""))
	}
}

// sinceDeletionRequested is a Rule.Since that dates a finding by its topic's deletion marker.
func sinceDeletionRequested(_ *knownCluster, f *finding.Finding) []string {
	return []string{znode.DeleteTopicPath(f.Topic)}
}

// awaitsDeletion is the Rule.Task for findings that end when the controller finishes deleting their topic.
func awaitsDeletion(_ *knownCluster, f *finding.Finding) (state.TaskID, string) {
	return topicTask(state.DeleteTopic, f), f.Topic + " is being deleted"
}

// Deletions returns the status of each topic that is marked for deletion, as described by the given
// findings and by inFrame, which may be nil. The map is keyed by topic name.
func Deletions(inFrame Blockers, lists ...[]finding.Finding) map[string]finding.Deletion {
	byTopic := map[string]finding.Deletion{}
	for _, list := range lists {
		for i := range list {
			f := &list[i]
			switch {
			case f.Is(DeletionBlocked, DeletionNotBlocked):
				// A topic can have both findings. For each field, the first one that sets it wins.
				earlier := byTopic[f.Topic]
				byTopic[f.Topic] = finding.Deletion{
					Since: cmp.Or(earlier.Since, f.Since),
					Waits: cmp.Or(earlier.Waits, f.Waits),
				}
			case f.Is(StaleDeleteMarker) && !f.InProgress:
				byTopic[znode.ChildName(f.Path)] = finding.Deletion{Since: f.Since, LeftBehind: true}
			}
		}
	}

	for topic, blockers := range inFrame {
		if len(blockers.unanswered) > 0 {
			deletion := byTopic[topic]
			deletion.Awaited = &finding.Blockers{Brokers: blockers.unanswered}
			byTopic[topic] = deletion
		}
	}
	return byTopic
}
