package ui

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"kstate/internal/statetree"
	"kstate/internal/testkit/rounds"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/ui/internal/words"
)

// Random operations are stepped in Inspect, by random sizes, and then back. After each key, the marked rows are those
// that differ between two pictures of the engine and the server, which are taken without package statetree.
func TestInspectMarksWhatAStepHasChanged(t *testing.T) {
	t.Parallel()
	for seed := range uint64(rounds.Tiered(2, 6, 60)) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(seed, 98))
			o, l := startScenario(t, "inspected", randomScenario(random))
			o.resize(200, 40)
			o.play("6|space|~PAUSED")
			s := &randomStepper{operator: o, lab: l, random: random}
			for _, c := range s.riskyCommands(seed) {
				s.startOperation(c)
				s.inspectSteps()
			}
			for i := range 4 {
				s.startRandomOperation(i)
				s.inspectSteps()
			}
		})
	}
}

// rowValues has the contents of each row, in any notation.
type rowValues map[statetree.ID]string

var (
	groupedFields = []string{"partitionStates", "replicaStates", "partitionLeadershipInfo"}
	// The brokers answer at any time, and a moment of the past may lack the other three.
	unpicturedFields = []string{"request queues", "request batch", "config", "watches"}
)

// members reads those of a group or a grouped field, each with its group.
func (rows rowValues) members(id statetree.ID) map[string]string {
	groups := map[string]string{}
	for line := range strings.Lines(strings.TrimSpace(rows[id])) {
		columns := strings.Fields(line)
		groups[columns[0]] = columns[1]
	}
	return groups
}

func valuesOf(m *model.Moment, tree *znodes.Tree) rowValues {
	v := m.View
	rows := rowValues{"Controller": fmt.Sprint(v.Epoch, v.EpochZkVersion), "Controller/replicasOnOfflineDirs": ""}
	add := func(path string, values ...any) { rows[statetree.ID("Controller/"+path)] = fmt.Sprintln(values...) }
	for name, ids := range map[string][]int32{"liveBrokers": v.LiveOrShuttingDown(), "shuttingDownBrokerIds": v.ShuttingDown()} {
		add(name, ids)
		for _, id := range ids {
			add(name + "/" + itoa(id))
		}
	}
	for name, set := range map[string]*model.TopicSet{"topicsToBeDeleted": &v.TopicsToBeDeleted,
		"topicsWithDeletionStarted": &v.TopicsWithDeletionStarted, "topicsIneligibleForDeletion": &v.TopicsIneligibleForDeletion} {
		add(name, set.Slice())
		for topic := range set.All() {
			add(name + "/" + topic)
		}
	}
	for _, b := range v.Brokers() {
		add("liveBrokers/"+itoa(b.ID), b)
	}
	for topic := range v.TopicsIneligibleForDeletion.All() {
		add("topicsIneligibleForDeletion/"+topic, v.IneligibleReason(topic))
	}
	add("partitionsBeingReassigned", v.ReassigningCount())
	add("allTopics", v.TopicCount)
	add("event queue", m.QueueLen)
	for _, name := range groupedFields {
		add(name)
	}
	addToGroup := func(field string, group any, member, value string) {
		for _, path := range []string{field, fmt.Sprint(field, "/", group)} {
			rows[statetree.ID("Controller/"+path)] += fmt.Sprintln(member, group, value)
		}
	}
	for t := range v.Topics() {
		add("allTopics/"+t.Name, t.ID, t.PartitionCount())
		for n, p := range t.Partitions() {
			path := "allTopics/" + t.Name + "/" + itoa(n)
			add(path, p.State, p.Reassigning, fmt.Sprint(p.Assignment.Replicas, p.Assignment.Adding, p.Assignment.Removing), leadershipOf(p))
			name := model.TP(t.Name, n).String()
			addToGroup("partitionStates", words.OrNone(p.State.String()), name, "")
			addToGroup("partitionLeadershipInfo", model.LeaderName(p.Leader()), name, leadershipOf(p))
			for _, r := range p.Replicas {
				addToGroup("replicaStates", words.OrNone(r.State.String()), name+"@"+itoa(r.Broker), "")
				add(path+"/"+itoa(r.Broker), r)
			}
		}
	}
	for t := range v.Entries() { // a deleted topic's partition can stay in this set
		for n, p := range t.Entries() {
			if p.Reassigning {
				add("partitionsBeingReassigned/" + t.Name + "-" + itoa(n))
			}
		}
	}
	tree.Walk("/", func(path string, n *znodes.Node) bool {
		if !strings.HasPrefix(path, model.DelegationTokenPath+"/") {
			rows[statetree.ID(path)] = fmt.Sprint(n.Mzxid)
		}
		return true
	})
	return rows
}

func leadershipOf(p *model.Partition) string {
	if p.Leadership == nil {
		return ""
	}
	return words.LeaderAndISRText(p.Leadership)
}

// valuesBefore returns those that the session took from the engine and the server right before a record.
func (s *randomStepper) valuesBefore(record int) rowValues {
	m, _ := s.frame.History.Moment(record)
	tree, _ := znodes.Of(m)
	return valuesOf(m, &tree)
}

func (s *randomStepper) isInspected() bool {
	in := s.frame.Inspection
	return s.frame.Run == model.Paused && in != nil && in.Record == s.frame.Moment()
}

// awaitServersZnodes waits until each znode of the tree equals the server's. The brokers may write at any time.
func (s *randomStepper) awaitServersZnodes() rowValues {
	var tree znodes.Tree
	s.waitFor("the server's znodes", func() bool {
		tree = s.lab.Cluster().Store().Znodes()
		equal := s.isInspected() && s.frame.Inspection.Now.QueueLen == s.frame.QueueLen
		tree.Walk("/", func(path string, n *znodes.Node) bool {
			want := n.Znode(path)
			want.Stat.NumChildren = int32(n.Len())
			equal = equal && reflect.DeepEqual(s.frame.Inspection.Now.Znodes.Znode(path), want)
			return equal
		})
		return equal
	})
	return valuesOf(&model.Moment{View: s.frame.View, QueueLen: s.frame.QueueLen}, &tree)
}

func (s *randomStepper) inspectSteps() {
	size := pickOne(s.random, []model.Grain{model.EventGrain, model.EffectGrain, model.EffectGrain, model.TransitionGrain, model.IOGrain})
	steps := 0
	for ; s.waitForNextStep(); steps++ {
		if steps == 8 { // small steps would take long
			size = model.EffectGrain
		}
		s.setStepSize(size)
		cursor := pickOne(s.random, slices.Sorted(maps.Keys(s.awaitServersZnodes())))
		s.inspector.Reveal(cursor)
		taken := s.frame.History.End()
		step := s.frame.At
		s.pressKeys("s")
		s.waitFor("the step", func() bool {
			for taken < s.frame.History.End() && s.frame.History.Record(taken).Step != step { // inputs may come first
				taken++
			}
			return taken < s.frame.History.End()
		})
		now := s.awaitServersZnodes()
		s.checkMarks(s.valuesBefore(taken), now)
		s.checkCursor(cursor, now)
	}
	for range min(steps, 4) {
		from := s.frame.Moment()
		s.pressKeys("b")
		s.waitFor("the step before", func() bool { return s.frame.Past != nil && s.frame.Moment() < from && s.isInspected() })
		start := s.frame.Moment() - 1
		for r := s.frame.History.Record(start); !r.Stop && (r.Passed || !size.StopsAt(r, model.Phase{})); r = s.frame.History.Record(start) {
			start--
		}
		s.checkMarks(s.valuesBefore(start), s.valuesBefore(s.frame.Moment()))
	}
	s.pressKeys(".")
	s.waitFor("the present", func() bool { return s.frame.Past == nil })
}

func (s *randomStepper) checkMarks(before, now rowValues) {
	s.t.Helper()
	want := map[statetree.ID]statetree.Change{}
	for id := range before {
		want[id] = statetree.Removed
	}
	for id, value := range now {
		switch former, existed := before[id]; {
		case !existed:
			want[id] = statetree.Added
		case former != value:
			want[id] = statetree.Modified
		default:
			want[id] = statetree.Unchanged
		}
	}
	tree := statetree.New(s.frame, s.frame.Inspection)
	s.checkTallies(tree, want, before, now)
	var visit func(parent statetree.ID) (changed bool)
	visit = func(parent statetree.ID) (changed bool) {
		for id := range tree.Children(parent) {
			if parent == statetree.Controller && slices.Contains(unpicturedFields, id.Name()) {
				changed = changed || tree.Change(id) != statetree.Unchanged
				continue
			}
			change, expected := want[id]
			delete(want, id)
			below := false
			if id.IsGroup() {
				change = min(change, statetree.Modified)
				s.checkMembers(tree, id, now)
			} else if !id.IsMember() && id.Name() != "event queue" {
				below = visit(id)
			}
			if !expected || tree.Change(id) != change || tree.HasChangesBelow(id) != below {
				s.t.Fatalf("%s went from %q to %q, and has the mark %d, below it %t:\n%s", id, before[id], now[id], tree.Change(id), tree.HasChangesBelow(id), s.text())
			}
			changed = changed || below || change != statetree.Unchanged
		}
		return changed
	}
	visit(statetree.Root)
	if len(want) > 0 {
		s.t.Fatalf("the tree lacks %v", want)
	}
}

func (s *randomStepper) checkMembers(tree *statetree.Tree, group statetree.ID, now rowValues) {
	s.t.Helper()
	var listed []string
	for id := range tree.Children(group) {
		listed = append(listed, id.Subject().Name())
	}
	slices.Sort(listed)
	if want := slices.Sorted(maps.Keys(now.members(group))); !slices.Equal(listed, want) || tree.Len(group) != len(want) {
		s.t.Fatalf("%s counts %d, and lists %v; want %v", group, tree.Len(group), listed, want)
	}
}

// checkTallies holds the counts of transitions, leaders, znodes and new or removed rows, and finds them on the screen.
func (s *randomStepper) checkTallies(tree *statetree.Tree, changes map[statetree.ID]statetree.Change, before, now rowValues) {
	s.t.Helper()
	want := map[string]int{}
	for _, field := range groupedFields {
		id := statetree.ID("Controller/" + field)
		former := before.members(id)
		for member, group := range now.members(id) {
			switch from := former[member]; {
			case from == "", from == group:
			case field == "partitionLeadershipInfo":
				want["leader"]++
			default:
				want[from+" → "+group]++
			}
		}
	}
	for id, change := range changes {
		switch {
		case id.IsZnode() && change != statetree.Unchanged:
			want["znodes"]++
		case id.IsGroup():
		case change == statetree.Added:
			want["added to"]++
		case change == statetree.Removed:
			want["removed from"]++
		}
	}
	got := map[string]int{}
	for i, x := range tree.Tallies() {
		switch {
		case x.First.IsZnode():
			got["znodes"] += x.Count
		case x.OfState:
			got[x.Former+" → "+x.Text] += x.Count
		case slices.Contains([]string{"leader", "added to", "removed from"}, x.Label):
			got[x.Label] += x.Count
		}
		if i < 3 {
			checkContains(s.t, "the changes", s.text(), "│ "+x.Rows()+"  ", x.Text)
		}
	}
	if !maps.Equal(got, want) {
		s.t.Fatalf("the changes are counted as %v, want %v:\n%s", got, want, s.text())
	}
}

// checkCursor reads the selected row from the screen.
func (s *randomStepper) checkCursor(want statetree.ID, now rowValues) {
	s.t.Helper()
	lines := strings.Split(s.text(), "\n")
	row := ""
	for y := range s.h {
		if s.canvas.All().At(2, y).Style&selected != 0 {
			row = strings.Split(lines[y], "│")[1]
		}
	}
	_, exists := now[want]
	absent := "absent"
	if want.Parent().IsGroup() {
		absent = "not in this group"
	}
	saysGone := strings.Contains(row, "  removed") || strings.Contains(row, absent) || (want.IsGroup() && strings.HasSuffix(strings.TrimRight(row, " ↓"), " 0"))
	if s.inspector.Cursor() != want || !strings.Contains(row, want.Name()) || saysGone == exists {
		s.t.Fatalf("the cursor has left %s for %q:\n%s", want, row, s.text())
	}
	if change := statetree.New(s.frame, s.frame.Inspection).Change(want); change != statetree.Unchanged && row[0] != " *+-"[change] {
		s.t.Fatalf("%q lacks the mark %d", row, change)
	}
}
