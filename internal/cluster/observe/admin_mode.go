package observe

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// An Administrator plans changes to a cluster. An Observer that has one runs in admin mode.
type Administrator interface {
	// Plan makes the plan for a command. It reads from ZooKeeper and may take long.
	Plan(model.Command) (Operation, error)
	// Batches and SavedOrder are those of model.Frame.
	Batches() *model.BatchProgress
	SavedOrder() *model.SavedOrder
	// StopBatches ends a change after the batch under way; false if there is none.
	StopBatches() bool
}

// An Operation is a planned change to a cluster.
type Operation interface {
	Plan() *model.Plan
	// Write carries the plan out and may take long. Without an error it returns a
	// message for the operator.
	Write() (string, error)
	// Poll tells what the tree shows of a change that was written; done if nothing
	// more will come.
	Poll(s *state.Cluster, now time.Time) (state string, l model.PlanLine, done bool)
}

const (
	// progressPollPeriod is the interval between polls of the written changes, some of which check many partitions.
	progressPollPeriod = 200 * time.Millisecond
	// followTimeout ends the watching of a change: one that waits for a broker may never
	// finish.
	followTimeout = time.Hour
)

// AdminHost holds the callbacks that an Administration uses to communicate with the event loop that runs it.
type AdminHost struct {
	Survey  func() *state.Cluster // nil while the cluster is being read, or the connection is lost
	Notice  func(model.Level, string)
	Remark  func(*model.Remarked) // adds to the log
	Changed func()                // a new frame is due
}

// An Administration plans, writes and tracks the cluster changes that the operator requests from the
// dashboard. It is used in both admin and control mode. It holds the current plan and any changes that are
// still taking effect. Only the goroutine that runs the host's event loop may use it.
type Administration struct {
	host          AdminHost
	administrator Administrator // nil in observe mode
	results       chan AdminResult
	busy          string        // what runs beside the loop; empty if nothing does
	queuedCommand model.Command // to be planned when that has ended and the cluster is read; nil if there is none
	planCommand   model.Command // of plan
	leaderMove    *model.Plan   // the change of leaders under way, or nil
	unconfirmed   Operation     // planned, but neither written nor withdrawn
	plan          *model.Plan
	outcome       *model.PlanProgress // of plan
	followed      []*writtenChange
	polledAt      time.Time
	ownDeletions  map[string]bool // topics that are deleted from here: only the change reports on them
}

// A writtenChange value tracks a cluster change that has been written but is still taking effect.
type writtenChange struct {
	change   Operation
	progress *model.PlanProgress // replaced, never changed: frames hold it
	since    time.Time
}

// An AdminResult is the result of planning or writing a change in the background.
type AdminResult struct {
	change  Operation
	command model.Command // of a plan
	wrote   bool
	text    string
	err     error
}

// NewAdministration returns an Administration that uses the given Administrator to plan changes. If
// the Administrator is nil, the result accepts no commands.
func NewAdministration(by Administrator, host AdminHost) *Administration {
	return &Administration{host: host, administrator: by, results: make(chan AdminResult, 4), ownDeletions: map[string]bool{}}
}

// Results returns the channel that delivers the results of background planning and writing. The
// host must pass each one to Done.
func (a *Administration) Results() <-chan AdminResult { return a.results }

// isReadOnly reports whether kstate is in observe mode and so can't plan changes.
func (a *Administration) isReadOnly() bool { return a.administrator == nil }

// Attach adds the current plan and its progress to f.
func (a *Administration) Attach(f *model.Frame) {
	f.Plan, f.Planned, f.Outcome = a.plan, a.planCommand, a.outcome
	if a.administrator != nil {
		f.Batches, f.SavedOrder = a.administrator.Batches(), a.administrator.SavedOrder()
	}
}

// UnderWay returns the numbers of the confirmed plans that are still being written or taking effect.
func (a *Administration) UnderWay() []uint64 {
	var numbers []uint64
	if a.outcome != nil && a.outcome.State == model.PlanWriting {
		numbers = append(numbers, a.outcome.Number)
	}
	for _, f := range a.followed {
		numbers = append(numbers, f.progress.Number)
	}
	return numbers
}

// Command handles a command that plans, confirms, cancels or stops a change. It returns false for
// any other command or if there is no Administrator.
func (a *Administration) Command(c model.Command) bool {
	if a.administrator == nil {
		return false
	}
	switch c := c.(type) {
	case model.Consent:
		a.consent(c)
		return true
	case model.StopBatches:
		if a.administrator.StopBatches() {
			a.host.Notice(model.Info, "stopping after the current batch")
		} else {
			a.host.Notice(model.Warn, "no leaders are being moved")
		}
		return true
	case model.Withdraw:
		if a.plan != nil && a.plan.Number == c.Number && a.outcome == nil && a.unconfirmed != nil {
			a.unconfirmed = nil
			a.host.Notice(model.Info, "cancelled: "+a.plan.What+"; nothing was written")
		}
		return true
	}
	if !model.IsPlanned(c) {
		return false
	}
	switch {
	case a.busy != "": // a preview may ask for one plan after the other
		a.queuedCommand = c
	case a.host.Survey() == nil:
		a.queuedCommand = c
		a.host.Notice(model.Warn, "wait: kstate has lost the connection, or is still reading the cluster")
	default:
		a.startPlan(c)
	}
	return true
}

func (a *Administration) startPlan(c model.Command) {
	a.busy, a.unconfirmed, a.queuedCommand = "a plan is being made", nil, nil
	by, news := a.administrator, a.results
	go func() {
		change, err := by.Plan(c)
		news <- AdminResult{change: change, command: c, err: err}
	}()
}

// consent handles the operator's confirmation of a plan. If the confirmation matches the current
// plan, consent starts writing the change in the background.
func (a *Administration) consent(c model.Consent) {
	switch {
	case a.busy != "":
		a.host.Notice(model.Warn, "wait: "+a.busy)
	case a.unconfirmed == nil || a.plan == nil || a.plan.Number != c.Number:
		a.host.Notice(model.Warn, "nothing was written: there is a newer plan")
	case a.plan.Refused() != "":
		a.host.Notice(model.Warn, model.Printable("cannot "+a.plan.What+": "+a.plan.Refused()))
	case a.plan.Nothing != "":
		a.host.Notice(model.Warn, model.Printable("there is nothing to do: "+a.plan.Nothing))
	case !a.plan.Accepts(c.Typed):
		a.host.Notice(model.Warn, "nothing was written: type "+model.Printable(a.plan.Asks())+" to confirm")
	default:
		change := a.unconfirmed
		a.busy, a.unconfirmed = "a change is being written", nil
		a.noteDeletions(a.plan)
		if a.plan.Leaders != nil {
			a.leaderMove = a.plan
			a.host.Remark(&model.Remarked{Text: model.Printable(a.plan.What), Leaders: model.Begins})
		}
		a.outcome = a.progress(a.plan.Number, nil, model.PlanWriting, model.PlanLine{Text: "writing"}, false)
		a.host.Changed()
		news := a.results
		go func() {
			text, err := change.Write()
			news <- AdminResult{change: change, wrote: true, text: text, err: err}
		}()
	}
}

// progress returns a new PlanProgress with the line l appended to the earlier progress, which may be nil.
func (a *Administration) progress(number uint64, before *model.PlanProgress, state string, l model.PlanLine, done bool) *model.PlanProgress {
	if l.At == 0 {
		l.At = time.Now().UnixMilli()
	}
	p := &model.PlanProgress{Number: number, State: state, Done: done}
	if before != nil {
		p.Lines = before.Lines
	}
	p.Lines = append(slices.Clone(p.Lines), l)
	return p
}

// Done processes a result received from Results.
func (a *Administration) Done(n AdminResult) {
	a.busy = ""
	a.host.Changed()
	switch {
	case !n.wrote && a.queuedCommand != nil: // nobody waits for this plan any more
	case !n.wrote && n.err != nil:
		a.host.Notice(model.Error, model.Printable(n.err.Error()))
	case !n.wrote:
		a.plan, a.outcome, a.unconfirmed = n.change.Plan(), nil, n.change
		a.planCommand = n.command
		if why := a.plan.Refused(); why != "" {
			a.host.Notice(model.Warn, model.Printable("cannot "+a.plan.What+": "+why))
		}
	case n.err != nil:
		a.outcome = a.progress(a.plan.Number, a.outcome, model.PlanFailed, model.PlanLine{Level: model.Error, Text: n.err.Error()}, true)
		a.host.Notice(model.Error, model.Printable(a.plan.What+": "+n.err.Error()))
		if a.leaderMove == a.plan {
			a.endMoving(a.plan.What + ": " + n.err.Error())
		}
	default:
		f := &writtenChange{change: n.change, since: time.Now()}
		f.progress = a.progress(a.plan.Number, a.outcome, "written", model.PlanLine{Text: n.text}, false)
		a.followed = append(a.followed, f)
		a.host.Notice(model.Info, model.Printable(a.plan.What+": "+n.text))
		a.show(f)
	}
	if a.queuedCommand != nil {
		a.startPlan(a.queuedCommand)
	}
}

// endMoving marks the end of a leadership change and logs the given summary.
func (a *Administration) endMoving(text string) {
	a.leaderMove = nil
	a.host.Remark(&model.Remarked{Text: model.Printable(text), Leaders: model.Ends})
}

// noteDeletions records which topics p deletes.
func (a *Administration) noteDeletions(p *model.Plan) {
	for i := range p.Writes {
		op := &p.Writes[i].Op
		if ref := model.ParsePath(op.Path); op.Kind == model.OpCreate && ref.Kind == model.DeleteTopicZnode {
			a.ownDeletions[ref.Topic] = true
		}
	}
}

// show requests a new dashboard frame. If f belongs to the current plan, the frame will include f's progress.
func (a *Administration) show(f *writtenChange) {
	if p := a.plan; p != nil && p.Number == f.progress.Number {
		a.outcome = f.progress
	}
	a.host.Changed()
}

// Follow polls the progress of the changes that have been written. It also starts planning any
// command that had to wait for the cluster to be read.
func (a *Administration) Follow() {
	if a.queuedCommand != nil && a.busy == "" && a.host.Survey() != nil {
		a.startPlan(a.queuedCommand)
	}
	onlySaysWriting := a.outcome != nil && a.outcome.State == model.PlanWriting && len(a.outcome.Lines) == 1
	if onlySaysWriting && a.host.Survey() == nil {
		line := model.PlanLine{Text: "the connection was lost; once it is back, kstate will check what was written"}
		a.outcome = a.progress(a.plan.Number, a.outcome, model.PlanWriting, line, false)
		a.host.Changed()
	}
	now := time.Now()
	if len(a.followed) == 0 || a.host.Survey() == nil || now.Sub(a.polledAt) < progressPollPeriod {
		return
	}
	a.polledAt = now
	a.followed = slices.DeleteFunc(a.followed, func(f *writtenChange) bool { return a.followChange(f, now) })
}

// followChange polls f and publishes any new progress. It returns true once f no longer needs polling.
func (a *Administration) followChange(f *writtenChange, now time.Time) (over bool) {
	state, l, done := f.change.Poll(a.host.Survey(), now)
	last := f.progress.Lines[len(f.progress.Lines)-1]
	what := f.change.Plan().What
	if batched := f.change.Plan().Leaders != nil; !done && !batched && now.Sub(f.since) > followTimeout {
		done, l.Level, l.Text = true, model.Warn, fmt.Sprintf("stopped watching after %v; last seen: %s", followTimeout, l.Text)
	}
	if state == f.progress.State && l.Text == last.Text && !done {
		return false
	}
	if done || state != f.progress.State {
		a.host.Notice(l.Level, model.Printable(what+": "+l.Text))
	}
	if done && a.leaderMove != nil && a.leaderMove.Number == f.progress.Number {
		a.endMoving(a.leaderMove.Leaders.Result(a.administrator.Batches()))
	}
	f.progress = a.progress(f.progress.Number, f.progress, state, l, done)
	a.show(f)
	return done
}

// forgetDeletions removes the finished deletions from a.deleting. Otherwise kstate would show no
// notice if another client later deleted a topic with the same name.
func (a *Administration) forgetDeletions(isRunning func(topic string) bool) {
	if a.busy == "" && len(a.followed) == 0 {
		maps.DeleteFunc(a.ownDeletions, func(topic string, _ bool) bool { return !isRunning(topic) })
	}
}
