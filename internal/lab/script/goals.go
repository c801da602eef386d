package script

import (
	"fmt"

	"kstate/model"
)

// Goals evaluates the expectations in lines against frame f. all reports whether lines is non-empty
// and every expectation holds.
func Goals(lines []Line, f *model.Frame, see Surroundings) (out []model.GoalCheck, all bool) {
	all = len(lines) > 0
	for _, l := range lines {
		e, ok := l.Do.(*Expect)
		if !ok {
			continue
		}
		var g model.GoalCheck
		g.Holds, g.Found = e.Check(f, see)
		text, twoWay := describeGoal(e)
		if g.Text = text; twoWay {
			g.Found = ""
		}
		out = append(out, g)
		all = all && g.Holds
	}
	return out, all
}

// describeGoal is an expectation for people. twoWay tells that it holds or not, and what was found adds nothing.
func describeGoal(e *Expect) (text string, twoWay bool) {
	either := func(so bool, yes, no string) string {
		if so != e.Not {
			return yes
		}
		return no
	}
	is := either(true, "is", "is not")
	switch c := e.Condition.(type) {
	case topicIs:
		return "topic " + c.topic + either(c.exists, " exists", " is gone"), true
	case znodeIs:
		switch c.how {
		case "contains":
			return c.path + either(true, " contains ", " lacks ") + c.text, true
		case "version":
			return fmt.Sprintf("%s %s at version %d", c.path, is, c.version), true
		}
		return c.path + either(c.how == "exists", " exists", " is gone"), true
	case Question:
		return fmt.Sprintf("the log %s %q", either(true, "shows", "does not show"), c.Pattern), true
	case writable:
		return c.tp.String() + either(true, " takes writes", " takes no writes"), true
	case reassigning:
		return fmt.Sprintf("%s %s being reassigned", c.tp, is), true
	case brokerIs:
		if c.state == string(model.BrokerLive) {
			return fmt.Sprintf("broker %d %s up", c.broker, is), true
		}
		return fmt.Sprintf("broker %d %s %s", c.broker, is, c.state), true
	case controllerIs:
		return fmt.Sprintf("%s %s the controller", controllerNames[c.who], is), true
	case partitionIs:
		return fmt.Sprintf("%s %s %s", c.tp, is, shortPartition(c.state)), false
	case replicaIs:
		return fmt.Sprintf("replica %s %s %s", c.replica, is, shortReplica(c.state)), false
	case leaderIs:
		return fmt.Sprintf("the leader of %s %s %s", c.tp, is, model.LeaderName(c.leader)), false
	case isrIs:
		return fmt.Sprintf("the ISR of %s %s %s", c.tp, is, model.IDsOrNone(c.isr)), false
	case replicasAre:
		return fmt.Sprintf("the replicas of %s %s %s", c.tp, either(true, "are", "are not"), model.IDsOrNone(c.replicas)), false
	case epochIs:
		return fmt.Sprintf("the controller epoch %s %d", is, c.epoch), false
	case recordsAre:
		return fmt.Sprintf("replica %s %s %s", c.replica, either(true, "has", "does not have"), model.Plural(c.count, "record")), false
	}
	return either(true, "", "not ") + e.Condition.String(), false
}

var controllerNames = map[string]string{"active": "kstate", "other": "another process", "none": "nobody"}
