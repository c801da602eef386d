package rules

import (
	"fmt"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
)

// These helpers serve the rules that work from the brokers' responses to kstate's queries.

// perAnswer returns a Rule.CheckCluster function that calls check for each broker that was queried and
// hasn't restarted since.
func perAnswer(check func(pass *checkPass, id int32, response *state.BrokerAnswer)) func(*checkPass) {
	return func(pass *checkPass) {
		for _, id := range pass.answers().IDs() {
			if response := pass.answer(id); response != nil {
				check(pass, id, response)
			}
		}
	}
}

// ofListener returns a finding about the listener on which kstate queried broker id.
func ofListener(id int32, response *state.BrokerAnswer) finding.Finding {
	reported := &finding.Reported{Listener: response.Listener, Address: response.Address}
	return finding.Finding{Broker: &id, Reported: reported}
}

// brokerSays returns evidence attributed to a broker's response.
func brokerSays(broker int32, format string, args ...any) finding.Evidence {
	return finding.Evidence{Broker: &broker, Says: fmt.Sprintf(format, args...)}
}

// describeReported describes a broker's metadata for one partition, leaving out what is unknown.
func describeReported(reported *state.ReportedPartition) string {
	if reported.Missing {
		return "it does not know about " + reported.TopicPartition().String()
	}

	text := fmt.Sprintf("%s has leader %d", reported.TopicPartition(), reported.Leader)
	if reported.Epoch != state.Unknown {
		text += fmt.Sprintf(", leader epoch %d", reported.Epoch)
	}
	if !reported.HidesISR() {
		text += ", ISR " + model.IDsOrNone(reported.ISR)
	}
	return text + ", replicas " + model.IDsOrNone(reported.Replicas)
}

func stoppedText(id int32) string {
	return fmt.Sprintf("broker %d has stopped responding and is probably dead", id)
}

// ifController returns text if broker id is the controller, and "" otherwise.
func (pass *checkPass) ifController(id int32, text string) string {
	if pass.controllerStatus().ID != id {
		return ""
	}
	return text
}
