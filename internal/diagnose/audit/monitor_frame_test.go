package audit

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// These tests check the findings that depend on the dashboard's frame as well as on the znodes: the
// state of kstate's own controller, and the faults that the user injects in a lab. The frames come
// from monitor_helpers_test.go. Broker 1 is the controller in both healthyCluster and gridCluster.

func TestWorkWaitingForPausedControllerIsOnlyANote(t *testing.T) {
	c := gridCluster(1)
	frame := pausedLabFrame()

	// A pause alone is no problem.
	if concerns := monitorOnce(c.freeze(), frame).Concerns; len(concerns) > 0 {
		t.Errorf("without pending work, got concerns, want none:\n%s", concernsText(concerns))
	}

	// A new topic is an effect of the pause, and the only fix is to continue.
	c.setReplicas("x", replicas(1))
	attention := monitorOnce(c.freeze(), frame)
	wantEqual(t, "Offline while paused", attention.Offline, 0)
	note := mustBeOneConcern(t, attention.Concerns)
	wantEqual(t, "severity while paused", note.Severity, model.SeverityInfo)
	wantEqual(t, "Since", note.Since, frame.Now)
	wantEqual(t, "number of effects", len(note.Effects), 1)
	wantEqual(t, "number of fixes", len(note.Fix), 1)
	wantEqual[any](t, "action of the fix", note.Fix[0].Act[0], model.Continue{})

	// With an empty queue, continuing would not create the partition.
	frame.QueueLen = 0
	attention = monitorOnce(c.freeze(), frame)
	wantEqual(t, "Offline with an empty queue", attention.Offline, 1)
	wantEqual(t, "severity with an empty queue", attention.Concerns[0].Severity, model.SeverityError)
}

func TestElectionWaitingForPausedControllerIsOnlyANote(t *testing.T) {
	c := clusterWith(withElectionRequestForU)

	note := mustBeOneConcern(t, monitorOnce(c.Snapshot, pausedLabFrame()).Concerns)

	wantEqual(t, "severity", note.Severity, model.SeverityInfo)
}

func TestWhyControllerMentionsPause(t *testing.T) {
	var m Monitor
	m.Check(healthyCluster().Snapshot, pausedLabFrame())

	explanation, err := m.Explain(parseSubject(t, "controller"), omitRemedies)
	if err != nil {
		t.Fatal(err)
	}

	wantContains(t, explanation.Answer, "is the controller, but it is paused")
}

func TestMonitorReportsReplacedController(t *testing.T) {
	c := gridCluster(1) // ZooKeeper has broker 1 as the controller, in epoch 1
	frame := labFrame()
	frame.Controller.ID = 1000

	// kstate's controller is older than that, so it was replaced.
	frame.Controller.Epoch = 0
	wantContains(t, concernsText(monitorOnce(c.freeze(), frame).Concerns), "broker 1 has taken over")

	// It is newer, so the snapshot is just behind.
	frame.Controller.Epoch = 2
	if concerns := monitorOnce(c.freeze(), frame).Concerns; len(concerns) > 0 {
		t.Errorf("with a newer epoch, got concerns, want none:\n%s", concernsText(concerns))
	}
}

func TestMonitorReportsBrokerThatDoesNotRespondToController(t *testing.T) {
	const sentAt = 1
	snap := healthyCluster().Snapshot
	frame := &model.Frame{
		Now:        sentAt + model.SilentAfter,
		View:       state.ClusterOf(snap).View(),
		Controller: model.ControllerStatus{Self: true},
		Channels:   []model.Channel{{Broker: 2, Depth: 1, HeadSince: sentAt}},
	}
	var m Monitor
	m.Check(snap, frame)

	explanation, err := m.Explain(parseSubject(t, "broker 2"), omitRemedies)
	if err != nil {
		t.Fatal(err)
	}

	mustFind(t, explanation.Problems, rules.BrokerSilent)
}

// broker3BrokenBy returns the status of broker 3 after the user has given it a faulty behavior.
func broker3BrokenBy(behavior model.Behavior) []model.BrokerStatus {
	return []model.BrokerStatus{{ID: 3, BrokenBy: []model.Command{model.SetBehavior{Broker: 3, Behavior: behavior}}}}
}

func TestInjectedFaultIsTheOneCauseOfItsSymptoms(t *testing.T) {
	const sentAt = 1
	tests := []struct {
		name     string
		behavior model.Behavior
		channels []model.Channel
	}{
		{name: "lagging", behavior: model.Lagging},
		{name: "silent", behavior: model.Silent, channels: []model.Channel{{Broker: 3, Depth: 1, HeadSince: sentAt}}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			c := clusterWith(withBroker3NotRejoining)
			frame := &model.Frame{
				Mode:       model.LabMode,
				Now:        sentAt + model.SilentAfter,
				View:       state.ClusterOf(c.Snapshot).View(),
				Controller: model.ControllerStatus{Self: true, ID: 1, Epoch: 1},
				Brokers:    broker3BrokenBy(tt.behavior),
				Channels:   tt.channels,
			}

			var m Monitor
			concern := mustBeOneConcern(t, m.Check(c.Snapshot, frame).Concerns)

			wantEqual(t, "kind", rules.Kind(concern.Kind), rules.LabFailure)
			wantEqual(t, "has effects", len(concern.Effects) > 0, true)
		})
	}
}

func TestDashboardAdviceForUnresponsiveBroker(t *testing.T) {
	c := clusterWith(withSilentBroker(3))

	t.Run("in a real cluster", func(t *testing.T) {
		// The finding has no fix, so the dashboard shows the advice of kstate why.
		concern := monitorOnce(c.Snapshot, &model.Frame{Mode: model.ObserveMode}).Concerns[0]
		wantEqual(t, "number of fixes", len(concern.Fix), 1)
		wantContains(t, concern.Fix[0].Do, "GC pause")
	})

	t.Run("frozen in a lab", func(t *testing.T) {
		frame := labFrame()
		frame.Brokers = broker3BrokenBy(model.Frozen)

		concern := monitorOnce(c.Snapshot, frame).Concerns[0]
		wantEqual(t, "severity", concern.Severity, model.SeverityError)
		wantEqual(t, "first fix", concern.Fix[0].Do, "unfreeze broker 3")
	})
}

func TestAddressOfKilledBrokerIsNotBlamed(t *testing.T) {
	c := healthyCluster()
	c.response(3).Contact = state.Unreachable
	frame := labFrame()
	frame.Brokers = []model.BrokerStatus{{ID: 3, State: model.BrokerKilled}}

	concerns := monitorOnce(c.Snapshot, frame).Concerns

	text := concernsText(concerns)
	wantContains(t, text, "was killed")
	wantAbsent(t, text, "advertise")
	wantEqual(t, "first fix", concerns[0].Fix[0].Do, "start broker 3")
}

// After a lab is reset, its topics have the same names but new IDs. They were not recreated.
func TestMonitorForgetsTopicsWhenLabIsReset(t *testing.T) {
	c := gridCluster(1)
	c.addOfflineTopic("again", 1, 40) // without a state znode, the remedy would mention the ID

	var m Monitor
	concernsAfterNewID := func(generation byte, resets int) string {
		c.putTopic("again", model.Uuid{3, generation}, `"0":[1]`)
		c.Znodes.Edit(model.TopicPath("again")).Czxid = int64(generation)
		m.Check(c.freeze(), &model.Frame{Now: 100, Resets: resets})
		return concernsText(m.Try().Concerns)
	}
	const noReset, oneReset = 0, 1

	initial := concernsAfterNewID(1, noReset)
	if got := concernsAfterNewID(2, noReset); got == initial {
		t.Fatalf("without a reset, the new ID was not noticed:\n%s", got)
	}
	if got := concernsAfterNewID(3, oneReset); got != initial {
		t.Errorf("after a reset, got:\n%s\nwant:\n%s", got, initial)
	}
}

// A simulation starts from the znodes, so it lacks a request that the paused controller has only in
// memory. The remedy must drop that request first, or the result would differ from the tested one.
func TestRemedyDropsRequestThatItsSimulationLacks(t *testing.T) {
	c := gridCluster(1)
	c.addOfflineTopic("x", 20, 40)
	frame := pausedLabFrame()

	var m Monitor
	for _, inMemory := range []bool{false, true, false} {
		frame.Request = &model.HeldRequest{What: "the election", InMemory: inMemory}

		// When the request changes, the previous remedy is withdrawn until the next simulation.
		if stale := m.Check(c.freeze(), frame).Find("broker-down 20").Fix; stale != nil {
			t.Errorf("inMemory=%t: got the fix %q before the simulation, want none", inMemory, stale[0].Do)
		}

		fork := m.Fork()
		fork.Try()
		fix := m.Adopt(fork).Find("broker-down 20").Fix[0]

		_, dropsRequest := fix.Act[0].(model.DropStep)
		wantEqual(t, "fix drops the request", dropsRequest, inMemory)
		wantEqual(t, "fix is tested", fix.Tested, true)
	}
}
