package ui

import (
	"fmt"
	"math/rand/v2"
	"path"
	"slices"
	"testing"

	"kstate/internal/app"
	"kstate/internal/lab"
	"kstate/internal/lab/broker"
	"kstate/internal/zk/server"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/words"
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

	// The state of the oracles.
	received       *receivedRequests
	panePositions  map[stepLayout]string     // where the panes were first seen
	firstGraphs    map[string][]graphCapture // the current operation's first graphs, by what they are about
	operationStart int                       // the index of its first record in the history

	// These are set only by tests of the oracles themselves.
	alwaysRejectWrite bool                 // reject one write of each election or transition
	onStep            func(takenStep)      // also turns off random conflicts and rejections
	onViolation       func(message string) // is called instead of failing the test
}

// startStepper starts a scenario, and returns a stepper with a 200x40 screen. The lab is not paused yet.
func startStepper(t *testing.T, name, scenario string, random *rand.Rand) *randomStepper {
	t.Helper()
	received := &receivedRequests{}
	o, l := startScenarioWith(t, lab.Options{OnBrokerEvent: received.record}, name, scenario)
	o.resize(200, 40)
	return &randomStepper{operator: o, lab: l, random: random, received: received}
}

// stepperRandom returns the source of a stepper's choices for a seed.
func stepperRandom(seed uint64) *rand.Rand { return rand.New(rand.NewPCG(seed, 57)) }

// pauseInStepView opens the Step view, and pauses the controller.
func (o *operator) pauseInStepView() {
	o.t.Helper()
	o.pressKeys("4")
	o.pressSpace()
	o.waitForText("PAUSED")
}

// violationf reports what an oracle has found.
func (s *randomStepper) violationf(format string, args ...any) {
	s.t.Helper()
	if s.onViolation == nil {
		s.t.Fatalf(format, args...)
	}
	s.onViolation(fmt.Sprintf(format, args...))
}

// startRandomOperation changes a cluster of four brokers, and waits until the controller has a step to
// take or a notice appears. The round makes the name of a new topic unique.
func (s *randomStepper) startRandomOperation(round int) {
	cluster := s.frame.Cluster()
	var topics []string
	for topic := range cluster.Topics() {
		topics = append(topics, topic.Name)
	}
	anyTopic := func() string { return pickOne(s.random, topics) }
	anyTopicScope := func() model.Scope { return model.Scope{Subject: words.TopicSubject(anyTopic())} }
	broker := s.random.Int32N(randomScenarioBrokers) + 1
	twoBrokers := []int32{broker, broker%randomScenarioBrokers + 1}
	lastNotice := s.frame.Notices.Seq()

	switch roll := s.random.IntN(11); {
	case roll < 4 && !cluster.IsLiveOrShuttingDown(broker):
		s.onCommand(model.StartBroker{Broker: broker})
	case roll < 3:
		s.killBroker(broker)
	case roll == 3:
		s.onCommand(model.ShutDownBroker{Broker: broker})
	case roll == 4 || topics == nil:
		s.tryCommand(model.CreateTopic{Topic: fmt.Sprint("new", round), Assignment: [][]int32{twoBrokers}})
	case roll == 5:
		s.tryCommand(model.DeleteTopic{Topic: anyTopic()})
	case roll == 6:
		s.onCommand(model.Reassign{TopicPartition: model.TP(anyTopic(), 0), Target: twoBrokers})
	case roll == 7:
		s.onCommand(model.MoveLeaders{Goal: model.DrainLeaders, Brokers: []int32{broker}})
	case roll == 8:
		s.onCommand(model.MoveLeaders{Goal: model.NamedLeader, Leader: broker, Unclean: true, Scope: anyTopicScope()})
	default:
		s.tryCommand(model.RunElection{Strategy: pickOne(s.random, model.Strategies), Scope: anyTopicScope()})
	}

	s.waitFor("an effect of the operation", func() bool {
		return s.frame.At != nil || s.frame.Notices.Seq() > lastNotice
	})
}

// riskyCommands returns commands that lose records, which random operations seldom do. They affect a
// topic with the most replicas.
func (s *randomStepper) riskyCommands(seed uint64) []model.Command {
	cluster := s.frame.Cluster()
	var topic string
	var replicas []int32
	for candidate := range cluster.Topics() {
		if ids := cluster.Assignment(model.TP(candidate.Name, 0)).Replicas; len(ids) > len(replicas) {
			topic = candidate.Name
			replicas = ids
		}
	}

	// For even seeds, a deletion that resumes when a broker returns.
	if seed%2 == 0 {
		broker := pickOne(s.random, replicas)
		return []model.Command{
			model.KillBroker{Broker: broker},
			model.DeleteTopic{Topic: topic},
			model.StartBroker{Broker: broker},
		}
	}

	// For odd seeds, an unclean election of the replica that died first.
	var commands []model.Command
	for _, id := range replicas {
		commands = append(commands, model.KillBroker{Broker: id})
	}
	commands = append(commands,
		model.StartBroker{Broker: replicas[0]},
		model.RunElection{Strategy: model.OfflineUncleanStrategy, Scope: model.Scope{Subject: words.TopicSubject(topic)}})
	for _, id := range replicas[1:] {
		commands = append(commands, model.StartBroker{Broker: id})
	}
	return commands
}

// startOperation sends a command, and waits until the controller has a step to take. For an election,
// a notice is enough, because it may be rejected.
func (s *randomStepper) startOperation(command model.Command) {
	lastNotice := s.frame.Notices.Seq()
	if kill, ok := command.(model.KillBroker); ok {
		s.killBroker(kill.Broker)
	} else {
		s.onCommand(command)
	}

	_, isElection := command.(model.RunElection)
	s.waitFor(fmt.Sprintf("an effect of %#v", command), func() bool {
		return s.frame.At != nil || (isElection && s.frame.Notices.Seq() > lastNotice)
	})
}

// killBroker kills a broker and expires its ZooKeeper session at once.
func (s *randomStepper) killBroker(id int32) {
	session := s.labBroker(id).SessionID()
	s.tryCommand(model.KillBroker{Broker: id})
	s.store().Expire(session)
}

// tryCommand executes a command synchronously. It ignores errors, because a random command may not apply.
func (s *randomStepper) tryCommand(command model.Command) {
	_, _ = s.lab.Session().Execute(s.t.Context(), command)
}

// waitForNextStep waits until the controller is paused before a step and returns true, or until it is
// idle and all live brokers have responded and returns false.
func (s *randomStepper) waitForNextStep() bool {
	owesResponse := func(c model.Channel) bool {
		b := facts.BrokerOf(s.frame, c.Broker)
		return c.Depth > 0 && c.Connected && b != nil && b.State == model.BrokerLive
	}
	s.waitFor("a pause", func() bool {
		return s.frame.Run == model.Paused && (s.frame.At != nil || !slices.ContainsFunc(s.frame.Channels, owesResponse))
	})
	return s.frame.At != nil
}

// takeStep presses the right arrow, and waits until the controller has paused again.
func (s *randomStepper) takeStep() {
	position := s.frame.Position
	s.pressKeys("right")
	s.waitFor("the next pause", func() bool { return s.frame.Run == model.Paused && s.frame.Position > position })
}

// setStepSize chooses how far a step goes, and waits for a forecast of that size that knows the
// currently registered brokers.
func (s *randomStepper) setStepSize(size model.Grain) {
	s.adoptStepSize(size)
	s.waitFor("the forecast", func() bool {
		forecast := s.frame.Forecast
		return forecast != nil && forecast.Step.Grain == size && !s.brokersChangedSince(forecast)
	})
	s.dirty = true
}

// brokersChangedSince reports whether a broker may have registered or left since a forecast was made.
func (s *randomStepper) brokersChangedSince(forecast *model.Forecast) bool {
	start := forecast.Records[0].Before
	if start == nil { // the forecast was made without znodes
		return true
	}
	then, _ := znodes.Of(start)
	now := s.store().Znodes()

	changed := false
	znodes.Diff(&then, &now, func(z model.Znode) {
		if path.Dir(z.Path) == model.BrokerIDsPath {
			changed = true
		}
	})
	return changed
}

// store returns the lab's ZooKeeper data.
func (s *randomStepper) store() *server.Store { return s.lab.Cluster().Store() }

// labBroker returns one of the lab's simulated brokers.
func (s *randomStepper) labBroker(id int32) *broker.Broker {
	return s.lab.Cluster().Cluster().Broker(id)
}
