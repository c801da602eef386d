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

// Result is how a change has ended.
type Result uint8

const (
	Open    Result = iota // not yet
	Done                  // as requested
	Partly                // only some of it
	Refused               // the controller did not do it, or somebody undid it
)

// Progress is what the tree shows of a change that was written.
type Progress struct {
	State   string // in a word
	Text    string // a sentence
	Result  Result
	Blocked bool                    // it waits for an operator: a broker is to be started, or the like
	Leads   []ElectionOutcome       // of an election that is over, by partition
	Denied  []client.ReassignResult // partitions that the controller refused to move
	Missed  []leaders.Miss          // partitions of batches that are not as planned
	Pending []model.TopicPartition  // partitions of batches that had not ended when the run did
	Batches *model.BatchProgress    // nil unless the change has batches

	Moved, Moves int // of a running reassignment: the partitions that have finished, and all
}

// ElectionOutcome is one partition of an election. Error is empty if it has the planned leader.
type ElectionOutcome struct {
	model.TopicPartition
	Leader   int32
	ISR      []int32
	Error    string
	Why      string
	Verified bool // the leader has answered as one
}

// Follower tells how far a change is, from one survey after the other.
type Follower interface {
	Poll(s *state.Cluster, now time.Time) Progress
}

const (
	// settling is how long to wait for the effect after the request is gone: the parts of
	// the tree are read side by side, so the effect may be seen later.
	settling = time.Second
	// unseen is when a request that was never seen counts as over: a controller may remove
	// it before it can be read.
	unseen = 3 * time.Second
	// unborn is when a new topic that was never seen counts as deleted again.
	unborn = 20 * time.Second
)

// request follows a znode that the controller removes when it has finished.
type request struct {
	seen bool
	gone time.Time // since when it is not there
}

// over tells that the request is gone for good.
func (r *request) over(there bool, now time.Time) bool {
	switch {
	case there:
		r.seen, r.gone = true, time.Time{}
		return false
	case r.gone.IsZero():
		r.gone = now
	}
	if r.seen {
		return now.Sub(r.gone) >= settling
	}
	return now.Sub(r.gone) >= unseen
}

// leaderWait follows new partitions until each has a leader.
type leaderWait struct {
	topic    string
	czxid    int64 // of the topic's znode; 0: it is new, and has not been seen
	from, to int32 // the new partitions, without to
	since    time.Time
}

func (w *leaderWait) Poll(s *state.Cluster, now time.Time) Progress {
	czxid := s.TopicCzxid(w.topic)
	if w.since.IsZero() {
		w.since = now
	}
	if w.czxid == 0 {
		w.czxid = czxid
	}
	switch {
	case czxid != w.czxid, czxid == 0 && now.Sub(w.since) >= unborn:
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

// deletion follows the deletion of a topic, by observe.Deletion as soon as the request can
// be seen.
type deletion struct {
	topic string
	czxid int64 // of the topic's znode
	request
	d *observe.Deletion
}

// Poll returns the states of observe.DeletionState.
func (f *deletion) Poll(s *state.Cluster, now time.Time) Progress {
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

// reassignment follows partitions that are being moved.
type reassignment struct {
	list     []model.PartitionReassignment
	expected map[model.TopicPartition]effect
	ended    time.Time // when all moves were first seen to be over
	request
}

func (f *reassignment) Poll(s *state.Cluster, now time.Time) Progress {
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
func (f *reassignment) conclude(v *model.View, text string, now time.Time) Progress {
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
	case now.Sub(f.ended) < settling:
		return Progress{State: "running", Text: text}
	}
	return Progress{State: "partly", Result: Partly, Text: fmt.Sprintf("%s, but there is no leader for %s. See: kstate why %s",
		text, model.FirstOf(offline, listed, ", "), model.PartitionAsSubject(offline[0]).Arguments())}
}

// waitsIn tells whether a request in ZooKeeper names one of the partitions. Moves of others may keep it
// there for long.
func (f *reassignment) waitsIn(z model.Znode) bool {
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

// controllerMove follows a change of the controller.
type controllerMove struct {
	from, epoch int32
	czxid       int64 // of /controller while that broker is the controller
}

func (f *controllerMove) Poll(s *state.Cluster, _ time.Time) Progress {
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
