package rules

import (
	"fmt"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
)

// Besides reading ZooKeeper, kstate queries the brokers and keeps each one's responses in a
// state.BrokerAnswer. This file has helpers for the rules that check and cite those answers.

// perBrokerAnswer returns a Rule.CheckCluster function that calls check with each broker's answer. It
// skips the brokers that have stopped or restarted since they were queried.
func perBrokerAnswer(check func(pass *checkPass, id int32, answer *state.BrokerAnswer)) func(*checkPass) {
	return func(pass *checkPass) {
		for _, id := range pass.answers().IDs() {
			if answer := pass.answerOf(id); answer != nil {
				check(pass, id, answer)
			}
		}
	}
}

// aboutQueriedListener returns a finding, still without text, about the listener on which kstate queried broker id.
func aboutQueriedListener(id int32, answer *state.BrokerAnswer) finding.Finding {
	reported := &finding.Reported{Listener: answer.Listener, Address: answer.Address}
	return finding.Finding{Broker: &id, Reported: reported}
}

// brokerSays returns evidence attributed to a broker's response.
func brokerSays(broker int32, format string, args ...any) finding.Evidence {
	return finding.Evidence{Broker: &broker, Says: fmt.Sprintf(format, args...)}
}

// describeReportedPartition describes a broker's metadata for one partition, leaving out what is unknown:
//
//	orders-0 has leader 1, leader epoch 7, ISR 1,2, replicas 1,2,3
func describeReportedPartition(reported *state.ReportedPartition) string {
	tp := reported.TopicPartition()
	if reported.Missing {
		return fmt.Sprintf("it does not know about %s", tp)
	}

	fields := []string{fmt.Sprintf("leader %d", reported.Leader)}
	if reported.Epoch != state.Unknown {
		fields = append(fields, fmt.Sprintf("leader epoch %d", reported.Epoch))
	}
	if !reported.HidesISR() { // before Kafka 2.4, brokers omit the ISR of a leaderless partition
		fields = append(fields, "ISR "+model.IDsOrNone(reported.ISR))
	}
	fields = append(fields, "replicas "+model.IDsOrNone(reported.Replicas))
	return fmt.Sprintf("%s has %s", tp, strings.Join(fields, ", "))
}

// brokerStoppedRespondingText returns the message for a broker that is still registered but seems to have died.
func brokerStoppedRespondingText(id int32) string {
	return fmt.Sprintf("broker %d has stopped responding and is probably dead", id)
}
