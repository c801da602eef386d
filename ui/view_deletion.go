package ui

import (
	"fmt"
	"strings"

	"kstate/internal/query"
	"kstate/model"
)

// deletionList is the view of the controller's three deletion sets, one below the other.
type deletionList struct {
	finder[deletionRow, deletionRow]
}

var deletionRows = &rowKind[deletionRow, deletionRow]{
	noun: "topic",
	fields: query.Fields[deletionRow]{
		{Name: "topic", About: "its name", Text: func(k deletionRow) string { return k.topic }},
		{Name: "stuck", About: "it is in topicsIneligibleForDeletion", Flag: deletionRow.stuck},
	},
	source:  func(f *model.Frame) rowSource[deletionRow] { return deletionSource{clusterOf(f)} },
	row:     func(_ *model.Frame, k deletionRow) deletionRow { return k },
	bad:     deletionRow.stuck,
	heading: func(k deletionRow) bool { return k.topic == "" },
}

func (k deletionRow) stuck() bool { return k.topic != "" && k.set == model.IneligibleForDeletion }

// deletionRow is a topic in a set. Without a topic it is the heading of the set.
type deletionRow struct {
	set   model.DeletionSet
	topic string
}

// deletionSource is the headings and their topics.
type deletionSource struct{ v *model.View }

func (s deletionSource) topics(set model.DeletionSet) *model.TopicSet {
	switch set {
	case model.ToBeDeleted:
		return &s.v.TopicsToBeDeleted
	case model.DeletionStarted:
		return &s.v.TopicsWithDeletionStarted
	}
	return &s.v.TopicsIneligibleForDeletion
}

func (s deletionSource) compare(a, b deletionRow) int {
	if a.set != b.set {
		return int(a.set) - int(b.set)
	}
	return strings.Compare(a.topic, b.topic)
}

func (s deletionSource) has(k deletionRow) bool {
	return k.set != 0 && (k.topic == "" || s.topics(k.set).Has(k.topic))
}

func (s deletionSource) first() (deletionRow, bool) {
	return deletionRow{set: model.ToBeDeleted}, true
}

func (s deletionSource) last() (deletionRow, bool) {
	t, _ := s.topics(model.IneligibleForDeletion).Last()
	return deletionRow{model.IneligibleForDeletion, t}, true
}

func (s deletionSource) after(k deletionRow) (deletionRow, bool) {
	if t, ok := s.topics(k.set).After(k.topic); ok {
		return deletionRow{k.set, t}, true
	}
	return deletionRow{set: k.set + 1}, k.set < model.IneligibleForDeletion
}

func (s deletionSource) before(k deletionRow) (deletionRow, bool) {
	if k.topic != "" {
		t, _ := s.topics(k.set).Before(k.topic)
		return deletionRow{k.set, t}, true
	}
	if k.set <= model.ToBeDeleted {
		return deletionRow{}, false
	}
	t, _ := s.topics(k.set - 1).Last()
	return deletionRow{k.set - 1, t}, true
}

// enter is called when the view is opened. It moves the cursor from a heading to the
// topic below, because only topics can be inspected.
func (l *deletionList) enter(f *model.Frame) {
	s, _ := l.shown(f)
	l.moved = false
	if l.settle(s) && l.cursor.topic == "" {
		if next, ok := s.after(l.cursor); ok && next.topic != "" {
			l.cursor = next
		}
	}
}

// follow moves the cursor to the first queued topic, if there was none when the view
// was opened.
func (l *deletionList) follow(f *model.Frame) {
	s, _ := l.shown(f)
	if !l.settle(s) || l.moved || l.cursor.topic != "" {
		return
	}
	heading, _ := s.first()
	if next, ok := s.after(heading); ok && next.topic != "" {
		l.cursor = next
	}
}

func (l *deletionList) keys() []binding { return nil }

func (l *deletionList) chosen(f *model.Frame) model.Subject {
	if l.follow(f); l.cursor.topic == "" {
		return model.Subject{}
	}
	return model.Subject{Kind: model.TopicSubject, Topic: l.cursor.topic}
}

func (l *deletionList) move(f *model.Frame, m movement) {
	l.follow(f)
	l.finder.move(f, m)
}

// setsHeight is enough for the three sets with a topic in each.
const setsHeight = 6

func (l *deletionList) draw(a area, f *model.Frame, focused bool) {
	l.follow(f)
	rows, f := l.shown(f)
	s, info := deletionSource{clusterOf(f)}, "nothing to delete"
	if n := s.v.TopicsToBeDeleted.Len(); n > 0 || l.query != "" {
		info = l.info(n)
	}
	a = a.title("Deletion", focused, info)
	if t, h := s.v.Topic(l.cursor.topic), max(setsHeight, a.h/2); t != nil && a.h-h > 2 {
		drawReplicaTree(a.below(h), f, t)
		a = a.sub(0, 0, a.w, h)
	}
	l.drawRows(a, rows, focused, func(y int, k deletionRow) {
		if k.topic != "" {
			drawDeletion(a, y, f, k)
			return
		}
		n := s.topics(k.set).Len()
		x := a.put(0, y, countStyle(n, false, k.set == model.IneligibleForDeletion), k.set.String()+" "+itoa(n))
		a.put(x+2, y, faint, deletionSetMeanings[k.set])
	})
}

func drawDeletion(a area, y int, f *model.Frame, k deletionRow) {
	a.put(2, y, plain, shortMiddle(k.topic, a.w/2-2)) // leave room for what follows
	x := min(2+width(k.topic), a.w/2)
	switch k.set {
	case model.IneligibleForDeletion:
		x = a.put(x+2, y, warn, clusterOf(f).IneligibleReason(k.topic).Text())
	case model.DeletionStarted:
		if c := f.SilentDeleter(k.topic); c != nil {
			x = a.put(x+2, y, warn, fmt.Sprintf("broker %d has not answered for %d s", c.Broker, c.Silent(f.Now)/1000))
		}
	}
	a.put(x+2, y, faint, progressOf(f, k, a.w-x-2))
}

// drawReplicaTree shows what has to go before a topic can: its partitions, and their replicas.
func drawReplicaTree(a area, f *model.Frame, t *model.Topic) {
	info := "its partitions, and their replicas by broker"
	if f.Mode.Beside() {
		info = "as the znodes show it, without what is deleted already"
	}
	a = a.title(shortMiddle(t.Name, a.w/3), false, info)
	y := 0
	for n, p := range t.Partitions() {
		left, branch := t.PartitionCount()-y, "├ "
		if left == 1 {
			branch = "╰ "
		} else if y == a.h-1 {
			a.put(1, y, faint, "╰ and "+itoa(left)+" more; the replica map has all")
			return
		}
		l := line{{faint, " " + branch}, {plain, itoa(n) + " " + stateWords.Replace(p.State.String()) + " ─"}}
		for _, r := range p.Replicas {
			st := warn
			if r.State == model.ReplicaDeletionSuccessful {
				st = good
			}
			l = append(l, span{faint, " @" + itoa(r.Broker) + " "}, span{st, strings.TrimPrefix(stateWords.Replace(r.State.String()), "Deletion")})
		}
		a.putLine(y, l, 0)
		y++
	}
}

// progressOf says how far the deletion of a topic is. If another controller deletes it,
// the states of its replicas are inferred.
func progressOf(f *model.Frame, k deletionRow, room int) string {
	t := clusterOf(f).Topic(k.topic)
	if f.Following == nil {
		return replicasByState(t, room)
	}
	p, ok := f.Following.Deletions[k.topic]
	switch {
	case !ok:
		return replicasByState(t, room)
	case k.set != model.ToBeDeleted && p.Replicas != nil: // the same as above
		return "~ " + replicasByState(&model.Topic{ReplicaCounts: *p.Replicas}, room-2)
	case k.set != model.ToBeDeleted:
		return replicasByState(t, room)
	}
	text := p.State
	stuck := p.State == "waiting" && !clusterOf(f).TopicsIneligibleForDeletion.Has(k.topic) // the reason stands only here
	if p.Replicas != nil && !stuck {
		text += " ~ " + replicasByState(&model.Topic{ReplicaCounts: *p.Replicas}, room-width(text)-3)
	} else if p.Why != "" {
		text += ": " + p.Why
	}
	return text
}

var deletionSetMeanings = map[model.DeletionSet]string{
	model.ToBeDeleted:           "waiting",
	model.DeletionStarted:       "replicas are being deleted",
	model.IneligibleForDeletion: "stuck, with the reason",
}

// replicasByState counts a topic's replicas: "OnlineReplica 2 OfflineReplica 1". If that
// does not fit into room, it leaves out "Replica".
func replicasByState(t *model.Topic, room int) string {
	if t == nil {
		return "unknown topic"
	}
	var full, short []string
	for _, s := range model.ReplicaStates {
		if n := t.ReplicaCounts[s]; n > 0 {
			full = append(full, fmt.Sprintf("%s %d", s, n))
			short = append(short, fmt.Sprintf("%s %d", strings.Replace(s.String(), "Replica", "", 1), n))
		}
	}
	if full == nil {
		return "no replicas"
	}
	if s := strings.Join(full, " "); len(s) <= room {
		return s
	}
	return strings.Join(short, " ")
}
