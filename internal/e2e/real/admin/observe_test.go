//go:build real

package admin_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/realtest"
)

// Runs the recorded tour with Kafka's own controller, and kstate beside it. The screen must
// follow ZooKeeper. kstate state and the transitions of kstate observe must match the
// recording after each step. At the end, the controller stops answering.
func TestRealObserveAndStateBesideKafka(t *testing.T) {
	c := realkafka.StartCluster(t, realkafka.Require(t, "3.9.2"), realkafka.Options{Debuggable: true})
	w := realtest.Watch(t, c.Connect(), 6*time.Second)
	p := clitest.OpenPane(t, 160, 50, "observe", "--zookeeper", c.Connect())
	w.Await(clitest.Timeout, "the whole tree was read", realtest.Synced)
	p.Home()
	p.Await(clitest.Timeout, "the dashboard", clitest.Holding("OBSERVE", "READ-ONLY", "connected", "State machines", "Deletion queue"))
	golden := realkafka.Golden(t, "3.9.2")
	headless := clitest.RunBeside(t, "observe", "--headless", "--zookeeper", c.Connect(), "--state-change-log", "-")
	headless.AwaitSaid(clitest.Timeout, "kstate is following the controller")
	follower := follow(t, c, w, p)
	var states, told realkafka.Recording
	realkafka.Run(t, c, realkafka.Tour(), realkafka.RunOptions{After: func(i int, s realkafka.Step) {
		follower.catchUp()
		o := clitest.Kstate(t, "state", "--json", "--zookeeper", c.Connect())
		o.Check(t, clitest.ExitOK, `"mode": "observe"`, "")
		step := stateAsStep(t, o.Out)
		step.Name = s.Name
		if i < len(golden) { // kstate state doesn't show these
			step.Transitions, step.Reassign, step.Preferred = golden[i].Transitions, golden[i].Reassign, golden[i].Preferred
		}
		states = append(states, step)
		s.Transitions = headless.Transitions(s.Transitions)
		told = append(told, s)
	}})
	follower.stop()
	differing := realkafka.Compare(golden, told)
	for _, d := range differing {
		t.Logf("the transitions that observe told are not the recording: %v", d)
	}
	if len(differing) > 1 { // docs/fidelity.md says what may be missed
		t.Errorf("the transitions that observe told differ in %d of %d steps", len(differing), len(golden))
	}
	for _, line := range headless.Unmarked() {
		t.Errorf("not marked as inferred: %s", line)
	}
	t.Logf("the transitions that observe told: %d of %d steps as recorded", len(golden)-len(differing), len(golden))
	diffs := realkafka.Compare(golden, states)
	for _, d := range diffs {
		t.Errorf("kstate state is not the recording: %v", d)
	}
	t.Logf("kstate state: %d of %d steps as recorded; %s", len(golden)-len(diffs), len(golden), follower)
	silentController(t, c, p, headless)
	newTerm(t, c, headless)
	headless.End()
	administered(t, c)
}

// stateAsStep converts the output of kstate state --json to the format of the recordings.
func stateAsStep(t *testing.T, text string) realkafka.Step {
	t.Helper()
	var st struct {
		Controller struct {
			ID     *int32
			Epoch  int32
			Status string
		}
		Brokers []struct {
			ID    int32
			State string
		}
		Partitions []struct {
			Topic       string
			Partition   int32
			State       string
			Leader      *int32
			LeaderEpoch int32 `json:"leader_epoch"`
			ISR         []int32
			Replicas    []int32
		}
		Replicas []struct {
			Topic             string
			Partition, Broker int32
		}
		Deletion struct{ Queued []string }
	}
	if err := json.Unmarshal([]byte(text), &st); err != nil {
		t.Fatalf("kstate state --json: %v in\n%s", err, text)
	}
	s := realkafka.Step{Controller: st.Controller.ID, ControllerEpoch: st.Controller.Epoch, DeleteTopics: st.Deletion.Queued,
		Topics: map[string]realkafka.Topic{}, Partitions: map[string]realkafka.Partition{}}
	if st.Controller.Status != "active" {
		t.Errorf("the controller is %s", st.Controller.Status)
	}
	for _, b := range st.Brokers {
		if b.State == "live" {
			s.Brokers = append(s.Brokers, strconv.Itoa(int(b.ID)))
		}
	}
	listed := map[string][]int32{} // from the list of replicas
	for _, r := range st.Replicas {
		tp := fmt.Sprintf("%s-%d", r.Topic, r.Partition)
		listed[tp] = append(listed[tp], r.Broker)
	}
	for _, p := range st.Partitions {
		tp := fmt.Sprintf("%s-%d", p.Topic, p.Partition)
		if s.Topics[p.Topic].Partitions == nil {
			s.Topics[p.Topic] = realkafka.Topic{Partitions: map[string][]int32{}}
		}
		s.Topics[p.Topic].Partitions[strconv.Itoa(int(p.Partition))] = p.Replicas
		if sorted := slices.Sorted(slices.Values(p.Replicas)); !slices.Equal(slices.Sorted(slices.Values(listed[tp])), sorted) {
			t.Errorf("%s has replicas %v, and listed are %v", tp, p.Replicas, listed[tp])
		}
		s.Partitions[tp] = realkafka.Partition{LeaderEpoch: p.LeaderEpoch, ISR: p.ISR}
		if p.Leader == nil {
			s.Partitions[tp] = realkafka.Partition{Error: p.State}
		} else {
			part := s.Partitions[tp]
			part.Leader = *p.Leader
			s.Partitions[tp] = part
		}
	}
	return s
}

// follower compares the screen with ZooKeeper. It uses another client than the observer,
// and code of its own.
type follower struct {
	t    *testing.T
	conn *zk.Conn
	end  chan struct{}
	wg   sync.WaitGroup
	done chan struct{} // gets a value whenever nothing is left to compare

	// Only for the goroutine, until stop.
	pictures int // states of the tree that the screen has shown
	worst    time.Duration
	late     []string
}

func follow(t *testing.T, c *realkafka.Cluster, w *realtest.Watcher, p *clitest.Pane) *follower {
	f := &follower{t: t, conn: realkafka.Dial(t, c.ZKAddr), end: make(chan struct{}), done: make(chan struct{})}
	f.wg.Add(1)
	go func() { defer f.wg.Done(); f.run(c.Chroot, w, p) }()
	return f
}

func (f *follower) run(chroot string, w *realtest.Watcher, p *clitest.Pane) {
	var want realtest.Picture
	var since time.Time // when want appeared in ZooKeeper
	var inFrame, inPane bool
	for {
		select {
		case <-f.end:
			return
		case <-time.After(20 * time.Millisecond):
		}
		s, err := realkafka.Snapshot(f.conn, chroot)
		if err != nil {
			f.late = append(f.late, err.Error())
			return
		}
		if now := realtest.PictureOfTree(&s); now != want {
			want, since, inFrame, inPane = now, time.Now(), false, false
		}
		if !inFrame {
			frame := w.Frame()
			inFrame = f.compare("the frame", realtest.PictureOf(&frame).String(), want.String(), since)
		}
		if !inPane {
			text, err := p.Capture()
			if err != nil {
				text = err.Error()
			}
			shown := graphsOfTree(s)
			inPane = f.compare("the pane", pictureOfPane(text), shown.String(), since)
		}
		if inFrame && inPane {
			select {
			case f.done <- struct{}{}:
			default:
			}
		}
	}
}

// catchUp waits until the screen has been compared with the tree as it is now.
func (f *follower) catchUp() {
	for range 2 { // the first comparison may have begun earlier
		select {
		case <-f.done:
		case <-time.After(2 * clitest.Timeout):
			f.t.Fatal("the screen is no longer compared with the tree")
		}
	}
}

// compare returns true if the comparison is finished: what is shown is right, or it is too
// late.
func (f *follower) compare(who, have, want string, since time.Time) bool {
	after := time.Since(since)
	switch {
	case have == want:
		f.pictures++
		f.worst = max(f.worst, after)
		return true
	case after > clitest.Timeout:
		f.late = append(f.late, fmt.Sprintf("%v after the tree became\n%s\n%s shows\n%s", after.Round(time.Millisecond), want, who, have))
		return true
	}
	return false
}

func (f *follower) stop() {
	close(f.end)
	f.wg.Wait()
	for _, l := range f.late {
		f.t.Error(l)
	}
	if f.pictures < len(realkafka.Tour()) {
		f.t.Errorf("only %d pictures were compared", f.pictures)
	}
}

func (f *follower) String() string {
	return fmt.Sprintf("%d pictures of the tree shown, the slowest after %v", f.pictures, f.worst.Round(time.Millisecond))
}

// graphsOfTree is realtest.PictureOfTree for the graphs, which have the controller's states. Of a topic that is
// being deleted, only the replicas of dead brokers stay offline.
func graphsOfTree(s realkafka.Step) realtest.Picture {
	whole := realtest.PictureOfTree(&s)
	s.Topics = maps.Clone(s.Topics)
	for _, topic := range s.DeleteTopics {
		delete(s.Topics, topic)
	}
	p := realtest.PictureOfTree(&s)
	p.Replicas.Offline = whole.Replicas.Offline
	p.Brokers = "" // another view shows them
	return p
}

// pictureOfPane reads the large graphs and the list of queued topics from the screen.
func pictureOfPane(text string) string {
	var p realtest.Picture
	p.Partitions.Online, p.Partitions.Offline, p.Partitions.New = clitest.GraphCounts(text)["OnlinePartition"], clitest.GraphCounts(text)["OfflinePartition"], clitest.GraphCounts(text)["NewPartition"]
	p.Replicas.Online, p.Replicas.Offline = clitest.GraphCounts(text)["OnlineReplica"], clitest.GraphCounts(text)["OfflineReplica"]
	p.Queued = queuedInPane(text)
	return p.String()
}

// queuedInPane reads the topics in the deletion queue.
func queuedInPane(text string) string {
	var topics []string
	for _, row := range queueRow.FindAllStringSubmatch(text, -1) {
		if row[2] != "deleted" {
			topics = append(topics, row[1])
		}
	}
	return strings.Join(topics, " ")
}
