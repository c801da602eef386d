package ui

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"kstate/model"
	"kstate/model/command"
)

// The Step view begins with the job that the controller is working on, and with its stages. ✓ marks
// those that are done, and ● the current one. The rows at the bottom describe the last and the next step:
//
//	─ Broker 3 went down ─ 18:36:04 ─────────────────────────────────────
//	   ✓ partitions offline ─ ● electing leaders ─ ○ replicas offline
//	 ...
//	 Last ━  Took orders-0 offline.
//	 Next ═  Elect broker 1 for orders-0 (strategy: offline).

// killBrokerAndExpireSession returns a command that kills a broker, without the delay until ZooKeeper notices.
func killBrokerAndExpireSession(id int32) command.Command {
	return command.Sequence{
		Commands: []command.Command{command.KillBroker{Broker: id}, command.ExpireSession{Broker: id}},
	}
}

func TestJobKeepsItsTitleThroughItsStages(t *testing.T) {
	t.Parallel()
	orders0 := model.TP("orders", 0) // on brokers 1, 2 and 3
	tests := []struct {
		command     command.Command
		wantTitle   string
		wantStages  []string
		wantPhrases []string // each is on the screen at some step
	}{
		{
			command: command.MoveLeaders{
				Goal:   command.NamedLeader,
				Leader: 2,
				Scope:  model.Scope{Subject: model.PartitionAsSubject(orders0)},
			},
			wantTitle:  "Make broker 2 the leader of orders-0",
			wantStages: []string{"reordering replicas", "electing leaders"},
			wantPhrases: []string{
				"Put broker 2 first for orders-0: replicas 1,2,3 → 2,1,3.",
				"► next leader",
				"◇ former leader",
				"broker 2: 0 → 1",
			},
		},
		{
			command:    command.MoveLeaders{Goal: command.DrainLeaders, Brokers: []int32{1}},
			wantTitle:  "Drain broker 1",
			wantStages: []string{"reordering replicas", "electing leaders"},
			wantPhrases: []string{
				"reordering replicas: 0 of 2",
				"Reorder replicas for 2 partitions.",
				"Elect leaders for 2 partitions (strategy: preferred).",
				"broker 1: 2 → 0",
			},
		},
		{
			command:     command.MoveLeaders{Goal: command.BalanceLeaders},
			wantTitle:   "Balance the leaders of all partitions",
			wantStages:  []string{"reordering replicas", "electing leaders"},
			wantPhrases: []string{"● new leader"},
		},
		{
			command:    command.Reassign{TopicPartition: orders0, Target: []int32{4, 2, 3}},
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
			command:    command.ShutDownBroker{Broker: 3},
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
			o, _ := startScenario(t, "requests", jobsScenario)
			o.pauseIdleInStepView()

			o.submitCommand(tt.command)
			o.waitForText("─ " + tt.wantTitle + " ─")
			screens := stepToEndOfJob(o)

			allText := strings.Join(screens, "\n")
			var stages []string
			for _, text := range screens {
				heading := parseJobHeading(t, text)
				if heading.title != tt.wantTitle {
					t.Fatalf("got title %q, want %q:\n%s", heading.title, tt.wantTitle, allText)
				}
				if !heading.isDone {
					stages = append(stages, heading.stage)
				}
			}
			if got := slices.Compact(stages); !slices.Equal(got, tt.wantStages) {
				t.Errorf("got stages %q, want %q:\n%s", got, tt.wantStages, allText)
			}
			checkContains(t, "the steps", allText, tt.wantPhrases...)
		})
	}
}

// stepToEndOfJob steps until no stage of the job is left, and returns the screen at each pause. It fails the
// test if the graphs move meanwhile, which can be measured only during a pause.
func stepToEndOfJob(o *operator) (screens []string) {
	checkGraphsStayInPlace := newGraphPositionCheck(o)
	isDone := func() bool { return parseJobHeading(o.t, o.text()).isDone }
	for {
		o.waitFor("a step or the end", func() bool { return o.controllerIsPaused() && (o.hasPendingStep() || isDone()) })
		checkGraphsStayInPlace()
		screens = append(screens, o.text())
		if isDone() {
			return screens
		}
		o.takeStep()
	}
}

// newGraphPositionCheck returns a function that checks, at several terminal sizes, that the boxes of the state
// graphs are where its first call found them.
func newGraphPositionCheck(o *operator) func() {
	stepper := &randomStepper{operator: o} // only for its checkBoxPositions; nothing here is random
	stepper.resetBoxPositions()
	return func() { stepper.checkBoxPositions(stepper.captureGraphsAtEachSize()) }
}

// A stepViewHeading has the title of a job and its current stage.
type stepViewHeading struct {
	title, stage string
	isDone       bool // no stage is current
}

var (
	// jobHeadingRows captures the title, and the row of stages below it. See the top of this file.
	jobHeadingRows = regexp.MustCompile(`(?m)^─ ([^─]+) ─.*\n   (.*)`)

	// currentJobStage captures "electing leaders" in "● electing leaders ─ ○ replicas offline".
	currentJobStage = regexp.MustCompile(`.*● ([a-z ]+[a-z])`)
)

func parseJobHeading(t *testing.T, text string) stepViewHeading {
	t.Helper()
	rows := jobHeadingRows.FindStringSubmatch(text)
	if rows == nil {
		t.Fatalf("got no job heading:\n%s", text)
	}
	title, stagesRow := rows[1], rows[2]

	current := currentJobStage.FindStringSubmatch(stagesRow)
	if current == nil {
		return stepViewHeading{title: title, isDone: true}
	}
	return stepViewHeading{title: title, stage: current[1]}
}

// The leaders drop a killed broker from their ISRs long before its ZooKeeper session expires.
func TestKilledBrokerIsTitleBeforeItsSessionExpires(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "killed", `brokers 3
topic orders assignment 1,2,3;1,3,2
lag 200ms   # replica.lag.time.max.ms
bury 1m     # the lab expires a killed broker's session after this time
session 1m  # the timeout of ZooKeeper sessions
start:
 wait idle
`)
	o.pauseIdleInStepView()

	o.killBrokerInDialog(2)

	o.waitForInOrder("Broker 2 was killed", "Next ═  Handle")
	o.pressKeys(keyStep)
	o.waitForMatch("Broker 2 was killed.*Next ═  Shrink [^:]*: broker 2 has fallen behind")
}
