package admin

import (
	"fmt"
	"slices"
	"time"

	"kstate/internal/cluster/observe"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/leaders"
	"kstate/internal/kafka/client"
	"kstate/model"
)

// A Result says how a change ended, or that it is still open.
type Result uint8

const (
	Open    Result = iota // not yet
	Done                  // as requested
	Partly                // only some of it
	Refused               // the controller did not do it, or somebody undid it
)

// Progress describes the state of a change after it was written, as seen in ZooKeeper.
type Progress struct {
	State   string // a one-word summary, e.g. "running"
	Text    string // a sentence for the operator
	Result  Result
	Blocked bool                    // the change is waiting for the operator, e.g. to start a broker
	Leads   []ElectionOutcome       // per-partition results of a finished election
	Denied  []client.ReassignResult // partitions whose reassignment the controller rejected
	Missed  []leaders.Miss          // batched partitions that didn't end up as planned
	Pending []model.TopicPartition  // batched partitions that were unfinished when the run ended
	Batches *model.BatchProgress    // nil unless the change runs in batches

	Moved, Moves int // finished and total partitions of a running reassignment
}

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

// A Follower reports a change's progress from successive states of the cluster.
type Follower interface {
	Poll(s *state.Cluster, now time.Time) Progress
}

const (
	// settleDelay is how long to wait for the effect after the request is gone: the parts of
	// the tree are read side by side, so the effect may be seen later.
	settleDelay = time.Second
	// unseenRequestTimeout is when a request that was never seen counts as over: a controller may remove
	// it before it can be read.
	unseenRequestTimeout = 3 * time.Second
	// unseenTopicTimeout is when a new topic that was never seen counts as deleted again.
	unseenTopicTimeout = 20 * time.Second
)

// A requestTracker tracks a request znode, which the controller deletes when it has finished the work.
type requestTracker struct {
	seen bool
	gone time.Time // when the znode was first seen missing
}

// over tells that the request is gone for good.
func (r *requestTracker) over(there bool, now time.Time) bool {
	switch {
	case there:
		r.seen, r.gone = true, time.Time{}
		return false
	case r.gone.IsZero():
		r.gone = now
	}
	if r.seen {
		return now.Sub(r.gone) >= settleDelay
	}
	return now.Sub(r.gone) >= unseenRequestTimeout
}

// A newPartitionsFollower is a Follower that waits until every new partition has a leader.
type newPartitionsFollower struct {
	topic    string
	czxid    int64 // the topic znode's czxid; 0 for a new topic that isn't visible yet
	from, to int32 // the new partitions are in the range [from, to)
	since    time.Time
}

func (w *newPartitionsFollower) Poll(s *state.Cluster, now time.Time) Progress {
	czxid := s.TopicCzxid(w.topic)
	if w.since.IsZero() {
		w.since = now
	}
	if w.czxid == 0 {
		w.czxid = czxid
	}
	switch {
	case czxid != w.czxid, czxid == 0 && now.Sub(w.since) >= unseenTopicTimeout:
		return Progress{State: "withdrawn", Result: Refused, Text: "topic " + w.topic + " is gone: someone deleted it"}
	case czxid == 0:
		return Progress{State: "queued", Text: "written, but not visible yet"}
	}
	v := s.View()
	led, none := 0, ""
	for n := w.from; n < w.to; n++ {
		tp := model.TP(w.topic, n)
		if l := v.Leadership(tp); l != nil && l.Leader >= 0 {
			led++
		} else if none == "" {
			none = tp.String()
		}
	}
	total := int(w.to - w.from)
	if led == total {
		return Progress{State: "done", Result: Done, Text: fmt.Sprintf("%d of %s with a leader", total, model.Plural(total, "partition"))}
	}
	return Progress{State: "running", Text: fmt.Sprintf("%d of %s with a leader; the first without one is %s", led, model.Plural(total, "partition"), none)}
}

// A deletionFollower is the Follower for a topic deletion. It delegates to observe.Deletion once the
// request is visible.
type deletionFollower struct {
	topic string
	czxid int64 // the topic znode's czxid
	requestTracker
	d *observe.Deletion
}

// Poll implements Follower. The State that it returns is one of the observe.DeletionState values.
func (f *deletionFollower) Poll(s *state.Cluster, now time.Time) Progress {
	v := s.View()
	if f.d == nil {
		marked := v.IsQueued(f.topic)
		over := f.over(marked, now)
		switch {
		case marked:
			f.d = observe.FollowDeletion(f.topic, f.czxid, s, now.UnixMilli())
		case s.TopicCzxid(f.topic) != f.czxid:
			return Progress{State: string(observe.DeletionDone), Result: Done, Text: observe.WhyDone(s, f.topic)}
		case !over:
			return Progress{State: "queued", Text: "written, but not visible yet"}
		default:
			return Progress{State: string(observe.DeletionRefused), Result: Refused, Text: observe.WhyDropped}
		}
	}
	st, _ := f.d.Poll(s, now.UnixMilli())
	o := Progress{State: string(st.State), Text: st.Why, Blocked: len(st.BlockedBy) > 0}
	if st.State == observe.DeletionQueued && st.Why == "" {
		o.Text = "requested; the controller has not started yet"
	}
	switch {
	case st.State == observe.DeletionDone:
		o.Result = Done
	case st.State == observe.DeletionDropped:
		o.State, o.Result = string(observe.DeletionRefused), Refused
	case st.State.Over():
		o.Result = Refused
	}
	return o
}

// A reassignmentFollower is the Follower for a set of partition reassignments.
type reassignmentFollower struct {
	list     []model.PartitionReassignment
	expected map[model.TopicPartition]effect
	ended    time.Time // when all the reassignments were first seen to have ended
	requestTracker
}

func (f *reassignmentFollower) Poll(s *state.Cluster, now time.Time) Progress {
	v := s.View()
	z, there := s.Znode(model.ReassignPartitionsPath)
	over := f.over(there, now)
	done, moving, stays := 0, "", ""
	begun := false // a partition that was on its target from the start does not show that
	for i := range f.list {
		e := &f.list[i]
		a := v.Assignment(e.TopicPartition)
		switch {
		case a.IsBeingReassigned():
			if moving == "" {
				moving = fmt.Sprintf("%s: adding %s, removing %s, in sync %s", e.TopicPartition, model.IDsOrNone(a.Adding), model.IDsOrNone(a.Removing), isrText(v, e.TopicPartition))
			}
		case slices.Equal(a.Replicas, e.Replicas):
			done++
			begun = begun || !slices.Equal(f.expected[e.TopicPartition].from, e.Replicas)
		case len(a.Replicas) == 0:
			stays = e.TopicPartition.String() + " is gone: someone deleted its topic"
		case stays == "":
			stays = fmt.Sprintf("%s is on %s", e.TopicPartition, model.IDsOrNone(a.Replicas))
		}
	}
	text := fmt.Sprintf("%d of %s moved", done, model.Plural(len(f.list), "partition"))
	switch {
	case moving != "":
		return Progress{State: "running", Text: text + "; " + moving, Moved: done, Moves: len(f.list)}
	case done == len(f.list) && !(there && f.waitsIn(z)):
		return f.conclude(v, text, now)
	case there && begun:
		return Progress{State: "running", Text: text, Moved: done, Moves: len(f.list)}
	case there:
		return Progress{State: "queued", Text: "requested; " + text}
	case !over:
		return Progress{State: "queued", Text: text}
	case done == 0:
		return Progress{State: "refused", Result: Refused, Text: "the controller dropped the request and moved nothing: " + stays + "; see its log for the reason"}
	}
	return Progress{State: "partly", Result: Partly, Text: text + "; " + stays}
}

// conclude is for moves that have all ended. A partition that was to have a leader then must have one.
func (f *reassignmentFollower) conclude(v *model.View, text string, now time.Time) Progress {
	var offline []model.TopicPartition
	for i := range f.list {
		tp := f.list[i].TopicPartition
		if leader := f.expected[tp].leader; leader != nil && *leader != model.NoLeader && !v.Partition(tp).IsOnline() {
			offline = append(offline, tp)
		}
	}
	if f.ended.IsZero() {
		f.ended = now
	}
	switch {
	case offline == nil:
		return Progress{State: "done", Result: Done, Text: text}
	case now.Sub(f.ended) < settleDelay:
		return Progress{State: "running", Text: text}
	}
	return Progress{State: "partly", Result: Partly, Text: fmt.Sprintf("%s, but there is no leader for %s. See: kstate why %s",
		text, model.FirstOf(offline, maxListed, ", "), model.PartitionAsSubject(offline[0]).Arguments())}
}

// waitsIn tells whether a request in ZooKeeper names one of the partitions. Moves of others may keep it
// there for long.
func (f *reassignmentFollower) waitsIn(z model.Znode) bool {
	entries, err := model.DecodeReassignPartitions(z.Path, z.Data)
	named := map[model.TopicPartition]bool{}
	for i := range entries {
		named[entries[i].TopicPartition] = true
	}
	return err != nil || slices.ContainsFunc(f.list, func(e model.PartitionReassignment) bool { return named[e.TopicPartition] })
}

func isrText(v *model.View, tp model.TopicPartition) string {
	if l := v.Leadership(tp); l != nil {
		return model.IDsOrNone(l.ISR)
	}
	return "unknown"
}

// A controllerMoveFollower is a Follower that waits for a new controller to be elected.
type controllerMoveFollower struct {
	from, epoch int32
	czxid       int64 // the czxid of /controller under the old controller
}

func (f *controllerMoveFollower) Poll(s *state.Cluster, _ time.Time) Progress {
	c := s.Controller()
	z, there := s.Znode(model.ControllerPath)
	switch {
	case c.Epoch <= f.epoch, there && z.Stat.Czxid == f.czxid: // either may be seen first
		return Progress{State: "running", Text: fmt.Sprintf("waiting for broker %d to resign; no broker has taken over yet", f.from)}
	case c.ID < 0:
		return Progress{State: "running", Text: "there is no controller"}
	case c.ID == f.from:
		return Progress{State: "done", Result: Done, Text: fmt.Sprintf("broker %d is the controller again, epoch %d", c.ID, c.Epoch)}
	}
	return Progress{State: "done", Result: Done, Text: fmt.Sprintf("broker %d is the controller, epoch %d", c.ID, c.Epoch)}
}

// summary returns the state and the text as one line.
func (p *Progress) summary() string { return p.State + ": " + p.Text }
