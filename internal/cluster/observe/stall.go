package observe

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
)

const (
	// silenceTimeout is how long a request may wait in the tree, while the controller does
	// nothing else, until the controller counts as not answering.
	silenceTimeout = 10 * time.Second
	// suspicionTimeout is after how long the shadow gives the controller more time.
	suspicionTimeout = 3 * time.Second
	// slowPartitions is for how many partitions a new controller gets one second more.
	slowPartitions = 5_000
)

// stallDetector watches whether the controller does what waits for it in the tree. It counts
// only work that every controller does at once, not what may rightly take long: a
// deletion that waits for a broker, a reassignment, a partition without a live replica.
type stallDetector struct {
	limit    time.Duration
	waiting  map[string]int64 // what the controller has not done, in words; since when, ms
	moved    int64            // when the controller last did something, or has to begin after a takeover
	requests map[string]bool  // paths of notifications and admin znodes that it has to read
	fresh    map[string]bool  // topics that may have partitions without a state znode
	alert    string           // as it is shown; empty if it answers
	since    int64
}

func newStallDetector() stallDetector {
	return stallDetector{limit: silenceTimeout, waiting: map[string]int64{}, requests: map[string]bool{}, fresh: map[string]bool{}}
}

// seen notes a change: new work for the controller, or a sign that it works. was and now
// are the partition's leadership before and after it.
func (s *stallDetector) seen(ref model.ZnodeRef, z *model.Znode, was, now *model.LeaderIsrAndControllerEpoch, at int64) {
	at = max(at, s.moved)
	switch ref.Kind {
	case model.IsrChangeZnode, model.LogDirEventZnode, model.PreferredReplicaElectionZnode:
		if z.Missing {
			delete(s.requests, z.Path)
			s.moved = at
		} else {
			s.requests[z.Path] = true
		}
	case model.DeleteTopicZnode, model.ReassignPartitionsZnode:
		if z.Missing {
			s.moved = at
		}
	case model.TopicZnode:
		if z.Missing {
			s.moved = at
		} else {
			s.fresh[ref.Topic] = true
		}
	case model.TopicPartitionsZnode, model.TopicPartitionZnode:
		s.moved = at
	case model.PartitionStateZnode:
		// With an old inter-broker protocol, leaders write the ISR themselves.
		if was == nil || now == nil || was.LeaderEpoch != now.LeaderEpoch {
			s.moved = at
		}
	}
}

// takeover gives a new controller time.
func (s *stallDetector) takeover(partitions int, at int64) {
	s.moved = at + takeoverTime(partitions)
}

// takeoverTime is how many ms more a new controller gets in a large cluster.
func takeoverTime(partitions int) int64 { return int64(partitions/slowPartitions) * 1000 }

// begin finds the work that waits in the first picture of the tree.
func (s *stallDetector) begin(survey *state.Cluster) {
	for t := range survey.View().Topics() {
		if t.PartitionCounts[model.NewPartition] > 0 {
			s.fresh[t.Name] = true
		}
	}
}

// undone lists what the controller should have done, as in "it has not ...".
func (s *stallDetector) undone(o *Observer) []string {
	var out []string
	v := o.survey.View()
	for _, topic := range slices.Sorted(maps.Keys(o.deletions.followed)) {
		st := o.deletions.followed[topic].Status()
		if st.State == DeletionQueued || st.State == DeletionWaiting && s.untouched(o.survey, &st) {
			out = append(out, "begun to delete "+topic)
		}
	}
	for _, path := range slices.Sorted(maps.Keys(s.requests)) {
		out = append(out, "read "+path)
	}
	for _, topic := range slices.Sorted(maps.Keys(s.fresh)) {
		t := v.Topic(topic)
		if t == nil || !t.Known || t.PartitionCounts[model.NewPartition] == 0 {
			delete(s.fresh, topic)
			continue
		}
		if !v.IsQueued(topic) && lacksState(v, t) {
			out = append(out, "brought all partitions of "+topic+" online")
		}
	}
	for _, id := range v.Assigned() {
		if !v.IsLive(id) && v.Leads(id) > 0 && stillLeads(v, id) {
			out = append(out, fmt.Sprintf("replaced broker %d, which is down, as a leader", id))
		}
	}
	return out
}

// untouched: a deletion waits for a broker, and the controller has not even taken the topic
// offline. It does that at once, unless a partition is being moved, or the request is older
// than the controller. A request from while it took over counts as older.
func (s *stallDetector) untouched(survey *state.Cluster, st *DeletionStatus) bool {
	if !slices.Equal(st.Reasons, []model.IneligibleReason{model.OfflineReplicas}) {
		return false
	}
	v := survey.View()
	role, held := survey.Znode(model.ControllerPath)
	request, there := survey.Znode(model.DeleteTopicPath(st.Topic))
	if !held || !there || request.Stat.Ctime-role.Stat.Ctime < s.limit.Milliseconds()+takeoverTime(v.PartitionCount()) {
		return false
	}
	for _, p := range v.Topic(st.Topic).Partitions() {
		if p.Leadership != nil && v.IsLive(p.Leadership.Leader) {
			return true
		}
	}
	return false
}

// lacksState: a partition of the topic has no state znode although a replica is live.
func lacksState(v *model.View, t *model.Topic) bool {
	for _, p := range t.Partitions() {
		if p.Leadership == nil && p.Unreadable == "" && slices.ContainsFunc(p.Assignment.Replicas, v.IsLive) {
			return true
		}
	}
	return false
}

// stillLeads: the broker leads a partition of a topic that is not being deleted.
func stillLeads(v *model.View, id int32) bool {
	for t := range v.Topics() {
		if v.IsQueued(t.Name) {
			continue
		}
		for _, p := range t.Partitions() {
			if p.Leadership != nil && p.Leadership.Leader == id {
				return true
			}
		}
	}
	return false
}

// checkSilence checks whether the controller works, and reports when that changes.
func (o *Observer) checkSilence(now int64) {
	s := &o.silence
	open := map[string]int64{}
	oldest := now
	var list []string
	for _, q := range s.undone(o) {
		since, known := s.waiting[q]
		if !known {
			since = now
		}
		open[q] = since
		if since = max(since, s.moved); since < oldest {
			oldest = since
		}
		list = append(list, q)
	}
	s.waiting = open
	age := time.Duration(now-oldest) * time.Millisecond
	active := o.hasController()
	o.following.shadow.Suspect(active && age >= suspicionTimeout)
	if !active || age < s.limit {
		o.endSilence(now)
		return
	}
	begun := s.alert == ""
	s.since = oldest
	undone := "has not " + model.FirstOf(list, 2, " or ")
	s.alert = fmt.Sprintf("NOT ANSWERING for %d s: controller %d %s", int(age/time.Second), o.controller.ID, undone)
	o.dirty = true
	if begun {
		text := fmt.Sprintf("controller %d is not answering: for %d s it %s", o.controller.ID, int(age/time.Second), undone)
		o.notice(model.Error, text)
		o.tell(Event{Type: NotAnsweringEvent, At: now, What: "on", Controller: &o.controller.ID, Term: &o.controller.Epoch, Reason: "it " + undone, Evidence: "inferred"})
	}
}

// hasController: a session holds /controller.
func (o *Observer) hasController() bool {
	return o.controller.Status == model.ControllerActive || o.controller.Status == model.ControllerNotRegistered
}

// endSilence reports that the controller answers again, or is gone.
func (o *Observer) endSilence(now int64) {
	s := &o.silence
	if s.alert == "" {
		return
	}
	s.alert, o.dirty = "", true
	what := "answers again"
	if !o.hasController() {
		what = "is gone"
	}
	o.notice(model.Info, fmt.Sprintf("the controller %s after %d s", what, (now-s.since)/1000))
	o.tell(Event{Type: NotAnsweringEvent, At: now, What: "off", Controller: &o.controller.ID, Term: &o.controller.Epoch, Reason: what, Evidence: "inferred"})
}
