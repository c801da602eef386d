package ui

import (
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kstate/internal/lab"
	"kstate/model"
)

// The oracles of TestStepDoesOnlyWhatWasAnnounced read sentences, because those are what it tests. Here they get real
// steps with one thing falsified. So rewording a sentence cannot switch off an oracle unnoticed.

// falsifications are keyed by a pattern of the fault that they must cause, at one step or another.
var falsifications = map[string]func(*takenStep){
	`no write was announced`:          func(x *takenStep) { x.announcement = "" },
	`is gone`:                         func(x *takenStep) { x.announcement = "Deletes 1 znode" },
	`has a new leader`:                func(x *takenStep) { x.announcement = "Then " + x.announcement },
	`has lost its leader`:             func(x *takenStep) { x.announcement += " Updates the ISR" },
	`an election was unclean`:         func(x *takenStep) { x.announcement = strings.Replace(x.announcement, "NO WAY BACK", "Writes 1 ", 1) },
	`no election was unclean`:         func(x *takenStep) { x.announcement += " NO WAY BACK" },
	`the election changed the states`: func(x *takenStep) { x.after = x.before },
	`the election wrote`:              func(x *takenStep) { x.after = x.before },
	`not announced: .*StopReplica`:    func(x *takenStep) { x.announcement = "Then " + x.announcement },
	`requests went to`:                func(x *takenStep) { x.sent = nil },
	`without NO WAY BACK, a log`:      func(x *takenStep) { x.warnings.withForecast = false },
	`without NO WAY BACK, .* ISR`:     func(x *takenStep) { x.warnings.withForecast = false },
	`has taken a warning away`:        func(x *takenStep) { x.warnings.withoutForecast = true },
	`only the forecast shows`:         func(x *takenStep) { x.warnings.withoutForecast = false },
	`Writes does not list it`:         func(x *takenStep) { x.panes.znodes = nil },
	`has changed from`:                func(x *takenStep) { x.before, x.after = x.after, x.before },
	`which did not change`:            func(x *takenStep) { x.after = x.before },
	`was sent`:                        func(x *takenStep) { x.panes.requests = nil },
	`were not sent`:                   func(x *takenStep) { x.sent = nil },
	`lit as next: false`:              func(x *takenStep) { x.graphsBefore = x.graphsAfter },
	`lit as last: true`:               func(x *takenStep) { x.graphsAfter = x.graphsBefore },
}

const plantedScenario = `brokers 4
topic orders assignment 1,2,3;2,3,4
topic clicks assignment 3,2,4;3,2,4
topic visits assignment 1,2 config unclean.leader.election.enable=true
start:
 wait idle
`

func TestEachOracleOfAnnouncementsCanFail(t *testing.T) {
	t.Parallel()
	wire := &receivedRequests{}
	o, l := startScenarioWith(t, lab.Options{OnBrokerEvent: wire.record}, "planted", plantedScenario)
	o.resize(200, 40)
	o.play("4|space|~PAUSED")
	s := &randomStepper{operator: o, lab: l, random: rand.New(rand.NewPCG(1, 57)), received: wire}

	missed := map[string]func(takenStep){
		`Effect and the panes differ`: func(x takenStep) { s.checkEffectRow(x.warnings.screen, announcedPanes{}) },
		`claim to know the whole`:     func(x takenStep) { s.checkAdmitsMissingForecast(x.warnings.screen) },
	}
	for fault, falsify := range falsifications {
		missed[fault] = func(x takenStep) {
			falsify(&x)
			s.checkStep(x)
		}
	}
	unseen := []*regexp.Regexp{announcesISRChange, claimsNoEffect, announcesBareZnode} // phrases that an oracle forbids at some steps
	see := func(text string) {
		unseen = slices.DeleteFunc(unseen, func(phrase *regexp.Regexp) bool { return phrase.MatchString(text) })
	}
	s.onStep = func(x takenStep) {
		see(x.announcement)
		for fault, check := range missed {
			s.onViolation = func(text string) {
				headline, _, _ := strings.Cut(text, "\n")
				if regexp.MustCompile(fault).MatchString(headline) {
					delete(missed, fault)
				}
			}
			check(x)
		}
		s.onViolation = nil
	}
	for _, c := range []model.Command{
		model.DeleteTopic{Topic: "orders"},
		model.KillBroker{Broker: 4}, // a follower
		model.KillBroker{Broker: 3}, // the leader of two partitions
		model.KillBroker{Broker: 1}, // of one
		model.KillBroker{Broker: 2},
		model.StartBroker{Broker: 1}, // it is elected uncleanly for visits-0
	} {
		s.firstGraphs = map[string][]graphCapture{}
		s.startOperation(c)
		for s.waitForNextStep() {
			s.setStepSize(model.IOGrain) // only at this size does Next name a znode
			see(nextAndEffect.FindStringSubmatch(s.text())[1])
			s.stepAndCheck()
		}
	}
	if len(missed) > 0 || len(unseen) > 0 {
		t.Errorf("faults that no oracle has found: %q\nphrases that never appear: %q", slices.Sorted(maps.Keys(missed)), unseen)
	}
}
