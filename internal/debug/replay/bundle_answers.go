package replay

import (
	"io"
	"maps"
	"net"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
)

// maskedText replaces free text, which may have any name in it.
const maskedText = "masked"

// answers returns what a bundle shows of the brokers' answers.
func (m *mask) answers(a state.BrokerAnswers) state.BrokerAnswers {
	if !m.on() || !a.Asked() {
		return a
	}
	out, dirs := a, aliases{}
	out.Brokers, out.Disputes = map[int32]*state.BrokerAnswer{}, m.beliefs(a.Disputes)
	for _, id := range a.IDs() {
		b := *a.Brokers[id]
		b.Listener = m.listener(b.Listener)
		if host, port, err := net.SplitHostPort(b.Address); err == nil {
			b.Address = net.JoinHostPort(m.hosts.of("host", host), port)
		}
		if b.Err != "" {
			b.Err = maskedText
		}
		b.Gaps, b.Dirs, b.Refusals, b.Stalls = slices.Clone(b.Gaps), slices.Clone(b.Dirs), slices.Clone(b.Refusals), slices.Clone(b.Stalls)
		for i := range b.Gaps {
			b.Gaps[i].Why = maskedText
		}
		for i := range b.Dirs {
			b.Dirs[i].Path = dirs.of("dir", b.Dirs[i].Path)
		}
		for i := range b.Refusals {
			b.Refusals[i].Topic = m.topic(b.Refusals[i].Topic)
		}
		for i := range b.Stalls {
			b.Stalls[i].Topic = m.topic(b.Stalls[i].Topic)
		}
		b.Settings = maps.Clone(b.Settings)
		maps.DeleteFunc(b.Settings, mayNameSomething)
		b.Stale, b.Logs, b.Offline, b.Strays = m.beliefs(b.Stale), byMaskedTopic(m, b.Logs), byMaskedTopic(m, b.Offline), byMaskedTopic(m, b.Strays)
		out.Brokers[id] = &b
	}
	return out
}

// mayNameSomething finds the settings that a masked bundle leaves out.
func mayNameSomething(name, text string) bool {
	return name != config.Protocol && !harmless().MatchString(text)
}

func (m *mask) beliefs(list []state.Belief) []state.Belief {
	list = slices.Clone(list)
	for i := range list {
		list[i].Topic = m.topic(list[i].Topic)
	}
	return list
}

func byMaskedTopic[V any](m *mask, byTopic map[string]V) map[string]V {
	out := make(map[string]V, len(byTopic))
	for _, topic := range slices.Sorted(maps.Keys(byTopic)) { // new aliases are numbered in this order
		out[m.topic(topic)] = byTopic[topic]
	}
	return out
}

// readAnswers reads the brokers' answers in a bundle.
func readAnswers(bundle bundleFiles) (answers state.BrokerAnswers, err error) {
	err = bundle.read(treeFile, func(in io.Reader) error {
		snap, err := state.ReadSnapshot(in)
		if err == nil {
			answers = snap.Brokers
		}
		return err
	})
	return answers, err
}
