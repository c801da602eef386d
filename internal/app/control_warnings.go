package app

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"kstate/internal/diagnose/rules"
	"kstate/internal/kafka/security"
	"kstate/internal/kafka/wire"
	"kstate/model"
)

// This file puts the results of a brokerSurvey, which is a test connection to each broker, into words
// for the operator.

const (
	noBrokerAcceptsFormat   = "no broker accepts kstate (%s). It needs to reach their inter-broker listener using the login from a broker's --properties"
	someBrokersRejectFormat = "some brokers do not accept kstate and won't receive its leader updates (%s)"
	localAddressFormat      = "%s is a loopback or link-local address, unlike broker %d's, so brokers " +
		"and clients on other machines cannot reach the controller. Set --listener to a host that they can reach"
)

// maxReasons is how many different errors a message names.
const maxReasons = 3

// describeFailures lists the brokers that don't accept kstate, grouped by their error. It returns ""
// if all brokers accept it.
func (s *brokerSurvey) describeFailures() string {
	var reasons []string // in order of first appearance
	brokersByReason := map[string][]int32{}
	for _, c := range s.contacts {
		if c.err == nil {
			continue
		}
		reason := c.err.Error()
		if loginErr, ok := errors.AsType[*security.LoginError](c.err); ok {
			reason = loginErr.Error()
		}
		if len(reasons) >= maxReasons && !slices.Contains(reasons, reason) {
			reason = "other errors"
		}
		if !slices.Contains(reasons, reason) {
			reasons = append(reasons, reason)
		}
		brokersByReason[reason] = append(brokersByReason[reason], c.ID)
	}

	var clauses []string
	for _, reason := range reasons {
		brokers := brokersByReason[reason]
		slices.Sort(brokers)
		clauses = append(clauses, model.NameBrokers(brokers)+": "+reason)
	}
	return strings.Join(clauses, "; ")
}

// warnings describes what would not work with self as the controller.
func (s *brokerSurvey) warnings(self model.Broker) (warnings []string) {
	if failures := s.describeFailures(); failures != "" && s.checkFitness() == nil {
		warnings = append(warnings, fmt.Sprintf(someBrokersRejectFormat, failures))
	}

	brokers := s.brokers()
	if missing := wire.MissingListeners(brokers, self); len(missing) > 0 {
		warnings = append(warnings, missingListeners(missing))
	}

	for _, own := range self.Endpoints {
		isRemote := func(b model.Broker) bool {
			e, ok := b.Endpoint(own.Listener)
			return ok && !rules.IsLocalHost(e.Host)
		}
		if i := slices.IndexFunc(brokers, isRemote); i >= 0 && rules.IsLocalHost(own.Host) {
			warnings = append(warnings, fmt.Sprintf(localAddressFormat, own, brokers[i].ID))
		}
	}
	return warnings
}

func missingListeners(names []string) string {
	return fmt.Sprintf("clients on these listeners cannot find the controller: %s; pass a --listener for each", strings.Join(names, ", "))
}
