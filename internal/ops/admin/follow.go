package admin

import (
	"fmt"
	"time"

	"kstate/internal/cluster/observe"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/leaders"
	"kstate/internal/kafka/client"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
)

// A Follower reports a change's progress from successive states of the cluster.
//
// The znodes of one state are not read at the same instant. A follower may therefore see a request
// disappear before it sees the effect, or never see the request at all. It waits a little before it
// concludes that a change has failed.
type Follower interface {
	Poll(s *state.Cluster, now time.Time) Progress
}

const (
	// settleDelay is how long to wait for a request's effect once the request is gone.
	settleDelay = time.Second
	// unseenRequestTimeout is how long to wait for a request to appear. After that, the controller
	// is assumed to have removed it before it could be read.
	unseenRequestTimeout = 3 * time.Second
	// unseenTopicTimeout is how long to wait for a new topic to appear. After that, the topic is
	// assumed to have been deleted again.
	unseenTopicTimeout = 20 * time.Second
)

// A Result says how a change ended, or that it is still open.
type Result uint8

const (
	Open    Result = iota // the change hasn't ended yet
	Done                  // it ended as requested
	Partly                // only some of it was done
	Refused               // the controller did not do it, or somebody undid it
)

// Progress describes the state of a change after it was written, as seen in ZooKeeper.
type Progress struct {
	State   string // a one-word summary, e.g. "running"
	Text    string // a sentence for the operator
	Result  Result
	Blocked bool // the change is waiting for the operator, e.g. to start a broker

	Leads   []ElectionOutcome       // per-partition results of a finished election
	Denied  []client.ReassignResult // partitions whose reassignment the controller rejected
	Missed  []leaders.Miss          // batched partitions that didn't end up as planned
	Pending []model.TopicPartition  // batched partitions that were unfinished when the run ended
	Batches *command.BatchProgress  // nil unless the change runs in batches

	// GiveBack has the commands, without connection flags, that take partitions from new leaders that don't serve them.
	GiveBack []string

	Moved, Moves int // finished and total partitions of a running reassignment

	isLarge bool // the change has several batches, not counting those that prove new leaders
}

// IsRoutine reports whether the update only says that a change which normally takes moments is on its way.
func (p *Progress) IsRoutine() bool {
	isOnItsWay := p.State == "queued" || p.State == "running"
	takesLong := p.Moves > 0 || p.isLarge
	return isOnItsWay && !p.Blocked && !takesLong
}

// IsFailure reports whether the update ends a run that fails. The error of Operation.Run has its text too.
func (p *Progress) IsFailure() bool {
	if p.Result != Open {
		return p.Result != Done
	}
	return p.Batches != nil && p.Batches.Over && p.State != "requested"
}

// hasEnded reports whether the change is known to be over. The receiver may be nil.
func (p *Progress) hasEnded() bool { return p != nil && p.Result != Open }

// summary returns the state and the text as one line.
func (p *Progress) summary() string { return p.State + ": " + p.Text }

// An ElectionOutcome is the result of an election for one partition. Error is empty if the
// partition has the planned leader.
type ElectionOutcome struct {
	model.TopicPartition
	Leader   int32
	ISR      []int32
	Error    string
	Why      string
	Verified bool // the broker has confirmed that it is the leader
}

// A requestTracker tracks a request znode, which the controller deletes when it has finished the work.
type requestTracker struct {
	wasSeen      bool
	missingSince time.Time // zero while the znode exists
}

// observe records whether the znode exists.
func (r *requestTracker) observe(exists bool, now time.Time) {
	if exists {
		r.wasSeen = true
		r.missingSince = time.Time{}
	} else if r.missingSince.IsZero() {
		r.missingSince = now
	}
}

// isOver reports whether the request has been missing for so long that its effects must be visible.
func (r *requestTracker) isOver(now time.Time) bool {
	if r.missingSince.IsZero() {
		return false
	}
	if r.wasSeen {
		return now.Sub(r.missingSince) >= settleDelay
	}
	return now.Sub(r.missingSince) >= unseenRequestTimeout
}

// A newPartitionsFollower waits until every new partition has a leader.
type newPartitionsFollower struct {
	topic     string
	czxid     int64 // the topic znode's czxid; 0 for a new topic that isn't visible yet
	from, to  int32 // the new partitions are in the range [from, to)
	firstPoll time.Time
}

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
		return Progress{State: "withdrawn", Result: Refused, Text: "topic " + f.topic + " is gone: someone deleted it"}
	}
	if !exists {
		return Progress{State: "queued", Text: "written, but not visible yet"}
	}

	v := s.View()
	withLeader := 0
	firstWithout := ""
	for n := f.from; n < f.to; n++ {
		tp := model.TP(f.topic, n)
		if l := v.Leadership(tp); l != nil && l.Leader >= 0 {
			withLeader++
		} else if firstWithout == "" {
			firstWithout = tp.String()
		}
	}

	total := int(f.to - f.from)
	status := fmt.Sprintf("%d of %s with a leader", withLeader, text.Plural(total, "partition"))
	if withLeader == total {
		return Progress{State: "done", Result: Done, Text: status}
	}
	return Progress{State: "running", Text: status + "; the first without one is " + firstWithout}
}

// A deletionFollower follows a topic deletion. It delegates to an observe.Deletion once the request
// is visible.
type deletionFollower struct {
	topic    string
	czxid    int64 // the topic znode's czxid
	request  requestTracker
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
	case status.State == observe.DeletionRequestVanished:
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
	switch {
	case s.TopicCzxid(f.topic) != f.czxid:
		return Progress{State: string(observe.DeletionDone), Result: Done, Text: observe.WhyDone(s, f.topic)}
	case f.request.isOver(now):
		return Progress{State: string(observe.DeletionRefused), Result: Refused, Text: observe.WhyRequestVanished}
	}
	return Progress{State: "queued", Text: "written, but not visible yet"}
}
