package admin

import (
	"fmt"
	"time"

	"kstate/internal/cluster/observe"
	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
)

// This file has the Followers that report the progress of creating, expanding and deleting a topic. They
// identify a topic by its znode's czxid, so that a recreated topic isn't mistaken for it.

// unseenTopicTimeout is how long to wait for a new topic to appear. After that, the topic is
// assumed to have been deleted again.
const unseenTopicTimeout = 20 * time.Second

// A newPartitionsFollower waits until every new partition has a leader.
type newPartitionsFollower struct {
	topic     string
	czxid     int64 // the topic znode's czxid; 0 for a new topic that isn't visible yet
	from, to  int32 // the new partitions are in the range [from, to)
	firstPoll time.Time
}

// Poll implements Follower.
func (f *newPartitionsFollower) Poll(s *state.Cluster, now time.Time) Progress {
	czxid := s.TopicCzxid(f.topic)
	if f.firstPoll.IsZero() {
		f.firstPoll = now
	}
	if f.czxid == 0 {
		f.czxid = czxid
	}

	exists := czxid != 0
	wasDeleted := czxid != f.czxid // it may have been recreated since
	neverAppeared := !exists && now.Sub(f.firstPoll) >= unseenTopicTimeout
	if wasDeleted || neverAppeared {
		why := fmt.Sprintf("topic %s is gone: someone deleted it", f.topic)
		return Progress{State: "withdrawn", Result: Refused, Text: why}
	}
	if !exists {
		return Progress{State: stateQueued, Text: "written, but not visible yet"}
	}
	return f.progressOfLeaders(s.View())
}

// progressOfLeaders reports how many of the new partitions have a leader.
func (f *newPartitionsFollower) progressOfLeaders(v *model.View) Progress {
	withLeader := 0
	firstLeaderless := ""
	for n := f.from; n < f.to; n++ {
		tp := model.TP(f.topic, n)
		if l := v.Leadership(tp); l != nil && l.Leader >= 0 {
			withLeader++
		} else if firstLeaderless == "" {
			firstLeaderless = tp.String()
		}
	}

	total := int(f.to - f.from)
	status := fmt.Sprintf("%d of %s with a leader", withLeader, text.Plural(total, "partition"))
	if withLeader == total {
		return Progress{State: stateDone, Result: Done, Text: status}
	}
	return Progress{State: stateRunning, Text: fmt.Sprintf("%s; the first without one is %s", status, firstLeaderless)}
}

// A deletionFollower follows a topic deletion. It delegates to an observe.Deletion once the request
// is visible.
type deletionFollower struct {
	topic    string
	czxid    int64             // the topic znode's czxid
	request  requestTracker    // tracks the topic's znode in /admin/delete_topics
	deletion *observe.Deletion // nil until the request has been seen
}

// Poll implements Follower. The State that it returns is one of the observe.DeletionState values.
func (f *deletionFollower) Poll(s *state.Cluster, now time.Time) Progress {
	if f.deletion == nil {
		isRequested := s.View().IsQueued(f.topic)
		f.request.observe(isRequested, now)
		if !isRequested {
			return f.progressWithoutRequest(s, now)
		}
		f.deletion = observe.FollowDeletion(f.topic, f.czxid, s, now.UnixMilli())
	}

	status, _ := f.deletion.Poll(s, now.UnixMilli())
	p := Progress{State: string(status.State), Text: status.Why, Blocked: len(status.BlockedBy) > 0}
	switch {
	case status.State == observe.DeletionQueued && status.Why == "":
		p.Text = "requested; the controller has not started yet"
	case status.State == observe.DeletionDone:
		p.Result = Done
	case status.State == observe.DeletionRequestVanished: // it is unknown who removed it; count it as refused
		p.State = string(observe.DeletionRefused)
		p.Result = Refused
	case status.State.Over():
		p.Result = Refused
	}
	return p
}

// progressWithoutRequest describes a deletion whose request hasn't been seen. Either the request
// isn't visible yet, or the controller has already handled it.
func (f *deletionFollower) progressWithoutRequest(s *state.Cluster, now time.Time) Progress {
	isDeleted := s.TopicCzxid(f.topic) != f.czxid
	switch {
	case isDeleted:
		return Progress{State: string(observe.DeletionDone), Result: Done, Text: observe.WhyDone(s, f.topic)}
	case f.request.isOver(now):
		return Progress{State: string(observe.DeletionRefused), Result: Refused, Text: observe.WhyRequestVanished}
	}
	return Progress{State: stateQueued, Text: "written, but not visible yet"}
}
