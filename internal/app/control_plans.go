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

// followPeriod is how often control mode polls the progress of the changes it has made.
const followPeriod = 250 * time.Millisecond

// withPlans is the controller's screen. The operator's changes take the same way as in admin mode.
func (c *Control) withPlans(ctx context.Context, m *mirror) Screen {
	session, out := c.Session(), make(chan model.Frame, 1)
	commands, do := newCommandQueue(ctx)
	changes := observe.NewAdministration(c.admin, observe.AdminHost{CurrentCluster: m.currentCluster, Notice: session.Notify, Changed: session.Redraw,
		Remark: func(r *model.Remarked) { session.Input(r) }})
	go func() {
		tick := time.NewTicker(followPeriod)
		defer tick.Stop()
		for {
			select {
			case <-ctx.Done():
				return
			case f := <-session.Frames():
				if f.Run != model.Waiting { // that is a part of a step as well as of a run
					c.admin.Held.Store(f.Run == model.Paused || f.Pace > 0)
				}
				changes.Attach(&f)
				f.ReachedBy = c.traffic.reachedBy()
				sendLatest(out, f)
			case command := <-commands:
				m.mu.Lock()
				planned := changes.Command(command)
				m.mu.Unlock()
				c.setPlansUnderWay(changes.UnderWay())

				// The session gets each consent too, because a pause ends with the plans that were confirmed during it.
				_, confirms := command.(model.Consent)
				if planned && !confirms {
					session.RecordCommand(command)
				} else {
					session.Do(command)
				}
			case result := <-changes.Results():
				changes.HandleResult(result)
				c.setPlansUnderWay(changes.UnderWay())
			case <-tick.C:
				m.mu.Lock()
				changes.Follow()
				m.mu.Unlock()
				c.setPlansUnderWay(changes.UnderWay())
			}
		}
	}()
	return Screen{out, do}
}

// setPlansUnderWay makes the numbers of the unfinished plans available to the session, and wakes it if they
// have changed.
func (c *Control) setPlansUnderWay(numbers []uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()

	if !slices.Equal(numbers, c.underWay) {
		c.underWay = numbers
		c.Session().Redraw()
	}
}

func (c *Control) isUnderWay(plan uint64) bool {
	c.mu.Lock()
	defer c.mu.Unlock()

	return slices.Contains(c.underWay, plan)
}

// ownEngine implements admin.Engine for kstate's own controller.
type ownEngine struct{ *Control }

func (e ownEngine) ID() int32 { return e.id }

func (e ownEngine) Settings() *config.Broker { return e.settings.current.Load().InForce() }

func (e ownEngine) Terms() (notes, warnings []string, refusal error) {
	known := e.settings.current.Load()
	notes = known.Origins()
	z, _ := (&znodeReader{e.admin.Conn}).get(model.BrokerConfigPath(e.id), model.BrokerDefaultConfigPath()) // prepare has read them
	if value, path := model.FindSetting(model.UncleanSetting, "", e.id, func(path string) []byte { return z[path].Data }); path != "" {
		notes = append(notes, "the dynamic setting in "+path+" takes precedence: "+model.UncleanSetting+"="+value)
	}
	if open := e.conns.Unprotected(); len(open) > 0 {
		notes = append(notes, "anyone who can connect to listener "+strings.Join(open, ", ")+" can create, change and delete "+
			"topics, because there is no authentication or authorization (docs/control-security.md)")
	}
	survey := e.freshSurvey(e.admin.Ctx)
	warnings = slices.Concat(survey.warnings(e.conns.Self()), e.conns.ListenerWarnings(), known.warnings)
	if doubt := e.authorizerWarning(survey); doubt != "" {
		warnings = append(warnings, doubt)
	}
	return notes, warnings, survey.checkFitness()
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

func (e ownEngine) Ask(ctx context.Context, r model.Request) (model.Response, error) {
	t := e.term.Load()
	if t == nil {
		return nil, errNotController
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	defer context.AfterFunc(t, func() { cancel(errNotController) })()
	response, err := e.Session().Ask(ctx, r)
	switch cause := context.Cause(ctx); {
	case err == nil, errors.Is(err, debugger.ErrDropped):
		return response, err
	case errors.Is(cause, context.Canceled):
		return nil, errors.New("kstate was stopped before its controller had answered")
	default:
		return nil, cause
	}
}

func (e ownEngine) AnnounceWrite(ctx context.Context, created []string, planned time.Time) error {
	if e.stopping.Load() {
		return errors.New("kstate is shutting down")
	}
	e.unseenDrop.Store(nil) // the operator is back, and may be about to delete the same topic
	return e.Session().AnnounceWrite(ctx, created, planned)
}

func (e ownEngine) RetractWrite(created []string) { e.Session().RetractWrite(created) }
