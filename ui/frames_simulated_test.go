package ui

import (
	"testing"

	"kstate/internal/lab/script"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// The frames in this file come from the real controller (see simCluster), so they have findings and a
// consistent history. The ones in frames_test.go are built by hand.

// healthyFrame shows an idle lab as kstate opens it without arguments, some minutes after its start.
func healthyFrame() *frame.Frame {
	cluster := newSimCluster()
	defer cluster.engine.Close()

	f := cluster.frame()
	f.Scenarios = make([]frame.Scenario, len(script.Names()))
	return f
}

// brokerDownFrame shows a cluster that has lost broker 3. The partition audit-0 is offline, and the
// deletion of the topic clicks is blocked.
func brokerDownFrame() *frame.Frame {
	cluster := newSimCluster()
	defer cluster.engine.Close()

	cluster.killBroker(3).frameWhenIdle() // the monitor sees the outage before the deletion
	cluster.Now += 8000
	f := cluster.deleteTopic("clicks").frameWhenIdle()
	f.Now = testNow
	return f
}

// largeOutageFrame shows 706 partitions on 20 brokers, three of which are down. They block the
// deletion of the topic logs.
func largeOutageFrame() *frame.Frame {
	const brokers = 20
	cluster := newSimCluster()
	defer cluster.engine.Close()
	for id := int32(4); id <= brokers; id++ {
		cluster.startBroker(id)
	}

	topics := []struct {
		name                 string
		partitions, replicas int32
	}{
		{"events", 300, 3},
		{"logs", 200, 3},
		{"payments", 150, 2},
		{"traces", 50, 1},
	}
	for _, topic := range topics {
		assignment := make([][]int32, topic.partitions)
		for n := range topic.partitions {
			for r := range topic.replicas {
				assignment[n] = append(assignment[n], (n+r)%brokers+1)
			}
		}
		cluster.createTopic(topic.name, assignment...)
	}
	cluster.runUntilIdle()

	cluster.killBroker(4).killBroker(5).killBroker(11).runUntilIdle()
	cluster.Now += 8000
	f := cluster.deleteTopic("logs").frameWhenIdle()
	f.Now = testNow
	return f
}

// productionFrame shows the shipped scenario "production" after broker 5 has died.
func productionFrame(t *testing.T) *frame.Frame {
	return newProductionCluster(t).killBroker(5).frameWhenIdle()
}

// noWayBackFrame shows control mode while the operator steps through the deletion of orders. The next
// step deletes the logs, so the screen warns "NO WAY BACK".
func noWayBackFrame() *frame.Frame {
	cluster := newOrdersCluster([]int32{1, 2, 3})
	defer cluster.engine.Close()
	cluster.deleteTopic("orders").runUntil(startsReplicaDeletion)

	f := cluster.frame()
	f.Mode = frame.ControlMode
	f.Pause.ContinuesAt = f.Now + 120_000
	f.Pause.Erases = true
	f.Pause.ErasesLogs = true
	f.Pause.Unconfirmed = []string{"orders"}
	f.Pause.Stepped = &frame.HeldRequest{
		What:       "the deletion of orders",
		Own:        true,
		Withdrawal: model.Withdrawal{Deletions: []string{"orders"}},
	}
	f.Pause.Request = f.Pause.Stepped
	return f
}

// outdatedFrame shows control mode paused before it makes broker 1 the leader of orders-0. Broker 1
// has died in the meantime, and the frame offers a plan with the given risk to drop that step.
func outdatedFrame(risk command.Risk) *frame.Frame {
	cluster := newOrdersCluster([]int32{3, 1, 2})
	defer cluster.engine.Close()

	f := cluster.killBroker(3).runUntilLeaderChosen().frame()
	f.Mode = frame.ControlMode
	f.Pause.ContinuesAt = f.Now + 20_000
	f.Pause.DropsStep = true
	f.Pause.Outdated = &frame.Outdated{Change: "broker 1 is down", Cost: "leave orders-0 without a working leader"}
	f.Pause.Registered = map[int32]int64{2: 1, 4: 1}
	f.Drop = &frame.DropPlan{
		Command: command.DropStep{Position: f.Position},
		Plan: &command.Plan{
			What:    "drop the outdated step",
			Confirm: "drop",
			Risk:    risk,
			Expect:  []command.Expectation{command.ExpectationFor(model.TP("orders", 0), "leader 3 -> 2")},
		},
	}
	return f
}
