package script

import (
	"fmt"

	"kstate/model"
)

// Goals evaluates the expectations in lines against frame f. allHold reports whether lines is
// non-empty and every expectation holds.
func Goals(lines []Line, f *model.Frame, lab Surroundings) (checks []model.GoalCheck, allHold bool) {
	allHold = len(lines) > 0
	for _, line := range lines {
		e, ok := line.Do.(*Expect)
		if !ok {
			continue
		}

		holds, found := e.Check(f, lab)
		text, yesOrNo := describeGoal(e)
		if yesOrNo {
			found = ""
		}
		checks = append(checks, model.GoalCheck{Text: text, Holds: holds, Found: found})
		allHold = allHold && holds
	}
	return checks, allHold
}

// describeGoal returns an expectation as a sentence. yesOrNo reports that the sentence is simply true
// or false, so that showing the actual state would add nothing.
func describeGoal(e *Expect) (text string, yesOrNo bool) {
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
	// These are simply true or false.
	case topicIs:
		if c.exists {
			return "topic " + c.topic + exists, true
		}
		return "topic " + c.topic + isGone, true
	case znodeIs:
		switch c.test {
		case "contains":
			return c.path + wording(" contains ", " lacks ") + c.text, true
		case "version":
			return fmt.Sprintf("%s %s at version %d", c.path, is, c.version), true
		case "exists":
			return c.path + exists, true
		}
		return c.path + isGone, true
	case Question:
		return fmt.Sprintf("the log %s %q", wording("shows", "does not show"), c.Pattern), true
	case writable:
		return c.tp.String() + wording(" takes writes", " takes no writes"), true
	case reassigning:
		return fmt.Sprintf("%s %s being reassigned", c.tp, is), true
	case brokerIs:
		if c.state == string(model.BrokerLive) {
			return fmt.Sprintf("broker %d %s up", c.broker, is), true
		}
		return fmt.Sprintf("broker %d %s %s", c.broker, is, c.state), true
	case controllerIs:
		return fmt.Sprintf("%s %s the controller", controllerNames[c.who], is), true

	// For these, the actual value is worth showing.
	case partitionIs:
		return fmt.Sprintf("%s %s %s", c.tp, is, partitionStateName(c.state)), false
	case replicaIs:
		return fmt.Sprintf("replica %s %s %s", c.replica, is, replicaStateName(c.state)), false
	case leaderIs:
		return fmt.Sprintf("the leader of %s %s %s", c.tp, is, model.LeaderName(c.leader)), false
	case isrIs:
		return fmt.Sprintf("the ISR of %s %s %s", c.tp, is, model.IDsOrNone(c.isr)), false
	case replicasAre:
		return fmt.Sprintf("the replicas of %s %s %s", c.tp, wording("are", "are not"), model.IDsOrNone(c.replicas)), false
	case epochIs:
		return fmt.Sprintf("the controller epoch %s %d", is, c.epoch), false
	case recordsAre:
		return fmt.Sprintf("replica %s %s %s", c.replica, wording("has", "does not have"), model.Plural(c.count, "record")), false
	}
	return wording("", "not ") + e.Condition.String(), false
}

var controllerNames = map[string]string{"active": "kstate", "other": "another process", "none": "nobody"}
