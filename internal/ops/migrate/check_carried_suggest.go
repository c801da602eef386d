package migrate

// A migration doesn't copy server.properties, so the KRaft controllers need some of the brokers'
// settings in their own file (see carriedSettings). If Check gets no controller's file to compare with
// the brokers, it suggests the lines for one.

// suggestControllerSettings adds a finding that lists the lines that a controller's file needs to
// match the brokers, if it needs any.
func (c *checker) suggestControllerSettings(brokers []*Process) {
	var lines []string
	for i := range carriedSettings {
		s := &carriedSettings[i]
		readByControllers := s.readBy&kraftControllerNodes != 0
		if !readByControllers || c.hasClusterDefault(s) {
			continue // the migration copies a cluster-wide default, which overrides the file
		}

		if len(s.distinctValuesIn(brokers)) == 0 {
			c.addBrokerValueNotChecked(brokers, s)
		}
		lines = append(lines, s.controllerLines(brokers)...)
	}

	if len(lines) > 0 {
		f := c.add("controllers-need-settings", "controllers")
		f.Fix = "Add these lines to their file and check it with --properties:"
		f.Lines = lines
	}
}

// controllerLines returns the lines, such as "num.partitions=6", that a controller's file needs to
// match the brokers' value of s. It returns nil if Kafka's default will do.
func (s *carriedSetting) controllerLines(brokers []*Process) []string {
	value, found := s.firstNonDefaultIn(brokers)
	if !found {
		// Controllers with an authorizer can't elect a leader without super users.
		if s.name == superUsersSetting && brokersUseKafkaAuthorizer(brokers) {
			return []string{s.configLine("<USERS_OF_THE_CONTROLLERS_AND_BROKERS>")}
		}
		return nil
	}

	switch {
	case s.name == zooKeeperTLSSetting: // it needs the other zookeeper.ssl.* settings too
		return zooKeeperTLSLines(brokerWithZooKeeperTLS(brokers))
	case s.name == authorizerSetting && isZooKeeperAuthorizer(value): // KRaft has an authorizer of its own
		return []string{s.configLine(standardAuthorizer)}
	}
	return []string{s.configLine(value)}
}

// brokersUseKafkaAuthorizer reports whether the first authorizer among the brokers is one of Kafka's
// own. Then the suggested lines give the controllers StandardAuthorizer.
func brokersUseKafkaAuthorizer(brokers []*Process) bool {
	class, found := mustFindCarriedSetting(authorizerSetting).firstNonDefaultIn(brokers)
	return found && isKafkaAuthorizer(class)
}

// firstNonDefaultIn returns the first value of s among the brokers that isn't Kafka's default.
func (s *carriedSetting) firstNonDefaultIn(brokers []*Process) (value string, found bool) {
	for _, value := range s.distinctValuesIn(brokers) {
		if value != s.kafkaDefault {
			return value, true
		}
	}
	return "", false
}
