package audit

import (
	"cmp"
	"context"
	"reflect"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// A Monitor keeps the findings for a changing cluster up to date. It decodes only the znodes that
// have changed. It rechecks only topics that have changed or already have findings, unless there
// are new broker responses or a cluster-wide change. The zero value is ready to use. A Monitor is
// not safe for concurrent use.
type Monitor struct {
	// Migration judges a migration by the znodes alone. It may be nil.
	Migration func(*state.Cluster) *model.Migration
	// Decode makes the cluster of the first snapshot, if somebody has one nearly like it. It may be nil.
	Decode func(*state.Snapshot) *state.Cluster
	// Timeouts is state.DefaultTimeouts if it is not set.
	Timeouts state.Timeouts

	migration     *model.Migration
	snap          *state.Snapshot
	cluster       *state.Cluster
	audit         *Audit          // from the last Check
	sound         map[string]bool // topics without findings that have not changed since
	znodeFindings []model.Finding // of the znodes, until their remedies were tried
	frameFindings []model.Finding
	tracker       state.LossTracker
	flaps         state.FlapTracker
	losses        []state.Loss
	resets        int // of the last frame
	minISR        *model.MinISR
	sizes         map[string]model.TopicSize
	brokers       brokerMemory
	stopped       []int32
	longStale     []int32
	busy          []int32 // see rules.Checker.BusyBrokers
	hold          rules.Hold
	blockers      rules.Blockers
	order         *model.SavedOrder // of the last frame
	drained       map[int32]model.Drain
	failed        error // of a copy
	last          *model.Attention
	forkedAt      *model.Attention // the last one of the monitor that this is a fork of
	now           int64            // time of the last Check
}

// Check updates the findings from snap and f, which should be from about the same time. It returns
// the new result, or nil if nothing has changed. A new result still carries the previous remedies,
// so the caller must call Monitor.Try to refresh them.
func (m *Monitor) Check(snap *state.Snapshot, f *model.Frame) *model.Attention {
	if f.Resets != m.resets { // this is another cluster, with the same names
		*m = Monitor{Migration: m.Migration, Decode: m.Decode, Timeouts: m.Timeouts, resets: f.Resets}
	}
	changed := m.update(snap, f.Now)
	changed = m.tick(f) || changed
	if changed || m.last == nil {
		m.brokers.update(m.cluster, f.Now)
	}
	if changed || f.SavedOrder != m.order {
		m.order, m.drained = f.SavedOrder, drains(snap, m.cluster.View(), f.SavedOrder)
	}
	if hold := rules.HoldOf(f); hold != m.hold {
		if hold.Untried != m.hold.Untried && m.last != nil { // the last remedies would promise too much
			a := *m.last // frames hold the original
			a.Concerns = withoutRemedies(a.Concerns)
			m.last = &a
		}
		m.hold, changed = hold, true
	}
	blockers := rules.BlockersOf(m.cluster, f, m.blockers)
	changed = changed || !blockers.Equal(m.blockers)
	m.blockers = blockers
	if changed {
		m.tracker.NoteDeletions(m.cluster, ownMemory(f), f.Now)
		m.losses = m.tracker.Losses(m.cluster, f.Now)
	}
	if !changed && len(m.busy) > 0 {
		changed = !slices.Equal(m.busy, m.audit.checker.BusyBrokers()) || !slices.Equal(m.longStale, m.brokers.longStale(f.Now))
	}
	outdated := changed || m.audit == nil
	if outdated {
		m.prepareAudit(f)
	}
	ofFrame := rules.OfCluster(m.cluster).With(rules.Facts{Drained: m.drained, Blockers: m.blockers}).WithLosses(m.losses).
		GuardedBy(m.audit.checker, m.audit.Target).OfFrame(f)
	was := m.migration
	if f.Mode.Beside() && f.Past == nil || m.Migration == nil { // an observer knows more than the znodes
		m.migration = f.Migration
	} else if changed {
		m.migration = m.Migration(m.cluster)
	}
	if m.migration != nil {
		ofFrame = append(ofFrame, m.migration.Dangers...)
	}
	rules.MarkOfFrame(ofFrame)
	if !changed && m.last != nil && m.migration == was && reflect.DeepEqual(ofFrame, m.frameFindings) {
		return nil
	}
	m.frameFindings = ofFrame
	if !outdated {
		m.prepareAudit(f)
	}
	m.znodeFindings = m.audit.checker.FindingsExcept(m.sound, rules.ByBroker, nil)
	demoteKRaftController(m.znodeFindings, m.migration)
	m.now = f.Now
	return m.attention(true)
}

// ownMemory returns the in-memory state of kstate's own controller, or nil if kstate isn't the controller.
func ownMemory(f *model.Frame) *model.View {
	if !f.Controller.Self {
		return nil
	}
	return f.View
}

// demoteKRaftController lowers the KRaftController finding from an error to a warning, because a
// KRaft controller is expected during a migration. It does so only if the migration's phase is
// known or the migration has an error that must be listed first, such as a lost quorum. It does
// nothing if migration is nil.
func demoteKRaftController(list []model.Finding, migration *model.Migration) {
	isError := func(f model.Finding) bool { return f.Severity == model.SeverityError }
	if migration == nil || len(migration.Phases) != 1 && !slices.ContainsFunc(migration.Dangers, isError) {
		return
	}
	for i := range list {
		if f := &list[i]; rules.KindOf(f) == rules.KRaftController && isError(*f) {
			f.Severity = model.SeverityWarning
			f.Text = "KRaft controllers own the cluster: " + migration.Text
		}
	}
}

func (m *Monitor) prepareAudit(f *model.Frame) {
	var blockers []state.ZnodeError
	blockers, m.failed = whatif.StartupBlockers(context.Background(), m.snap, m.cluster)
	m.stopped = m.brokers.stopped(m.cluster, f)
	m.audit = newAudit(m.snap, m.cluster, blockers, m.stopped...)
	m.longStale = m.brokers.longStale(f.Now)
	m.audit.checker.WithLongStale(m.longStale).WithLosses(m.losses).WithHold(m.hold).WithBlockers(m.blockers)
	m.busy = m.audit.checker.BusyBrokers()
	if !f.Mode.Replays() {
		m.audit.Target.ZooKeeper = cmp.Or(f.Address, f.Source)
	}
}

// Explain returns an explanation of what is wrong with subject, based on the znodes from the last
// Check. The boolean argument controls whether it also simulates and includes the remedies.
func (m *Monitor) Explain(subject model.Subject, try bool) (*model.Explanation, error) {
	return m.ExplainBy(m.audit.checker, subject, try)
}

// ExplainBy is like Explain but takes the subject's state from c. For example, c may reflect a
// controller's in-memory state instead of the znodes.
func (m *Monitor) ExplainBy(c *rules.Checker, subject model.Subject, try bool) (*model.Explanation, error) {
	e, err := c.WithBlockers(m.blockers).ExplainWith(subject, m.audit.checker, m.frameFindings, m.audit.Target)
	if err == nil && try {
		m.audit.addRemediesTo(e, m.frameFindings)
	}
	return e, err
}

// Jump notifies m that the next Check will be for an unrelated point in time. It discards the
// history that m would otherwise carry over.
func (m *Monitor) Jump() {
	m.last = nil
	m.blockers = nil
	m.brokers = brokerMemory{}
	if m.cluster != nil {
		m.cluster.Interrupt()
	}
}

// tick advances the cluster's clock to the time of f and reports whether that may change any findings.
func (m *Monitor) tick(f *model.Frame) (changed bool) {
	if f.Mode.Beside() && !f.Connection.Connected { // what the controller does meanwhile is not seen
		m.cluster.Interrupt()
	}
	was := m.cluster.Backlog()
	started := m.cluster.NewlyRegistered()
	m.cluster.Tick(f.Now, cmp.Or(m.Timeouts, state.DefaultTimeouts), isSupervised(f))
	m.snap = m.snap.Fork()
	m.snap.Timing = m.cluster.Timing()
	flapped := m.flaps.Update(m.cluster, f.Now)
	return flapped || !m.cluster.Backlog().Agrees(was) || !slices.Equal(started, m.cluster.NewlyRegistered())
}

// isSupervised reports whether f shows kstate's own controller as paused, slowed down or idle (see
// state.Timing.Supervised). An idle controller doesn't count in control mode, because kstate's copy
// of the znodes may lag behind the controller there.
func isSupervised(f *model.Frame) bool {
	held := f.Past != nil || f.Run == model.Paused || f.Pace > 0
	idle := f.At == nil && f.QueueLen == 0
	switch f.Mode {
	case model.LabMode, model.ReplayMode:
		return held || idle
	case model.ControlMode:
		return held
	}
	return false
}

// Try simulates the remedies for the current findings and returns the updated result. Call it once
// after each Check that returns a non-nil result.
func (m *Monitor) Try() *model.Attention {
	m.audit.AddRemedies(m.znodeFindings)
	a := m.attention(false)
	m.znodeFindings = nil
	return a
}

// update applies snap to the monitor's cluster and reports whether anything changed.
func (m *Monitor) update(snap *state.Snapshot, now int64) (changed bool) {
	sizesOutdated := m.cluster == nil || snap.Brokers.At != m.snap.Brokers.At
	switch {
	case m.cluster == nil && m.Decode != nil:
		m.snap, m.cluster, m.sound, changed = snap, m.Decode(snap), map[string]bool{}, true
	case m.cluster == nil:
		m.snap, m.cluster, m.sound, changed = state.NewSnapshot(""), state.NewCluster(snap.Config), map[string]bool{}, true
	case !m.cluster.Config().Equal(snap.Config):
		m.cluster.SetConfig(snap.Config)
		clear(m.sound)
		changed = true
	}
	znodes.Diff(&m.snap.Znodes, &snap.Znodes, func(z model.Znode) {
		m.tracker.NoteZnode(m.cluster, &z)
		m.flaps.NoteZnode(m.cluster, &z, now)
		ref := model.ParsePath(z.Path)
		if ref.Kind == model.TopicZnode && z.Stat.Czxid != m.cluster.TopicCzxid(ref.Topic) {
			_, hasSize := m.sizes[ref.Topic]
			sizesOutdated = sizesOutdated || hasSize // a recreated topic must not inherit the old one's size
		}
		m.cluster.Apply(z)
		changed = true
		switch {
		case ref.Topic != "":
			delete(m.sound, ref.Topic)
		case ref.Kind != model.IsrChangeZnode: // brokers, epochs and settings matter to every topic
			clear(m.sound)
		}
	})
	observedMore := m.cluster.SetObservedChanges(snap.ObservedChanges)
	if observedMore || snap.Brokers.At != m.snap.Brokers.At {
		clear(m.sound)
		changed = true
	}
	if changed { // a broker that has restarted is no longer what it said
		m.cluster.SetBrokerAnswers(snap.Brokers)
		m.minISR = m.cluster.MinISRs()
	}
	if sizesOutdated {
		m.sizes = topicSizes(m.cluster)
	}
	m.snap = snap
	return changed
}

func (m *Monitor) attention(trying bool) *model.Attention {
	list := rules.BehindPause(rules.Join(m.znodeFindings, m.frameFindings))
	if !trying {
		rules.ShareRemedies(list, m.frameFindings)
	}
	a := &model.Attention{Health: m.cluster.Health(), Unknown: m.cluster.Outdated(), Concerns: rules.Concerns(list), View: m.cluster.Freeze(), Trying: trying, Migration: m.migration}
	a.Deletions = rules.Deletions(m.znodeFindings, m.frameFindings)
	if trying || m.last == nil {
		a.Services, a.Assumed = services(m.cluster, list), m.cluster.Assumed()
	} else {
		a.Services, a.Assumed = m.last.Services, m.last.Assumed
	}
	a.Offline = a.Services.Counts[model.ServiceOffline]
	a.Departed, a.Drained = m.brokers.departed, m.drained
	a.OfflineDeleting, a.MinISR = offlineDeleting(a.View), m.minISR
	a.Flapping = flappingReplicas(m.cluster)
	a.Sizes = m.sizes
	a.Brokers, a.Gaps = brokerReports(m.cluster, m.stopped), gaps(m.cluster.BrokerAnswers())
	if missing := m.cluster.Coverage().Unread().CheckFacts(state.Listings); missing != nil {
		a.Unknown = missing.Why()
	} else if m.failed != nil {
		a.Unknown = "kstate could not copy the cluster: " + m.failed.Error()
	}
	for c := range a.All {
		switch rules.Kind(c.Kind) {
		case rules.BrokerDown:
			a.BrokersDown += len(c.Others)
		case rules.DeletionBlocked:
			a.DeletionsWaiting += c.Count
		}
		switch was := m.previousConcern(c); {
		case was != nil:
			c.Since, c.Earlier = was.Since, was.Earlier
			if trying && c.Text == was.Text {
				c.Fix = was.Fix
			}
		case m.last == nil:
			c.Since, c.Earlier = min(cmp.Or(c.Since, m.now), m.now), true // the znodes may prove an earlier time
		default:
			c.Since = m.now
		}
	}
	for i := range a.Concerns {
		alignAges(&a.Concerns[i])
	}
	m.last = a
	return a
}

func offlineDeleting(v *model.View) (n int) {
	for name := range v.TopicsToBeDeleted.All() {
		if t := v.Topic(name); t != nil {
			n += t.PartitionCounts[model.OfflinePartition]
		}
	}
	return n
}

// alignAges adjusts the start times of a problem and its effects so that no effect begins before
// its cause. A broker's death leaves no timestamp in ZooKeeper, so its time is inferred from the
// partitions that went offline with it. Other effects aren't used for this, because they may have
// begun earlier for a different reason.
func alignAges(cause *model.Concern) {
	if rules.Kind(cause.Kind) == rules.ControllerPaused { // it only holds up what is there
		return
	}
	for i := range cause.Effects {
		if x := &cause.Effects[i]; cause.Earlier && rules.Kind(x.Kind) == rules.OfflinePartition {
			cause.Since = min(cause.Since, x.Since)
		}
	}
	for i := range cause.Effects {
		if x := &cause.Effects[i]; x.Since < cause.Since {
			x.Since, x.Earlier = cause.Since, true
		}
	}
}

// previousConcern returns the entry in the previous Check's result that corresponds to c, or nil if there is
// none. That entry may have been listed under a different cause.
func (m *Monitor) previousConcern(c *model.Concern) *model.Concern {
	for was := range m.last.All {
		if was.Text == c.Text {
			return was
		}
	}
	return m.last.Find(c.Key)
}
