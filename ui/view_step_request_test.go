package ui

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"kstate/internal/app"
	"kstate/internal/cluster/source"
	"kstate/model"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/narration"
	"kstate/ui/internal/words"
	"kstate/zkwatch"
)

var stageUnderWay = regexp.MustCompile(`(?m)^─ ([^─]+) ─.*\n   (?:.*● ([a-z ]+[a-z]))?`)

// Each request heads the view from its first step to its last, goes through its stages in their order, and says what
// each step changes.
func TestEachRequestHasItsStory(t *testing.T) {
	t.Parallel()
	first := model.TP("orders", 0)
	for _, c := range []struct {
		command model.Command
		title   string
		stages  []string
		says    []string
	}{
		{model.MoveLeaders{Goal: model.NamedLeader, Leader: 2, Scope: model.Scope{Subject: model.PartitionAsSubject(first)}},
			"Make broker 2 the leader of orders-0", []string{"reordering replicas", "electing leaders"},
			[]string{"Put broker 2 first for orders-0: replicas 1,2,3 → 2,1,3.", "► next leader", "◇ former leader", "broker 2  0 → 1  +1"}},
		{model.MoveLeaders{Goal: model.DrainLeaders, Brokers: []int32{1}}, "Drain broker 1", []string{"reordering replicas", "electing leaders"},
			[]string{"reordering replicas: 0 of 2", "Reorder replicas for 2 partitions.", "Elect leaders for 2 partitions (strategy: preferred).", "broker 1  2 → 0  -2"}},
		{model.MoveLeaders{Goal: model.BalanceLeaders}, "Balance the leaders of all partitions", []string{"reordering replicas", "electing leaders"}, []string{"● new leader"}},
		{model.Reassign{TopicPartition: first, Target: []int32{4, 2, 3}}, "Move orders-0 to brokers 4, 2 and 3",
			[]string{"adding replicas", "switching over", "removing old replicas"},
			[]string{"Add broker 4 to orders-0 to replace broker 1.", "✓ logs copied", "▾ being removed",
				"Remove broker 1 from orders-0, leaving replicas 4,2,3."}},
		{model.Sequence{Commands: []model.Command{model.KillBroker{Broker: 1}, model.ExpireSession{Broker: 1}}}, "Broker 1 went down",
			[]string{"taking partitions offline", "electing leaders", "taking replicas offline"},
			[]string{"Take 2 partitions offline: the leader is down.", "◆ former leader"}},
		{model.ShutDownBroker{Broker: 3}, "Broker 3 shutdown", []string{"electing leaders", "awaiting exit", "taking replicas offline"},
			[]string{"Tell broker 3 to stop 2 replicas.", "Drops broker 3 from 2 ISRs in ZooKeeper", "✓ no leader change"}},
	} {
		t.Run(c.title, func(t *testing.T) {
			t.Parallel()
			o, l := startScenario(t, "requests", requestsScenario)
			o.play("4|idle|space|~PAUSED")
			o.onCommand(c.command)
			s := &randomStepper{operator: o, lab: l, firstGraphs: map[string][]graphCapture{}}
			var all strings.Builder
			var stages []string
			o.play("~─ " + c.title + " ─")
			for {
				o.waitFor("a step or the end", func() bool {
					return o.frame.Run == model.Paused && (o.frame.At != nil || stageUnderWay.FindStringSubmatch(o.text())[2] == "")
				})
				s.checkBoxPositions(s.captureGraphsAtEachSize())
				fmt.Fprintln(&all, o.text())
				head := stageUnderWay.FindStringSubmatch(o.text())
				if head[1] != c.title {
					t.Fatalf("the head has changed:\n%s", all.String())
				}
				if head[2] == "" {
					break
				}
				stages = append(stages, head[2])
				position := o.frame.Position
				o.pressKeys("right")
				o.waitFor("the next pause", func() bool { return o.frame.Position > position })
			}
			if !slices.Equal(slices.Compact(stages), c.stages) {
				t.Errorf("the stages were %q:\n%s", stages, all.String())
			}
			checkContains(t, c.title, all.String(), c.says...)
		})
	}
}

// The reorders of a batch are one step of the default size, in the present and in the past.
func TestADrainIsSteppedByItsStages(t *testing.T) {
	t.Parallel()
	const (
		beforeReorders = `~Next ═  Reorder replicas for 10 partitions\.`
		beforeElection = `~Last ━  Reordered replicas for 10 partitions\..*Next ═  Elect leaders for 10 partitions`
	)
	o, _ := startScenario(t, "drain", "brokers 3\ntopic orders 30x3\nstart:\n wait idle\n")
	o.play("4|idle|space|~PAUSED")
	o.onCommand(model.MoveLeaders{Goal: model.DrainLeaders, Brokers: []int32{1}})
	o.play("~Next ═  Handle|right|" + beforeReorders + "|right|" + beforeElection)
	o.play("left|" + beforeReorders + "|right|" + beforeElection)
	o.play("left|" + beforeReorders + "|u|u|right|~Last ━  Wrote the assignment for orders|u|u")
}

// A step that has begun in the middle of the reorders says how many are left, and takes no work that came meanwhile.
func TestReordersEndBeforeOtherWork(t *testing.T) {
	t.Parallel()
	o, l := startScenario(t, "drain", "brokers 3\ntopic orders 30x3\ntopic clicks assignment 2,3\nstart:\n wait idle\n")
	o.play("4|idle|space|~PAUSED")
	o.onCommand(model.MoveLeaders{Goal: model.DrainLeaders, Brokers: []int32{1}})
	o.play("~Next ═  Handle|right|~Next ═  Reorder|u|u|right|~Last ━  Wrote the assignment|u|u|right")
	o.play("~Next ═  Finish reordering replicas for 10 partitions")
	l.Session().Do(model.Reassign{TopicPartition: model.TP("clicks", 0), Target: []int32{3, 2}})
	o.play("right|~Last ━  Reordered replicas for 10 partitions.*Next ═  Put broker 3 first for clicks-0")
}

// The reorder of an offline partition makes Kafka look for a leader. That it finds none is no failure of the request.
func TestAReorderThatElectsNobodyIsNoFailure(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "unclean", "brokers 2\ntopic orders assignment 1,2\nstart:\n wait idle\n kill broker 2\n"+
		" expect eventually isr orders-0 1\n kill broker 1\n wait idle\n expect eventually leader orders-0 none\n start broker 2\n wait idle\n")
	o.play("4|idle|space|~PAUSED")
	o.onCommand(model.MoveLeaders{Goal: model.NamedLeader, Leader: 2, Unclean: true, Scope: model.Scope{Subject: words.TopicSubject("orders")}})
	o.play("~Next ═  Handle|right|~Next ═  Put broker 2 first|right|~Last ━  Put broker 2 first.*Next ═  Elect broker 2.*NO WAY BACK")
	if text := o.text(); strings.Contains(text, "✗ no") || narration.PhaseStyle(new(o.narrator().LastPhase(o.following.Story()))) == bad {
		t.Errorf("it looks like a failure:\n%s", text)
	}
}

func TestAKilledBrokerHeadsTheViewBeforeItsSessionExpires(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "killed", "brokers 3\ntopic orders assignment 1,2,3;1,3,2\nlag 200ms\nbury 1m\nsession 1m\nstart:\n wait idle\n")
	o.play("4|idle|space|~PAUSED|K|'2|y|~Broker 2 was killed.*Next ═  Handle|right")
	o.play("~Broker 2 was killed.*Next ═  Shrink [^:]*: broker 2 has fallen behind")
}

// The znodes have the result of an election before its steps are inferred.
func TestGoingBackAnObserverShowsTheStatesOfThatStep(t *testing.T) {
	t.Parallel()
	_, live := startScenario(t, "live", "brokers 3\ntopic orders assignment 3,1,2\nstart:\n wait idle\n")
	conn, err := source.Connect(t.Context(), zkwatch.Options{Servers: live.Cluster().Addr(), Gate: zkwatch.ReadOnly()})
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	err = app.Observe(t.Context(), app.ObserveOptions{Conn: conn, Time: app.TimeOptions{HistoryBytes: 8 << 20}}, func(s app.Screen) error {
		o := newOperator(t, s)
		o.play(`~1 topic|4|~Not known yet\. Press 5 for past events`)
		o.waitFor("that the controller is followed", func() bool { return o.frame.Following.On })
		live.Session().Do(model.KillBroker{Broker: 3})
		o.play(`~Broker 3 went down.*✓ replicas offline.*│ 1 ● +┝[━ 1]+► +│ +│ 2 ●● .*← to step back`)
		o.play(`left|~● taking replicas offline.*│ 1 ● +├─+► +│ +│ 3 ●●● `)
		o.play(`left|~● electing leaders.*│ +┝[━ 1]+► 1 ● +│ +│ 3 ●●● .*► next leader`)
		o.play(`left|~● taking partitions offline.*│ 1 ● +╞[═ 1]+► +│.*orders-0 +○ in sync +○ in sync +◆ former`)
		return nil
	})
	if err != nil {
		t.Error(err)
	}
}

func TestADrainGoesOnAfterADeath(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "disturbed", "brokers 4\ntopic orders assignment 1,2;4,1\nlag 1m\nstart:\n wait idle\n")
	o.play("4|idle|space|~PAUSED")
	o.onCommand(model.MoveLeaders{Goal: model.DrainLeaders, Brokers: []int32{1}})
	o.play("~Drain broker 1.*Next ═  Handle|right|~Next ═  Put broker 2 first")
	o.onCommand(model.Sequence{Commands: []model.Command{model.KillBroker{Broker: 4}, model.ExpireSession{Broker: 4}}})
	o.waitFor("the death in the queue", func() bool { return o.frame.Registered != nil && o.frame.QueueLen > 0 })
	o.play("right|~Broker 4 went down.*Last ━  Put broker 2 first.*Next ═  Take orders-1 offline|right|right|right")
	o.play("~Drain broker 1.*✓ replicas reordered ─ ● electing leaders.*► next leader|space")
	o.play("~✗ not all as planned|N|~broker 1 has.*gained 1 other")
}

// litEdges returns the edges that a screen lights as the last ones.
func litEdges(s *screen) (lit []graph.Edge) {
	for edge, st := range s.captureGraphs().edges {
		if st == lastEdge {
			lit = append(lit, edge)
		}
	}
	return lit
}

func TestRunningStepViewDescribesOneEvent(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "return", "brokers 3\ntopic orders 3x3\nstart:\n wait idle\n kill broker 2\n expect eventually isr orders-0 1,3\n")
	o.resize(120, 36)
	o.play("~1 broker down|S|y|in sync|idle|4")
	checkContains(t, "after the ISR reports", o.text(), "Broker 2 came up", "onBrokerStartup", "Last ━  Brought 3 replicas on broker 2 online")
	want := graph.Edge{From: graph.OfReplicas(model.OfflineReplica), To: graph.OfReplicas(model.OnlineReplica)}
	if lit := litEdges(o.screen); !slices.Equal(lit, []graph.Edge{want}) {
		t.Errorf("it lights %v:\n%s", lit, o.text())
	}
}

func TestRemarkDuringAnEventLeavesItsEdgesLit(t *testing.T) {
	s := newSimCluster()
	defer s.engine.Close()
	s.killBroker(3).runUntilIdle()
	s.startBroker(3).runUntil(func(at model.Step) bool { return at != nil && at.Grain() == model.TransitionGrain })
	s.history.Append(model.Record{At: testNow, Input: &model.Remarked{Text: "broker 3 started"}})
	if screen := newScreen(s.frameWhenIdle(), 120, 36).pressKeys("4"); litEdges(screen) == nil {
		t.Error(screen.text())
	}
}

func TestFailoverDarkensTheOldControllersEdges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newDeletionChecker(t, 0)
		p.apply(killBroker(3), deleteOrders)
		deletesLogs := func(e graph.Edge) bool { return e.To.Replica == model.ReplicaDeletionSuccessful }
		p.observer.resize(120, 36)
		if !slices.ContainsFunc(litEdges(p.observer.pressKeys("4")), deletesLogs) {
			t.Fatalf("before the failover:\n%s", p.observer.text())
		}
		p.apply(removeZnode(model.ControllerPath))
		if slices.ContainsFunc(litEdges(p.observer.screen), deletesLogs) {
			t.Errorf("after the failover:\n%s", p.observer.text())
		}
	})
}
