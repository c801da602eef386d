package replay

import (
	"maps"
	"net"
	"slices"

	"kstate/internal/cluster/state"
)

// A bundle includes the brokers' responses to kstate's queries, if there were any. This file replaces
// the names in those responses with aliases, such as "host1" and "topic2". The originals are shared
// and must not change, so each slice and map is copied before it is edited.

// maskAnswers returns the given broker responses as they should appear in a bundle.
func (m *masker) maskAnswers(original state.BrokerAnswers) state.BrokerAnswers {
	if !m.masksNames() || !original.Asked() {
		return original
	}

	masked := original
	masked.Disputes = m.maskPartitions(original.Disputes)

	logDirs := aliases{} // shared, so that a path has the same alias on every broker
	masked.Brokers = map[int32]*state.BrokerAnswer{}
	for _, id := range original.IDs() {
		masked.Brokers[id] = m.maskBrokerAnswer(*original.Brokers[id], logDirs)
	}

	masked.Symptoms = m.maskSymptoms(original.Symptoms)
	return masked
}

// maskBrokerAnswer masks one broker's responses.
func (m *masker) maskBrokerAnswer(b state.BrokerAnswer, logDirs aliases) *state.BrokerAnswer {
	b.Listener = m.maskListener(b.Listener)
	b.Address = m.maskAddress(b.Address)
	b.Dirs = editedCopy(b.Dirs, func(dir *state.LogDir) { dir.Path = logDirs.aliasFor("dir", dir.Path) })

	// Error messages and settings are free text, in which names can't be picked out.
	if b.Err != "" {
		b.Err = maskedText
	}
	b.Gaps = editedCopy(b.Gaps, func(unanswered *state.Gap) { unanswered.Why = maskedText })
	b.Settings = maps.Clone(b.Settings)
	maps.DeleteFunc(b.Settings, settingMayContainName)

	// In these fields, the only names are those of topics.
	b.Refusals = editedCopy(b.Refusals, func(r *state.Refusal) { r.Topic = m.maskTopic(r.Topic) })
	b.Stalls = editedCopy(b.Stalls, func(s *state.Stall) { s.Topic = m.maskTopic(s.Topic) })
	b.Stale = m.maskPartitions(b.Stale)
	b.Logs = maskTopicKeys(m, b.Logs)
	b.Offline = maskTopicKeys(m, b.Offline)
	b.Strays = maskTopicKeys(m, b.Strays)
	return &b
}

// maskSymptoms masks the problems that kstate found by comparing the responses. It starts from an
// empty value, so a kind of symptom that isn't handled here is left out of the bundle.
func (m *masker) maskSymptoms(s state.Symptoms) state.Symptoms {
	var masked state.Symptoms

	// Brokers that are unregistered, hung, or part of another cluster.
	masked.Zombies = editedCopy(s.Zombies, func(broker *state.Zombie) {
		broker.Address = m.maskAddress(broker.Address)
		broker.Leads = maskTopicKeys(m, broker.Leads)
	})
	masked.Hung = editedCopy(s.Hung, func(broker *state.HungBroker) {
		broker.Address = m.maskAddress(broker.Address)
	})
	clusterIDs := aliases{}
	masked.ForeignBrokers = editedCopy(s.ForeignBrokers, func(broker *state.ForeignBroker) {
		broker.Address = m.maskAddress(broker.Address)
		broker.ClusterID = clusterIDs.aliasFor("cluster", broker.ClusterID)
	})

	// Problems of topics and their logs.
	maskInPlace := func(topic *string) { *topic = m.maskTopic(*topic) }
	masked.MissingTopics = editedCopy(s.MissingTopics, maskInPlace)
	masked.StalledFollowers = editedCopy(s.StalledFollowers, func(f *state.StalledFollower) { maskInPlace(&f.Topic) })
	masked.Divergences = editedCopy(s.Divergences, func(d *state.Divergence) { maskInPlace(&d.Topic) })
	masked.EmptyStarts = editedCopy(s.EmptyStarts, func(o *state.Observed) { maskInPlace(&o.Topic) })

	// Consumer offsets beyond the end of the log, and hanging transactions.
	groups := aliases{}
	masked.Overruns = editedCopy(s.Overruns, func(o *state.Overrun) {
		maskInPlace(&o.Topic)
		o.Group = groups.aliasFor("group", o.Group)
	})
	masked.Hanging = editedCopy(s.Hanging, func(t *state.Transaction) { maskInPlace(&t.Topic) })
	return masked
}

// maskAddress turns an address such as "kafka-7:9092" into "host1:9092". It replaces a malformed
// address as a whole.
func (m *masker) maskAddress(address string) string {
	if address == "" {
		return ""
	}

	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return maskedText
	}
	return net.JoinHostPort(m.maskHost(host), port)
}

func (m *masker) maskPartitions(list []state.ReportedPartition) []state.ReportedPartition {
	return editedCopy(list, func(p *state.ReportedPartition) { p.Topic = m.maskTopic(p.Topic) })
}

// maskTopicKeys returns a copy of byTopic whose keys are the topics' aliases.
func maskTopicKeys[V any](m *masker, byTopic map[string]V) map[string]V {
	masked := make(map[string]V, len(byTopic))

	// Sort the topics so that new aliases are numbered in the same order on every run.
	for _, topic := range slices.Sorted(maps.Keys(byTopic)) {
		masked[m.maskTopic(topic)] = byTopic[topic]
	}
	return masked
}

// editedCopy returns a copy of list with edit applied to each element.
func editedCopy[T any](list []T, edit func(*T)) []T {
	list = slices.Clone(list)
	for i := range list {
		edit(&list[i])
	}
	return list
}
