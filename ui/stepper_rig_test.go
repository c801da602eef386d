package ui

import (
	"fmt"
	"math/rand/v2"
	"path"
	"testing"

	"kstate/internal/app"
	"kstate/internal/lab"
	"kstate/internal/lab/broker"
	"kstate/internal/zk/server"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/znode"
)

// A randomStepper is an operator (see operator_rig_test.go) of a paused lab. It starts random
// operations, such as killing a broker or deleting a topic, whose steps a test then takes one by one:
//
//	s.startRandomOperation(round)
//	for s.waitForNextStep() {
//		s.stepAndCheck()
//	}
//
// The announcements_*_test.go files define stepAndCheck and its oracles. A test with checks of its own
// needs to set only the first three fields.
type randomStepper struct {
	*operator
	lab    *app.Lab
	random *rand.Rand

	stepperOracleState
	stepperOracleHooks
}

// stepperOracleState is what the oracles in the announcements_*_test.go files remember between steps.
type stepperOracleState struct {
	received       *receivedRequests         // what the brokers got from the controller
	panePositions  map[stepLayout]string     // where the panes were first seen
	firstGraphs    map[string][]graphCapture // the current operation's first graphs, by what they are about
	operationStart int                       // the index of its first record in the history
}

// stepperOracleHooks are set only by tests of the oracles themselves.
type stepperOracleHooks struct {
	alwaysRejectWrite bool                 // reject one write of each election or transition
	onStep            func(takenStep)      // is called after each step of stepAndCheck
	onViolation       func(message string) // is called instead of failing the test
}

// startStepper starts a scenario, and returns a stepper with a 200x40 screen. The lab is not paused yet.
func startStepper(t *testing.T, name, scenario string, random *rand.Rand) *randomStepper {
	t.Helper()
	received := &receivedRequests{}
	o, l := startScenarioWith(t, lab.Options{OnBrokerEvent: received.record}, name, scenario)
	o.resize(200, 40)
	s := &randomStepper{operator: o, lab: l, random: random}
	s.received = received
	return s
}

// stepperRandom returns the source of a stepper's choices for a seed.
func stepperRandom(seed uint64) *rand.Rand {
	const stream = 57 // arbitrary
	return rand.New(rand.NewPCG(seed, stream))
}

// violationf reports what an oracle has found.
func (s *randomStepper) violationf(format string, args ...any) {
	s.t.Helper()
	if s.onViolation != nil {
		s.onViolation(fmt.Sprintf(format, args...))
	} else {
		s.t.Fatalf(format, args...)
	}
}

// killBroker kills a broker and expires its ZooKeeper session at once.
func (s *randomStepper) killBroker(id int32) {
	session := s.labBroker(id).SessionID()
	s.tryCommand(command.KillBroker{Broker: id})
	s.store().Expire(session)
}

// tryCommand executes a command at once, bypassing the dashboard's backend.
// It ignores errors, because a random command may not apply.
func (s *randomStepper) tryCommand(cmd command.Command) {
	_, _ = s.lab.Session().Execute(s.t.Context(), cmd)
}

// setStepSize chooses how far a step goes, and waits for a forecast of that size. A forecast is the
// prediction of the next step. It must be recent enough to know which brokers are registered.
func (s *randomStepper) setStepSize(size model.Grain) {
	s.adoptStepSize(size) // sets it in the dashboard without a key, which requests a new forecast
	s.waitFor("the forecast", func() bool {
		forecast := s.frame.Forecast
		return forecast != nil && forecast.Step.Grain == size && !s.brokersChangedSince(forecast)
	})
	s.dirty = true // makes the screen redraw
}

// brokersChangedSince reports whether a broker may have registered or left since a forecast was made.
func (s *randomStepper) brokersChangedSince(forecast *frame.Forecast) bool {
	start := forecast.Records[0].Before // the state from which the first step was predicted
	if start == nil {                   // the forecast was made without znodes
		return true
	}
	then, _ := znodes.Of(start)
	now := s.store().Znodes()

	changed := false
	znodes.Diff(&then, &now, func(z model.Znode) {
		if path.Dir(z.Path) == znode.BrokerIDsPath {
			changed = true
		}
	})
	return changed
}

// store returns the lab's ZooKeeper data.
func (s *randomStepper) store() *server.Store { return s.lab.Cluster().Store() }

// labBroker returns one of the lab's simulated brokers.
func (s *randomStepper) labBroker(id int32) *broker.Broker {
	labCluster := s.lab.Cluster() // ZooKeeper and the brokers
	brokers := labCluster.Cluster()
	return brokers.Broker(id)
}
