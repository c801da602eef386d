package sim

import (
	"fmt"
	"maps"
	"slices"
	"time"
)

// This file decides how a simulation ends. Once the faults have stopped, the cluster must come to
// rest, and then pass the checks in liveness_checks.go. A problem that is one of Kafka's own dead
// ends (see dead_ends.go) doesn't fail the seed. Instead, everything is restarted once, as an
// operator would do it, and the cluster must come to rest and pass the checks again.

const (
	minQuietTime = 75 * time.Second // how long nothing must happen before the cluster counts as at rest
	deadEndWait  = 5 * time.Minute  // how long to wait for a cluster that a dead end keeps busy
	restLimit    = time.Hour        // how long any cluster may take to come to rest
)

// checkRecovery is called after each action. It runs the final checks if the cluster has come to
// rest, and reports whether the simulation has finished.
func (s *Sim) checkRecovery() (finished bool) {
	quietTime := s.quietTime()
	if s.phase == injectingFaults || s.now-s.recoveryStart < quietTime {
		return false
	}
	if s.now-s.lastActivityAt < quietTime || s.unfinishedWork() != "" {
		return s.handleBusyCluster()
	}

	s.tracef("at rest")
	report := s.checkLiveness()
	foundDeadEnd := s.failUnexplainedProblems(report)
	needsRestart := foundDeadEnd || report.needsRestart
	if needsRestart && s.failure == nil && s.phase != restarted {
		s.restartAll()
		return false
	}
	return true
}

// quietTime returns how long nothing must happen before the cluster counts as at rest. It leaves
// the leader balancer time for two runs.
func (s *Sim) quietTime() time.Duration {
	if !s.plan.balancer {
		return minQuietTime
	}
	return max(minQuietTime, 2*s.plan.balancerInterval+10*time.Second)
}

// unfinishedWork describes something that is still going on, or returns "" if nothing is.
func (s *Sim) unfinishedWork() string {
	if len(s.pendingRequests) > 0 {
		return fmt.Sprintf("request #%d to %s has no answer", s.pendingRequests[0].id, s.pendingRequests[0].to)
	}
	for _, c := range s.controllers {
		if !c.idle() {
			return c.String() + " is at work"
		}
		for _, id := range slices.Sorted(maps.Keys(c.channels)) {
			if len(c.channels[id].queue) > 0 {
				return fmt.Sprintf("%s waits for broker %d", c, id)
			}
		}
	}
	for _, n := range s.nodes {
		if !n.serving() || n.alteringISR || n.isrChanges.Waiting() {
			return fmt.Sprintf("broker %d is at work", n.id)
		}
	}
	return ""
}

// handleBusyCluster deals with a healed cluster that has not come to rest, and reports whether the
// simulation has finished. In some dead ends, leaders send requests to the controller forever, so
// waiting doesn't help.
func (s *Sim) handleBusyCluster() (finished bool) {
	if s.now-s.recoveryStart <= deadEndWait {
		return false
	}
	if len(s.monitor.damagedTopics) > 0 { // a restart wouldn't bring the znodes back
		s.countDeadEnd(znodesDeletedOutside)
		return true
	}

	if deadEnd := s.busyDeadEnd(); deadEnd != "" && s.phase != restarted {
		s.countDeadEnd(deadEnd)
		s.restartAll()
		return false
	}
	if s.now-s.recoveryStart > restLimit {
		s.fail("does not come to rest within %d s after healing: %s", int(restLimit.Seconds()), s.unfinishedWork())
	}
	return false
}

// failUnexplainedProblems fails the seed for each problem that no dead end explains, and counts the
// dead ends that explain the others. It reports whether there were any such dead ends.
func (s *Sim) failUnexplainedProblems(report livenessReport) (foundDeadEnd bool) {
	deadEnds := map[string]bool{}
	for _, p := range report.problems {
		deadEnd := s.deadEndOf(p.topic, report)
		if deadEnd == "" {
			s.fail("%s", p.text)
			continue
		}
		s.tracef("left out (%s): %s", deadEnd, p.text)
		deadEnds[deadEnd] = true
	}

	for deadEnd := range deadEnds {
		s.stats.Excluded[deadEnd]++
	}
	return len(deadEnds) > 0
}

// restartAll schedules a rolling restart of the controllers and then of the brokers. That frees a
// cluster from most of Kafka's dead ends.
func (s *Sim) restartAll() {
	s.tracef("an operator restarts everything")
	s.phase = restarted
	s.recoveryStart = s.now
	s.markActivity()

	for i, c := range s.controllers {
		crashAfter := time.Duration(i) * time.Second
		s.after(crashAfter, c.crash)
		s.after(crashAfter+s.plan.sessionTimeout+time.Second, c.start)
	}
	for i, n := range s.nodes {
		stopAfter := 60*time.Second + time.Duration(i)*20*time.Second
		s.after(stopAfter, n.stop)
		s.after(stopAfter+2*time.Second, n.start)
	}
}
