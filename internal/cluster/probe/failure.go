package probe

import "kstate/internal/cluster/state"

// A Failure says why brokers could not be queried. The zero value means that all were.
type Failure struct {
	Why   string
	Total bool // no broker has told kstate anything, so the znodes are all that it has
}

// Advice is what an operator can do if no broker can be queried.
const Advice = "Pass the brokers' client settings with --command-config, or skip the queries with --zookeeper-only"

// FailureOf returns the Failure in the results of Prober.Ask.
func FailureOf(answers state.BrokerAnswers, err error) Failure {
	if err != nil {
		return Failure{Why: "the brokers could not be queried: " + err.Error(), Total: true}
	}
	why := answers.Unasked()
	return Failure{Why: why, Total: why != "" && !answers.Informative()}
}

// String returns the reason and, for a total failure, what to do.
func (f Failure) String() string {
	if f.Total {
		return f.Why + ". " + Advice
	}
	return f.Why
}
