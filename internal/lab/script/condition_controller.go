package script

import (
	"fmt"

	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/history"
)

// This file has the conditions on the controller, the brokers, the injected faults and the history.

// brokerIs is written like "broker 1 live".
type brokerIs struct {
	broker int32
	state  string
}

func parseBrokerIs(t *tokens) Condition {
	id := t.brokerID()
	return brokerIs{broker: id, state: t.oneOf("live", "shutting-down", "killed", "down")}
}

func (c brokerIs) String() string { return fmt.Sprintf("broker %d %s", c.broker, c.state) }

func (c brokerIs) Holds(f *frame.Frame, _ Surroundings) (bool, string) {
	state := history.BrokerDown
	for i := range f.Brokers {
		if f.Brokers[i].ID == c.broker {
			state = f.Brokers[i].State
		}
	}

	// These two are states of the process. For the controller, the broker is down.
	if state == history.BrokerDead || state == history.BrokerRunning {
		state = history.BrokerDown
	}
	return string(state) == c.state, string(state)
}

// controllerIs asserts who the controller is: kstate ("active"), another process ("other") or
// nobody ("none").
type controllerIs struct{ who string }

func (c controllerIs) String() string { return "controller " + c.who }

func (c controllerIs) Holds(f *frame.Frame, _ Surroundings) (bool, string) {
	who := "other"
	switch {
	case f.Controller.Self:
		who = "active"
	case f.Controller.ID < 0:
		who = "none"
	}
	return who == c.who, who
}

// epochIs asserts that kstate is the controller, with the given controller epoch.
type epochIs struct{ epoch int32 }

func (c epochIs) String() string { return fmt.Sprintf("epoch %d", c.epoch) }

func (c epochIs) Holds(f *frame.Frame, _ Surroundings) (bool, string) {
	if !f.Controller.Self {
		return false, "this is not the controller"
	}
	return f.Controller.Epoch == c.epoch, fmt.Sprint(f.Controller.Epoch)
}

// atStep asserts that the controller's next step matches a pattern.
type atStep struct{ step command.Pattern }

func (c atStep) String() string { return "at " + command.QuoteWord(string(c.step)) }

func (c atStep) Holds(f *frame.Frame, _ Surroundings) (bool, string) {
	if f.PendingStep == nil {
		return false, "there is no next step"
	}
	return c.step.InLine(f.PendingStep), f.PendingStep.String()
}

// answersHeld asserts that a fault is holding back one of a broker's responses.
type answersHeld struct{ broker int32 }

func (c answersHeld) String() string { return fmt.Sprintf("held %d", c.broker) }

func (c answersHeld) Holds(f *frame.Frame, _ Surroundings) (bool, string) {
	n := 0
	for _, h := range f.Held {
		if h.Broker == c.broker {
			n++
		}
	}
	return n > 0, fmt.Sprintf("%d answers held", n)
}

// faultsHit asserts that each injected fault has occurred at least once.
type faultsHit struct{}

func parseFaultsHit(t *tokens) Condition {
	t.expect("hit")
	return faultsHit{}
}

func (faultsHit) String() string { return "faults hit" }

func (faultsHit) Holds(f *frame.Frame, _ Surroundings) (bool, string) {
	for i := range f.Faults {
		if f.Faults[i].Hit == 0 {
			return false, fmt.Sprintf("%s: seen %d, hit 0", &f.Faults[i].Fault, f.Faults[i].Seen)
		}
	}
	return true, fmt.Sprintf("%d faults", len(f.Faults))
}

// A HistoryMatch is a Condition that holds once the history contains a record matching Pattern. Kind is
// "happened", "event" or "log", and selects which records are searched.
type HistoryMatch struct {
	Kind    string
	Pattern command.Pattern
}

func questionParser(kind string) func(*tokens) Condition {
	return func(t *tokens) Condition {
		return HistoryMatch{Kind: kind, Pattern: command.Pattern(t.text("text, in which * is anything"))}
	}
}

// String returns the condition in script syntax.
func (q HistoryMatch) String() string { return q.Kind + " " + command.QuoteWord(string(q.Pattern)) }

// Holds reports whether a record matching q has been seen since the scenario started.
func (q HistoryMatch) Holds(_ *frame.Frame, lab Surroundings) (bool, string) {
	if lab.Seen(q) {
		return true, "it did"
	}
	return false, "it did not"
}
