package ui

import (
	"slices"

	"kstate/model"
	"kstate/ui/internal/words"
)

// This file keeps the election dialog's preview up to date.
//
// The dashboard can't compute a preview itself. It sends a command, and the response arrives in a
// later frame (snapshot of the cluster). A preview goes through these states:
//
//  1. Needed (e.needsRequest). discardPreview leads here whenever the operator changes the method,
//     the scope or the broker.
//  2. Requested (e.pending).
//  3. Shown (e.forecast). When the cluster changes, the preview is requested again, and the old
//     forecast stays on the screen until the response arrives.
//  4. Planned (e.planDialog), only on a real cluster. From here on, the preview is not refreshed.

// A previewRequest represents the election dialog's pending request for a preview. It records the
// previews and the latest notice that existed when the request was sent, so that the dialog doesn't
// mistake them for the response.
type previewRequest struct {
	oldElection   *model.ElectionPreview
	oldReordering *model.LeaderPlan
	lastNoticeSeq uint64
}

// A previewBasis records the cluster's state at the time a preview was requested. It is used to
// detect that the preview has become out of date.
type previewBasis struct {
	historyEnd int
	findings   *model.Attention
	connected  bool
}

func previewBasisOf(f *model.Frame) previewBasis {
	return previewBasis{historyEnd: f.History.End(), findings: f.Attention, connected: f.Connection.Connected}
}

// previewedPartitionsPerMilli limits how often the preview of a large cluster is refreshed. For
// example, 200,000 partitions are previewed once in ten seconds.
const previewedPartitionsPerMilli = 20

// discardPreview drops the forecast and its plan, after a change to what should be previewed.
func (e *leaderElectionDialog) discardPreview() {
	e.needsRequest = true
	e.forecast = nil
	e.planDialog = nil
	e.guard = confirmGuard{}
	e.showGroup(0)
}

// follow is called after each frame and key. It shows a preview that has arrived, and requests a
// new one if the operator's choices or the cluster have changed.
func (e *leaderElectionDialog) follow(d *dashboard) {
	f := d.frame
	e.beginWhatIf(f)
	e.followBrokerCursor(f)

	if e.whyNoPreview(d) != nil {
		e.discardPreview()
		return
	}
	if e.hasRequestedPlan() {
		// Don't change the preview while the operator reads it. The plan is checked again after the y.
		e.followPlan(f)
		return
	}

	e.receivePreview(f)
	if e.autoSelects && e.forecast != nil && e.forecast.betterReplica != nil {
		e.switchToBetterReplica()
	}

	e.requestPlanIfNeeded(d)
	if e.hasRequestedPlan() {
		return
	}
	if e.needsRequest || e.isRefreshDue(f) {
		e.requestPreview(d)
	}
}

// isRefreshDue reports whether the cluster has changed since the last preview, and enough time has
// passed to request another.
func (e *leaderElectionDialog) isRefreshDue(f *model.Frame) bool {
	if e.pending != nil || f.Past != nil {
		return false
	}

	var changed bool
	if e.whatIf {
		// Whether a broker is safe to stop also depends on the findings, and on the events that
		// queue up during a pause.
		changed = previewBasisOf(f) != e.basis
	} else {
		changed = f.Run != model.Paused && f.History.End() != e.basis.historyEnd
	}
	if !changed {
		return false
	}

	intervalMillis := int64(f.Cluster().PartitionCount() / previewedPartitionsPerMilli)
	return f.Now >= e.requestedAt+intervalMillis
}

func (e *leaderElectionDialog) requestPreview(d *dashboard) {
	f := d.frame
	e.needsRequest = false
	e.pending = &previewRequest{
		oldElection:   f.Preview,
		oldReordering: f.LeaderPreview,
		lastNoticeSeq: d.notices.lastSeq(),
	}
	e.basis = previewBasisOf(f)
	e.requestedAt = f.Now

	chosen := e.chosenMethod()
	if chosen.reordersReplicas() {
		d.sendCommand(model.PreviewLeaders(e.reorderCommand()))
	} else {
		d.sendCommand(model.PreviewElection{Strategy: chosen.strategy, Scope: e.previewScope(), Stops: e.whatIf})
	}
}

// previewScope returns the scope in which to preview one of Kafka's strategies.
func (e *leaderElectionDialog) previewScope() model.Scope {
	if e.whatIf {
		return model.Scope{Subject: words.BrokerSubject(e.broker)}
	}
	scope := e.scopes[e.rowScopeIndex]
	scope.OnlyOffline = e.method == offlineMethod
	return scope
}

// matchesChoices reports whether p previews the election that the dialog is set to.
func (e *leaderElectionDialog) matchesChoices(p *model.ElectionPreview) bool {
	isWhatIf := p.Stop != nil
	if isWhatIf != e.whatIf {
		return false
	}
	if e.method == undecidedMethod {
		// The response picks a strategy, and may widen the scope to all partitions.
		return p.Scope == e.scopes[e.rowScopeIndex] || p.Scope == allPartitionsScope
	}
	return p.Strategy == e.chosenMethod().strategy && p.Scope == e.previewScope()
}

// receivePreview shows the frame's preview, if it is new and matches the operator's choices.
func (e *leaderElectionDialog) receivePreview(f *model.Frame) {
	p := f.Preview
	switch {
	case e.needsRequest:
		// Any preview in the frame is for earlier choices.
	case e.pending != nil && e.chosenMethod().reordersReplicas():
		e.receiveReordering(f)
	case e.pending != nil:
		e.receiveElection(f)
	case p != nil && p != e.forecast.preview && e.matchesChoices(p):
		// A preview is updated without a request once the brokers have responded to a query.
		e.showForecast(forecastOfElection(f, p))
	}
}

// receiveElection shows the preview of an election, if the frame has the one that was requested.
func (e *leaderElectionDialog) receiveElection(f *model.Frame) {
	p := f.Preview
	if p == nil || p == e.pending.oldElection || !e.matchesChoices(p) {
		return
	}

	if e.method == undecidedMethod {
		if method, why := adviseOnUnevenLeaders(f, p); method != undecidedMethod {
			e.selectMethod(method)
			e.message = span{plain, why}
			return
		}
	}

	// If the method was undecided, adopt the scope and the strategy that the response has picked.
	if requested := e.previewScope(); p.Scope != requested {
		text := "No election is needed for " + scopeName(requested) + "; showing all partitions instead."
		e.message = span{warn, text}
		e.rowScopeIndex = slices.Index(e.scopes, allPartitionsScope)
	}
	e.method = electionMethodIndex(p.Strategy, 0)
	e.showForecast(forecastOfElection(f, p))
}

// adviseOnUnevenLeaders returns the method to open on, and why, if p shows uneven leadership that no
// election would fix. Otherwise it returns undecidedMethod.
func adviseOnUnevenLeaders(f *model.Frame, p *model.ElectionPreview) (method int, why string) {
	restorable := restorableBrokers(f, p.Drained)
	switch {
	case len(restorable) > 0:
		return restoreMethod, "kstate has drained " + words.BrokersText(restorable) + "; this will undo the drain."
	case p.Drained != nil:
		ids := model.JoinIDs(p.Drained)
		return preferredMethod, "If you drained broker " + ids + ", run kstate elect restore. Otherwise, choose balance."
	case p.Uneven && p.Tally.Changes() == 0:
		return balanceMethod, "An election won't help, but the preferred replicas are unevenly spread."
	}
	return undecidedMethod, ""
}

// showForecast puts a formatted preview on the screen.
func (e *leaderElectionDialog) showForecast(fc *forecast) {
	// If the first forecast is harmful, its reasons matter more than the brokers' leader counts.
	isFirst := e.forecast == nil
	if isFirst && !e.whatIf {
		e.showReasons = fc.harmful
	}

	// A message about the previous preview, such as "There is nothing to do", must not contradict this one.
	if !isFirst && e.forecast.canRun() != fc.canRun() {
		e.message = span{}
	}

	e.pending = nil
	e.forecast = fc
}
