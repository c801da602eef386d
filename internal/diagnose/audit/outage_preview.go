package audit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
)

// PreviewStop is like Result.PreviewStop but uses the cluster from the last Check. f is the frame
// for that Check.
func (m *Monitor) PreviewStop(c model.PreviewElection, f *model.Frame) *model.ElectionPreview {
	result := &Result{m.audit, m.audit.checker.FindingsExcept(nil, rules.ByBroker, nil)}
	p := result.PreviewStop(context.Background(), c)
	if why := m.unsettled(f, c.Scope.Subject.Broker); why != "" {
		p.Stop.Safe = ""
		p.Stop.Unknown = slices.Insert(p.Stop.Unknown, 0, "the real result may be worse: "+why)
	}
	return p
}

// unsettled returns the reason why a simulated stop of broker may not match what the real cluster
// would do, or "" if there is none.
func (m *Monitor) unsettled(f *model.Frame, broker int32) string {
	isHeld := f.Run == model.Paused || f.Pace > 0
	stopping := model.Without(slices.Concat(f.Cluster().ShuttingDown(), m.stopped), []int32{broker})
	switch {
	case !f.Connection.Connected && !f.Mode.Replays():
		return "kstate is not connected to ZooKeeper"
	case isHeld && !f.Mode.Beside() && (f.At != nil || f.QueueLen > 0):
		return "the controller has unfinished work, which this preview leaves out"
	case len(stopping) > 0:
		return fmt.Sprintf("broker %d is stopping too", stopping[0])
	}
	for _, b := range m.cluster.View().BrokerStatuses() {
		if b.State == model.BrokerDead && b.Leads > 0 {
			return fmt.Sprintf("broker %d is down but has not been replaced as leader", b.ID)
		}
	}
	for i := range m.frameFindings {
		if x := &m.frameFindings[i]; x.Severity == model.SeverityError {
			return x.Text
		}
	}
	return ""
}

// PreviewStop simulates a crash or controlled shutdown of the broker in c.Scope and judges the
// result as IfDown does.
func (a *Result) PreviewStop(ctx context.Context, c model.PreviewElection) *model.ElectionPreview {
	p := &model.ElectionPreview{Strategy: c.Strategy, Scope: c.Scope, Stop: &model.StopVerdict{}}
	brokers := []int32{c.Scope.Subject.Broker}
	d, failed := a.previewOnCopy(ctx, p, brokers)
	o, unknown := a.judgeOutage(ctx, brokers, func([]int32) (*whatif.Difference, error) { return d, failed })
	if unknown == nil && !o.Safe {
		showsHarm := len(p.Groups) > 0 && p.Groups[0].Harm != 0
		isAboutHarm := len(o.Offline)+len(o.Refusing)+len(o.Lost) > 0
		if !showsHarm || !isAboutHarm || len(d.Guessed) > 0 || whatif.Condition(d.Losses) != "" {
			p.Stop.Objection = o.Reason
		}
	}
	if c.Strategy != model.ControlledShutdownStrategy && a.Cluster.View().Hosts(brokers[0]) > 0 {
		p.Stop.Stall = crashStall(a.Cluster, brokers[0])
	}
	switch err := cmp.Or(unknown, failed); {
	case err != nil:
		p.Stop.Unknown = []string{err.Error()}
	case o.Safe:
		p.Stop.Safe = o.Reason
	default:
		p.Stop.Unknown = a.unknownHarm(ctx, brokers, d)
	}
	return p
}

// crashStall describes how writes stall between a broker's crash and the resulting elections. Until
// its ZooKeeper session expires, the broker remains a leader and stays in the ISRs.
func crashStall(c *state.Cluster, broker int32) string {
	timeout := "by default 18 s, or 6 s before Kafka 2.5"
	millis, err := strconv.Atoi(strings.TrimSpace(c.Setting(config.SessionTimeout, "", broker).Value))
	switch {
	case err == nil:
		timeout = fmt.Sprintf("%g s", float64(millis)/1000)
	case c.Release().Has(model.IBP_2_5_IV0):
		timeout = "by default 18 s"
	case c.Release().Lacks(model.IBP_2_5_IV0):
		timeout = "by default 6 s"
	}
	return "a crash stalls acks=all writes, even where the broker only follows, until its ZooKeeper session expires (" + timeout + ")"
}

// previewOnCopy simulates stopping brokers, stores the resulting elections in p and returns the
// effect on the cluster.
func (a *Result) previewOnCopy(ctx context.Context, p *model.ElectionPreview, brokers []int32) (*whatif.Difference, error) {
	if up, err := a.liveAmong(brokers); len(up) == 0 {
		return nil, cmp.Or(err, errors.New(state.NameBrokers(brokers)+" is not registered"))
	}
	now, err := copyForStop(ctx, a.Snapshot, a.Cluster, brokers)
	if err != nil {
		return nil, err
	}
	defer now.Close()
	after := now.Fork()
	defer after.Close()
	after.TraceStop()
	if p.Strategy == model.ControlledShutdownStrategy {
		if err := after.ShutDown(brokers[0]); err != nil {
			return nil, err
		}
	}
	if err := after.Change(stopSteps(a.Cluster, brokers)...); err != nil {
		return nil, err
	}
	d := whatif.Compare(now, after)
	if d.NoController == nil {
		p.Summarize(a.Cluster.View(), after.StopResults(now, d))
	}
	return d, nil
}

// unknownHarm describes additional harm that stopping the brokers might cause, depending on unknown
// settings or unreadable topics. Only previews need this, because IfDown returns as soon as it
// finds that stopping the brokers is unsafe.
func (a *Result) unknownHarm(ctx context.Context, brokers []int32, d *whatif.Difference) (texts []string) {
	if len(d.Offline)+a.Cluster.Health().Offline > 0 {
		for _, alt := range state.Alternatives(a.Snapshot, a.Cluster) {
			if other, err := stopOnCopy(ctx, alt.Snapshot, alt.Cluster, brokers); err != nil {
				texts = append(texts, err.Error())
			} else if len(other.Lost) > len(d.Lost) {
				texts = append(texts, fmt.Sprintf("%s would lose records unless %s", model.Plural(len(other.Lost), "partition"), alt.Assumption))
			}
		}
	}
	if n := len(d.Unsure); n > 0 {
		texts = append(texts, "min.insync.replicas is unknown, so "+model.Plural(n, "partition")+" with a smaller ISR might reject acks=all writes")
	}
	if missing := a.Cluster.CheckFacts(state.States); missing != nil {
		texts = append(texts, "some topics were skipped: "+missing.Why())
	}
	return texts
}
