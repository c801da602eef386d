package app

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/diagnose/rules"
	"kstate/internal/kafka/security"
	"kstate/internal/kafka/wire"
	"kstate/model"
)

// kstate is unfit to be the controller if brokers are registered but none of them accepts its
// requests. It would then hold /controller without being able to do a controller's work. So an unfit
// kstate stays out of the election, and resigns if it becomes unfit during a term. The evidence is a
// brokerSurvey, which is the result of a test connection to each broker.

const (
	// surveyLifetime is how long a survey is reused, so that the stages of one takeover share it.
	surveyLifetime = 2 * time.Second
	// rejectedLimit is how long kstate stays the controller while every broker rejects its login or
	// its requests.
	rejectedLimit = 10 * time.Second
	// unreachableLimit is how long it stays while no broker responds. A broker that has died loses
	// its registration sooner than that.
	unreachableLimit = 30 * time.Second
	// maxReasons is how many different errors a message names.
	maxReasons = 3
)

// awaitFitness keeps kstate out of the election for a vacant /controller while it is unfit. It
// returns true when a broker accepts kstate, or when another controller has won, so that kstate's
// attempt will fail. It returns false if kstate is stopping.
func (c *Control) awaitFitness() bool {
	err := c.settings.survey.Load().checkFitness()
	if err == nil {
		return true
	}

	c.Session().Notify(model.Warn, model.Printable("staying out of the election: "+err.Error()))
	for !c.stopping.Load() {
		controller, _ := c.reader().controllerID() // NoController if it can't be read
		if controller != engine.NoController {
			return true
		}
		if c.freshSurvey(c.admin.Ctx).checkFitness() == nil {
			return true
		}
		time.Sleep(followPeriod)
	}
	return false
}

// watchFitness checks the controller's channels to the brokers once a second. It returns an error
// when kstate has been unfit for too long, or nil at the end of the term.
func (c *Control) watchFitness(
	term context.Context, channels func() []model.Channel, newSurvey func(context.Context) *brokerSurvey,
) error {
	for ; term.Err() == nil; time.Sleep(time.Second) {
		failingFor, denied := c.traffic.failingFor(channels(), time.Now())
		if failingFor < rejectedLimit {
			continue
		}

		// A broker that is merely busy with a large request still responds to a survey.
		survey := newSurvey(term).withDenials(denied)
		err := survey.checkFitness()
		if err != nil && failingFor >= survey.gracePeriod() && term.Err() == nil {
			return err
		}
	}
	return nil
}

// freshSurvey returns the latest survey, after replacing it if it is too old. It keeps the old one
// if ZooKeeper doesn't respond.
func (c *Control) freshSurvey(ctx context.Context) *brokerSurvey {
	if time.Since(c.settings.survey.Load().at) > surveyLifetime {
		survey, err := surveyBrokers(ctx, c.reader(), c.opt.Settings)
		if err == nil {
			c.settings.survey.Store(survey)
		}
	}
	return c.settings.survey.Load()
}

// withDenials returns a copy of s in which the given brokers reject kstate as unauthorized.
func (s *brokerSurvey) withDenials(brokers []int32) *brokerSurvey {
	contacts := slices.Clone(s.contacts)
	for i, contact := range contacts {
		if slices.Contains(brokers, contact.ID) {
			contacts[i].err = errNoClusterAction
		}
	}
	return &brokerSurvey{contacts: contacts, at: s.at}
}

// checkFitness returns an error if brokers are registered and none of them accepts kstate.
func (s *brokerSurvey) checkFitness() error {
	accepts := func(c brokerContact) bool { return c.err == nil }
	if len(s.contacts) == 0 || slices.ContainsFunc(s.contacts, accepts) {
		return nil
	}
	return fmt.Errorf("no broker accepts kstate (%s). It needs to reach their inter-broker listener using the login from a broker's --properties",
		s.describeFailures())
}

// gracePeriod returns how long an unfit kstate stays the controller.
func (s *brokerSurvey) gracePeriod() time.Duration {
	for _, c := range s.contacts {
		_, loginFailed := errors.AsType[*security.LoginError](c.err)
		if loginFailed || c.err == errNoClusterAction {
			return rejectedLimit
		}
	}
	return unreachableLimit
}

// describeFailures lists the brokers that don't accept kstate, grouped by their error. It returns ""
// if all brokers accept it.
func (s *brokerSurvey) describeFailures() string {
	var reasons []string // in order of first appearance
	brokersByReason := map[string][]int32{}
	for _, c := range s.contacts {
		if c.err == nil {
			continue
		}
		reason := c.err.Error()
		if loginErr, ok := errors.AsType[*security.LoginError](c.err); ok {
			reason = loginErr.Error()
		}
		if len(reasons) >= maxReasons && !slices.Contains(reasons, reason) {
			reason = "other errors"
		}
		if !slices.Contains(reasons, reason) {
			reasons = append(reasons, reason)
		}
		brokersByReason[reason] = append(brokersByReason[reason], c.ID)
	}

	var clauses []string
	for _, reason := range reasons {
		brokers := brokersByReason[reason]
		slices.Sort(brokers)
		clauses = append(clauses, state.NameBrokers(brokers)+": "+reason)
	}
	return strings.Join(clauses, "; ")
}

// warnings describes what would not work with self as the controller.
func (s *brokerSurvey) warnings(self model.Broker) (warnings []string) {
	if failures := s.describeFailures(); failures != "" && s.checkFitness() == nil {
		warnings = append(warnings, fmt.Sprintf("some brokers do not accept kstate and won't receive its leader updates (%s)", failures))
	}

	brokers := s.brokers()
	if missing := wire.Missing(brokers, self); len(missing) > 0 {
		warnings = append(warnings, missingListeners(missing))
	}

	for _, own := range self.Endpoints {
		isRemote := func(b model.Broker) bool {
			e, ok := b.Endpoint(own.Listener)
			return ok && !rules.IsLocalHost(e.Host)
		}
		if i := slices.IndexFunc(brokers, isRemote); i >= 0 && rules.IsLocalHost(own.Host) {
			warnings = append(warnings, fmt.Sprintf("%s is a loopback or link-local address, unlike broker %d's, so brokers "+
				"and clients on other machines cannot reach the controller. Set --listener to a host that they can reach",
				own, brokers[i].ID))
		}
	}
	return warnings
}

func missingListeners(names []string) string {
	return fmt.Sprintf("clients on these listeners cannot find the controller: %s; pass a --listener for each", strings.Join(names, ", "))
}

// authorizerWarning returns a warning if kstate has no authorization of its own and the survey
// doesn't show whether the brokers have an authorizer. Otherwise it returns "".
func (c *Control) authorizerWarning(s *brokerSurvey) string {
	reported, err := s.reportedSettings()
	hasOwn := c.opt.Rules != nil || c.opt.Settings.Authorizer != ""
	if hasOwn || s.noAuthorizer() || reported.Authorizer() != "" || errors.Is(err, errNoBroker) {
		return ""
	}
	return "the brokers may have an authorizer. " + config.NoAuthorizer
}
