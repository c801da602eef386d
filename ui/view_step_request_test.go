package ui

import (
	"regexp"
	"slices"
	"testing"

	"kstate/model"
	"kstate/ui/internal/narration"
	"kstate/ui/internal/words"
)

// The Step view begins with the request that the controller is working on, and with its stages. ✓ marks
// those that are done, and ● the current one. The rows at the bottom describe the last and the next step:
//
//	─ Broker 3 went down ─ 18:36:04 ─────────────────────────────────────
//	   ✓ partitions offline ─ ● electing leaders ─ ○ replicas offline
//	 ...
//	 Last ━  Took orders-0 offline.
//	 Next ═  Elect broker 1 for orders-0 (strategy: offline).
//
// The arrows step forwards and back, and u changes the step size.

// pauseIdleInStepView opens the Step view, and pauses the controller once it is idle.
func pauseIdleInStepView(o *operator) {
	o.t.Helper()
	o.pressKeys("4")
	o.waitUntilIdle()
	o.pressSpace()
	o.waitForText("PAUSED")
}

// killBrokerAndExpireSession returns a command that kills a broker, without the delay until ZooKeeper notices.
func killBrokerAndExpireSession(id int32) model.Command {
	return model.Sequence{Commands: []model.Command{model.KillBroker{Broker: id}, model.ExpireSession{Broker: id}}}
}

func TestRequestKeepsItsTitleThroughItsStages(t *testing.T) {
	t.Parallel()
	orders0 := model.TP("orders", 0) // on brokers 1, 2 and 3
	tests := []struct {
		command     model.Command
		wantTitle   string
		wantStages  []string
		wantPhrases []string // each is on the screen at some step
	}{
		{
			command: model.MoveLeaders{
				Goal:   model.NamedLeader,
				Leader: 2,
				Scope:  model.Scope{Subject: model.PartitionAsSubject(orders0)},
			},
			wantTitle:  "Make broker 2 the leader of orders-0",
			wantStages: []string{"reordering replicas", "electing leaders"},
			wantPhrases: []string{
				"Put broker 2 first for orders-0: replicas 1,2,3 → 2,1,3.",
				"► next leader",
				"◇ former leader",
				"broker 2  0 → 1  +1",
			},
		},
		{
			command:    model.MoveLeaders{Goal: model.DrainLeaders, Brokers: []int32{1}},
			wantTitle:  "Drain broker 1",
			wantStages: []string{"reordering replicas", "electing leaders"},
			wantPhrases: []string{
				"reordering replicas: 0 of 2",
				"Reorder replicas for 2 partitions.",
				"Elect leaders for 2 partitions (strategy: preferred).",
				"broker 1  2 → 0  -2",
			},
		},
		{
			command:     model.MoveLeaders{Goal: model.BalanceLeaders},
			wantTitle:   "Balance the leaders of all partitions",
			wantStages:  []string{"reordering replicas", "electing leaders"},
			wantPhrases: []string{"● new leader"},
		},
		{
			command:    model.Reassign{TopicPartition: orders0, Target: []int32{4, 2, 3}},
			wantTitle:  "Move orders-0 to brokers 4, 2 and 3",
			wantStages: []string{"adding replicas", "switching over", "removing old replicas"},
			wantPhrases: []string{
				"Add broker 4 to orders-0 to replace broker 1.",
				"✓ logs copied",
				"▾ being removed",
				"Remove broker 1 from orders-0, leaving replicas 4,2,3.",
			},
		},
		{
			command:     killBrokerAndExpireSession(1),
			wantTitle:   "Broker 1 went down",
			wantStages:  []string{"taking partitions offline", "electing leaders", "taking replicas offline"},
			wantPhrases: []string{"Take 2 partitions offline: the leader is down.", "◆ former leader"},
		},
		{
			command:    model.ShutDownBroker{Broker: 3},
			wantTitle:  "Broker 3 shutdown",
			wantStages: []string{"electing leaders", "awaiting exit", "taking replicas offline"},
			wantPhrases: []string{
				"Tell broker 3 to stop 2 replicas.",
				"Drops broker 3 from 2 ISRs in ZooKeeper",
				"✓ no leader change",
			},
		},
	}
	for _, tt := range tests {
		t.Run(tt.wantTitle, func(t *testing.T) {
			t.Parallel()
			o, l := startScenario(t, "requests", requestsScenario)
			pauseIdleInStepView(o)
			s := &randomStepper{operator: o, lab: l, firstGraphs: map[string][]graphCapture{}}

			s.onCommand(tt.command)
			s.waitForMatch("─ " + tt.wantTitle + " ─")
			stages, screens := s.stepThroughStages(tt.wantTitle)

			if !slices.Equal(stages, tt.wantStages) {
				t.Errorf("got stages %q, want %q:\n%s", stages, tt.wantStages, screens)
			}
			checkContains(t, "the steps", screens, tt.wantPhrases...)
		})
	}
}

// stepThroughStages steps to the end of the current request. It checks that the title and the boxes of
// the graphs never change, and returns the stages in order, and the text of all screens.
func (s *randomStepper) stepThroughStages(wantTitle string) (stages []string, screens string) {
	for {
		s.waitFor("a step or the end", func() bool {
			return s.frame.Run == model.Paused && (s.frame.At != nil || s.requestHeading().stage == "")
		})
		s.checkBoxPositions(s.captureGraphsAtEachSize())
		screens += s.text() + "\n"

		heading := s.requestHeading()
		if heading.title != wantTitle {
			s.t.Fatalf("got title %q, want %q:\n%s", heading.title, wantTitle, screens)
		}
		if heading.stage == "" {
			return slices.Compact(stages), screens
		}
		stages = append(stages, heading.stage)
		s.takeStep()
	}
}

// A stepViewHeading has the title of a request and its current stage, which is "" once all are done.
type stepViewHeading struct{ title, stage string }

var stepViewHeadingPattern = regexp.MustCompile(`(?m)^─ ([^─]+) ─.*\n   (?:.*● ([a-z ]+[a-z]))?`)

func (s *screen) requestHeading() stepViewHeading {
	match := stepViewHeadingPattern.FindStringSubmatch(s.text())
	return stepViewHeading{title: match[1], stage: match[2]}
}

// To drain a broker, kstate reorders the replicas of each partition that it leads, and then runs a
// preferred election. All the reorders are one step of the default size, in the present and in the past.
func TestDrainIsSteppedByStages(t *testing.T) {
	t.Parallel()
	const (
		beforeReorders = `Next ═  Reorder replicas for 10 partitions\.`
		beforeElection = `Last ━  Reordered replicas for 10 partitions\..*Next ═  Elect leaders for 10 partitions`
	)
	o, _ := startScenario(t, "drain", "brokers 3\ntopic orders 30x3\nstart:\n wait idle\n")
	pauseIdleInStepView(o)
	o.onCommand(model.MoveLeaders{Goal: model.DrainLeaders, Brokers: []int32{1}})

	o.waitForText("Next ═  Handle")
	o.pressKeys("right")
	o.waitForMatch(beforeReorders)
	o.pressKeys("right")
	o.waitForMatch(beforeElection)

	// The same in the past.
	o.pressKeys("left")
	o.waitForMatch(beforeReorders)
	o.pressKeys("right")
	o.waitForMatch(beforeElection)

	// A step of one call takes only one write.
	o.pressKeys("left")
	o.waitForMatch(beforeReorders)
	o.pressKeys("u", "u", "right")
	o.waitForText("Last ━  Wrote the assignment for orders")
	o.pressKeys("u", "u")
}

func TestStepFinishesReordersWithoutTakingLaterWork(t *testing.T) {
	t.Parallel()
	o, l := startScenario(t, "drain", "brokers 3\ntopic orders 30x3\ntopic clicks assignment 2,3\nstart:\n wait idle\n")
	pauseIdleInStepView(o)
	o.onCommand(model.MoveLeaders{Goal: model.DrainLeaders, Brokers: []int32{1}})

	// Step into the reorders by one call, and return to the default step size.
	o.waitForText("Next ═  Handle")
	o.pressKeys("right")
	o.waitForText("Next ═  Reorder")
	o.pressKeys("u", "u", "right")
	o.waitForText("Last ━  Wrote the assignment")
	o.pressKeys("u", "u", "right")
	o.waitForText("Next ═  Finish reordering replicas for 10 partitions")

	// Another client's reorder gets a step of its own.
	l.Session().Do(model.Reassign{TopicPartition: model.TP("clicks", 0), Target: []int32{3, 2}})
	o.pressKeys("right")
	o.waitForMatch("Last ━  Reordered replicas for 10 partitions.*Next ═  Put broker 3 first for clicks-0")
}

// Reordering an offline partition makes Kafka try a clean election, which finds no leader. That is
// expected, because the unclean election comes next.
func TestReorderOfOfflinePartitionIsNotShownAsFailure(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "unclean", `brokers 2
topic orders assignment 1,2
start:
 wait idle
 kill broker 2
 expect eventually isr orders-0 1
 kill broker 1
 wait idle
 expect eventually leader orders-0 none
 start broker 2
 wait idle
`)
	pauseIdleInStepView(o)
	o.onCommand(model.MoveLeaders{
		Goal:    model.NamedLeader,
		Leader:  2,
		Unclean: true,
		Scope:   model.Scope{Subject: words.TopicSubject("orders")},
	})

	o.waitForText("Next ═  Handle")
	o.pressKeys("right")
	o.waitForText("Next ═  Put broker 2 first")
	o.pressKeys("right")
	o.waitForMatch("Last ━  Put broker 2 first.*Next ═  Elect broker 2.*NO WAY BACK")

	checkOmits(t, "after the reorder", o.text(), "✗ no")
	reorder := o.narrator().LastPhase(o.following.Story())
	if narration.PhaseStyle(&reorder) == bad {
		t.Errorf("the reorder has the style of a failure, want a neutral one:\n%s", o.text())
	}
}

// The leaders drop a killed broker from their ISRs long before its ZooKeeper session expires here.
func TestKilledBrokerIsTitleBeforeItsSessionExpires(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "killed", `brokers 3
topic orders assignment 1,2,3;1,3,2
lag 200ms
bury 1m
session 1m
start:
 wait idle
`)
	pauseIdleInStepView(o)

	o.pressKeys("K").typeText("2").pressKeys("y") // kill broker 2

	o.waitForMatch("Broker 2 was killed.*Next ═  Handle")
	o.pressKeys("right")
	o.waitForMatch("Broker 2 was killed.*Next ═  Shrink [^:]*: broker 2 has fallen behind")
}

func TestDrainResumesAfterBrokerFailure(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "disturbed", "brokers 4\ntopic orders assignment 1,2;4,1\nlag 1m\nstart:\n wait idle\n")
	pauseIdleInStepView(o)
	o.onCommand(model.MoveLeaders{Goal: model.DrainLeaders, Brokers: []int32{1}})
	o.waitForMatch("Drain broker 1.*Next ═  Handle")
	o.pressKeys("right")
	o.waitForText("Next ═  Put broker 2 first")

	// Broker 4 dies, and the controller handles that between the drain's reorder and its election.
	o.onCommand(killBrokerAndExpireSession(4))
	o.waitFor("the failure to be in the event queue", func() bool {
		return o.frame.Registered != nil && o.frame.QueueLen > 0
	})
	o.pressKeys("right")
	o.waitForMatch("Broker 4 went down.*Last ━  Put broker 2 first.*Next ═  Take orders-1 offline")

	o.pressKeys("right", "right", "right")
	o.waitForMatch("Drain broker 1.*✓ replicas reordered ─ ● electing leaders.*► next leader")

	// The failure has made broker 1 the leader of orders-1, which the notices (N) report.
	o.pressSpace()
	o.waitForText("✗ not all as planned")
	o.pressKeys("N")
	o.waitForMatch("broker 1 has.*gained 1 other")
}
