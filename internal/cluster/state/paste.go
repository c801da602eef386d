package state

import (
	"fmt"

	"kstate/model"
)

// A Paste describes tool output that a user supplied in place of a live cluster, such as the output
// of kafka-topics.sh --describe. The resulting snapshot has znodes only for the data in the text,
// so a missing znode proves nothing. Epochs, versions and timestamps are unknown. The zero value
// means that the source was not pasted text.
type Paste struct {
	Tool       string `json:"tool"`                 // the tool that printed the text
	Brokers    bool   `json:"brokers,omitempty"`    // the text lists the live brokers
	Settings   bool   `json:"settings,omitempty"`   // the text shows the configs of each of its topics
	Partitions bool   `json:"partitions,omitempty"` // the text shows all partitions of each of its topics
}

// missingFacts returns the facts that the pasted text does not provide.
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

// Pasted reports whether the cluster was read from a tool's pasted output.
func (c Config) Pasted() bool { return c.Paste != Paste{} }

// Pasted reports whether the cluster was read from a tool's pasted output.
func (s *Cluster) Pasted() bool { return s.config.Pasted() }

// NotKnown lists the information that was unavailable for a diagnosis, one item per line. For
// pasted tool output, it lists what the text omits. Otherwise it lists what the brokers and
// ZooKeeper servers failed to report.
func (s *Cluster) NotKnown() (list []string) {
	if !s.Pasted() {
		return append(s.answers.NotKnown(), s.silentServers()...)
	}

	paste := s.config.Paste
	if !paste.Brokers {
		list = append(list, "which brokers are registered (leaders and their in-sync followers are assumed to be up)")
	}
	if !paste.Partitions {
		list = append(list, "the other partitions in these topics")
	}
	if !paste.Settings {
		list = append(list, "the topics' own settings, such as min.insync.replicas")
	}

	// Some tools name the controller, but none shows whether it works.
	aboutController := "the controller"
	if s.controller != nil {
		aboutController = "whether the controller is working"
	}
	rest := fmt.Sprintf("%s, epochs, other topics, and anything else that %s does not show (pass --zookeeper)",
		aboutController, paste.Tool)
	return append(list, rest)
}

// silentServers returns a line for each ZooKeeper server that may be frozen, down or merely
// unreachable from kstate.
func (s *Cluster) silentServers() (lines []string) {
	if s.ensemble == nil {
		return nil
	}
	for _, server := range s.ensemble.Servers {
		if server.State == model.ServerUnknown || server.State == model.ServerUnreachable {
			line := fmt.Sprintf("whether ZooKeeper server %s is working: it %s", server.Address, server.State)
			lines = append(lines, line)
		}
	}
	return lines
}
