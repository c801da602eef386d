package rules

import (
	"fmt"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file has the rules for deletion markers that don't lead to a finished deletion. A marker is the
// znode /admin/delete_topics/<topic>, which asks the controller to delete the topic. The controller
// removes it once the topic is gone, or at once if deletion is disabled.

// Kinds of findings about deletion markers.
const (
	DeletionDisabled         Kind = "deletion-disabled"
	DeletionDropped          Kind = "deletion-dropped"
	StaleDeleteMarker        Kind = "stale-delete-marker"
	DeleteMarkerNotRemovable Kind = "delete-marker-not-removable"
)

var deletionDisabledRule = Rule{
	Kind:         DeletionDisabled,
	Severity:     finding.SeverityWarning,
	Needs:        state.ZooKeeperMode | state.TopicNames | state.Deletions,
	Description:  "a topic is marked for deletion but will be kept because `delete.topic.enable` is false",
	Summary:      "%d topics marked for deletion will be kept: deletion is disabled",
	CheckCluster: perPendingDeletion(findDeletionDisabled),
	DatedBy:      datedByDeletionRequest,
	CoveredBy:    causeKindIsOneOf(string(model.DeleteTopicDisabled)),
	Remedies:     []Proposer{onePlanPerFinding((*remedyPlanner).enableDeletion)},
}

func findDeletionDisabled(pass *checkPass, topic string, blockers []blocker) {
	if len(blockers) > 0 && blockers[0].kind == blockedByConfig {
		_, settingName := pass.znodes.DeletionSwitch() // normally delete.topic.enable
		pass.reportf(finding.Finding{Topic: topic},
			"the request to delete %s will be dropped: %s is false", topic, settingName)
	}
}

var deletionDroppedRule = Rule{
	Kind:        DeletionDropped,
	Severity:    finding.SeverityWarning,
	Needs:       state.Znodes | state.ZooKeeperMode,
	Description: "dashboard only: a request to delete a topic vanished at once, and the topic is still there",
	Summary:     "%d topics were not deleted: their requests were dropped",
	CheckTopic:  findDeletionDropped,
	Explain:     explainDeletionDropped,
	Remedies:    []Proposer{onePlanPerFinding(fixDeletionDropped)},
}

func findDeletionDropped(pass *checkPass, t *model.Topic) {
	if !pass.znodes.DeletionWasDropped(t.Name) {
		return
	}

	f := finding.Finding{Topic: t.Name}
	f.Headline = fmt.Sprintf("the request to delete %s was dropped", t.Name)
	f.Text = f.Headline + ": delete.topic.enable is probably false on the controller, unless somebody removed the request"
	pass.report(f)
}

func explainDeletionDropped(e *explanationBuilder, f *finding.Finding, cause *finding.Cause) {
	cause.Evidence = []finding.Evidence{e.markerEvidence(f.Topic)}
}

func fixDeletionDropped(rp *remedyPlanner, f *finding.Finding) Plan {
	return rp.enableDeletion(f).withCondition("if you still want to delete it").withoutSimulation()
}

var staleDeleteMarkerRule = Rule{
	Kind:              StaleDeleteMarker,
	Severity:          finding.SeverityWarning,
	Needs:             state.ZooKeeperMode | state.TopicNames | state.Deletions,
	Description:       "a topic is gone, but its deletion request was left behind",
	Summary:           "%d topic deletion requests were left behind",
	SummaryInProgress: "%d topics are being deleted",
	CheckCluster:      findStaleDeleteMarker,
	PendingTask:       deletionTaskOfFinding,
	MayBeTornRead:     topicKeptChangingAndNoCause, // drop it if the topic changed while being read
	Explain:           explainStaleDeleteMarker,
	Remedies:          usualRemedies,
	IsFixed:           fixedWhenZnodeGone,
}

func findStaleDeleteMarker(pass *checkPass) {
	for _, t := range pass.topics() {
		if !t.Deleting || t.Exists {
			continue
		}

		marker := aboutZnode(znode.DeleteTopicPath(t.Name))
		f := pass.reportf(marker, "%s is gone, but its deletion request was left behind", t.Name)

		// The remedy warns of remaining logs too, but it may be printed under another finding, without
		// that warning.
		if warning := pass.remainingLogsWarning(t.Name); warning != "" {
			appendDetails(f, "; the brokers may still have its logs")
		}
	}
}

func explainStaleDeleteMarker(e *explanationBuilder, f *finding.Finding, cause *finding.Cause) {
	*cause = e.staleMarkerCause(f.Topic)
}

var deleteMarkerNotRemovableRule = Rule{
	Kind:         DeleteMarkerNotRemovable,
	Severity:     finding.SeverityError,
	Needs:        state.Znodes | state.ZooKeeperMode,
	Description:  "the controller can't remove a deletion request because its znode has children",
	Summary:      "%d topic deletion requests cannot be removed",
	CheckCluster: findDeleteMarkerNotRemovable,
	Explain:      explainDeleteMarkerNotRemovable,
	Remedies:     []Proposer{onePlanPerFinding(fixDeleteMarkerNotRemovable)},
}

func findDeleteMarkerNotRemovable(pass *checkPass) {
	for topic := range pass.view.TopicsToBeDeleted.All() {
		if pass.MarkerHasChildren(topic) {
			pass.reportf(aboutZnode(znode.DeleteTopicPath(topic)),
				"the controller cannot remove the request to delete %s, because there are znodes below it", topic)
		}
	}
}

func explainDeleteMarkerNotRemovable(e *explanationBuilder, f *finding.Finding, cause *finding.Cause) {
	cause.Text = "the controller cannot remove its deletion request because that znode has children"
	cause.Blocking = true

	childCount := e.countChildren(f.Path)
	fact := text.Pluralf(childCount, "%d znode below it", "%d znodes below it", childCount)
	cause.Evidence = []finding.Evidence{e.citeZnode(f.Path, fact, "")}
	for _, child := range e.indexedZnodes().byParent[f.Path] {
		cause.Evidence = append(cause.Evidence, e.citeZnode(child.Path, "it must be deleted first", ""))
	}
}

// fixDeleteMarkerNotRemovable proposes deleting the marker's children.
func fixDeleteMarkerNotRemovable(rp *remedyPlanner, f *finding.Finding) Plan {
	var paths []string
	for _, child := range rp.indexedZnodes().byParent[f.Path] {
		paths = append(paths, child.Path)
	}
	return rp.deleteZnodes(paths...)
}
