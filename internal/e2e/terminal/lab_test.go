//go:build unix

package terminal_test

import (
	"fmt"
	"maps"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/charmbracelet/x/ansi"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/rounds"
	"kstate/internal/testkit/wait"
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

// openShell starts a shell in a terminal. $KSTATE is the program.
func openShell(t *testing.T, width, height int, env ...string) *clitest.Pane {
	t.Helper()
	clitest.NeedTmux(t)
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	p := &clitest.Pane{T: t, Socket: fmt.Sprintf("kstate-shell-%d-%d", os.Getpid(), time.Now().UnixNano())}
	command := []string{"-f", os.DevNull, "new-session", "-d", "-x", strconv.Itoa(width), "-y", strconv.Itoa(height),
		"env", clitest.AsCommand + "=1", "TERM=xterm-256color", "PS1=$ ", "KSTATE=" + self}
	p.Tmux(append(append(command, env...), "sh")...)
	t.Cleanup(func() {
		if t.Failed() {
			text, _ := p.Capture()
			t.Logf("the pane at the end:\n%s", text)
		}
		_ = exec.Command("tmux", "-L", p.Socket, "kill-server").Run()
	})
	p.Await(clitest.Timeout, "a prompt", clitest.Holding("$"))
	return p
}

// labUp waits for the dashboard of a lab.
func labUp(p *clitest.Pane) {
	p.T.Helper()
	p.Home()
	p.Await(clitest.Timeout, "the dashboard", func(text string) bool { return clitest.GraphCounts(text)["OnlineReplica"] == 15 })
}

// The terminal must work normally afterwards, whether the operator or a signal ends kstate, or
// a crash.
func TestTheTerminalIsSaneAfterTheEnd(t *testing.T) {
	t.Parallel()
	key := func(names ...string) func(*clitest.Pane, int) error {
		return func(p *clitest.Pane, _ int) error { p.Keys(names...); return nil }
	}
	toParent := func(s syscall.Signal) func(*clitest.Pane, int) error {
		return func(_ *clitest.Pane, pid int) error { return syscall.Kill(pid, s) }
	}
	toChild := func(s syscall.Signal) func(*clitest.Pane, int) error {
		return func(_ *clitest.Pane, pid int) error {
			out, err := exec.Command("pgrep", "-P", strconv.Itoa(pid)).Output()
			if err != nil {
				return fmt.Errorf("look for the child of %d: %w", pid, err)
			}
			child, err := strconv.Atoi(strings.TrimSpace(string(out)))
			if err != nil {
				return err
			}
			return syscall.Kill(child, s)
		}
	}
	for name, c := range map[string]struct {
		end  func(p *clitest.Pane, pid int) error
		says []string
	}{
		"q":                       {key("q"), []string{"\nended 0"}},
		"ctrl-c":                  {key("C-c"), []string{"\nended 0"}},
		"SIGTERM":                 {toParent(syscall.SIGTERM), []string{"\nended 0"}},
		"SIGINT":                  {toParent(syscall.SIGINT), []string{"\nended 0"}},
		"SIGQUIT":                 {toParent(syscall.SIGQUIT), []string{"crashed: SIGQUIT", "report is in", "\nended 1"}},
		"SIGKILL":                 {toChild(syscall.SIGKILL), []string{"killed from outside", "\nended 1"}},
		"SIGKILL to the parent":   {toParent(syscall.SIGKILL), []string{"the parent process was killed"}},
		"a panic in a goroutine":  {toChild(syscall.SIGUSR1), []string{"crashed: panic: on demand", "report is in", "\nended 1"}},
		"an error of the runtime": {toChild(syscall.SIGUSR2), []string{"crashed: fatal error: sync: unlock", "report is in", "\nended 1"}},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			pidFile := filepath.Join(dir, "pid")
			p := openShell(t, 80, 24, "PIDFILE="+pidFile, "TMPDIR="+dir)
			p.Keys("before=$(stty -g); sh -c 'echo $$ >$PIDFILE; exec $KSTATE lab'; echo ended $?", "Enter")
			labUp(p)
			// In its first second, Bubble Tea queries the terminal when it ends. The shell gets the reply if
			// that is slow, or if the parent was killed. Nothing signals the end of that second.
			time.Sleep(time.Second)
			text, err := os.ReadFile(pidFile)
			if err != nil {
				t.Fatal(err)
			}
			pid, err := strconv.Atoi(strings.TrimSpace(string(text)))
			if err != nil {
				t.Fatal(err)
			}
			if err := c.end(p, pid); err != nil {
				t.Fatal(err)
			}
			p.Await(clitest.Timeout, "how it has ended", clitest.Holding(c.says...))
			p.Keys("test \"$before\" = \"$(stty -g)\" && echo sane", "Enter")
			p.Await(clitest.Timeout, "the terminal as it was", clitest.Holding("\nsane"))
			if got := strings.TrimSpace(p.Tmux("display-message", "-p", "#{alternate_on} #{cursor_flag} #{mouse_any_flag} #{keypad_cursor_flag}")); got != "0 1 0 0" {
				t.Errorf("alternate screen, cursor, mouse, keypad: %s, want 0 1 0 0", got)
			}
		})
	}
}

// If the terminal closes, kstate and its lab must end, too.
func TestAHangupEndsTheLab(t *testing.T) {
	t.Parallel()
	p, addr := openLabAt(t, 80, 24)
	pid, err := strconv.Atoi(strings.TrimSpace(p.Tmux("display-message", "-p", "#{pane_pid}")))
	if err != nil {
		t.Fatal(err)
	}
	p.Tmux("kill-server")
	wait.For(t, "the end of the process", func() bool { return syscall.Kill(pid, 0) != nil })
	if c, err := net.DialTimeout("tcp", addr, time.Second); err == nil {
		c.Close()
		t.Error("its ZooKeeper still listens")
	}
}

func TestTheTerminalIsResized(t *testing.T) {
	t.Parallel()
	p, _ := openLabAt(t, 80, 24)
	for _, size := range [][2]int{{160, 50}, {100, 30}, {80, 24}, {200, 60}, {80, 24}} {
		p.Tmux("resize-window", "-x", strconv.Itoa(size[0]), "-y", strconv.Itoa(size[1]))
		p.Await(clitest.Timeout, "the graphs at that size", func(text string) bool {
			lines := strings.Split(strings.TrimSuffix(text, "\n"), "\n")
			return len(lines) == size[1] && clitest.GraphCounts(text)["OnlineReplica"] == 15 && strings.HasSuffix(lines[1], "connected") && ansi.StringWidth(lines[1]) == size[0]
		})
		sound(p, size[0], size[1])
	}
	p.Tmux("resize-window", "-x", "70", "-y", "20")
	p.Await(clitest.Timeout, "the counts without graphs", clitest.Holding("Replicas   15 Online", "q quit"))
	p.Tmux("resize-window", "-x", "40", "-y", "10")
	p.Await(clitest.Timeout, "that it is too small", clitest.Holding("Terminal too small.", "but has 40x10"))
	p.Tmux("resize-window", "-x", "80", "-y", "24")
	p.Await(clitest.Timeout, "the graphs again", func(text string) bool { return clitest.GraphCounts(text)["OnlineReplica"] == 15 })
	sound(p, 80, 24)
}

func TestATerminalWithoutColour(t *testing.T) {
	t.Parallel()
	colour := regexp.MustCompile(`\x1b\[[0-9;]*(3[0-7]|4[0-7]|9[0-7]|[34]8;[25])[0-9;]*m`)
	for _, c := range []struct {
		env  []string
		args string
		want bool
	}{{nil, "", true}, {[]string{"NO_COLOR=1"}, "", false}, {nil, " --no-color", false}} {
		p := openShell(t, 80, 24, c.env...)
		p.Keys("$KSTATE lab"+c.args, "Enter")
		labUp(p)
		if got := colour.MatchString(p.Tmux("capture-pane", "-e", "-p")); got != c.want {
			t.Errorf("with %v%s there are colours: %v, want %v", c.env, c.args, got, c.want)
		}
		p.Keys("q")
		p.Await(clitest.Timeout, "the shell", func(text string) bool { return clitest.GraphCounts(text) == nil })
	}
}

func TestADashboardSaysThatItIsConnecting(t *testing.T) {
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	addr := silent.Addr().String()
	clitest.OpenPane(t, 120, 24, "observe", "--zookeeper", addr).Await(time.Minute, "that it connects", clitest.Holding("connecting to ZooKeeper at "+addr))
}
