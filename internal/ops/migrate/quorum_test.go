package migrate

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/model"
)

// These tests check the status of a migration with three KRaft controllers. A quorumScenario (see
// quorum_scenario_test.go) says what is really true of each: whether it is active, follows or is
// stopped, whether it refuses kstate's login, and whether it has the migration flag.

func TestStatusOfEveryThreeControllerQuorum(t *testing.T) {
	for _, scenario := range allQuorumScenarios() {
		c := quorumCheck{t: t, truth: scenario, seen: scenario.observation()}
		c.status = StatusOf(c.seen)
		c.text = statusOnOneLine(t, c.status)

		c.checkFinalized()
		c.checkRollback()
		c.checkDualWrite()
		c.checkStoppedControllers()
		c.checkRefusedLogins()
	}
}

// A quorumCheck compares the status of one scenario with the truth.
type quorumCheck struct {
	t      *testing.T
	truth  quorumScenario
	seen   Observation
	status *Status
	text   string // the status as it is printed
}

// require ends the test unless ok is true.
func (c *quorumCheck) require(ok bool, want string) {
	if !ok {
		c.t.Helper()
		c.t.Fatalf("scenario %+v:\nwant %s\n got %s", c.truth, want, c.text)
	}
}

func (c *quorumCheck) prints(phrase string) bool { return strings.Contains(c.text, phrase) }

func (c *quorumCheck) checkFinalized() {
	if c.truth.isFinalized() {
		c.require(slices.Contains(c.status.Phases, Finalized), "Finalized among the possible phases")
		c.require(!*c.status.Finalize.Safe, "no offer to finalize again")
		c.require(!*c.status.Back.Safe, "an unsafe rollback")
		c.require(!c.prints("Go back: yes"), "no offer to roll back")
	} else if c.truth.hasLeader() {
		c.require(!c.status.Is(Finalized), "a phase other than Finalized")
	}

	if _, leader := c.truth.leader(); leader.role == active && !leader.flag {
		c.require(c.status.Is(Finalized), "the phase Finalized, since the active controller shows it")
	}
}

func (c *quorumCheck) checkRollback() {
	plan := Back(c.seen)
	if c.truth.count(stopped) == len(c.truth.controllers) {
		// A controller that doesn't respond may still be running.
		warnings := strings.Join(plan.Warnings, " ")
		c.require(strings.Contains(warnings, "make sure that all of them are stopped"), "a warning from Back")
		return
	}

	c.require(plan.Obstacle != "", "an obstacle from Back while a controller runs")
	if !c.truth.hasLeader() && c.truth.brokerMode == KRaftMode {
		// A broker that is restarted without an active controller stays down.
		c.require(!*c.status.Back.Safe, "an unsafe rollback")
	}
}

func (c *quorumCheck) checkDualWrite() {
	if !c.truth.isInDualWrite() {
		c.require(!c.prints("Next: wait"), "no advice to wait")
		c.require(!*c.status.Finalize.Safe, "no offer to finalize")
		return
	}

	c.require(c.status.Is(DualWrite), "the phase DualWrite")
	c.require(*c.status.Back.Safe, "a safe rollback")
	c.require(c.status.Next() != "", "a next step")

	// A failover to a controller without the flag would finalize the migration. That rules out a
	// rollback, and cuts off any broker in ZooKeeper mode.
	for i, controller := range c.truth.controllers {
		if controller.role == stopped || controller.flag {
			continue
		}
		id := fmt.Sprint(firstControllerID + i)
		c.require(strings.Contains(c.status.Back.Reason, id), "the rollback verdict to name each controller without the flag")
		hasDanger := slices.Contains(c.status.Dangers, FlagMissing)
		c.require(hasDanger == (c.truth.brokerMode == HybridMode), "FlagMissing exactly if the broker is in ZooKeeper mode")
	}
}

func (c *quorumCheck) checkStoppedControllers() {
	next := c.status.Next()
	if c.truth.count(stopped) > 0 && len(c.status.Problems()) == 0 {
		c.require(!strings.HasPrefix(next, "restart"), "no advice to restart, which could cost the quorum")
	}

	if !c.truth.isVisiblyLeaderless() {
		c.require(!slices.Contains(c.status.Problems(), QuorumLost), "no QuorumLost")
		return
	}
	c.require(slices.Contains(c.status.Problems(), QuorumLost), "the problem QuorumLost")
	c.require(strings.HasPrefix(c.text, "The KRaft controllers have lost their quorum"), "the lost quorum to come first")
	c.require(next != "", "a next step")
	c.require(Summary(c.seen, "").Next == next, "the same next step on the dashboard")
}

func (c *quorumCheck) checkRefusedLogins() {
	if c.truth.count(refusingFollower, refusingActive) > 0 {
		c.require(c.prints("--command-config"), "a mention of --command-config")
	}

	// If other controllers accept the login, the fault lies with the one that refuses it. It may be
	// unable to vote, and must be repaired before any restart.
	if c.truth.count(refusingFollower) > 0 && c.truth.count(active, follower) > 0 {
		c.require(!c.status.Known(), "a status that is not fully known")
		c.require(!c.prints(fixLoginAdvice), "no advice to fix kstate's login")
		if len(c.status.Problems()) == 0 {
			c.require(strings.HasPrefix(c.status.Next(), "check the keytab"), "checking the keytab as the next step")
		}
	} else if c.truth.isInDualWrite() {
		c.require(!c.prints("keytab"), "no mention of a keytab")
	}
}

// After a loss of the quorum, KRaft's epoch is above ZooKeeper's. That matters only for a rollback.
func TestHighKRaftEpochIsOnlyNoteInDualWrite(t *testing.T) {
	scenario := quorumScenario{
		controllers: [3]trueController{{active, withFlag}, {follower, withFlag}, {follower, withFlag}},
		brokerMode:  HybridMode,
	}
	seen := scenario.observation()
	seen.Cluster.Apply(model.Znode{
		Path: "/brokers/topics/t",
		Data: []byte(`{"version":3,"partitions":{"0":[1]},"topic_id":"fkLVZOomBwqA2buCC5ZTsA"}`),
	})
	seen.Cluster.Apply(model.Znode{
		Path: "/brokers/topics/t/partitions/0/state",
		Data: []byte(`{"controller_epoch":40,"leader":1,"version":1,"leader_epoch":0,"isr":[1]}`),
	})

	status := StatusOf(seen)

	if !slices.Equal(status.Dangers, []Danger{EpochAbove}) {
		t.Errorf("Dangers = %v, want only %s", status.Dangers, EpochAbove)
	}
	if got := status.Problems(); len(got) > 0 {
		t.Errorf("Problems() = %v, want none", got)
	}

	text := statusOnOneLine(t, status)
	checkAbsent(t, text, "Danger")
	checkInOrder(t, text, "Go back: only with kstate: stop the KRaft controllers")
	checkInOrder(t, text, "Note: do not delete the znodes by hand")
	checkInOrder(t, text, "Next: restart broker 1 in KRaft mode")

	dashboard := Summary(seen, "")
	if dashboard.Next != status.Next() {
		t.Errorf("next step on the dashboard = %q, want %q", dashboard.Next, status.Next())
	}
	if got := dashboard.Dangers[0].Severity; got != model.SeverityInfo {
		t.Errorf("severity on the dashboard = %v, want %v", got, model.SeverityInfo)
	}
}
