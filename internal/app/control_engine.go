package app

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"kstate/engine"
	"kstate/internal/config"
	"kstate/internal/debug/debugger"
	"kstate/model"
	"kstate/model/znode"
)

// ownEngine implements admin.Engine, through which the operator's changes reach kstate's own
// controller instead of a broker's.
type ownEngine struct{ *Control }

const (
	dynamicSettingFormat = "the dynamic setting in %s takes precedence: %s=%s"
	unprotectedFormat    = "anyone who can connect to listener %s can create, change and delete " +
		"topics, because there is no authentication or authorization (docs/control-security.md)"
)

func (e ownEngine) ID() int32 { return e.id }

func (e ownEngine) Settings() *config.Broker { return e.settings.current.Load().InForce() }

func (e ownEngine) Fixes() engine.Fixes { return e.opt.Settings.Engine.Fix }

// Terms returns what the operator should know before kstate becomes the controller. If it must not,
// the refusal says why, and which flag would settle that.
func (e ownEngine) Terms() (notes, warnings []string, refusal error) {
	survey := e.freshSurvey(e.admin.Ctx) // this also updates the settings
	known := e.settings.current.Load()
	notes = known.Origins()
	if value, path := e.dynamicUnclean(); path != "" {
		notes = append(notes, fmt.Sprintf(dynamicSettingFormat, path, model.UncleanSetting, value))
	}
	if unprotected := e.conns.Unprotected(); len(unprotected) > 0 {
		notes = append(notes, fmt.Sprintf(unprotectedFormat, strings.Join(unprotected, ", ")))
	}

	warnings = slices.Concat(
		e.loginWarnings, survey.warnings(e.conns.Self()), e.conns.ListenerWarnings(), known.warnings)
	return notes, warnings, e.checkBrokers(survey, brokerContact.hidesConfigs)
}

// dynamicUnclean returns the dynamic value of unclean.leader.election.enable for kstate's ID, and
// the path of the znode that sets it. The path is "" if there is no such value.
func (e ownEngine) dynamicUnclean() (value, path string) {
	// Errors are ignored, because Control.prepare has already checked these znodes.
	znodes, _ := e.reader().get(znode.BrokerConfigPath(e.id), znode.BrokerDefaultConfigPath())
	const noTopic = ""
	return znode.FindSetting(model.UncleanSetting, noTopic, e.id, func(path string) []byte { return znodes[path].Data })
}

func (e ownEngine) Urgent(ctx context.Context) (string, error) {
	f, err := e.Session().Frame(ctx)
	return f.Pause.Urgent, err
}

// TakeOver makes kstate the controller for one term, in place of the broker with the given ID, which
// may be engine.NoController. Only with --take-over does it replace another broker that was faster.
func (e ownEngine) TakeOver(from int32) {
	e.request.Store(&takeoverRequest{from: from})
	e.input(&model.OperatorTakesOver{From: from})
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

// AnnounceWrite tells the session that the operator is about to write, and which znodes that creates.
func (e ownEngine) AnnounceWrite(ctx context.Context, created []string, planned time.Time) (bool, error) {
	if e.stopping.Load() {
		return false, errors.New("kstate is shutting down")
	}
	// The operator is back, and may be about to repeat an abandoned request. The old outcome would
	// then be misleading at exit.
	e.drops.unseenOutcome.Store(nil)
	return e.Session().AnnounceWrite(ctx, created, planned)
}

func (e ownEngine) RequestStepped(ctx context.Context, topic string) error {
	return e.Session().RequestStepped(ctx, topic)
}

func (e ownEngine) RetractWrite(created []string) { e.Session().RetractWrite(created) }
