package drill

import (
	"fmt"
	"strings"
)

// This file lists the rounds about a broker that is neither up nor down. They are enumerated, because random
// plans seldom combine such a condition with the work that makes it dangerous.

// conditionVerbs put a broker in each condition.
var conditionVerbs = []string{"kill", "hang", "freeze", "unreach", "deaf", "nozk", "upgrade"}

// A place says which brokers get the condition. In topic 0, broker a leads and b follows.
type place struct {
	brokers      brokerLetters
	isController bool
}

var places = []place{{brokers: "a"}, {brokers: "b"}, {brokers: "c", isController: true}, {brokers: "abc"}}

// A pendingWork is what the cluster is asked to do while the condition lasts.
type pendingWork struct {
	topic  string // topic 0
	before string // the actions that precede the condition
	during string
}

var pendingWorks = []pendingWork{
	{topic: "m2=abc"},
	{topic: "m2=abc", before: "stop:a start:a", during: "prefer"},
	{topic: "m2=ac", during: "move:0:ab"},
	{topic: "m2=abc", during: "delete:0"},
	{topic: "m2=abc", during: "delete:0 cancel:0"},
	{topic: "m2=abc", during: "delete:0 unmark:0"},
	{topic: "m2=abc", during: "delete:0 unmark:0 killctl"},
}

// ConditionPlans returns a plan for each combination of a broker's condition, the brokers that have it, and the
// work that is going on. A dashboard on the lab can't be shown a broker as the controller, so it gets no such plans.
func (s Site) ConditionPlans() (plans []Plan) {
	for _, verb := range conditionVerbs {
		for _, where := range places {
			if where.isController && s.onDashboard {
				continue
			}
			for _, work := range pendingWorks {
				plans = append(plans, conditionPlan(verb, where, work))
			}
		}
	}
	return plans
}

func conditionPlan(verb string, where place, work pendingWork) Plan {
	var faults []string
	if where.isController {
		faults = append(faults, "standin:"+string(where.brokers))
	}
	for _, letter := range where.brokers {
		faults = append(faults, verb+":"+string(letter))
	}

	const bystander = "m2=cab"
	line := fmt.Sprint(work.topic, " ", bystander, " | ", work.before, " ", strings.Join(faults, " "), " ", work.during)
	plan, err := Parse(line)
	if err != nil {
		panic(err)
	}
	return plan
}
