package script

import (
	"fmt"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
)

// Goals evaluates the expectations in lines against frame f. allHold reports whether lines is
// non-empty and every expectation holds.
func Goals(lines []Line, f *frame.Frame, lab Surroundings) (checks []frame.GoalCheck, allHold bool) {
	allHold = len(lines) > 0
	for _, line := range lines {
		e, ok := line.Do.(*Expect)
		if !ok {
			continue
		}

		holds, found := e.Check(f, lab)
		if isYesOrNo(e.Condition) {
			found = ""
		}
		checks = append(checks, frame.GoalCheck{Text: describeGoal(e), Holds: holds, Found: found})
		allHold = allHold && holds
	}
	return checks, allHold
}

// isYesOrNo reports whether a condition is simply true or false, so that showing the actual state
// would add nothing.
func isYesOrNo(c Condition) bool {
	switch c.(type) {
	case topicIs, znodeIs, HistoryMatch, writable, reassigning, brokerIs, controllerIs:
		return true
	}
	return false
}

// describeGoal returns an expectation as a sentence.
func describeGoal(e *Expect) string {
	// wording chooses the negative form for "expect not".
	wording := func(positive, negative string) string {
		if e.Not {
			return negative
		}
		return positive
	}
	is := wording("is", "is not")
	exists := wording(" exists", " is gone")
	isGone := wording(" is gone", " exists")

	switch c := e.Condition.(type) {
	case topicIs:
		if c.exists {
			return "topic " + c.topic + exists
		}
		return "topic " + c.topic + isGone
	case znodeIs:
		switch c.test {
		case "contains":
			return c.path + wording(" contains ", " lacks ") + c.text
		case "version":
			return fmt.Sprintf("%s %s at version %d", c.path, is, c.version)
		case "exists":
			return c.path + exists
		}
		return c.path + isGone
	case HistoryMatch:
		return fmt.Sprintf("the log %s %q", wording("shows", "does not show"), c.Pattern)
	case writable:
		return c.tp.String() + wording(" takes writes", " takes no writes")
	case reassigning:
		return fmt.Sprintf("%s %s being reassigned", c.tp, is)
	case brokerIs:
		if c.state == string(history.BrokerLive) {
			return fmt.Sprintf("broker %d %s up", c.broker, is)
		}
		return fmt.Sprintf("broker %d %s %s", c.broker, is, c.state)
	case controllerIs:
		return fmt.Sprintf("%s %s the controller", controllerNames[c.who], is)
	case partitionIs:
		return fmt.Sprintf("%s %s %s", c.tp, is, partitionStateName(c.state))
	case replicaIs:
		return fmt.Sprintf("replica %s %s %s", c.replica, is, replicaStateName(c.state))
	case leaderIs:
		return fmt.Sprintf("the leader of %s %s %s", c.tp, is, model.LeaderName(c.leader))
	case isrIs:
		return fmt.Sprintf("the ISR of %s %s %s", c.tp, is, model.IDsOrNone(c.isr))
	case replicasAre:
		return fmt.Sprintf("the replicas of %s %s %s", c.tp, wording("are", "are not"), model.IDsOrNone(c.replicas))
	case epochIs:
		return fmt.Sprintf("the controller epoch %s %d", is, c.epoch)
	case recordsAre:
		return fmt.Sprintf("replica %s %s %s",
			c.replica, wording("has", "does not have"), text.Plural(c.count, "record"))
	}
	return wording("", "not ") + e.Condition.String()
}

var controllerNames = map[string]string{"active": "kstate", "other": "another process", "none": "nobody"}
