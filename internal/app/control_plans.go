package app

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"kstate/engine"
	"kstate/internal/cluster/observe"
	"kstate/internal/config"
	"kstate/internal/debug/debugger"
	"kstate/model"
)

// In control mode, the operator changes the cluster in the same way as in admin mode: a command
// produces a plan, which is carried out once the operator confirms it. This file connects the
// planning to the dashboard (planLoop) and to kstate's own controller (ownEngine).

// followPeriod is how often control mode polls the progress of the changes it has made.
const followPeriod = 250 * time.Millisecond

// withPlans returns a Screen that shows the controller's session together with the operator's plans.
func (c *Control) withPlans(ctx context.Context, m *mirror) Screen {
	session := c.Session()
	commands, do := newCommandQueue(ctx)
	plans := observe.NewAdministration(c.admin, observe.AdminHost{
		CurrentCluster: m.currentCluster,
		Notice:         session.Notify,
		Changed:        session.Redraw,
		Remark:         func(r *model.Remarked) { session.Input(r) },
	})

	loop := &planLoop{control: c, session: session, mirror: m, plans: plans, out: make(chan model.Frame, 1)}
	go loop.run(ctx, commands)
	return Screen{Frames: loop.out, Do: do}
}

// A planLoop sits between the dashboard and the session. It adds the plans to each frame, and
// handles the commands that concern plans.
type planLoop struct {
	control *Control
	session *debugger.Session
	mirror  *mirror // must be locked while plans reads the cluster from it
	plans   *observe.Administration
	out     chan model.Frame
}

func (l *planLoop) run(ctx context.Context, commands <-chan model.Command) {
	tick := time.NewTicker(followPeriod)
	defer tick.Stop()

	for {
		select {
		case <-ctx.Done():
			return
		case f := <-l.session.Frames():
			l.forwardFrame(f)
		case command := <-commands:
			l.handleCommand(command)
		case result := <-l.plans.Results():
			l.plans.HandleResult(result)
			l.control.setPlansUnderWay(l.plans.UnderWay())
		case <-tick.C:
			l.mirror.mu.Lock()
			l.plans.Follow()
			l.mirror.mu.Unlock()
			l.control.setPlansUnderWay(l.plans.UnderWay())
		}
	}
}

func (l *planLoop) forwardFrame(f model.Frame) {
	// Waiting doesn't show whether the controller is paused, because it occurs both when the
	// operator takes a single step and when the controller runs freely.
	if f.Run != model.Waiting {
		pausedOrSlowed := f.Run == model.Paused || f.Pace > 0
		l.control.admin.Held.Store(pausedOrSlowed)
	}

	l.plans.Attach(&f)
	f.ReachedBy = l.control.traffic.reachedBy()
	sendLatest(l.out, f)
}

func (l *planLoop) handleCommand(command model.Command) {
	l.mirror.mu.Lock()
	handled := l.plans.Command(command)
	l.mirror.mu.Unlock()
	l.control.setPlansUnderWay(l.plans.UnderWay())

	// The session gets each consent too, because a pause ends with the plans that were confirmed during it.
	_, isConsent := command.(model.Consent)
	if handled && !isConsent {
		l.session.RecordCommand(command)
	} else {
		l.session.Do(command)
	}
}

// setPlansUnderWay makes the numbers of the unfinished plans available to the session, and wakes it
// if they have changed.
func (c *Control) setPlansUnderWay(numbers []uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !slices.Equal(numbers, c.plansUnderWay) {
		c.plansUnderWay = numbers
		c.Session().Redraw()
	}
}

func (c *Control) isUnderWay(plan uint64) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Contains(c.plansUnderWay, plan)
}

// ownEngine implements admin.Engine for kstate's own controller.
type ownEngine struct{ *Control }

func (e ownEngine) ID() int32 { return e.id }

func (e ownEngine) Settings() *config.Broker { return e.settings.current.Load().InForce() }

// Terms describes how kstate would behave as the controller. The refusal is nil unless no broker
// accepts kstate.
func (e ownEngine) Terms() (notes, warnings []string, refusal error) {
	known := e.settings.current.Load()
	notes = known.Origins()
	if value, path := e.dynamicUnclean(); path != "" {
		notes = append(notes, "the dynamic setting in "+path+" takes precedence: "+model.UncleanSetting+"="+value)
	}
	if unprotected := e.conns.Unprotected(); len(unprotected) > 0 {
		notes = append(notes, "anyone who can connect to listener "+strings.Join(unprotected, ", ")+" can create, change and delete "+
			"topics, because there is no authentication or authorization (docs/control-security.md)")
	}

	survey := e.freshSurvey(e.admin.Ctx)
	warnings = slices.Concat(survey.warnings(e.conns.Self()), e.conns.ListenerWarnings(), known.warnings)
	if warning := e.authorizerWarning(survey); warning != "" {
		warnings = append(warnings, warning)
	}
	return notes, warnings, survey.checkFitness()
}

// dynamicUnclean returns the dynamic value of unclean.leader.election.enable for kstate's ID, and
// the path of the znode that sets it. The path is "" if there is no such value.
func (e ownEngine) dynamicUnclean() (value, path string) {
	// Errors are ignored, because Control.prepare has already checked these znodes.
	znodes, _ := e.reader().get(model.BrokerConfigPath(e.id), model.BrokerDefaultConfigPath())
	const noTopic = ""
	return model.FindSetting(model.UncleanSetting, noTopic, e.id, func(path string) []byte { return znodes[path].Data })
}

func (e ownEngine) Urgent(ctx context.Context) (string, error) {
	f, err := e.Session().Frame(ctx)
	return f.Urgent, err
}

// TakeOver makes kstate replace the current controller, which has the given broker ID. If the ID is
// engine.NoController, the normal election decides who becomes the controller. With --take-over,
// kstate also replaces a broker that wins that election.
func (e ownEngine) TakeOver(from int32) {
	if from != engine.NoController || e.opt.TakeOver {
		e.input(&model.OperatorTakesOver{From: from})
	}
}

var errNotController = errors.New("kstate is no longer the controller")

// Ask passes a request to the controller and waits for the response, or for the end of the term.
func (e ownEngine) Ask(ctx context.Context, r model.Request) (model.Response, error) {
	term := e.term.Load()
	if term == nil {
		return nil, errNotController
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	stopWatchingTerm := context.AfterFunc(term, func() { cancel(errNotController) })
	defer stopWatchingTerm()

	response, err := e.Session().Ask(ctx, r)
	if err == nil || errors.Is(err, debugger.ErrDropped) {
		return response, err
	}
	cause := context.Cause(ctx)
	if errors.Is(cause, context.Canceled) {
		return nil, errors.New("kstate was stopped before its controller had answered")
	}
	return nil, cause
}

func (e ownEngine) AnnounceWrite(ctx context.Context, created []string, planned time.Time) error {
	if e.stopping.Load() {
		return errors.New("kstate is shutting down")
	}
	// The operator is back, and may be about to repeat an abandoned request. The old outcome would
	// then be misleading at exit.
	e.drops.unseenOutcome.Store(nil)
	return e.Session().AnnounceWrite(ctx, created, planned)
}

func (e ownEngine) RetractWrite(created []string) { e.Session().RetractWrite(created) }
