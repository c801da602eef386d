package replay

import (
	"maps"
	"net"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
)

// This file masks the names in the brokers' responses, which a bundle includes if the brokers were
// queried. The originals are left unchanged, so each slice and map is copied before it is edited.

// maskedText replaces text that could contain any name.
const maskedText = "masked"

// answers returns the given broker responses as they should appear in a bundle.
func (m *mask) answers(original state.BrokerAnswers) state.BrokerAnswers {
	if !m.masksNames() || !original.Asked() {
		return original
	}

	masked := original
	masked.Disputes = m.reportedPartitions(original.Disputes)

	dirs := aliases{}
	masked.Brokers = map[int32]*state.BrokerAnswer{}
	for _, id := range original.IDs() {
		masked.Brokers[id] = m.brokerAnswer(*original.Brokers[id], dirs)
	}

	masked.Symptoms = m.symptoms(original.Symptoms)
	return masked
}

// brokerAnswer masks one broker's response. All brokers share dirs, the aliases of log directories.
func (m *mask) brokerAnswer(b state.BrokerAnswer, dirs aliases) *state.BrokerAnswer {
	b.Listener = m.listener(b.Listener)
	b.Address = m.brokerAddress(b.Address)
	b.Dirs = editedCopy(b.Dirs, func(dir *state.LogDir) { dir.Path = dirs.aliasFor("dir", dir.Path) })

	// Free text can't be masked selectively.
	if b.Err != "" {
		b.Err = maskedText
	}
	b.Gaps = editedCopy(b.Gaps, func(gap *state.Gap) { gap.Why = maskedText })
	b.Settings = maps.Clone(b.Settings)
	maps.DeleteFunc(b.Settings, mayContainName)

	b.Refusals = editedCopy(b.Refusals, func(r *state.Refusal) { r.Topic = m.topic(r.Topic) })
	b.Stalls = editedCopy(b.Stalls, func(s *state.Stall) { s.Topic = m.topic(s.Topic) })
	b.Stale = m.reportedPartitions(b.Stale)
	b.Logs = byMaskedTopic(m, b.Logs)
	b.Offline = byMaskedTopic(m, b.Offline)
	b.Strays = byMaskedTopic(m, b.Strays)
	return &b
}

// brokerAddress replaces the host in an address with its alias, and a malformed address as a whole.
func (m *mask) brokerAddress(address string) string {
	if address == "" {
		return ""
	}

	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return maskedText
	}
	return net.JoinHostPort(m.hosts.aliasFor("host", host), port)
}

// symptoms masks the problems that the responses revealed. It starts from an empty value, so a kind
// of symptom that isn't handled here is left out of the bundle.
func (m *mask) symptoms(s state.Symptoms) state.Symptoms {
	var masked state.Symptoms
	groups, clusters := aliases{}, aliases{}

	masked.Zombies = editedCopy(s.Zombies, func(z *state.Zombie) {
		z.Address = m.brokerAddress(z.Address)
		z.Leads = byMaskedTopic(m, z.Leads)
	})
	masked.Hung = editedCopy(s.Hung, func(h *state.HungBroker) { h.Address = m.brokerAddress(h.Address) })
	masked.ForeignBrokers = editedCopy(s.ForeignBrokers, func(b *state.ForeignBroker) {
		b.Address = m.brokerAddress(b.Address)
		b.ClusterID = clusters.aliasFor("cluster", b.ClusterID)
	})

	masked.MissingTopics = editedCopy(s.MissingTopics, func(topic *string) { *topic = m.topic(*topic) })
	masked.StalledFollowers = editedCopy(s.StalledFollowers, func(f *state.StalledFollower) { f.Topic = m.topic(f.Topic) })
	masked.Divergences = editedCopy(s.Divergences, func(d *state.Divergence) { d.Topic = m.topic(d.Topic) })
	masked.EmptyStarts = editedCopy(s.EmptyStarts, func(o *state.Observed) { o.Topic = m.topic(o.Topic) })

	masked.Overruns = editedCopy(s.Overruns, func(o *state.Overrun) {
		o.Topic = m.topic(o.Topic)
		o.Group = groups.aliasFor("group", o.Group)
	})
	masked.Hanging = editedCopy(s.Hanging, func(t *state.Transaction) { t.Topic = m.topic(t.Topic) })
	return masked
}

func (m *mask) reportedPartitions(list []state.ReportedPartition) []state.ReportedPartition {
	return editedCopy(list, func(p *state.ReportedPartition) { p.Topic = m.topic(p.Topic) })
}

// editedCopy returns a copy of list with edit applied to each element.
func editedCopy[T any](list []T, edit func(*T)) []T {
	list = slices.Clone(list)
	for i := range list {
		edit(&list[i])
	}
	return list
}

// byMaskedTopic returns a copy of byTopic whose keys are the topics' aliases.
func byMaskedTopic[V any](m *mask, byTopic map[string]V) map[string]V {
	masked := make(map[string]V, len(byTopic))

	// Sort the topics so that new aliases are numbered in the same order on every run.
	for _, topic := range slices.Sorted(maps.Keys(byTopic)) {
		masked[m.topic(topic)] = byTopic[topic]
	}
	return masked
}

// mayContainName reports whether a setting's value could contain a name or an address, in which
// case a masked bundle omits it.
func mayContainName(setting, value string) bool {
	return setting != config.Protocol && !harmlessValue.MatchString(value)
}
