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

// The health strip, Home, the state graphs, Topics and Partitions each count unhealthy partitions. On a
// random broken cluster, they must all agree with an audit of its znodes, both on the controller's
// dashboard and on an observer's.
func TestAllPanelsAgree(t *testing.T) {
	for seed := range rounds.Of(30, 1000) {
		t.Run(itoa(seed), func(t *testing.T) {
			cluster := newBrokenCluster(rand.New(rand.NewPCG(uint64(seed), 0)))
			defer cluster.engine.Close()
			audited, err := audit.New(state.SnapshotOf(cluster.Store.Znodes(), cluster.settings))
			if err != nil {
				t.Fatal(err)
			}

			controllerFrame := cluster.frame()
			observerFrame := *controllerFrame
			observerFrame.Mode = model.ObserveMode
			observerFrame.View = inferredView(controllerFrame.History, controllerFrame.Attention.View)

			for _, f := range []*model.Frame{controllerFrame, &observerFrame} {
				total, byTopic := countFindings(audited)
				s := newScreen(f, 140, 60)
				checkHomeCounts(t, s, total, audited.Cluster.Assumed() != "")
				checkGraphCounts(t, s, total)
				checkTopicRows(t, s.pressKeys("2"), byTopic)
				checkPartitionRows(t, s.pressKeys("2"), total)
			}
		})
	}
}

// unhealthyCounts has the number of partitions with each kind of finding.
type unhealthyCounts struct {
	offline         int
	underMinISR     int
	underReplicated int
}

func (c *unhealthyCounts) add(kind string, n int) {
	switch model.FindingKind(kind) {
	case model.FindingOfflinePartition:
		c.offline += n
	case model.FindingUnderMinISR:
		c.underMinISR += n
	case model.FindingUnderReplicated:
		c.underReplicated += n
	}
}

// A topicSeverity orders the topics in the Topics view.
type topicSeverity int

const (
	topicAcceptsWrites topicSeverity = iota
	topicRejectsAcksAll
	topicHasOfflinePartition
)

func (c unhealthyCounts) severity() topicSeverity {
	switch {
	case c.offline > 0:
		return topicHasOfflinePartition
	case c.underMinISR > 0:
		return topicRejectsAcksAll
	default:
		return topicAcceptsWrites
	}
}

func countFindings(audited *audit.Audit) (total unhealthyCounts, byTopic map[string]unhealthyCounts) {
	byTopic = map[string]unhealthyCounts{}
	for _, finding := range audited.Check() {
		total.add(finding.Kind, 1)

		topic := finding.About().Topic
		counts := byTopic[topic]
		counts.add(finding.Kind, 1)
		byTopic[topic] = counts
	}
	return total, byTopic
}

var (
	offlineLabel         = regexp.MustCompile(`(\d+) offline`)
	underMinISRLabel     = regexp.MustCompile(`(\d+) rejects? acks=all`)
	underReplicatedLabel = regexp.MustCompile(`(\d+) under-replicated`)
)

// parseUnhealthyCounts reads the counts from a row of the screen.
func parseUnhealthyCounts(row string) unhealthyCounts {
	count := func(label *regexp.Regexp) int {
		match := label.FindStringSubmatch(row)
		if match == nil {
			return 0
		}
		n, _ := strconv.Atoi(match[1])
		return n
	}
	return unhealthyCounts{
		offline:         count(offlineLabel),
		underMinISR:     count(underMinISRLabel),
		underReplicated: count(underReplicatedLabel),
	}
}

// mustAgree ends the test and prints the screen if got differs from want.
func mustAgree[T comparable](t *testing.T, s *screen, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Fatalf("%s: got %+v, want %+v\n%s", what, got, want, s.text())
	}
}

// checkHomeCounts checks the findings on Home and the health strip above it. Home must also say so if
// the audit had to assume a setting.
func checkHomeCounts(t *testing.T, s *screen, want unhealthyCounts, wantAssumption bool) {
	var onHome unhealthyCounts
	for concern := range s.frame.Attention.All {
		onHome.add(concern.Kind, concern.Count)
	}
	mustAgree(t, s, "the findings on Home", onHome, want)

	const healthStripRow = 2
	healthStrip := strings.Split(s.text(), "\n")[healthStripRow]
	mustAgree(t, s, "the health strip", parseUnhealthyCounts(healthStrip), want)
	mustAgree(t, s, "Home mentions an assumption", strings.Contains(s.text(), "Assuming "), wantAssumption)
}

// checkGraphCounts checks the graphs on Home, which count the whole cluster. In each state, their count
// must be the sum of the counts that Step shows for single topics.
func checkGraphCounts(t *testing.T, s *screen, want unhealthyCounts) {
	wholeCluster := s.following.Census(s.frame, "")
	offline, _ := wholeCluster.Count(graph.OfPartitions(model.OfflinePartition))
	mustAgree(t, s, "offline partitions on the graph", offline, want.offline)

	for _, item := range panes.GraphItems[1:] { // the first item is empty
		sum := 0
		for topic := range s.frame.View.Topics() {
			oneTopic := s.following.Census(s.frame, topic.Name)
			n, _ := oneTopic.Count(item.From)
			sum += n
		}
		onHome, _ := wholeCluster.Count(item.From)
		mustAgree(t, s, "Home's count in "+item.From.String(), onHome, sum)
	}
}

// checkTopicRows checks each topic's counts and color in the Topics view, and that the worst come first.
func checkTopicRows(t *testing.T, s *screen, want map[string]unhealthyCounts) {
	text := s.text()
	mustAgree(t, s, "the number of topics", len(s.topics.visible), s.frame.View.TopicCount)

	previousSeverity := topicHasOfflinePartition
	for _, name := range s.topics.visible {
		row := regexp.MustCompile(`(?m)^│ ` + name + ` .*`).FindString(text)
		mustAgree(t, s, "the row of "+name, parseUnhealthyCounts(row), want[name])

		severity := want[name].severity()
		isRed := panes.TopicStyle(topicRows.row(s.frame, name)) == bad
		mustAgree(t, s, name+" is red", isRed, severity != topicAcceptsWrites)
		if severity > previousSeverity {
			t.Fatalf("%s comes after a healthier topic:\n%s", name, text)
		}
		previousSeverity = severity
	}
}

// checkPartitionRows checks the Partitions view. Drawing, searching and scrolling back must all use one order.
func checkPartitionRows(t *testing.T, s *screen, want unhealthyCounts) {
	mustAgree(t, s, "partitions under min ISR", strings.Count(s.text(), " no acks=all "), want.underMinISR)

	rows, _ := s.partitions.refreshedRows(s.frame)
	var searched, scrolledBack []model.TopicPartition
	for tp := range s.partitions.kind.each(s.frame) {
		searched = append(searched, tp)
	}
	for tp, ok := rows.Last(); ok; tp, ok = rows.Before(tp) {
		scrolledBack = slices.Insert(scrolledBack, 0, tp)
	}

	drawn := s.partitions.visible
	if !slices.Equal(searched, drawn) {
		t.Fatalf("a search visits %v, want the drawn order %v", searched, drawn)
	}
	if !slices.Equal(scrolledBack, drawn) {
		t.Fatalf("scrolling back gives %v, want the drawn order %v", scrolledBack, drawn)
	}
	if !slices.IsSortedFunc(drawn, rows.Compare) {
		t.Fatalf("the drawn order %v is not that of Compare", drawn)
	}
}

// newBrokenCluster returns a random cluster in which some brokers are down or out of sync, and a topic
// may be marked for deletion.
func newBrokenCluster(r *rand.Rand) *simCluster {
	brokers := 3 + r.IntN(4)
	cluster := newSimClusterWith(func(s *simCluster) {
		s.startBrokers(int32(brokers))
		for _, name := range []string{model.GroupMetadataTopic, "t.a", "t.b", "t.c", "t.d", "t.e"} {
			assignment := make([][]int32, 1+r.IntN(4))
			replicationFactor := 1 + r.IntN(3)
			for n := range assignment {
				assignment[n] = randomReplicas(r, brokers, replicationFactor)
			}
			s.createTopic(name, assignment...)
		}
	})
	cluster.settings = pickOne(r, []*config.Broker{nil, configWithMinISR(1), configWithMinISR(2), configWithMinISR(3)})

	// Kill at least one broker, but not all of them.
	shuffled := r.Perm(brokers)
	for _, i := range shuffled[:1+r.IntN(brokers-1)] {
		id := int32(i + 1)
		cluster.killBroker(id).runUntilIdle()
		if onceIn(r, 3) { // it comes back, but stays out of sync
			cluster.startBroker(id).runUntilIdle()
		}
	}

	if onceIn(r, 3) {
		cluster.deleteTopic("t.c").runUntilIdle()
	}
	return cluster
}
