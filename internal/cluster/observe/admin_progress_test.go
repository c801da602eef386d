package observe

// These tests check what the operator is shown between confirming a change and its taking effect.
// They use adminRig (admin_rig_test.go), whose plans are all called "a change". Planning and writing
// run in the background, and finishJob handles the result of either. admin.Follow polls the written changes.
// Progress is faked: after reportProgress(op, "waiting"), op describes itself as "now waiting".

import (
	"testing"

	"kstate/model/command"
	"kstate/model/znode"
)

// firstPlan is the number of the first plan that a rig offers.
const firstPlan = 1

func TestLostConnectionDuringWriteIsReportedOnce(t *testing.T) {
	rig := newAdminRig(t)
	rig.planDeletion()
	rig.confirm(firstPlan)

	// The event loop polls the write twice without a connection, before its result arrives.
	rig.loseConnection()
	rig.admin.Follow()
	rig.admin.Follow()
	rig.finishJob()

	lines := rig.admin.outcome.Lines
	if len(lines) != 3 {
		t.Fatalf("got progress lines %+v, want 3: the start, the lost connection and the result", lines)
	}
	checkContains(t, "second line", lines[1].Text, "connection was lost")
	checkEqual(t, "third line", lines[2].Text, "written")
}

func TestWrittenChangeIsFollowedUntilDone(t *testing.T) {
	rig := newAdminRig(t)
	rig.planDeletion()
	rig.confirm(firstPlan)
	rig.finishJob()
	written := rig.planner.latest

	// The write has left two progress lines. A state that is seen twice adds only one more.
	rig.reportProgress(written, "waiting")
	rig.reportProgress(written, "waiting")
	waiting := rig.admin.outcome
	rig.checkLastNotice("a change: now waiting")
	checkEqual(t, "progress lines", len(waiting.Lines), 3)
	checkEqual(t, "Done", waiting.Done, false)

	// The change is still followed after the dashboard has moved on to another plan.
	rig.handleCommand(command.WithoutReply(command.DeleteTopic{Topic: "v"}))
	rig.finishJob()
	rig.reportProgress(written, "done")
	rig.checkLastNotice("a change: now done")
	checkEqual(t, "changes still followed", len(rig.admin.takingEffect), 0)
	checkEqual(t, "outcome of the new plan", rig.admin.outcome, nil)

	// Frames share the progress, so an earlier value must not change.
	checkEqual(t, "lines of the earlier progress", len(waiting.Lines), 3)
}

// The operator's own deletion gets notices from its plan, so its request znode must not cause more.
// Other deletions get theirs from the request znode. Events are reported for both kinds.
func TestOwnDeletionGetsNoDuplicateNotices(t *testing.T) {
	rig := newAdminRig(t)
	rig.makePlansRequestDeletion()
	events := 0
	rig.out.onEvent = func(Event) { events++ }

	// The operator deletes t and somebody else deletes u. Both requests show before the write returns.
	rig.planDeletion()
	rig.confirm(firstPlan)
	noticesBefore := len(rig.out.notices)
	rig.seeRequest("t")
	rig.seeRequest("u")
	checkEqual(t, "events after both requests", events, 2)
	checkEqual(t, "notices for both requests", len(rig.out.notices)-noticesBefore, 1)
	rig.checkLastNoticePrefix("deletion of u is queued")

	// The plan reports the end of the deletion, and the request's removal adds only an event.
	rig.finishJob()
	rig.reportProgress(rig.planner.latest, "done")
	rig.checkLastNotice("a change: now done")
	noticesBefore = len(rig.out.notices)
	rig.seeRequestRemoved("t")
	checkEqual(t, "events after the request's removal", events, 3)
	checkEqual(t, "notices for the request's removal", len(rig.out.notices)-noticesBefore, 0)

	// The next deletion of t is somebody else's.
	rig.seeRequest("t")
	rig.checkLastNoticePrefix("deletion of t is queued")
}

// Reading a request takes time, so it may show only after its topic is gone. That must not be
// confused with a request for a topic that never existed.
func TestRequestSeenAfterTopicRemovalEndsAsDone(t *testing.T) {
	rig := newAdminRig(t)

	// Topic t is created and removed, and only then does its request come and go.
	applyChanges(rig.Observer, created(topicPath, testCluster[topicPath], topicCzxid))
	applyChanges(rig.Observer, deleted(topicPath))
	applyChanges(rig.Observer, created(deleteRequestPath, "", requestCzxid))
	applyChanges(rig.Observer, deleted(deleteRequestPath))
	rig.checkLastNotice("deletion of t is done: the topic is gone")

	// Topic u has never existed.
	applyChanges(rig.Observer, created(znode.DeleteTopicPath("u"), "", newRequestCzxid))
	applyChanges(rig.Observer, deleted(znode.DeleteTopicPath("u")))
	rig.checkLastNoticePrefix("deletion of u is refused: there is no such topic")
}
