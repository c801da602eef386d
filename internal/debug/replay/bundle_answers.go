package replay

import (
	"maps"
	"net"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
)

// maskedText replaces free text, which may have any name in it.
const maskedText = "masked"

// answers returns the given broker responses as they should appear in a bundle. If masking is on,
// it replaces names with aliases.
func (m *mask) answers(a state.BrokerAnswers) state.BrokerAnswers {
	if !m.masksNames() || !a.Asked() {
		return a
	}
	out, dirs := a, aliases{}
	out.Brokers, out.Disputes = map[int32]*state.BrokerAnswer{}, m.reportedPartitions(a.Disputes)
	for _, id := range a.IDs() {
		b := *a.Brokers[id]
		b.Listener = m.listener(b.Listener)
		b.Address = m.brokerAddress(b.Address)
		if b.Err != "" {
			b.Err = maskedText
		}
		b.Gaps, b.Dirs, b.Refusals, b.Stalls = slices.Clone(b.Gaps), slices.Clone(b.Dirs), slices.Clone(b.Refusals), slices.Clone(b.Stalls)
		for i := range b.Gaps {
			b.Gaps[i].Why = maskedText
		}
		for i := range b.Dirs {
			b.Dirs[i].Path = dirs.aliasFor("dir", b.Dirs[i].Path)
		}
		for i := range b.Refusals {
			b.Refusals[i].Topic = m.topic(b.Refusals[i].Topic)
		}
		for i := range b.Stalls {
			b.Stalls[i].Topic = m.topic(b.Stalls[i].Topic)
		}
		b.Settings = maps.Clone(b.Settings)
		maps.DeleteFunc(b.Settings, mayContainName)
		b.Stale, b.Logs, b.Offline, b.Strays = m.reportedPartitions(b.Stale), byMaskedTopic(m, b.Logs), byMaskedTopic(m, b.Offline), byMaskedTopic(m, b.Strays)
		out.Brokers[id] = &b
	}
	out.Symptoms = m.symptoms(a.Symptoms)
	return out
}

func (m *mask) brokerAddress(address string) string {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return address
	}
	return net.JoinHostPort(m.hosts.aliasFor("host", host), port)
}

func (m *mask) symptoms(s state.Symptoms) state.Symptoms {
	groups, clusters := aliases{}, aliases{}
	maskForeignBroker := func(b *state.ForeignBroker) {
		b.Address = m.brokerAddress(b.Address)
		b.ClusterID = clusters.aliasFor("cluster", b.ClusterID)
	}
	return state.Symptoms{
		Zombies:          editedCopy(s.Zombies, func(z *state.Zombie) { z.Address, z.Leads = m.brokerAddress(z.Address), byMaskedTopic(m, z.Leads) }),
		ForeignBrokers:   editedCopy(s.ForeignBrokers, maskForeignBroker),
		MissingTopics:    editedCopy(s.MissingTopics, func(topic *string) { *topic = m.topic(*topic) }),
		StalledFollowers: editedCopy(s.StalledFollowers, func(x *state.StalledFollower) { x.Topic = m.topic(x.Topic) }),
		Divergences:      editedCopy(s.Divergences, func(x *state.Divergence) { x.Topic = m.topic(x.Topic) }),
		EmptyStarts:      editedCopy(s.EmptyStarts, func(x *state.Observed) { x.Topic = m.topic(x.Topic) }),
		Overruns:         editedCopy(s.Overruns, func(x *state.Overrun) { x.Topic, x.Group = m.topic(x.Topic), groups.aliasFor("group", x.Group) }),
		Hanging:          editedCopy(s.Hanging, func(x *state.Transaction) { x.Topic = m.topic(x.Topic) }),
	}
}

func editedCopy[T any](list []T, edit func(*T)) []T {
	list = slices.Clone(list)
	for i := range list {
		edit(&list[i])
	}
	return list
}

// mayContainName reports whether a setting's value could contain a name or an address, in which
// case a masked bundle omits it.
func mayContainName(name, text string) bool {
	return name != config.Protocol && !harmlessValue.MatchString(text)
}

func (m *mask) reportedPartitions(list []state.ReportedPartition) []state.ReportedPartition {
	return editedCopy(list, func(b *state.ReportedPartition) { b.Topic = m.topic(b.Topic) })
}

func byMaskedTopic[V any](m *mask, byTopic map[string]V) map[string]V {
	out := make(map[string]V, len(byTopic))
	for _, topic := range slices.Sorted(maps.Keys(byTopic)) { // new aliases are numbered in this order
		out[m.topic(topic)] = byTopic[topic]
	}
	return out
}
