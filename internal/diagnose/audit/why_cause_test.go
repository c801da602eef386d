package audit

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"kstate/internal/config"
	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// spread gives t these partitions, as a controller leaves them when the brokers above 3 have died.
func (c *cluster) spread(assignment ...[]int32) {
	var partitions []string
	for n, replicas := range assignment {
		partitions = append(partitions, fmt.Sprintf(`"%d":[%s]`, n, model.JoinIDs(replicas)))
		isr := slices.DeleteFunc(slices.Clone(replicas), func(id int32) bool { return id > 3 })
		if len(isr) == 0 {
			c.setStateOfT(int32(n), model.NoLeader, replicas[0])
		} else {
			c.setStateOfT(int32(n), isr[0], isr...)
		}
	}
	c.assign("t", 1, strings.Join(partitions, ","))
}

func (c *cluster) setStateOfT(partition, leader int32, isr ...int32) {
	c.put(model.TopicPartitionStatePath(model.TP("t", partition)),
		fmt.Sprintf(`{"controller_epoch":1,"leader":%d,"version":1,"leader_epoch":0,"isr":[%s]}`, leader, model.JoinIDs(isr)))
}

func TestTheAnswerNamesTheBrokerThatIsDown(t *testing.T) {
	for seed := range uint64(rounds.Of(8, 80)) {
		r := rand.New(rand.NewPCG(seed, 59))
		c, dead := healthy(), 4+r.Int32N(5)
		assignment := [][]int32{[]int32{dead, 1, 2}[:1+r.IntN(3)]}
		for range r.IntN(8) {
			ids := []int32{1, 2, 3, dead}
			r.Shuffle(len(ids), func(i, j int) { ids[i], ids[j] = ids[j], ids[i] })
			assignment = append(assignment, ids[:len(assignment[0])])
		}
		c.spread(assignment...)
		c.set("topics/t", config.MinISR, fmt.Sprint(1+r.IntN(len(assignment[0]))))
		for _, subject := range []string{"topic t", "partition t-0"} {
			text := spoken(t, auditOf(t, c.Snapshot), subject)
			answer, _, _ := strings.Cut(text, "\n")
			if !strings.Contains(answer, fmt.Sprintf("broker %d", dead)) || !strings.Contains(answer, "is down") {
				t.Errorf("seed %d: the answer about %s lacks its cause:\n%s", seed, subject, text)
			}
			for _, unrelated := range []string{"delet", "look at partition", "/controller"} {
				if strings.Contains(text, unrelated) {
					t.Errorf("seed %d: the answer about %s has %q:\n%s", seed, subject, unrelated, text)
				}
			}
		}
	}
}

func TestATopicHasEachCauseOnceWithItsEffectsAndItsRemedy(t *testing.T) {
	c := healthy()
	c.spread([]int32{5}, []int32{5}, []int32{6}, []int32{1, 5})
	e, text := why(t, c.Snapshot, model.TopicSubject, "t")
	says(t, text,
		"2 of 4 partitions in t (0,1) are offline. In each case, its only in-sync replica is on broker 5, which is down\n",
		"  - t-3 is under-replicated, because broker 5 is down\n", "Fix: ", "start broker",
		"Also: t-2 is offline: its only in-sync replica is on broker 6, which is down")
	if len(e.BlockedBy) > 0 || !slices.Equal(e.Causes[0].BlockedBy, []string{"broker:5"}) {
		t.Errorf("a deletion is blocked by %v, and the first cause by %v", e.BlockedBy, e.Causes[0].BlockedBy)
	}
	if !slices.ContainsFunc(e.Facts, func(fact model.Evidence) bool { return fact.Says == "no deletion is pending" }) {
		t.Errorf("the facts are not complete: %v", e.Facts)
	}
}

func TestRareReasonsShareACause(t *testing.T) {
	c := healthy()
	c.spread([]int32{4}, []int32{5}, []int32{6}, []int32{7}, []int32{8}, []int32{8})
	_, text := why(t, c.Snapshot, model.TopicSubject, "t")
	says(t, text, "(4,5) are offline", "Also: t-0", "Also: t-1", "2 of 6 partitions in t (2,3) are offline for 2 other reasons", "kstate why partition t-2")
}

func TestWhatWhySaysFirst(t *testing.T) {
	behind := placedOn("1,2,9", 1, "1")
	neverLed := func(c *cluster) { c.assign("v", 3, `"0":[9]`) }
	newID := func(c *cluster) {
		placedOn("9", -1, "9")(c)
		c.putEphemeral(model.BrokerIDPath(4), registration(4))
	}
	checkSpoken(t, []spokenCase{
		{"healthy", func(*cluster) {}, "topic t", []string{"t is healthy", "no deletion is pending"}, []string{"nobody asked"}},
		{"two reasons", behind, "topic t", []string{"t-0 is under-replicated, because broker 9 is down, and broker 2 has not caught up"}, []string{"has a leader"}},
		{"never led", neverLed, "partition v-0", []string{"offline, because broker 9 is down"}, nil},
		{"effects first", placedOn("9", -1, "9"), "broker 9", []string{"1 replica\n  - 1 partition that it could lead is offline: t-0\n  Fix: "}, nil},
		{"a new id", newID, "topic t", []string{"broker 4 has no replicas, and broker 9 is down"}, nil},
		{"a new id, of a partition", newID, "partition t-0", []string{"broker 4 has no replicas"}, nil},
		{"a new id, of the old broker", newID, "broker 9", []string{"broker 4 has no replicas"}, nil},
		{"a new id, of another topic", newID, "topic u", nil, []string{"broker 4"}},
	})
}
