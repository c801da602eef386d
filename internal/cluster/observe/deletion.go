package observe

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// A DeletionState is the stage of a topic deletion, as seen from outside the controller.
type DeletionState string

const (
	DeletionQueued    DeletionState = "queued"    // requested, and nothing done yet
	DeletionRunning   DeletionState = "running"   // the controller works on it
	DeletionWaiting   DeletionState = "waiting"   // for a broker or a reassignment, see BlockedBy, or for a broker that does not answer
	DeletionRetrying  DeletionState = "retrying"  // nothing blocks it any more, but it has not finished
	DeletionDone      DeletionState = "done"      // the topic and the request are gone
	DeletionRefused   DeletionState = "refused"   // the controller removed the request
	DeletionWithdrawn DeletionState = "withdrawn" // somebody else removed the request
	DeletionDropped   DeletionState = "dropped"   // one of the two, see WhyDropped
)

// Over reports whether the deletion has ended, successfully or not.
func (s DeletionState) Over() bool {
	return s == DeletionDone || s == DeletionRefused || s == DeletionWithdrawn || s == DeletionDropped
}

const (
	// refusalMillis: a controller with delete.topic.enable=false removes every request at once.
	// If one was there for longer, somebody else removed it.
	refusalMillis = 5_000
	// stallMillis is how many ms nothing may change and nothing block the deletion,
	// until a broker is suspected.
	stallMillis = 15_000
)

// WhyDropped explains a request that went early, without a trace of who removed it.
const WhyDropped = "the request was removed and the topic is still there; either the controller's delete.topic.enable is false, or somebody removed the request: ZooKeeper does not show which"

// A DeletionStatus describes a topic deletion at one point in time.
type DeletionStatus struct {
	Topic     string
	State     DeletionState
	Reasons   []model.IneligibleReason // while it is waiting
	BlockedBy []string                 // while it is waiting: broker:2, reassignment:t-0, ...; empty if the tree does not show for what
	Why       string                   // one sentence
	Inferred  bool                     // the tree does not show the state: it follows from earlier changes, or from the time
}

// Text returns the state and its reason as one sentence.
func (s DeletionStatus) Text() string {
	text := fmt.Sprintf("deletion of %s is %s", s.Topic, s.State)
	if s.Why != "" {
		text += ": " + s.Why
	}
	return text
}

func (s DeletionStatus) equal(o DeletionStatus) bool {
	return s.State == o.State && s.Why == o.Why && slices.Equal(s.BlockedBy, o.BlockedBy) && slices.Equal(s.Reasons, o.Reasons)
}

// A Deletion tracks the progress of one topic's deletion. Call Poll after each znode change. Also
// call it about once a second, because some states depend on elapsed time. Poll doesn't examine
// other topics' partitions.
type Deletion struct {
	status       DeletionStatus
	since        int64 // since when the request and the present controller are there, as far as it was seen
	epochs       map[int32]int32
	czxid        int64 // of the topic's znode
	existed      bool  // the topic and the request were there together
	gone         bool  // the topic has gone since
	waited       bool
	awaited      []int32 // the dead brokers that the present controller was last seen to wait for
	request      int64   // when the request was created, by ZooKeeper's clock; 0 if it was never seen
	term         int32   // epoch of the present controller
	enabledEpoch int32   // epoch of the last controller that was seen to delete topics
	begun        bool    // the controller was seen to work on it
	lastChangeAt int64   // when anything last changed
	trace        int     // see progressFingerprint
}

// FollowDeletion starts tracking a topic whose deletion has been requested. The czxid identifies
// the topic's znode, which may already be gone. Pass 0 if the czxid is unknown (see
// state.Cluster.TopicCzxid). The last argument is the current time in Unix milliseconds.
func FollowDeletion(topic string, czxid int64, s *state.Cluster, at int64) *Deletion {
	d := &Deletion{since: at, lastChangeAt: at, epochs: map[int32]int32{}, czxid: czxid, existed: czxid != 0}
	d.status = DeletionStatus{Topic: topic, State: DeletionQueued}
	if t := s.View().Topic(topic); t != nil && t.Known {
		for n, p := range t.Partitions() {
			if p.Leadership != nil {
				d.epochs[n] = p.Leadership.LeaderEpoch
			}
		}
	}
	d.Poll(s, at)
	return d
}

// Status returns the deletion's status as of the last Poll.
func (d *Deletion) Status() DeletionStatus { return d.status }

// Poll updates the deletion's status from s, given the current time in Unix milliseconds. It returns the
// status and whether it changed. Once the deletion is over, the status no longer changes.
func (d *Deletion) Poll(s *state.Cluster, at int64) (DeletionStatus, bool) {
	if d.status.State.Over() {
		return d.status, false
	}
	now := d.judge(s, at)
	changed := !now.equal(d.status)
	d.status = now
	return now, changed
}

func (d *Deletion) judge(s *state.Cluster, at int64) DeletionStatus {
	topic := d.status.Topic
	t := s.View().Topic(topic)
	exists := t != nil && t.Known
	if exists && !d.existed {
		d.existed, d.czxid = true, s.TopicCzxid(topic)
	}
	if d.existed && (!exists || s.TopicCzxid(topic) != d.czxid) {
		d.gone = true
	}
	if term := s.Controller().Epoch; term != d.term {
		d.term, d.since = term, at
		d.awaited = nil
	}
	if !s.View().IsQueued(topic) {
		return d.vanished(s, at)
	}
	if z, ok := s.Znode(model.DeleteTopicPath(topic)); ok {
		d.request = z.Stat.Ctime
	}
	trace := d.progressFingerprint(s.View(), t)
	if trace != d.trace {
		d.trace, d.lastChangeAt, d.begun = trace, at, d.begun || trace > 0
	}
	out := DeletionStatus{Topic: topic, State: DeletionQueued}
	if reasons := s.IneligibleReasons(topic); len(reasons) > 0 && !d.gone {
		d.waited, d.lastChangeAt = true, at
		out.State, out.Reasons, out.BlockedBy = DeletionWaiting, reasons, s.BlockedBy(topic)
		blockers := s.Blockers(topic)
		d.awaited = model.Distinct(slices.Concat(d.stillAwaited(s), downBrokersOf(blockers)))
		if t != nil && t.Reassigning > 0 { // the controller itself may take those brokers out of the lists
			d.awaited = nil
		}
		out.Why = inWords(blockers)
		return out
	}

	// The controller doesn't watch the replica lists, so taking a dead broker out of them unblocks nothing.
	d.awaited = d.stillAwaited(s)
	if len(d.awaited) > 0 && !d.gone {
		out = d.status
		out.Inferred = true
		out.Why = "the replica lists no longer have " + state.NameBrokers(d.awaited) + ", but only a new controller will read that edit"
		return out
	}
	if d.status.Reasons != nil { // there was no poll while it was waiting
		d.lastChangeAt = at
	}
	switch {
	case d.gone && s.IsStranded(topic):
		out.State = DeletionRunning
		out.Why = "the topic's znodes were removed while its deletion was blocked; the request is still there"
	case d.gone:
		out.State, out.Why = DeletionRunning, "the topic is gone; its config and the request will be removed next"
	case !d.existed:
		out.Why = "there is no such topic"
	case d.waited:
		out.State, out.Inferred, out.Why = DeletionRetrying, true, "nothing is blocking it any more"
	case d.begun:
		out.State, out.Why = DeletionRunning, "the replicas are offline; ZooKeeper does not show whether their logs are deleted yet"
	}
	if d.existed && !d.gone && d.begun && at-d.lastChangeAt >= stallMillis {
		out.State, out.Inferred = DeletionWaiting, true
		out.Why = "a broker has not deleted its replica for a long time; it may not be responding"
	}
	return out
}

// stillAwaited returns the brokers in d.awaited that have not come back.
func (d *Deletion) stillAwaited(s *state.Cluster) []int32 {
	return model.Without(d.awaited, s.View().Live())
}

func downBrokersOf(blockers []state.Blocker) (ids []int32) {
	for _, b := range blockers {
		if b.Kind == state.DownBroker {
			ids = append(ids, b.Broker)
		}
	}
	return ids
}

// progressFingerprint returns a number that changes whenever the controller takes one of t's
// partitions offline. That is the controller's first step in deleting a topic. The result is 0 if
// no partition appears to have been taken offline.
func (d *Deletion) progressFingerprint(v *model.View, t *model.Topic) int {
	n := 0
	if t == nil {
		return n
	}
	for number, p := range t.Partitions() {
		l := p.Leadership
		if l == nil || l.Leader != model.NoLeader {
			continue
		}
		was, known := d.epochs[number]
		if known && l.LeaderEpoch > was || slices.ContainsFunc(l.ISR, v.IsLive) {
			n += 1 + int(l.LeaderEpoch)
			d.enabledEpoch = max(d.enabledEpoch, l.ControllerEpoch)
		}
	}
	return n
}

// controllerRuledOut reports whether someone other than the controller must have removed the
// deletion request. This is the case if there is no controller or if the controller is known to
// have deletion enabled.
func (d *Deletion) controllerRuledOut(s *state.Cluster) bool {
	if s.Controller().Status == model.ControllerAbsent || d.enabledEpoch != 0 && d.enabledEpoch == d.term {
		return true
	}
	role, _ := s.Znode(model.ControllerPath)
	for topic := range s.View().TopicsToBeDeleted.All() {
		other, ok := s.Znode(model.DeleteTopicPath(topic))
		if ok && d.request-max(other.Stat.Ctime, role.Stat.Ctime) >= refusalMillis { // it would have removed this one, too
			return true
		}
	}
	return false
}

// WhyDone returns the message for a completed deletion. If a client has already recreated the
// topic, the message says so.
func WhyDone(s *state.Cluster, topic string) string {
	if c, found := s.RecreatedTopic(topic); found {
		return c.String()
	}
	if s.View().KnowsTopic(topic) {
		return topic + " was deleted and recreated"
	}
	return "the topic is gone"
}

// vanished returns the final status of a deletion whose request no longer exists.
func (d *Deletion) vanished(s *state.Cluster, at int64) DeletionStatus {
	out := DeletionStatus{Topic: d.status.Topic}
	switch _, name := s.DeletionSwitch(); {
	case d.gone:
		out.State, out.Why = DeletionDone, WhyDone(s, out.Topic)
	case !d.existed:
		out.State, out.Why = DeletionRefused, "there is no such topic"
	case d.status.Reasons != nil && d.status.Reasons[0] == model.DeleteTopicDisabled:
		out.State, out.Why = DeletionRefused, "the controller's "+name+" is false"
	case at-d.since < refusalMillis && !d.controllerRuledOut(s):
		out.State, out.Inferred, out.Why = DeletionDropped, true, WhyDropped
	default:
		out.State, out.Inferred, out.Why = DeletionWithdrawn, true, "somebody removed the request, and the topic is still there"
		if d.begun {
			out.Why += "; some of its logs may already be deleted. Before you start or stop a broker or move the controller, run: " +
				"kstate why topic " + model.QuoteTopic(out.Topic) + " --ask-brokers"
		}
	}
	return out
}

// inWords describes blockers for the operator, as in "broker 2 is down".
func inWords(blockers []state.Blocker) string {
	down := downBrokersOf(blockers)
	var words []string
	for _, b := range blockers {
		switch b.Kind {
		case state.MovingPartition:
			words = append(words, b.Partition.String()+" is being reassigned")
		case state.DisabledDeletion:
			words = append(words, b.String()+" is false")
		}
	}
	switch {
	case len(down) == 1:
		words = slices.Insert(words, 0, state.NameBrokers(down)+" is down")
	case len(down) > 1:
		words = slices.Insert(words, 0, state.NameBrokers(down)+" are down")
	}
	return strings.Join(words, ", ")
}
