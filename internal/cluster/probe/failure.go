package probe

import "kstate/internal/cluster/state"

// A Failure says why brokers could not be queried. The zero value means that all were.
type Failure struct {
	Why   string
	Total bool // no broker has told kstate anything, so the znodes are all that it has

	contact state.Contact // of the first broker; it selects the advice
}

// FailureOf returns the Failure in the results of Prober.Ask.
func FailureOf(answers state.BrokerAnswers, err error) Failure {
	if err != nil {
		return Failure{Why: "the brokers could not be queried: " + err.Error(), Total: true}
	}
	why := answers.Unasked()
	if why == "" {
		return Failure{}
	}
	return Failure{Why: why, Total: !answers.Informative(), contact: answers.Brokers[answers.IDs()[0]].Contact}
}

// String returns the reason and, for a total failure, what to do.
func (f Failure) String() string {
	if f.Total {
		return f.Why + ". " + f.Advice()
	}
	return f.Why
}

// Advice says what an operator can do if no broker can be queried.
func (f Failure) Advice() string {
	const orSkip = ", or skip the queries with --zookeeper-only"
	switch f.contact {
	case state.Answered:
		return "Add those ACLs or pass another login with --command-config" + orSkip
	case state.Rejected:
		return "Pass settings that the brokers accept with --command-config" + orSkip
	case state.Unreachable, state.Silent:
		return "Check the firewall or pass another listener's settings with --command-config" + orSkip
	}
	return "Pass the brokers' client settings with --command-config" + orSkip
}
