package audit

import (
	"context"
	"fmt"
	"slices"

	"kstate/internal/diagnose/rules"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
	"kstate/model/frame"
	"kstate/model/history"
)

// PreviewStop is like Result.PreviewStop but uses the cluster from the last Check. f is the frame
// for that Check.
func (m *Monitor) PreviewStop(c command.PreviewElection, f *frame.Frame) *model.ElectionPreview {
	result := &Result{Audit: m.audit, Findings: m.audit.checker.FindingsWithCache(nil, rules.ByBroker, nil)}
	preview := result.PreviewStop(context.Background(), c)

	if why := m.whyPreviewIsUnreliable(f, c.Scope.Subject.Broker); why != "" {
		preview.Stop.Safe = ""
		preview.Stop.Unknown = slices.Insert(preview.Stop.Unknown, 0, "the real result may be worse: "+why)
	}
	return preview
}

// whyPreviewIsUnreliable returns the reason why a simulated stop of broker may not match what the
// real cluster would do, or "" if there is none.
func (m *Monitor) whyPreviewIsUnreliable(f *frame.Frame, broker int32) string {
	if !f.Connection.Connected && !f.Mode.Replays() {
		return "kstate is not connected to ZooKeeper"
	}

	pausedOrSlowed := f.Run == frame.Paused || f.Pace > 0
	isOwnController := !f.Mode.Observes()
	hasWork := f.PendingStep != nil || f.QueueLen > 0
	if pausedOrSlowed && isOwnController && hasWork {
		return "the controller has unfinished work, which this preview leaves out"
	}

	stopping := slices.Concat(f.Cluster().ShuttingDown(), m.stopped)
	if others := model.Without(stopping, []int32{broker}); len(others) > 0 {
		return fmt.Sprintf("broker %d is stopping too", others[0])
	}
	for _, b := range history.BrokerStatuses(m.cluster.View()) {
		if b.State == history.BrokerDead && b.Leads > 0 {
			return fmt.Sprintf("broker %d is down but has not been replaced as leader", b.ID)
		}
	}

	for i := range m.frameFindings {
		if found := &m.frameFindings[i]; found.Severity == finding.SeverityError {
			return found.Text
		}
	}
	return ""
}
