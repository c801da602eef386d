package realkafka

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
)

// Difference says how a step of one recording differs from the same step of another.
type Difference struct {
	Step  int // index
	Name  string
	Lines []string // one per difference, each with the reference first
}

// String returns the step, and one line for each difference.
func (d Difference) String() string {
	return fmt.Sprintf("step %d (%s):\n\t%s", d.Step, d.Name, strings.Join(d.Lines, "\n\t"))
}

// Compare returns the steps in which two recordings differ, or nil.
//
// Two steps are equal if they have the same
//   - transitions, in any order and number, because retries depend on timing;
//   - leaders, and ISRs in any order;
//   - increase of each leader epoch since the previous step (but see differByISRRace);
//   - brokers, admin znodes and assignments.
//
// Times, czxids, data versions and internal topics are not compared.
func Compare(ref, other Recording) []Difference {
	var diffs []Difference
	var previousRef, previousOther Step
	for i, refStep := range ref {
		if i >= len(other) {
			diffs = append(diffs, Difference{Step: i, Name: refStep.Name, Lines: []string{"missing"}})
			continue
		}

		otherStep := other[i]
		lines := slices.Concat(
			diffTransitions(refStep, otherStep),
			diffLeaderships(leaderships(refStep, previousRef), leaderships(otherStep, previousOther)),
			diffBrokersAndAdmin(refStep, otherStep),
			diffMaps("assignment", assignments(refStep), assignments(otherStep)),
		)
		if len(lines) > 0 {
			diffs = append(diffs, Difference{Step: i, Name: refStep.Name, Lines: lines})
		}
		previousRef = refStep
		previousOther = otherStep
	}

	for i := len(ref); i < len(other); i++ {
		diffs = append(diffs, Difference{Step: i, Name: other[i].Name, Lines: []string{"not in the reference"}})
	}
	return diffs
}

// isInternal reports whether name is one of Kafka's internal topics, or a partition or replica of one.
func isInternal(name string) bool { return strings.HasPrefix(name, "__") }

func diffTransitions(ref, other Step) []string {
	return slices.Concat(
		extraTransitions("the reference", ref.Transitions, other.Transitions),
		extraTransitions("the other", other.Transitions, ref.Transitions),
	)
}

// extraTransitions returns a line for each distinct transition that is in have but not in base.
func extraTransitions(side string, have, base []Transition) []string {
	var lines []string
	for _, transition := range have {
		if !isInternal(transition.Subject) && !slices.Contains(base, transition) {
			lines = append(lines, fmt.Sprintf("only in %s: %v", side, transition))
		}
	}
	slices.Sort(lines)
	return slices.Compact(lines)
}

// leadership is the part of a state znode that is compared.
type leadership struct {
	unreadable bool
	leader     int32
	isr        string // sorted, because the order does not matter

	// Since the previous step:
	epochBumps int32 // increase of the leader epoch, which only the controller raises
	writes     int32 // increase of the znode's version, caused by the controller or the leader
}

func (l leadership) String() string {
	if l.unreadable {
		return "unreadable"
	}
	return fmt.Sprintf("%d %s %d", l.leader, l.isr, l.epochBumps)
}

func (l leadership) writesByLeader() int32 { return l.writes - l.epochBumps }

// leaderships returns the leadership of each partition in step.
func leaderships(step, previous Step) map[string]leadership {
	byPartition := map[string]leadership{}
	for tp, now := range step.Partitions {
		if isInternal(tp) {
			continue
		}
		if now.Error != "" {
			byPartition[tp] = leadership{unreadable: true}
			continue
		}

		before, existed := previous.Partitions[tp]
		if !existed {
			before = Partition{LeaderEpoch: -1, ZKVersion: -1}
		}
		byPartition[tp] = leadership{
			leader:     now.Leader,
			isr:        fmt.Sprint(slices.Sorted(slices.Values(now.ISR))),
			epochBumps: now.LeaderEpoch - before.LeaderEpoch,
			writes:     now.ZKVersion - before.ZKVersion,
		}
	}
	return byPartition
}

// differByISRRace reports whether a race explains any difference between a and b. Before
// AlterPartition, it can happen under any controller when a broker shuts down: the controller removes
// a follower from the ISR while one of its fetches is in flight, the leader adds the follower back,
// and the controller removes it again. Each extra epoch bump then comes with an extra write by the leader.
func differByISRRace(a, b leadership) bool {
	if a.leader != b.leader || a.isr != b.isr {
		return false
	}
	if a.epochBumps > b.epochBumps {
		a, b = b, a
	}
	return b.writesByLeader()-a.writesByLeader() >= b.epochBumps-a.epochBumps
}

func diffLeaderships(ref, other map[string]leadership) []string {
	refText := map[string]string{}
	for tp, want := range ref {
		refText[tp] = want.String()
	}

	otherText := map[string]string{}
	for tp, got := range other {
		if want, ok := ref[tp]; ok && differByISRRace(want, got) {
			got = want // treat them as equal
		}
		otherText[tp] = got.String()
	}
	return diffMaps("(leader, isr, change of leader epoch)", refText, otherText)
}

// assignments returns each topic's replica assignment as text.
func assignments(step Step) map[string]string {
	byTopic := map[string]string{}
	for name, topic := range step.Topics {
		if !isInternal(name) {
			byTopic[name] = fmt.Sprint(topic.Partitions)
		}
	}
	return byTopic
}

func diffBrokersAndAdmin(ref, other Step) []string {
	fields := []struct {
		name       string
		ref, other any
	}{
		{"brokers", ref.Brokers, other.Brokers},
		{"/admin/delete_topics", ref.DeleteTopics, other.DeleteTopics},
		{"/admin/reassign_partitions", ref.Reassign, other.Reassign},
		{"/admin/preferred_replica_election", ref.Preferred, other.Preferred},
	}
	var lines []string
	for _, field := range fields {
		if !reflect.DeepEqual(field.ref, field.other) {
			lines = append(lines, fmt.Sprintf("%s: %v / %v", field.name, field.ref, field.other))
		}
	}
	return lines
}

// diffMaps returns a line for each key whose value differs, sorted by key. No value may be empty.
func diffMaps(what string, ref, other map[string]string) []string {
	union := maps.Clone(ref)
	maps.Copy(union, other)

	var lines []string
	for _, key := range slices.Sorted(maps.Keys(union)) {
		if ref[key] != other[key] {
			line := fmt.Sprintf("%s of %s: %s / %s", what, key, cmp.Or(ref[key], "none"), cmp.Or(other[key], "none"))
			lines = append(lines, line)
		}
	}
	return lines
}
