package migrate

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/model"
	"kstate/model/finding"
)

// These tests check the status of a migration with three KRaft controllers and one broker. A quorumScenario
// (see quorum_scenario_test.go) says what is really true of each controller: whether it is active, follows
// or is stopped, whether it refuses kstate's login, and whether it has the migration flag.
//
// The migration is finalized once a controller without the flag has been active. Until then it is in
// dual write, provided that a controller is active and a majority runs.

// The test tries every combination of the controllers' states. Each check below is a list of rules of the
// form "if this is true of the scenario, the status must say that". A failure prints the scenario and its status.
func TestStatusOfEveryThreeControllerQuorum(t *testing.T) {
	for _, scenario := range allQuorumScenarios() {
		seen := scenario.observation()
		status := StatusOf(seen)
		c := quorumCheck{t: t, scenario: scenario, seen: seen, status: status, text: statusOnOneLine(t, status)}

		c.checkPhase()
		c.checkVerdicts()
		c.checkRollbackCommand()
		c.checkMissingFlags()
		c.checkLostQuorum()
		c.checkRefusedLogins()
	}
}

// A quorumCheck compares the status of one scenario with the truth.
type quorumCheck struct {
	t        *testing.T
	scenario quorumScenario
	seen     Observation
	status   *Status
	text     string // the status as it is printed
}

// require ends the test unless ok is true. want describes what the status should have shown.
func (c *quorumCheck) require(ok bool, want string) {
	if !ok {
		c.t.Helper()
		c.t.Fatalf("scenario %+v:\nwant %s\n got %s", c.scenario, want, c.text)
	}
}

func (c *quorumCheck) prints(phrase string) bool { return strings.Contains(c.text, phrase) }
func (c *quorumCheck) rollbackIsSafe() bool      { return *c.status.Back.Safe }
func (c *quorumCheck) finalizingIsSafe() bool    { return *c.status.Finalize.Safe }
func (c *quorumCheck) hasNoProblem() bool        { return len(c.status.Problems()) == 0 }

func (c *quorumCheck) checkPhase() {
	if c.scenario.isInDualWrite() {
		c.require(c.status.Is(DualWrite), "the phase DualWrite")
	}
	if c.scenario.isFinalized() {
		c.require(slices.Contains(c.status.Phases, Finalized), "Finalized among the possible phases")
	}

	// Only the metadata log proves that the migration is finalized, and it is unknown here.
	c.require(!c.status.Is(Finalized), "a doubt whether the migration is finalized")
	if _, leader := c.scenario.leader(); leader.role == active && leader.flag == withoutFlag {
		c.require(c.prints("may be finalized"), "a warning that the migration may be finalized")
	}
}

// checkVerdicts checks whether the status offers to finalize the migration, or to roll it back.
func (c *quorumCheck) checkVerdicts() {
	if c.scenario.isInDualWrite() {
		c.require(c.rollbackIsSafe(), "a safe rollback")
		c.require(c.status.Next.String() != "", "a next step")
	} else {
		c.require(!c.finalizingIsSafe(), "no offer to finalize")
		c.require(!c.prints("Next: wait"), "no advice to wait")
	}

	if c.scenario.isFinalized() {
		c.require(!c.finalizingIsSafe(), "no offer to finalize again")
		c.require(!c.rollbackIsSafe(), "an unsafe rollback")
		c.require(!c.prints("Go back: yes"), "no offer to roll back")
	}

	// A rollback restarts a broker that is in KRaft mode. Without an active controller, it would stay down.
	runsWithoutLeader := c.anyControllerRuns() && !c.scenario.hasLeader()
	if runsWithoutLeader && c.scenario.brokerMode == KRaftMode {
		c.require(!c.rollbackIsSafe(), "an unsafe rollback")
	}
}

func (c *quorumCheck) anyControllerRuns() bool {
	return c.scenario.count(stopped) < len(c.scenario.controllers)
}

// checkRollbackCommand checks RollbackFacts, which decides whether "kstate migrate back" may go ahead.
func (c *quorumCheck) checkRollbackCommand() {
	command := RollbackFacts(c.seen)
	if c.anyControllerRuns() {
		c.require(command.Obstacle != "", "an obstacle to the rollback command")
	} else {
		// kstate can't be sure of that: a controller that doesn't respond may still be running.
		warnings := strings.Join(command.Warnings, " ")
		c.require(strings.Contains(warnings, "make sure that all of them are stopped"), "a warning from the rollback command")
	}
}

// In dual write, a failover to a controller without the flag would finalize the migration. That would rule
// out a rollback, and cut off a broker that is still in ZooKeeper mode.
func (c *quorumCheck) checkMissingFlags() {
	if !c.scenario.isInDualWrite() {
		return
	}
	for i, controller := range c.scenario.controllers {
		if controller.role == stopped || controller.flag == withFlag {
			continue
		}
		id := fmt.Sprint(firstControllerID + i)
		c.require(strings.Contains(c.status.Back.Reason, id), "the rollback verdict to name each controller without the flag")

		reportsDanger := slices.Contains(c.status.Dangers, FlagMissing)
		if c.scenario.brokerMode == HybridMode {
			c.require(reportsDanger, "the danger FlagMissing")
		} else {
			c.require(!reportsDanger, "no danger FlagMissing, since the broker is in KRaft mode")
		}
	}
}

func (c *quorumCheck) checkLostQuorum() {
	next := c.status.Next.String()
	reportsLoss := slices.Contains(c.status.Problems(), QuorumLost)

	// kstate knows of the loss only if a follower accepts its login, and says that there is no leader.
	if c.scenario.isVisiblyLeaderless() {
		c.require(reportsLoss, "the problem QuorumLost")
		c.require(strings.HasPrefix(c.text, "The KRaft controllers have lost their quorum"), "the lost quorum to come first")
		c.require(next != "", "a next step")
		c.require(Summary(c.seen, "").Next == next, "the same next step on the dashboard")
	} else {
		c.require(!reportsLoss, "no QuorumLost")
	}

	anyStopped := c.scenario.count(stopped) > 0
	if anyStopped && c.hasNoProblem() {
		restarts := plannedCase{steps: c.status.Next}.has(RestartBrokers, RestartControllers)
		c.require(!restarts, "no advice to restart, which could cost the quorum")
	}
}

func (c *quorumCheck) checkRefusedLogins() {
	if anyRefuses := c.scenario.count(refusingFollower, refusingActive) > 0; anyRefuses {
		c.require(c.prints("--command-config"), "a mention of --command-config")
	}

	// If a follower refuses a login that another controller accepts, the fault is the follower's. It may
	// be unable to vote, and must be repaired before any restart.
	anyAccepts := c.scenario.count(active, follower) > 0
	followerIsAtFault := c.scenario.count(refusingFollower) > 0 && anyAccepts
	if followerIsAtFault {
		c.require(!c.status.Known(), "a status that is not fully known")
		c.require(!c.prints(fixLoginAdvice), "no advice to fix kstate's login")
	}
	if followerIsAtFault && c.hasNoProblem() {
		c.require(strings.HasPrefix(c.status.Next.String(), "check the keytab"), "checking the keytab as the next step")
	}

	// If no follower is at fault, a working migration must not send the operator to check a keytab.
	if !followerIsAtFault && c.scenario.isInDualWrite() {
		c.require(!c.prints("keytab"), "no mention of a keytab")
	}
}

// After a loss of the quorum, KRaft's epoch is above ZooKeeper's. That matters only for a rollback.
// Here a partition has controller epoch 40, while /controller_epoch is 7.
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

	if !slices.Equal(status.Dangers, []Danger{StateEpochAbove}) {
		t.Errorf("Dangers = %v, want only %s", status.Dangers, StateEpochAbove)
	}
	if got := status.Problems(); len(got) > 0 {
		t.Errorf("Problems() = %v, want none", got)
	}

	text := statusOnOneLine(t, status)
	checkAbsent(t, text, "Danger")
	checkContains(t, text, "Go back: only with kstate: stop controllers 3002, 3003, 3001")
	checkContains(t, text, "Note: do not delete the znodes by hand")
	checkContains(t, text, "Next: restart broker 1 in KRaft mode")

	dashboard := Summary(seen, "")
	if dashboard.Next != status.Next.String() {
		t.Errorf("next step on the dashboard = %q, want %q", dashboard.Next, status.Next.String())
	}
	if got := dashboard.Dangers[0].Severity; got != finding.SeverityInfo {
		t.Errorf("severity on the dashboard = %v, want %v", got, finding.SeverityInfo)
	}
}
