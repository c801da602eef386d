package ui

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"kstate/internal/app"
	"kstate/internal/cluster/source"
	"kstate/model"
	"kstate/ui/internal/words"
	"kstate/zkwatch"
)

// enter and s start a deletion that waits, and → alone takes it to its end, however quickly it is pressed.
func TestTheFirstScreenShowsADeletion(t *testing.T) {
	t.Parallel()
	o := startDefaultLab(t)
	o.play("enter|~delete topic orders.*s step  y delete|s|" + strings.Repeat("right|", 9) + `~9 of 9 +deleted.*orders was deleted|~\n RUNNING`)
	o.play("right|~→: orders was deleted|left|~ PAST |~Next ═  Remove znodes for orders|.|~RUNNING|1|~No problems found.*x demos")
}

// electionDialog is where the second demo goes without a key.
const electionDialog = `~3 leaders will change.*Demo 2 of 3: broker 2 has restarted.*s step`

func TestTheFirstScreenShowsAnElection(t *testing.T) {
	t.Parallel()
	o := startDefaultLab(t)
	o.play("~Trigger a preferred election|down|enter|" + electionDialog)
	o.play("2|~press 1 for the preferred election|left|~leaders will change.*No data loss|y")
	o.waitFor("the preferred leaders", func() bool { return o.frame.View.PreferredReplicaImbalanceCount == 0 })
}

// Each key is on the screen before it is pressed.
func TestTheDemosLeadFromOneToTheNext(t *testing.T) {
	t.Parallel()
	o := startDefaultLab(t)
	o.play("~enter start|enter|~Demo 1 of 3: press s|s|~Demo 1 of 3: press →.*Next ═  Take 3 partitions offline.*PAUSED")
	o.play(strings.Repeat("right|", 9) + "~orders was deleted")
	o.play("~press enter for the next demo|enter|" + electionDialog)
	o.play(`right|~Demo 2 of 3: press →.*Next ═  Elect leaders for \d+ partitions \(strategy: preferred\)`)
	o.play(`right|~press enter for the next demo.*and brokers notified|enter`)
	o.play("~Demo 3 of 3: press w.*f start broker 5|2|~1 offline|w|~Fix: start broker 5|f|~y apply|y|~1 Home].*the last demo.*Goal reached")
	o.resize(120, 36)
	if strings.Contains(o.text(), "max 592") {
		t.Errorf("the chart shows the setup as an outage:\n%s", o.text())
	}
	o.resize(80, 24)
	o.play("5|~broker 5 went down: 96 leaders moved, 2 partitions offline.*2 partitions back online.*broker 5 rejoined 286 ISRs")
	o.play(":|'demo|~demo 1 +x +step through a deletion|esc|x|~Demos.*Step through a deletion|y|~Demo 1 of 3: press s|s|~► orders.*Next ═  Take")
	if o.frame.Scenario != nil || o.frame.View.TopicCount != 3 {
		t.Errorf("the first demo has no new lab:\n%s", o.text())
	}
	if o.press(keyPress("q")) == nil {
		t.Errorf("q does not quit:\n%s", o.text())
	}
}

func TestFindingsComeBeforeTheDemos(t *testing.T) {
	s := newSimCluster()
	defer s.engine.Close()
	f := s.startBroker(4).frameWhenIdle()
	f.Scenarios = make([]model.Scenario, 2)
	f.History = model.HistoryView{} // the lab is otherwise untouched

	screen := newScreen(f, 80, 24)

	checkContains(t, "Home", screen.text(), "Needs attention", "broker 4 has no replicas")
	checkContains(t, "its explanation", screen.pressKeys("enter").text(), "Why ─ broker 4")
}

// Each step says what it has done and what comes next, with the numbers on the edges, and back again.
func TestADeletionThatWaitsIsToldStepByStep(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "told", deadBrokerScenario)
	o.play("4|space|~PAUSED|D|'orders|enter|y|~Next ═  Handle event")
	steps := []string{
		`Last ━  Queued orders for deletion.\n Next ═  Take 3 partitions offline.\n Effect +In-memory change only`,
		`━ 3 ►.Offline 3 ●●● .*═ 3 ═.*Took 3 partitions offline.\n Next ═  Remove 3 partitions.`,
		`✓ partitions gone.*Removed 3 partitions.\n Next ═  Mark 3 replicas on broker 3 ineligible`,
		`═ 6 ►.*3 ✗✗✗.*Next ═  Take 6 replicas on brokers 1 and 2 offline.`,
		`━ 6 ►.*═ 6 ═.*▾ stopped +▾ stopped +✗ waiting.*Next ═  Ask brokers 1 and 2 to delete 6 replicas.`,
		`Asked brokers 1 and 2 to delete 6 replicas.\n Next ═  Record that broker \d deleted 3 replicas.`,
		`3 of 9.*Broker \d deleted 3 replicas.\n Next ═  Record that`,
		`6 of 9.*Next ═  Move 3 replicas on broker 3 to Offline for a retry.`,
	}
	for _, shown := range steps {
		o.play("right|~" + shown)
	}
	o.play("right|~6 of 9 +waiting for broker 3 +.*1 retry +fix: start broker 3.*Now +orders is waiting for broker 3 .f to start it.|right|~PAUSED  orders is waiting for broker 3 .f to start it")
	for i := len(steps) - 1; i >= 0; i-- {
		o.play("left|~" + steps[i] + ".* PAST ")
	}
	o.play("right|~Next ═  Remove 3 partitions")
	o.play(`u|~Last ━  Took orders-2 offline.\n Next ═  Remove orders-0.*\[transition\]|right|~Removed orders-0.\n Next ═  Remove orders-1.`)
	o.play(`u|u|u|~Removed orders-0.\n Next ═  Remove 2 partitions.*step size: phase`)
	o.play(".|~PAUSED|space|~RUNNING|~f to start it|f|y|~9 of 9 +deleted +2 retries.*orders was deleted")
}

// On a live cluster the same view goes through what the controller did, although the znodes show none of it.
func TestADeletionIsSteppedThroughOnTheHistory(t *testing.T) {
	t.Parallel()
	_, live := startScenario(t, "live", "brokers 3\ntopic orders 3x3\ntopic other 2x2\nstart:\n wait idle\n")
	conn, err := source.Connect(t.Context(), zkwatch.Options{Servers: live.Cluster().Addr(), Gate: zkwatch.ReadOnly()})
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	err = app.Observe(t.Context(), app.ObserveOptions{Conn: conn, Time: app.TimeOptions{HistoryBytes: 8 << 20}}, func(s app.Screen) error {
		o := newOperator(t, s)
		o.play("~2 topics|4")
		o.waitFor("that the controller is followed", func() bool { return o.frame.Following.On })
		live.Session().Do(model.DeleteTopic{Topic: "orders"})
		o.play("~9 of 9 +deleted.*orders was deleted")
		live.Session().Do(model.CreateTopic{Topic: "later", Partitions: 1, ReplicationFactor: 1})
		o.waitFor("the other topic", func() bool { return o.frame.View.KnowsTopic("later") })
		o.play("left|~Next ═  .*Remove znodes for orders|left|~9 ✓✓✓✓✓✓✓✓✓.*✓ deleted.*Remove 9 replicas from memory")
		for range 4 {
			at := o.frame.Moment()
			o.pressKeys("left").draw()
			o.waitFor("an earlier moment", func() bool { return o.frame.Moment() < at })
		}
		o.play("~0 of 9.*Offline 9 ▇.*▾ stopped.*Ask brokers 1, 2 and 3 to delete 9 replicas")
		o.play(`esc|~Deletion queue[^\n]*\n +orders [^\n]*~ 0 of 9`)
		return nil
	})
	if err != nil {
		t.Error(err)
	}
}

// The queue has one row for a topic. Choosing a row, or J, follows that topic; esc the whole cluster.
func TestTheQueueAndWhatIsFollowed(t *testing.T) {
	s := newSimCluster()
	defer s.engine.Close()
	s.killBroker(3).frameWhenIdle()
	s.deleteTopic("clicks").frameWhenIdle()
	f := s.deleteTopic("orders").frameWhenIdle()
	for _, c := range [][]string{
		{"4", "► orders", "Replicas in orders", "orders is waiting for broker 3 (f to start it)"},
		{"4|4|up", "► clicks  2 of 4  waiting for broker 3", "in topicsToBeDeleted, topicsWithDeletionStarted, topicsIneligibleForDeletion", "fix: start broker 3"},
		{"4|4|up|4", "Replicas in clicks", "clicks-0      ✓ deleted          ·                  ✗ waiting"},
		{"4|J", "Replicas in clicks"},
		{"4|esc", "Replicas   "},
		{"2|J", "[4 Step]", "Replicas in audit", "audit-0       ✗ down"},
	} {
		text := newScreen(f, 80, 24).pressKeys(strings.Split(c[0], "|")...).text()
		if checkContains(t, c[0], text, c[1:]...); strings.Count(text, " of 9") > 1 {
			t.Errorf("%s: orders has several rows:\n%s", c[0], text)
		}
	}
}

// A forecast keeps only its first transitions. The next step still says how many will move.
func TestTheNextStepOfALargeBatch(t *testing.T) {
	s := newSimCluster()
	defer s.engine.Close()
	replicas := make([][]int32, 600)
	for i := range replicas {
		replicas[i] = []int32{1, 2, 3}
	}
	s.createTopic("logs", replicas...)
	s.frameWhenIdle()
	seen := 0
	s.deleteTopic("logs").forEachTransition(func() {
		if move, ok := s.engine.At().(*model.MoveReplica); ok && move.To == model.OfflineReplica && move.Partition == 0 {
			brokers := words.BrokersText([]int32{1, 2, 3}[seen:])
			next := fmt.Sprintf("Next ═  Take %d replicas on %s offline (already written to ZooKeeper", 1800-600*seen, brokers)
			checkContains(t, "the next step", newScreen(s.frame(), 120, 36).pressKeys("4").text(), next)
			seen++
		}
	})
	if seen != 3 {
		t.Errorf("%d brokers", seen)
	}
}

// Keys that come before the frame has caught up take the same steps as slow ones.
func TestABurstOfArrows(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "burst", deadBrokerScenario)
	o.play("4|space|~PAUSED|D|'orders|enter|y|~► orders.*○ queued.*Next ═  Handle|right|right|right|~Next ═  Mark")
	o.play("left|left|right|right|right|~Last ━  Marked.*PAUSED")
}

// If the controller deletes two topics at once, the sentences count the one that is followed, and name the other.
func TestTwoDeletionsAtOnce(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "two", "brokers 1\ntopic clicks 2x1\ntopic orders 3x1\nstart:\n wait idle\n")
	o.play("4|space|~PAUSED|D|'clicks|enter|y|~clicks marked|D|'orders|enter|y|~orders marked|~Next ═  Handle")
	o.play("right|~Next ═  Take 3 partitions offline|right|~Last ━  Took 3 partitions offline")
	o.play("right|right|right|right|~Next ═  Remove 2 replicas in clicks from memory")
}

// In control mode a key never takes a step that the operator has not seen.
func TestOnlyInTheLabKeysWaitTheirTurn(t *testing.T) {
	for mode, want := range map[model.Mode][]uint64{model.LabMode: {4711, 4720}, model.ControlMode: {4711, 4711}} {
		f, later := pausedFrame(), pausedFrame()
		f.Mode, later.Mode, later.Position = mode, mode, 4720
		s := newScreen(f, 80, 24).pressKeys("4", "right", "right")
		s.setFrame(later)
		if len(s.commands) != 2 || s.commands[0].(model.StepBy).Position != want[0] || s.commands[1].(model.StepBy).Position != want[1] {
			t.Errorf("%s mode: %v", mode, s.commands)
		}
	}
}

func TestKeysOutlastSlowStepsAndSlowBrokers(t *testing.T) {
	f := labFrame()
	f.Run, f.Position, f.At = model.Paused, 1, &model.Log{}
	s := newScreen(f, 80, 24).pressKeys("4", "right", "right", "right")
	later := func(position uint64, at model.Step, channels ...model.Channel) {
		next := *s.frame
		next.Now += 2 * keyWaitMillis
		next.Position, next.At, next.Channels = position, at, channels
		s.setFrame(&next)
	}
	later(2, nil, model.Channel{Depth: 1})
	later(2, nil, model.Channel{Depth: 1})
	later(2, nil)
	later(3, f.At)
	if len(s.commands) != 2 {
		t.Fatalf("after the answer: %v", s.commands)
	}
	later(4, nil)
	later(4, nil)
	checkContains(t, "a key too many", s.text(), "nothing to step")
	later(4, f.At)
	if len(s.commands) != 2 {
		t.Errorf("an old key steps a new event: %v", s.commands)
	}
}

// At each transition of a deletion and at either size, the edges of the next step add up to its sentence.
func TestTheEdgesCountWhatTheSentenceCounts(t *testing.T) {
	s := newSimCluster()
	defer s.engine.Close()
	onEdge := regexp.MustCompile(`[═╞] ?(\d+) ?[═►]`)
	compared := 0
	s.deleteTopic("orders").forEachTransition(func() {
		screen := newScreen(s.frame(), 120, 36)
		for _, key := range []string{"4", "u"} {
			if m := onEdge.FindStringSubmatch(screen.pressKeys(key).text()); m != nil {
				compared++
				if m[1] != itoa(screen.narrator().NextPhase().Count) {
					t.Fatalf("the edge has %s:\n%s", m[1], screen.text())
				}
			}
		}
	})
	if compared < 20 {
		t.Errorf("only %d edges had a number", compared)
	}
}

func TestAnObserverCountsISRChanges(t *testing.T) {
	t.Parallel()
	_, live := startScenario(t, "live", "brokers 3\ntopic orders 6x3\nstart:\n wait idle\n")
	conn, err := source.Connect(t.Context(), zkwatch.Options{Servers: live.Cluster().Addr(), Gate: zkwatch.ReadOnly()})
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	err = app.Observe(t.Context(), app.ObserveOptions{Conn: conn, Time: app.TimeOptions{HistoryBytes: 8 << 20}}, func(s app.Screen) error {
		o := newOperator(t, s)
		o.resize(160, 50)
		o.play("~1 topic|3|3|~ENDPOINTS|5")
		o.waitFor("that the controller is followed", func() bool { return o.frame.Following.On })
		live.Session().Do(model.KillBroker{Broker: 2})
		o.play("~broker 2 went down.*2 leaders moved")
		live.Session().Do(model.StartBroker{Broker: 2})
		o.waitFor("six ISRs, in one event or several", func() bool {
			sum := 0
			for _, m := range regexp.MustCompile(`broker 2 rejoined (\d) ISR`).FindAllStringSubmatch(o.text(), -1) {
				sum += int(m[1][0] - '0')
			}
			return sum == 6
		})
		return nil
	})
	if err != nil {
		t.Error(err)
	}
}

func TestDeletionDemoStaysPausedWhenTheSessionExpires(t *testing.T) {
	t.Parallel()
	o := startDefaultLab(t)
	o.play("~enter start|enter|~press s|right|~Next ═  Take 3 partitions")
	forgetful := *o.frame
	forgetful.View = model.NewCluster().Freeze()
	o.setFrame(&forgetful)
	if o.demo.stage == demoFinished {
		t.Error("the demo has ended, and lets the controller run")
	}
}
