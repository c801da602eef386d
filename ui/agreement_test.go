package ui

import (
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/diagnose/audit"
	"kstate/internal/testkit/rounds"
	"kstate/model"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/panes"
)

// harms counts the partitions that are offline, refuse acks=all, and are under-replicated.
type harms [3]int

var (
	harmKinds = []model.FindingKind{model.FindingOfflinePartition, model.FindingUnderMinISR, model.FindingUnderReplicated}
	harmWords = []*regexp.Regexp{regexp.MustCompile(`(\d+) offline`), regexp.MustCompile(`(\d+) rejects? acks=all`), regexp.MustCompile(`(\d+) under-replicated`)}
)

func (h *harms) add(kind string, n int) {
	if i := slices.Index(harmKinds, model.FindingKind(kind)); i >= 0 {
		h[i] += n
	}
}

// harmsIn reads a row of the screen.
func harmsIn(row string) (h harms) {
	for i, words := range harmWords {
		if m := words.FindStringSubmatch(row); m != nil {
			h[i], _ = strconv.Atoi(m[1])
		}
	}
	return h
}

func newBrokenCluster(r *rand.Rand) *simCluster {
	brokers := 3 + r.IntN(4)
	topics := []string{model.GroupMetadataTopic, "t.a", "t.b", "t.c", "t.d", "t.e"}
	s := newSimClusterWith(func(s *simCluster) {
		for id := range brokers {
			s.startBroker(int32(id + 1))
		}
		for _, name := range topics {
			lists, factor := make([][]int32, 1+r.IntN(4)), 1+r.IntN(3)
			for n := range lists {
				for _, id := range r.Perm(brokers)[:factor] {
					lists[n] = append(lists[n], int32(id+1))
				}
			}
			s.createTopic(name, lists...)
		}
	})
	s.settings = []*config.Broker{nil, configWithMinISR(1), configWithMinISR(2), configWithMinISR(3)}[r.IntN(4)]
	for _, id := range r.Perm(brokers)[:1+r.IntN(brokers-1)] {
		s.killBroker(int32(id + 1)).runUntilIdle()
		if r.IntN(3) == 0 { // it comes back, and stays out of sync
			s.startBroker(int32(id + 1)).runUntilIdle()
		}
	}
	if r.IntN(3) == 0 {
		s.deleteTopic("t.c").runUntilIdle()
	}
	return s
}

// The health strip, Home, Topics, Partitions, the graphs and audit say the same about any broken cluster.
func TestAllPanelsAgree(t *testing.T) {
	for seed := range rounds.Of(30, 1000) {
		t.Run(itoa(seed), func(t *testing.T) {
			s := newBrokenCluster(rand.New(rand.NewPCG(uint64(seed), 0)))
			defer s.engine.Close()
			audited, err := audit.New(state.SnapshotOf(s.Store.Znodes(), s.settings))
			if err != nil {
				t.Fatal(err)
			}
			own := s.frame()
			observed := *own
			observed.Mode = model.ObserveMode
			observed.View = inferredView(own.History, own.Attention.View)
			checkPanels(t, newScreen(own, 140, 60), audited)
			checkPanels(t, newScreen(&observed, 140, 60), audited)
		})
	}
}

func checkPanels(t *testing.T, s *screen, audited *audit.Audit) {
	same := func(what string, got, want any) {
		t.Helper()
		if got != want {
			t.Fatalf("%s: %v, want %v\n%s", what, got, want, s.text())
		}
	}
	var total, home harms
	byTopic := map[string]harms{}
	for _, f := range audited.Check() {
		topic := byTopic[f.About().Topic]
		topic.add(f.Kind, 1)
		total.add(f.Kind, 1)
		byTopic[f.About().Topic] = topic
	}
	for c := range s.frame.Attention.All {
		home.add(c.Kind, c.Count)
	}
	same("Home", home, total)
	same("the strip", harmsIn(strings.Split(s.text(), "\n")[2]), total)
	same("an assumption", strings.Contains(s.text(), "Assuming "), audited.Cluster.Assumed() != "")

	cluster := s.following.Census(s.frame, "")
	offline, _ := cluster.Count(graph.OfPartitions(model.OfflinePartition))
	same("the graph", offline, total[0])
	for _, item := range panes.GraphItems[1:] {
		left, _ := cluster.Count(item.From)
		for topic := range s.frame.View.Topics() {
			step := s.following.Census(s.frame, topic.Name)
			n, _ := step.Count(item.From)
			left -= n
		}
		same("Home's graphs less Step's, in "+item.From.String(), left, 0)
	}

	text, worst := s.pressKeys("2").text(), 0
	same("topics", len(s.topics.visible), s.frame.View.TopicCount)
	for _, name := range s.topics.visible {
		h := harmsIn(regexp.MustCompile(`(?m)^│ ` + name + ` .*`).FindString(text))
		same(name, h, byTopic[name])
		level := slices.Index([]bool{h[0] > 0, h[1] > 0, true}, true)
		same(name+" comes after a better topic", level < worst, false)
		same(name+" is red", panes.TopicStyle(topicRows.row(s.frame, name)) == bad, level < 2)
		worst = level
	}
	same("Partitions", strings.Count(s.pressKeys("2").text(), " no acks=all "), total[1])

	source, _ := s.partitions.refreshedRows(s.frame)
	var searched, backwards []model.TopicPartition
	for tp := range s.partitions.kind.each(s.frame) {
		searched = append(searched, tp)
	}
	for tp, ok := source.Last(); ok; tp, ok = source.Before(tp) {
		backwards = slices.Insert(backwards, 0, tp)
	}
	same("one order of partitions", slices.Equal(searched, s.partitions.visible) && slices.Equal(searched, backwards) && slices.IsSortedFunc(searched, source.Compare), true)
}
