package rules

import (
	"fmt"

	"kstate/internal/cluster/state"
	"kstate/internal/lazy"
	"kstate/model"
)

// oldFindBootstrap is the flag that names a broker to a command: one that has answered, or else one that needs
// no login. Without a broker that is up, the operator has to fill it in.
func (c *Checker) oldFindBootstrap() string {
	best, bestRank := "...", 0
	offer := func(address string, rank int) {
		if rank > bestRank {
			best, bestRank = quoteAddress(address), rank
		}
	}
	for _, b := range c.view.Brokers() {
		if c.oldUnfit(b.ID) {
			continue
		}
		if said := c.answer(b.ID); said != nil && said.Contact == state.Answered && said.Address != "" {
			offer(said.Address, 3)
		}
		for _, e := range b.Endpoints {
			switch address := addressOf(e); {
			case e.Host == "":
			case e.Protocol == "PLAINTEXT":
				offer(address, 2)
			default:
				offer(address, 1)
			}
		}
	}
	return " --bootstrap-server " + best
}

var plainAddress = lazy.Regexp(`^\w[\w.-]*:\d+$`)

// quoteAddress is an address for a shell. Anybody may have written it into a registration.
func quoteAddress(address string) string {
	if plainAddress().MatchString(address) {
		return address
	}
	return model.QuoteTopic(address)
}

// oldAlterConfig is the command of Kafka's that changes the settings of a topic, a broker or all brokers.
func (c *Checker) oldAlterConfig(path, change string) string {
	entity := "brokers --entity-name " + model.QuoteTopic(model.ChildName(path))
	switch topic := model.ParsePath(path).Topic; {
	case topic != "":
		entity = "topics --entity-name " + model.QuoteTopic(topic)
	case path == model.BrokerDefaultConfigPath():
		entity = "brokers --entity-default"
	}
	return fmt.Sprintf("kafka-configs.sh%s --alter --entity-type %s %s", c.bootstrap(), entity, change)
}

// unfit tells whether a broker must not be made a leader.
func (c *Checker) oldUnfit(id int32) bool { return c.mayLead(id).Objection() != "" }
