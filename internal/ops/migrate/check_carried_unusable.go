package migrate

import (
	"fmt"
	"slices"
)

// A "carried" setting is one that the operator must carry over from the brokers to the KRaft nodes by
// hand. This file reports those whose value can't be compared, because it is invalid or unknown. A
// Process is a node's config file, or the config that a running broker reports.

// checkValueTypes reports values with which Kafka doesn't start, such as a number that is followed by
// a comment.
func (c *checker) checkValueTypes(p *Process) {
	if !p.FromFile {
		return // it has started
	}

	for i := range carriedSettings {
		s := &carriedSettings[i]
		if !s.isValidatedIn(p) {
			continue
		}
		value, known := s.valueIn(p)
		if expected := s.typ.expectationIfInvalid(value); known && expected != "" {
			// For example: num.partitions is "3 # was 1", not a number
			c.addInvalidSetting(p, s.name, "%s is %q, not %s", s.name, value, expected)
		}
	}
}

// isValidatedIn reports whether Kafka validates s when it starts with the given file.
func (s *carriedSetting) isValidatedIn(file *Process) bool {
	switch s.name {
	case allowEveryoneSetting:
		return false // KafkaConfig doesn't validate it
	case superUsersSetting:
		return s.prerequisiteIsMetBy(file) // only an authorizer parses it
	}
	return true
}

// addBrokerValueNotChecked records why s couldn't be compared, if its value is unknown on any broker.
func (c *checker) addBrokerValueNotChecked(brokers []*Process, s *carriedSetting) {
	broker, found := s.lastWithUnknownValue(brokers)
	if !found {
		return
	}
	if broker.FromFile {
		c.addPlaceholderNotChecked(broker, s)
		return
	}

	// A running broker withholds two settings of its authorizer, and the secret key for delegation
	// tokens. The delegation-tokens finding already covers the key.
	if s.name != tokenKeySetting {
		c.addNotChecked("super.users and allow.everyone.if.no.acl.found, which brokers do not report. " +
			"Pass a broker's current file with --properties")
	}
}

// lastWithUnknownValue returns the last of the brokers on which s takes effect, but has an unknown value.
func (s *carriedSetting) lastWithUnknownValue(brokers []*Process) (broker *Process, found bool) {
	for _, broker := range slices.Backward(brokers) {
		if _, known := s.valueIn(broker); !known && s.prerequisiteIsMetBy(broker) {
			return broker, true
		}
	}
	return nil, false
}

// addPlaceholderNotChecked records that the value of s in a file has a placeholder such as ${NAME}.
func (c *checker) addPlaceholderNotChecked(file *Process, s *carriedSetting) {
	c.addNotChecked(fmt.Sprintf("%s in %s: it has a placeholder", s.name, file.Name))
}
