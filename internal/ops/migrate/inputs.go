package migrate

import (
	"cmp"
	"maps"
	"slices"

	"kstate/internal/config"
	"kstate/model"
)

// Inputs holds the information for Check that isn't in the znodes.
type Inputs struct {
	Processes  []Process
	Overrides  *config.Broker        // take precedence over each ZooKeeper-mode broker's settings; may be nil
	TopicIDs   map[string]model.Uuid // the topic IDs that the brokers use; nil if they weren't queried
	Identities []string              // who may change znodes, as scheme:id, if the snapshot doesn't say
}

// processesWithOverrides returns a copy of the processes, with the overrides applied to each broker
// in ZooKeeper mode.
func (k *Inputs) processesWithOverrides() []Process {
	list := slices.Clone(k.Processes)
	for i := range list {
		if p := &list[i]; p.isZooKeeperBroker() {
			settings := map[string]string{}
			maps.Copy(settings, p.Settings)
			maps.Copy(settings, k.Overrides.Texts())
			p.Settings = settings
		}
	}
	return list
}

// brokerSettings returns the broker settings on which the checks of znodes depend. If the brokers
// differ, the last one wins.
func (k *Inputs) brokerSettings() (b *config.Broker) {
	for i := range k.Processes {
		p := &k.Processes[i]
		if p.isController() {
			continue
		}
		if v := cmp.Or(p.Settings[config.ListenerName], p.Settings[config.ListenerProtocol]); v != "" {
			b = b.With(p.Name, config.ListenerName, v)
		}
		if v := p.Settings[config.DeleteTopicEnable]; v != "" {
			b = b.With(p.Name, config.DeleteTopicEnable, v)
		}
	}
	return k.Overrides.Over(b)
}

// listenerFromControllerFiles returns the inter-broker listener from the controllers' files. Without
// any broker's settings, that is a better guess than Kafka's default. The result is nil if a broker's
// settings are given, or if no file names the listener.
func (k *Inputs) listenerFromControllerFiles() (b *config.Broker) {
	for i := range k.Processes {
		p := &k.Processes[i]
		if !p.isController() {
			return nil
		}
		if name := p.Settings[config.ListenerName]; name != "" {
			b = b.With(p.Name, config.ListenerName, name)
		}
	}
	return b
}
