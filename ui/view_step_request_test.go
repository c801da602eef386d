package ui

import (
	"regexp"
	"slices"
	"testing"

	"kstate/model"
)

// The Step view begins with the request that the controller is working on, and with its stages. ✓ marks
// those that are done, and ● the current one. The rows at the bottom describe the last and the next step:
//
//	─ Broker 3 went down ─ 18:36:04 ─────────────────────────────────────
//	   ✓ partitions offline ─ ● electing leaders ─ ○ replicas offline
//	 ...
//	 Last ━  Took orders-0 offline.
//	 Next ═  Elect broker 1 for orders-0 (strategy: offline).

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
			o, _ := startScenario(t, "requests", requestsScenario)
			o.pauseIdleInStepView()

			o.submitCommand(tt.command)
			o.waitForText("─ " + tt.wantTitle + " ─")
			stages, screens := stepThroughStages(o, tt.wantTitle)

			if !slices.Equal(stages, tt.wantStages) {
				t.Errorf("got stages %q, want %q:\n%s", stages, tt.wantStages, screens)
			}
			checkContains(t, "the steps", screens, tt.wantPhrases...)
		})
	}
}

// stepThroughStages steps to the end of the current request, and returns its stages in order, and the text of all
// screens. It checks that the screen stays calm meanwhile: the title doesn't change, and the graphs don't move.
func stepThroughStages(o *operator, wantTitle string) (stages []string, screens string) {
	checkGraphsStayInPlace := newGraphPositionCheck(o)
	for {
		o.waitFor("a step or the end", func() bool {
			return o.controllerIsPaused() && (o.hasPendingStep() || readRequestHeading(o).isDone)
		})
		checkGraphsStayInPlace()
		screens += o.text() + "\n"

		heading := readRequestHeading(o)
		if heading.title != wantTitle {
			o.t.Fatalf("got title %q, want %q:\n%s", heading.title, wantTitle, screens)
		}
		if heading.isDone {
			return slices.Compact(stages), screens
		}
		stages = append(stages, heading.stage)
		o.takeStep()
	}
}

// newGraphPositionCheck returns a function that checks, at several terminal sizes, that the boxes of the state
// graphs are where its first call found them. It borrows an oracle of the randomized tests.
func newGraphPositionCheck(o *operator) func() {
	oracles := &randomStepper{operator: o}
	oracles.resetBoxPositions()
	return func() { oracles.checkBoxPositions(oracles.captureGraphsAtEachSize()) }
}

// A stepViewHeading has the title of a request and its current stage.
type stepViewHeading struct {
	title, stage string
	isDone       bool // no stage is current
}

// These match the two rows of the heading, which are shown at the top of this file.
const (
	requestTitleRow  = `^─ ([^─]+) ─.*\n`
	requestStagesRow = `   (?:.*● ([a-z ]+[a-z]))?`
)

var stepViewHeadingPattern = regexp.MustCompile("(?m)" + requestTitleRow + requestStagesRow)

func readRequestHeading(o *operator) stepViewHeading {
	match := stepViewHeadingPattern.FindStringSubmatch(o.text())
	title, stage := match[1], match[2]
	return stepViewHeading{title: title, stage: stage, isDone: stage == ""}
}

// The leaders drop a killed broker from their ISRs after replica.lag.time.max.ms ("lag"). Here that is long
// before its ZooKeeper session expires ("bury" and "session").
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
	o.pauseIdleInStepView()

	o.killBrokerInDialog(2)

	o.waitForInOrder("Broker 2 was killed", "Next ═  Handle")
	o.pressKeys(keyStep)
	o.waitForMatch("Broker 2 was killed.*Next ═  Shrink [^:]*: broker 2 has fallen behind")
}
