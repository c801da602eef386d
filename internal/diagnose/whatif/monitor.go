package whatif

import (
	"reflect"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// Monitor keeps the findings of a changing cluster up to date. It decodes only the znodes that have
// changed, and runs the rules only for topics that have changed or have findings. The zero value
// is ready for use, by one goroutine.
type Monitor struct {
	// Migration judges a migration by the znodes alone. It may be nil.
	Migration func(*state.Cluster) *model.Migration

	migration *model.Migration
	snap      *state.Snapshot
	survey    *state.Cluster
	sound     map[string]bool // topics without findings that have not changed since
	list      []model.Finding // of the znodes, until their remedies were tried
	ofFrame   []model.Finding
	failed    error // of a copy
	last      *model.Attention
}

// Look finds what is wrong now. f is the frame of about that
// moment. The result is nil if nothing has changed. Otherwise it still has the remedies of the last
// time: call Try for the new ones.
func (m *Monitor) Look(snap *state.Snapshot, f *model.Frame) *model.Attention {
	changed := m.update(snap)
	ofFrame := rules.OfFrame(f, m.survey)
	was := m.migration
	if f.Mode.Beside() && f.Past == nil || m.Migration == nil { // an observer knows more than the znodes
		m.migration = f.Migration
	} else if changed {
		m.migration = m.Migration(m.survey)
	}
	if m.migration != nil {
		ofFrame = append(ofFrame, m.migration.Dangers...)
	}
	if !changed && m.last != nil && m.migration == was && reflect.DeepEqual(ofFrame, m.ofFrame) {
		return nil
	}
	m.ofFrame = ofFrame
	var stops []state.ZnodeError
	stops, m.failed = StartupBlockers(m.file(setOf(doubtful(m.survey))), m.survey)
	m.list = rules.FindingsExcept(m.sound, m.survey, nil, stops)
	for i := 0; i < len(m.list) && m.migration != nil && len(m.migration.Phases) == 1; i++ {
		if x := &m.list[i]; x.Kind == "kraft-controller" && x.Severity == model.SeverityError { // in a known phase, that is intended
			x.Severity, x.Text = model.SeverityWarning, "KRaft controllers own the cluster: "+m.migration.Text
		}
	}
	return m.attention(f.Now, true)
}

// Cluster is what the znodes showed at the last Look. It is valid until the next.
func (m *Monitor) Cluster() *state.Cluster { return m.survey }

// Jump says that the next look is at another time, so that nothing is carried over from the last one.
func (m *Monitor) Jump() { m.last = nil }

// Try tries on copies what helps. Call it once after each Look that has found a change.
func (m *Monitor) Try() *model.Attention {
	if len(m.list) > 0 {
		Remedies(m.file(m.worthTrying()), m.survey, m.list)
	}
	a := m.attention(0, false)
	m.list = nil
	return a
}

// update brings the survey up to date, and tells whether anything has changed.
func (m *Monitor) update(snap *state.Snapshot) (changed bool) {
	if m.survey == nil || !m.survey.Config().Equal(snap.Config) {
		m.snap, m.survey, m.sound, changed = state.NewSnapshot(""), state.NewCluster(snap.Config), map[string]bool{}, true
	}
	znodes.Diff(&m.snap.Znodes, &snap.Znodes, func(z model.Znode) {
		m.survey.Apply(z)
		changed = true
		switch ref := model.ParsePath(z.Path); {
		case ref.Topic != "":
			delete(m.sound, ref.Topic)
		case ref.Kind != model.IsrChangeZnode: // brokers, epochs and settings matter to every topic
			clear(m.sound)
		}
	})
	m.snap = snap
	return changed
}

func setOf(names []string) map[string]bool {
	set := map[string]bool{}
	for _, name := range names {
		set[name] = true
	}
	return set
}

// file is the snapshot with only these topics.
func (m *Monitor) file(topics map[string]bool) *state.Snapshot {
	return m.snap.OnlyTopics(func(topic string) bool { return topics[topic] })
}

// worthTrying are the topics that a copy needs: those of the worst findings, and those that a remedy
// could harm.
func (m *Monitor) worthTrying() map[string]bool {
	topics := setOf(append(doubtful(m.survey), endangered(m.survey)...))
	for i, left := 0, maxTried; i < len(m.list) && left > 0; i++ {
		about := m.list[i].About()
		if about.Kind == model.BrokerSubject {
			about.Topic = inSyncTopic(m.survey, about.Broker)
		}
		if t := m.survey.View().Topic(about.Topic); t != nil && !topics[t.Name] {
			left -= t.PartitionCount()
		}
		topics[about.Topic] = true
	}
	return topics
}

func (m *Monitor) attention(now int64, trying bool) *model.Attention {
	a := &model.Attention{Health: m.survey.Health(), Unknown: m.survey.Outdated(), Concerns: rules.Concerns(rules.Join(m.list, m.ofFrame)), View: m.survey.Freeze(), Trying: trying, Migration: m.migration}
	if blind := m.survey.UnreadableRoots(); blind != nil {
		a.Unknown = "kstate may not read " + strings.Join(blind, ", ")
	} else if m.failed != nil {
		a.Unknown = "kstate could not copy the cluster: " + m.failed.Error()
	}
	for i := range m.ofFrame {
		if m.ofFrame[i].Kind == "partition-not-initialized" {
			a.Offline++
		}
	}
	for c := range a.All {
		switch c.Kind {
		case "broker-down":
			a.BrokersDown++
		case "deletion-blocked":
			a.DeletionsWaiting += c.Count
		}
		switch was := m.before(c); {
		case was != nil:
			c.Since, c.Earlier = was.Since, was.Earlier
			if trying && c.Text == was.Text {
				c.Fix = was.Fix
			}
		case m.last == nil:
			c.Since, c.Earlier = m.thereBy(c, now), true
		default:
			c.Since = now
		}
	}
	m.last = a
	return a
}

// before is the same concern at the last look, or nil. It may have had another cause then.
func (m *Monitor) before(c *model.Concern) *model.Concern {
	for was := range m.last.All {
		if was.Text == c.Text {
			return was
		}
	}
	return m.last.Find(c.Key)
}

// thereBy is the earliest time at which the znodes prove that a concern was there. That is when its
// znodes were last written, if nothing else has a part in it; a broker that goes leaves no time.
func (m *Monitor) thereBy(c *model.Concern, now int64) int64 {
	written := func(path string) int64 {
		if n := m.snap.Znodes.Find(path); n != nil && n.Mtime > 0 {
			return n.Mtime
		}
		return now
	}
	since := now
	for _, tp := range c.Partitions {
		if c.Kind == "under-replicated" || c.Kind == "leader-not-preferred" || c.Kind == "offline-partition" && m.survey.View().Partition(tp).Leader() == model.NoLeader {
			since = min(since, max(written(model.TopicPartitionStatePath(tp)), written(model.TopicPath(tp.Topic))))
		}
	}
	for _, topic := range c.Topics {
		if strings.HasPrefix(c.Kind, "deletion-") {
			since = min(since, written(model.DeleteTopicPath(topic)))
		}
	}
	return since
}
