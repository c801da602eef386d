package ui

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/dump"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/words"
)

// factSheet collects lines about what the controller remembers.
type factSheet struct {
	w       int // width of the lines
	lines   []line
	differs int
}

// plainFact adds a value that no znode has.
func (fs *factSheet) plainFact(name, value string) {
	fs.lines = append(fs.lines, line{{faint, canvas.Pad(name, dump.FactWidth)}, {plain, value}})
}

// countIndent leaves room for the longest name of a state.
const countIndent = 10

// count adds how many partitions or replicas are in a state.
func (fs *factSheet) count(state string, n int) {
	fs.note(plain, strings.Repeat(" ", countIndent)+state+" "+itoa(n))
}

// fact adds a value and compares it with the znode, if that was read.
func (fs *factSheet) fact(name, value, znode string, known bool) {
	l := line{{faint, canvas.Pad(name, dump.FactWidth)}, {plain, value}}
	switch {
	case !known:
	case value == znode && canvas.Width(l.Text())+2 > fs.w:
		l[0].Text = canvas.Pad(name, dump.FactWidth-2) + "= " // no room after the value
	case value == znode:
		l = append(l, span{faint, " ="})
	default:
		fs.differ(l, "≠ znode "+znode)
		return
	}
	fs.lines = append(fs.lines, l)
}

// differ adds a line and what the znode says instead.
func (fs *factSheet) differ(l line, difference string) {
	fs.differs++
	if canvas.Width(l.Text())+1+canvas.Width(difference) > fs.w {
		if strings.TrimSpace(l.Text()) != "" {
			fs.lines = append(fs.lines, l)
		}
		fs.lines = append(fs.lines, line{{bad, "  " + difference}})
		return
	}
	fs.lines = append(fs.lines, append(l, span{bad, " " + difference}))
}

// derived adds a state and compares it with the one that follows from the znodes.
func (fs *factSheet) derived(name, value, tree string) {
	l := line{{faint, canvas.Pad(name, dump.FactWidth)}, {strong, value}}
	if tree != "" && value != tree {
		fs.differ(l, "≠ znodes "+tree)
		return
	}
	fs.lines = append(fs.lines, l)
}

// member adds whether the topic is in a set.
func (fs *factSheet) member(in bool, set, why string) {
	if !in {
		fs.lines = append(fs.lines, line{{faint, "  not in " + set}})
		return
	}
	text := "✓ in " + set
	switch {
	case why == "":
		fs.note(warn, text)
	case canvas.Width(text)+2+canvas.Width(why) > fs.w:
		fs.note(warn, text+":")
		fs.note(warn, "  "+why)
	default:
		fs.note(warn, text+": "+why)
	}
}

func (fs *factSheet) note(st style, text string) { fs.lines = append(fs.lines, line{{st, text}}) }

// memory shows what the controller remembers of the subject.
func (in *inspector) memory(f *model.Frame) []line {
	if r := in.inspection(f); in.decoded.of != r {
		in.decoded = decode(r)
	}
	d, s := &in.decoded, in.subject
	fs := &factSheet{w: in.lineWidth}
	whose := "controller"
	if f.Mode.Beside() {
		whose = "inferred"
	}
	fs.note(faint, whose+" (= znode, ≠ different)")
	switch s.Kind {
	case model.TopicSubject:
		topicFacts(fs, f, d, s.Topic)
	case model.PartitionSubject:
		partitionFacts(fs, f, d, model.TP(s.Topic, s.Partition))
	case model.ReplicaSubject:
		replicaFacts(fs, f, d, model.Replica{TopicPartition: model.TP(s.Topic, s.Partition), Broker: s.Broker})
	case model.BrokerSubject:
		brokerFacts(fs, f, d, s.Broker)
	}
	for _, e := range d.errors {
		fs.lines = append(fs.lines, canvas.WrapText(bad, e, fs.w, 2)...)
	}
	if fs.differs > 0 {
		fs.note(bad, "differences: "+itoa(fs.differs))
	}
	return fs.lines
}

func deletionFacts(fs *factSheet, v *model.View, d *decoded, topic string) {
	queued := v.IsQueued(topic)
	fs.member(queued, model.ToBeDeleted.String(), "")
	if d.marker == yes && !queued {
		fs.note(bad, "≠ znodes: marked for deletion")
		fs.differs++
	}
	if d.marker == no && queued {
		fs.note(bad, "≠ znodes: not marked for deletion")
		fs.differs++
	}
	fs.member(v.TopicsWithDeletionStarted.Has(topic), model.DeletionStarted.String(), "")
	fs.member(v.TopicsIneligibleForDeletion.Has(topic), model.IneligibleForDeletion.String(), v.IneligibleReason(topic).Text())
}

// comparedPartitions is the most assignments to compare for one frame.
const comparedPartitions = 1000

func topicFacts(fs *factSheet, f *model.Frame, d *decoded, topic string) {
	v := f.Cluster()
	t := v.Topic(topic)
	if t == nil {
		fs.note(warn, "unknown to the controller")
		deletionFacts(fs, v, d, topic)
		return
	}
	if !t.Known {
		fs.note(warn, "the topic is gone; Kafka still remembers:")
	}
	if t.Unreadable != "" {
		fs.note(bad, "unreadable: "+t.Unreadable)
	}
	var id model.Uuid
	parts := 0
	if d.topic != nil {
		id, parts = d.topic.ID, len(d.topic.Partitions)
	}
	fs.fact("topic id", words.IDText(t.ID), words.IDText(id), d.topicRead)
	fs.fact("partitions", itoa(t.PartitionCount()), itoa(parts), d.topicRead)
	for _, s := range model.PartitionStates {
		if n := t.PartitionCounts[s]; n > 0 {
			fs.count(s.String(), n)
		}
	}
	fs.plainFact("replicas", itoa(facts.ReplicaCount(t)))
	for _, s := range model.ReplicaStates {
		if n := t.ReplicaCounts[s]; n > 0 {
			fs.count(s.String(), n)
		}
	}
	compareReplicaStates(fs, f, t)
	fs.plainFact("reassigning", itoa(t.Reassigning))
	deletionFacts(fs, v, d, topic)
	compareAssignments(fs, t, d)
}

// compareReplicaStates adds the states that follow from the znodes, if they are different.
func compareReplicaStates(fs *factSheet, f *model.Frame, t *model.Topic) {
	if len(f.Brokers) == 0 || t.PartitionCount() > comparedPartitions {
		return
	}
	online, offline := 0, 0
	for _, p := range t.Partitions() {
		for _, id := range p.Assignment.Replicas {
			if registered(f, id) {
				online++
			} else {
				offline++
			}
		}
	}
	if online == t.ReplicaCounts[model.OnlineReplica] && offline == t.ReplicaCounts[model.OfflineReplica] {
		return
	}
	for _, x := range []struct {
		s model.ReplicaState
		n int
	}{{model.OnlineReplica, online}, {model.OfflineReplica, offline}} {
		if x.n > 0 {
			fs.differ(line{{faint, strings.Repeat(" ", dump.FactWidth-1)}}, fmt.Sprintf("≠ znodes %s %d", x.s, x.n))
		}
	}
}

func compareAssignments(fs *factSheet, t *model.Topic, d *decoded) {
	if !d.topicRead {
		return
	}
	i := 0
	for n, p := range t.Partitions() {
		i++
		if i > comparedPartitions {
			fs.note(faint, fmt.Sprintf("compared only the first %d assignments", comparedPartitions))
			return
		}
		var z model.ReplicaAssignment
		if d.topic != nil {
			z, _ = d.topic.Assignment(n)
		}
		if !p.Assignment.Equal(z) {
			fs.fact(fmt.Sprintf("partition %d", n), words.AssignmentText(*p.Assignment), words.AssignmentText(z), true)
		}
	}
}

func partitionFacts(fs *factSheet, f *model.Frame, d *decoded, tp model.TopicPartition) {
	v := f.Cluster()
	p := v.Partition(tp)
	if p == nil {
		fs.note(warn, "unknown to the controller")
		deletionFacts(fs, v, d, tp.Topic)
		return
	}
	if p.Unreadable != "" {
		fs.note(bad, "unreadable: "+p.Unreadable)
	}
	fs.derived("state", stateName(p.State.String()), treePartitionState(f, d))
	leadershipFacts(fs, p, d)
	assignmentFacts(fs, p, d, tp.Partition)
	fs.plainFact("reassigning", model.YesNo(p.Reassigning))
	for _, r := range p.Replicas {
		fs.derived("replica "+itoa(r.Broker), withDir(stateName(r.State.String()), r.OfflineDir), withDir(treeReplicaState(f, r.Broker), r.OfflineDir))
	}
	deletionFacts(fs, v, d, tp.Topic)
}

func leadershipFacts(fs *factSheet, p *model.Partition, d *decoded) {
	l, z := p.Leadership, d.leadership
	if l == nil && z == nil {
		fs.fact("leadership", "none", "none", d.stateRead)
		return
	}
	of := func(l *model.LeaderIsrAndControllerEpoch, get func(*model.LeaderIsrAndControllerEpoch) string) string {
		if l == nil {
			return "none"
		}
		return get(l)
	}
	for _, x := range []struct {
		name string
		get  func(*model.LeaderIsrAndControllerEpoch) string
	}{
		{"leader", func(l *model.LeaderIsrAndControllerEpoch) string { return itoa(l.Leader) }},
		{"ISR", func(l *model.LeaderIsrAndControllerEpoch) string { return model.IDsOrNone(l.ISR) }},
		{"leader epoch", func(l *model.LeaderIsrAndControllerEpoch) string { return itoa(l.LeaderEpoch) }},
		{"partition epoch", func(l *model.LeaderIsrAndControllerEpoch) string { return itoa(l.PartitionEpoch) }},
		{"controller epoch", func(l *model.LeaderIsrAndControllerEpoch) string { return itoa(l.ControllerEpoch) }},
		{"recovery", func(l *model.LeaderIsrAndControllerEpoch) string { return l.Recovery.String() }},
	} {
		fs.fact(x.name, of(l, x.get), of(z, x.get), d.stateRead)
	}
}

func assignmentFacts(fs *factSheet, p *model.Partition, d *decoded, n int32) {
	var mem, z model.ReplicaAssignment
	if p.Assignment != nil {
		mem = *p.Assignment
	}
	if d.topic != nil {
		z, _ = d.topic.Assignment(n)
	}
	fs.fact("assignment", model.IDsOrNone(mem.Replicas), model.IDsOrNone(z.Replicas), d.topicRead)
	if mem.IsBeingReassigned() || z.IsBeingReassigned() {
		fs.fact("adding", model.IDsOrNone(mem.Adding), model.IDsOrNone(z.Adding), d.topicRead)
		fs.fact("removing", model.IDsOrNone(mem.Removing), model.IDsOrNone(z.Removing), d.topicRead)
	}
}

func replicaFacts(fs *factSheet, f *model.Frame, d *decoded, r model.Replica) {
	v := f.Cluster()
	p := v.Partition(r.TopicPartition)
	if p == nil {
		fs.note(warn, "unknown to the controller")
		return
	}
	status, _ := p.Replica(r.Broker)
	fs.derived("state", stateName(status.State.String()), treeReplicaState(f, r.Broker))
	fs.plainFact("log directory", map[bool]string{false: "no failure reported", true: "failed"}[status.OfflineDir])
	in := func(l *model.LeaderIsrAndControllerEpoch) string {
		return model.YesNo(l != nil && slices.Contains(l.ISR, r.Broker))
	}
	leads := func(l *model.LeaderIsrAndControllerEpoch) string {
		return model.YesNo(l != nil && l.Leader == r.Broker)
	}
	fs.fact("in the ISR", in(p.Leadership), in(d.leadership), d.stateRead)
	fs.fact("leads", leads(p.Leadership), leads(d.leadership), d.stateRead)
	assignmentFacts(fs, p, d, r.Partition)
	fs.plainFact("broker", brokerInMemory(f, r.Broker))
	deletionFacts(fs, v, d, r.Topic)
}

func brokerFacts(fs *factSheet, f *model.Frame, d *decoded, id int32) {
	v := f.Cluster()
	b := v.Broker(id)
	fs.fact("registered", model.YesNo(b != nil), model.YesNo(d.broker != nil), d.brokerRead)
	fs.plainFact("state", brokerInMemory(f, id))
	if b != nil {
		var epoch int64
		var endpoints []model.Endpoint
		rack := ""
		if d.broker != nil {
			epoch, endpoints, rack = d.broker.Epoch, d.broker.Endpoints, d.broker.Rack
		}
		fs.fact("broker epoch", itoa(b.Epoch), itoa(epoch), d.broker != nil)
		if f.Original != nil && d.broker != nil { // a copy reaches the stand-in, whatever it remembers
			b = &model.Broker{Endpoints: endpoints, Rack: b.Rack}
		}
		fs.fact("endpoints", words.EndpointText(b.Endpoints), words.EndpointText(endpoints), d.broker != nil)
		fs.fact("rack", words.OrNone(b.Rack), words.OrNone(rack), d.broker != nil)
	}
	if s := facts.BrokerOf(f, id); s != nil {
		fs.plainFact("process", s.State.Text())
		if gone, seen := facts.DepartureOf(f, id); seen {
			fs.plainFact("went down", gone.At.Format(time.DateTime))
			fs.plainFact("last endpoints", words.EndpointText(gone.Broker.Endpoints))
		}
		if s.Behavior != "" {
			fs.plainFact("behavior", s.Behavior)
		}
		fs.plainFact("leads", itoa(s.Leads))
		fs.plainFact("replicas", itoa(s.Replicas))
	}
	for i := range f.Channels {
		if c := &f.Channels[i]; c.Broker == id {
			fs.plainFact("requests queued", itoa(c.Depth))
			fs.plainFact("in flight", words.OrNone(c.Head))
			if c.Depth > 0 {
				fs.plainFact("waited in queue", words.Duration(c.Waited))
			}
		}
	}
}

func brokerInMemory(f *model.Frame, id int32) string {
	switch v := f.Cluster(); {
	case f.IsRegistered(id) && !v.IsLiveOrShuttingDown(id):
		return "not live yet: it has registered since the pause"
	case v.IsLive(id):
		return "live"
	case v.IsLiveOrShuttingDown(id):
		return "shutting down"
	case v.KRaft:
		return "unknown"
	}
	return "down"
}

func stateName(s string) string {
	if s == "" {
		return "no state"
	}
	return s
}

func withDir(s string, failed bool) string {
	if failed && s != "" {
		return s + ", dir failed"
	}
	return s
}

// registered tells whether a broker has a znode.
func registered(f *model.Frame, id int32) bool {
	b := facts.BrokerOf(f, id)
	return b != nil && b.Epoch != 0
}

// treeReplicaState is the state that follows from the znodes: a replica is online if its
// broker is registered.
func treeReplicaState(f *model.Frame, broker int32) string {
	if len(f.Brokers) == 0 {
		return ""
	}
	if registered(f, broker) {
		return model.OnlineReplica.String()
	}
	return model.OfflineReplica.String()
}

// treePartitionState is the state that follows from the znodes. It is empty without a state
// znode.
func treePartitionState(f *model.Frame, d *decoded) string {
	switch {
	case d.leadership == nil:
		return ""
	case registered(f, d.leadership.Leader):
		return model.OnlinePartition.String()
	}
	return model.OfflinePartition.String()
}
