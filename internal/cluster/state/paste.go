package state

import (
	"fmt"

	"kstate/model"
)

// Paste says how much is known of a cluster that somebody has pasted: the output of a tool that
// describes topics. Its snapshot has znodes only for what the text shows. So a znode that is missing
// means nothing, and no epoch, version or time is known. The zero value is for all other sources.
type Paste struct {
	Tool       string `json:"tool"`                 // whose output it is
	Brokers    bool   `json:"brokers,omitempty"`    // it lists the brokers that are up
	Settings   bool   `json:"settings,omitempty"`   // it has the settings of each of its topics
	Partitions bool   `json:"partitions,omitempty"` // it has all partitions of each of its topics
}

// missingFacts are the facts that the paste does not show.
func (p Paste) missingFacts() Facts {
	shown := ZooKeeperMode | States | Deletions
	if p.Brokers {
		shown |= LiveBrokers
	}
	if p.Partitions {
		shown |= Assignments
	}
	if p.Settings {
		shown |= TopicSettings
	}
	return AllFacts &^ shown
}

// NoEpoch is the value of each epoch in the znodes of a paste.
const NoEpoch = -1

// Pasted tells that the cluster is known only from a paste.
func (c Config) Pasted() bool { return c.Paste != Paste{} }

// Pasted is that of its Config.
func (s *Cluster) Pasted() bool { return s.config.Pasted() }

// NotKnown lists what a verdict could not look at: what a paste does not show, or what brokers
// and ZooKeeper servers that were asked have not told.
func (s *Cluster) NotKnown() (list []string) {
	if !s.Pasted() {
		return append(s.answers.NotKnown(), s.silentServers()...)
	}
	p, controller := s.config.Paste, "the controller"
	if !p.Brokers {
		list = append(list, "which brokers are registered (leaders and their in-sync followers are assumed to be up)")
	}
	if !p.Partitions {
		list = append(list, "the other partitions in these topics")
	}
	if !p.Settings {
		list = append(list, "the topics' own settings, such as min.insync.replicas")
	}
	if s.controller != nil {
		controller = "whether the controller is working"
	}
	return append(list, fmt.Sprintf("%s, epochs, other topics, and anything else that %s does not show (pass --zookeeper)", controller, p.Tool))
}

// silentServers has a line for each ZooKeeper server that may be frozen or off, or only out of kstate's reach.
func (s *Cluster) silentServers() (lines []string) {
	if s.ensemble == nil {
		return nil
	}
	for _, server := range s.ensemble.Servers {
		if server.State == model.ServerUnknown || server.State == model.ServerUnreachable {
			lines = append(lines, fmt.Sprintf("whether ZooKeeper server %s is working: it %s", server.Address, server.State))
		}
	}
	return lines
}
