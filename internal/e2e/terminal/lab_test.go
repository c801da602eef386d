//go:build unix

package terminal_test

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/charmbracelet/x/ansi"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// allCounts puts all counts of kstate state into one map.
func allCounts(st *clitest.ClusterState) map[string]int {
	out := map[string]int{}
	maps.Copy(out, st.Counts.Partitions)
	maps.Copy(out, st.Counts.Replicas)
	delete(out, "unreadable")
	return out
}

// openLabAt starts the lab in a terminal and waits until all partitions are online.
func openLabAt(t *testing.T, width, height int, args ...string) (*clitest.Pane, string) {
	t.Helper()
	p := clitest.OpenPane(t, width, height, append([]string{"lab", "--zookeeper-tick", "1000"}, args...)...)
	p.Home()
	p.Await(clitest.Timeout, "the cluster", func(text string) bool {
		n := clitest.GraphCounts(text)
		return n["OnlinePartition"] == 6 && n["OnlineReplica"] == 15
	})
	text, _ := p.Capture()
	addr := regexp.MustCompile(`127\.0\.0\.1:\d+`).FindString(text)
	if addr == "" {
		t.Fatalf("no address on the screen:\n%s", text)
	}
	return p, addr
}

// sound waits until kstate is idle, and checks the screen: it must have as many
// lines as the terminal, no line may be too wide, and the first and last must be complete.
func sound(p *clitest.Pane, width, height int) {
	p.T.Helper()
	last := p.Idle()
	lines := strings.Split(strings.TrimSuffix(last, "\n"), "\n")
	if len(lines) != height {
		p.T.Errorf("%d lines in a terminal of %d:\n%s", len(lines), height, last)
	}
	for i, l := range lines {
		if w := ansi.StringWidth(l); w > width {
			p.T.Errorf("line %d is %d wide: %s", i+1, w, l)
		}
	}
	if !strings.HasPrefix(lines[1], " LAB ") || !strings.HasPrefix(lines[0], " kstate ") || clitest.GraphCounts(last) == nil {
		p.T.Errorf("the picture is torn:\n%s", last)
	}
}

// sizes are the terminal sizes to test.
func sizes() [][2]int {
	if !rounds.Thorough() {
		return [][2]int{{80, 24}}
	}
	return [][2]int{{80, 24}, {160, 50}}
}

// agrees waits until ZooKeeper shows that an action is done, and then until the graphs show
// the same.
func agrees(p *clitest.Pane, addr, action string, done func(*clitest.ClusterState) bool) {
	p.T.Helper()
	clitest.AwaitState(p.T, addr, "the end of: "+action, done)
	began := time.Now()
	var want, have map[string]int
	for {
		text, err := p.Capture()
		if err != nil {
			p.T.Fatal(err)
		}
		have = clitest.GraphCounts(text)
		st, err := clitest.LiveState(p.T, addr)
		if err != nil {
			p.T.Fatal(err)
		}
		if want = allCounts(&st); maps.Equal(want, have) {
			break
		}
		if time.Since(began) > clitest.Timeout {
			p.T.Errorf("after %s: %v after the tree says %v, the screen says %v:\n%s", action, time.Since(began), want, have, text)
			return
		}
	}
	p.T.Logf("%s: the screen agreed after %v", action, time.Since(began).Round(time.Millisecond))
}

func TestTheScreenAgreesWithTheTree(t *testing.T) {
	t.Parallel()
	for _, size := range sizes() {
		t.Run(fmt.Sprintf("%dx%d", size[0], size[1]), func(t *testing.T) {
			p, addr := openLabAt(t, size[0], size[1])
			check := func(action string, done func(*clitest.ClusterState) bool) {
				t.Helper()
				agrees(p, addr, action, done)
				sound(p, size[0], size[1])
			}
			online := func(partitions, replicas int) func(*clitest.ClusterState) bool {
				return func(st *clitest.ClusterState) bool { return clitest.OnlineIn(st, partitions, replicas) }
			}
			check("start", online(6, 15))
			p.Asked("K", "Kill a broker", clitest.ClearLine, "3", "y")
			check("kill broker 3", online(6, 11))
			p.Asked("S", "Start a broker", clitest.ClearLine, "3", "y")
			check("start broker 3", func(st *clitest.ClusterState) bool {
				return clitest.OnlineIn(st, 6, 15) && len(isrOf(st, "orders", 2)) == 3
			})
			p.Asked("C", "Create a topic", "fresh", "Tab", clitest.ClearLine, "4", "Tab", clitest.ClearLine, "2", "Enter", "y")
			check("create a topic", online(10, 23))
			p.Asked("A", "Add partitions", clitest.ClearLine, "fresh", "Tab", clitest.ClearLine, "6", "Enter", "y")
			check("add partitions", online(12, 27))
			p.Asked("V", "Elect leaders")
			p.Await(clitest.Timeout, "the preview", clitest.Holding("preferred]", "will change"))
			p.Keys("y")
			p.Await(clitest.Timeout, "the election", clitest.Holding("1 leader changed: broker 3 now leads orders-2"))
			p.LeaveDialogs()
			check("elect", online(12, 27))
			p.Asked("R", "Reassign a partition", clitest.ClearLine, "visits-0", "Tab", clitest.ClearLine, "1,2,3", "Enter", "y")
			check("reassign", func(st *clitest.ClusterState) bool {
				return clitest.OnlineIn(st, 12, 28) && len(isrOf(st, "visits", 0)) == 3
			})
			p.Asked("d", "Shut down a broker", clitest.ClearLine, "2", "y")
			check("shut broker 2 down", func(st *clitest.ClusterState) bool {
				return len(isrOf(st, "visits", 0)) == 2 && st.Counts.Partitions["OnlinePartition"] == 12 && st.Counts.Replicas["OfflineReplica"] > 0
			})
			p.Asked("X", "Reset the lab", "y")
			check("reset the lab", func(st *clitest.ClusterState) bool { return clitest.OnlineIn(st, 6, 15) && len(st.Brokers) == 3 })
		})
	}
}

// If a deletion is stuck, the controller's memory differs from ZooKeeper. The screen must
// show the memory, and kstate state ZooKeeper. The inspector must mark the difference.
func TestTheScreenShowsTheMemoryOfAQueuedTopic(t *testing.T) {
	t.Parallel()
	for _, size := range sizes() {
		t.Run(fmt.Sprintf("%dx%d", size[0], size[1]), func(t *testing.T) {
			p, addr := openLabAt(t, size[0], size[1])
			p.Asked("K", "Kill a broker", clitest.ClearLine, "3", "y")
			agrees(p, addr, "kill broker 3", func(st *clitest.ClusterState) bool { return clitest.OnlineIn(st, 6, 11) })
			p.Asked("D", "Delete a topic", "orders", "Enter", "y", "1")
			clitest.AwaitState(t, addr, "orders is queued", func(st *clitest.ClusterState) bool { return slices.Equal(st.Deletion.Queued, []string{"orders"}) })
			st, err := clitest.LiveState(t, addr)
			if err != nil {
				t.Fatal(err)
			}
			want := map[string]int{}
			for name := range allCounts(&st) {
				want[name] = 0
			}
			for _, x := range st.Partitions {
				if x.Topic != "orders" {
					want[x.State]++
				}
			}
			for _, r := range st.Replicas {
				if r.Topic != "orders" {
					want[r.State]++
				}
			}
			// In memory, the topic has no partitions any more. Two brokers have deleted
			// their replicas, and the third is dead.
			want["NonExistentPartition"] += 3
			want["ReplicaDeletionSuccessful"] += 6
			want["OfflineReplica"] += 3
			p.Await(clitest.Timeout, fmt.Sprintf("%v", want), func(text string) bool { return maps.Equal(clitest.GraphCounts(text), want) })
			sound(p, size[0], size[1])
			p.Keys("4", "4")
			p.Await(clitest.Timeout, "the reason", clitest.Holding("6 of 9", "waiting for broker 3", "topicsIneligibleForDeletion"))
			p.Keys("2")
			p.Await(clitest.Timeout, "the topics", clitest.Holding("TOPIC"))
			p.Keys("Home", "Down", "Right") // the partitions of orders
			p.Await(clitest.Timeout, "the partitions", clitest.Holding("orders-0"))
			p.Keys("Enter")
			p.Await(clitest.Timeout, "a state that no znode contradicts", func(text string) bool {
				return clitest.Holding("[6 Inspect]", "Partition orders-0", "NonExistent", "ZooKeeper")(text) && !strings.Contains(text, "≠")
			})
			p.Keys("1")
			p.Asked("S", "Start a broker", clitest.ClearLine, "3", "y")
			agrees(p, addr, "the end of the deletion", func(st *clitest.ClusterState) bool { return clitest.OnlineIn(st, 3, 6) && len(st.Deletion.Queued) == 0 })
		})
	}
}

// Plain kstate shows a deletion at enter and s, and → alone takes it through every state to its end.
func TestADeletionByKeys(t *testing.T) {
	t.Parallel()
	p, addr := openLabAt(t, 80, 24, "--no-motion") // the boxes have each step's counts at once
	p.Await(clitest.Timeout, "the first screen", clitest.Holding("► Step through a deletion"))
	p.Follow([][]string{{"Enter", "s step  y delete"}, {"s", "[4 Step]", "0 of 9", "Next ═  Take 3 partitions", "PAUSED"}})
	most, last := map[string]int{}, ""
	p.Await(clitest.Timeout, "its end", func(text string) bool {
		if clitest.AwaitsForecast(text) {
			return false
		}
		_, told, _ := strings.Cut(text, "Last ━")
		if told, _, _ = strings.Cut(told, "Then"); told != last && (last == "" || strings.Contains(text, "PAUSED") && !strings.Contains(told, "idle")) {
			for state, n := range clitest.GraphCounts(text) {
				most[state] = max(most[state], n)
			}
			last = told
			p.Keys("Right")
		}
		return strings.Contains(text, "orders was deleted")
	})
	for state, n := range map[string]int{"NonExistentPartition": 3, "OfflineReplica": 9, "ReplicaDeletionStarted": 9, "ReplicaDeletionSuccessful": 9, "ReplicaDeletionIneligible": 0} {
		if most[state] != n {
			t.Errorf("at most %d in %s, want %d", most[state], state, n)
		}
	}
	p.Keys("1")
	agrees(p, addr, "the deletion", func(st *clitest.ClusterState) bool { return clitest.OnlineIn(st, 3, 6) && len(st.Deletion.Queued) == 0 })
}

// The election of the first screen is left to the operator.
func TestThePlainLabHasNoBalancer(t *testing.T) {
	t.Parallel()
	p, _ := openLabAt(t, 120, 36)
	p.Await(clitest.Timeout, "the first screen", clitest.Holding("► Step through a deletion"))
	p.Keys("8", "/", "auto.leader", "Enter")
	p.Await(clitest.Timeout, "the controller's settings", clitest.Holding("auto.leader.rebalance.enable  false"))
}

// Runs an unclean election by key. The preview must say what it costs, and the result must
// match the preview.
func TestAnElectionByKeys(t *testing.T) {
	t.Parallel()
	p, addr := openLabAt(t, 80, 24)
	kill := func(id string, replicas int) {
		p.Asked("K", "Kill a broker", clitest.ClearLine, id, "y")
		clitest.AwaitState(t, addr, "broker "+id+" is gone", func(st *clitest.ClusterState) bool { return st.Counts.Replicas["OnlineReplica"] == replicas })
		p.Await(clitest.Timeout, "the same on the screen", func(text string) bool { return clitest.GraphCounts(text)["OnlineReplica"] == replicas })
	}
	kill("2", 9) // leaves only broker 1 in the ISR of clicks-0
	kill("1", 4) // now none of the ISR is alive
	p.Asked("S", "Start a broker", clitest.ClearLine, "2", "y")
	p.Await(clitest.Timeout, "the offline partitions", func(text string) bool {
		n := clitest.GraphCounts(text)
		return n["OfflinePartition"] == 2 && n["OnlineReplica"] == 10
	})
	p.Keys("2", "2")
	p.Await(clitest.Timeout, "the partitions", clitest.Holding("clicks-0"))
	p.Keys("Home")
	p.Asked("V", "Elect leaders", "3")
	p.Await(clitest.Timeout, "the preview", clitest.Holding("[3 unclean]", "none → 2", "clicks-0 will lose records"))
	p.Keys("y")
	clitest.AwaitState(t, addr, "that clicks-0 is led by 2", func(st *clitest.ClusterState) bool {
		for i := range st.Partitions {
			if x := &st.Partitions[i]; x.Topic == "clicks" && x.Partition == 0 {
				return x.Leader != nil && *x.Leader == 2 && slices.Equal(x.ISR, []int32{2})
			}
		}
		return false
	})
	p.Keys("1")
	p.Await(clitest.Timeout, "the graphs", func(text string) bool { return clitest.GraphCounts(text)["OfflinePartition"] == 1 })
}

func TestAForeignClientIsSeenOnTheScreen(t *testing.T) {
	t.Parallel()
	p, addr := openLabAt(t, 160, 50)
	c := labtest.Client(t, addr)
	labtest.CreateMarker(t, c, "orders")
	p.Await(clitest.Timeout, "the deletion", func(text string) bool {
		n := clitest.GraphCounts(text)
		return n["OnlinePartition"] == 3 && n["OnlineReplica"] == 6 && strings.Contains(text, "9 of 9  deleted")
	})
	if err := c.Delete(model.ControllerPath, -1); err != nil {
		t.Fatal(err)
	}
	p.Await(clitest.Timeout, "the failover", func(text string) bool {
		n := clitest.GraphCounts(text)
		return strings.Contains(text, "epoch 2") && n["OnlinePartition"] == 3 && n["OnlineReplica"] == 6
	})
	p.Keys("v") // the log with its steps
	p.Await(clitest.Timeout, "the steps of the failover", func(text string) bool {
		if strings.Contains(text, "begin Reelect") {
			return true
		}
		p.Keys("Up", "Up", "Up") // scroll in small steps, so that no row is missed
		return false
	})
}
