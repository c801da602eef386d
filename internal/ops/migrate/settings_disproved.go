package migrate

import "kstate/internal/util/text"

// The checks of the znodes run before those of the settings, and warn of whatever the znodes alone can't
// rule out. This file withdraws the warnings that the nodes' settings disprove.

// dropDisprovedSecretWarnings withdraws the warnings that the KRaft controllers need one of the brokers'
// secrets, if the config files show that they have it.
func (c *checker) dropDisprovedSecretWarnings(all []Process) {
	if filesShareSecret(all, "password.encoder.secret") {
		c.dropFindingsOfKind("encoded-secret")
	}
	if filesShareSecret(all, "delegation.token.secret.key") {
		c.dropFindingsOfKind("delegation-tokens")
	}
}

// filesShareSecret reports whether all config files have the same secret in a setting. It takes at
// least one broker's and one controller's file to show that.
func filesShareSecret(all []Process, setting string) bool {
	secrets := map[string]bool{}
	var hasBroker, hasController bool
	for _, p := range all {
		if !p.FromFile {
			continue
		}
		secrets[p.Settings[setting]] = true
		if p.isController() {
			hasController = true
		} else {
			hasBroker = true
		}
	}

	allHaveSameSecret := len(secrets) == 1 && !secrets[""]
	return hasBroker && hasController && allHaveSameSecret
}

// dropDisprovedIDWarnings withdraws the warning that a high broker ID may be generated, for each broker
// whose settings show that it isn't.
func (c *checker) dropDisprovedIDWarnings(processes []Process) {
	for i := range processes {
		if p := &processes[i]; p.isZooKeeperBroker() && hasFixedBrokerID(p) {
			c.dropFinding("generated-broker-id", text.Itoa(p.id()))
		}
	}
}

// hasFixedBrokerID reports whether p has an ID that Kafka can't have generated.
func hasFixedBrokerID(p *Process) bool {
	id := int(p.id())
	generationIsOff := p.Settings["broker.id.generation.enable"] == "false"
	return id >= 0 && (generationIsOff || id <= reservedMaxID(p))
}

// reservedMaxID returns p's reserved.broker.max.id, above which broker IDs are generated.
func reservedMaxID(p *Process) int {
	if n, ok := p.intValue("reserved.broker.max.id"); ok {
		return n
	}
	return defaultReservedMaxID
}
