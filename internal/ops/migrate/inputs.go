package migrate

import (
	"cmp"
	"maps"
	"slices"

	"kstate/internal/config"
	"kstate/model"
)

// Inputs holds the information for Check that isn't in the znodes. Every field is optional.
type Inputs struct {
	// Processes are the brokers and KRaft controllers whose settings are known.
	Processes []Process

	// Overrides take precedence over the settings of each broker in ZooKeeper mode.
	Overrides *config.Broker

	// TopicIDs holds the IDs that the brokers use, by topic name. It is nil if they weren't queried.
	TopicIDs map[string]model.Uuid

	// Identities lists who may change Kafka's znodes, as scheme:id, for a snapshot that lacks their ACLs.
	Identities []string

	// Dangers describes what is wrong with a migration that is under way.
	Dangers []string
}

// processesWithOverrides returns a copy of the processes, with the overrides applied to each broker
// in ZooKeeper mode.
func (in *Inputs) processesWithOverrides() []Process {
	processes := slices.Clone(in.Processes)
	for i := range processes {
		if p := &processes[i]; p.isZooKeeperBroker() {
			merged := map[string]string{}
			maps.Copy(merged, p.Settings)
			maps.Copy(merged, in.Overrides.Texts())
			p.Settings = merged
		}
	}
	return processes
}

// brokerSettings returns the overrides, and the two broker settings on which the checks of znodes
// depend: the inter-broker listener and delete.topic.enable. If the brokers differ, the last one wins.
func (in *Inputs) brokerSettings() *config.Broker {
	var settings *config.Broker // nil is a valid, empty set
	for i := range in.Processes {
		p := &in.Processes[i]
		if p.isController() {
			continue
		}

		// A listener without a name of its own is named after its security protocol.
		listener := cmp.Or(p.Settings[config.ListenerName], p.Settings[config.ListenerProtocol])
		if listener != "" {
			settings = settings.With(p.Name, config.ListenerName, listener)
		}
		if enabled := p.Settings[config.DeleteTopicEnable]; enabled != "" {
			settings = settings.With(p.Name, config.DeleteTopicEnable, enabled)
		}
	}
	return in.Overrides.Over(settings)
}

// listenerFromControllerFiles returns settings that hold only the inter-broker listener, as the
// controllers' files name it. Without any broker's settings, that is a better guess than Kafka's
// default. The result is nil if a broker's settings are given, or if no file names the listener.
func (in *Inputs) listenerFromControllerFiles() *config.Broker {
	var settings *config.Broker
	for i := range in.Processes {
		p := &in.Processes[i]
		if !p.isController() {
			return nil
		}
		if listener := p.Settings[config.ListenerName]; listener != "" {
			settings = settings.With(p.Name, config.ListenerName, listener)
		}
	}
	return settings
}
