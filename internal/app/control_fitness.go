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

const (
	// surveyLifetime lets the stages of one takeover share a survey.
	surveyLifetime = 2 * time.Second
	// rejectedLimit is how long kstate keeps the role while every broker rejects its login or its requests.
	rejectedLimit = 10 * time.Second
	// unreachableLimit is the same if they do not answer. Brokers that have died lose their registration sooner.
	unreachableLimit = 30 * time.Second
	// maxReasons is how many different refusals a message names.
	maxReasons = 3
)

// describeFailures says which brokers do not accept kstate, and why; empty if all do.
func (s *brokerSurvey) describeFailures() string {
	var reasons []string
	by := map[string][]int32{}
	for _, c := range s.contacts {
		if c.err == nil {
			continue
		}
		reason := c.err.Error()
		if login, ok := errors.AsType[*security.LoginError](c.err); ok {
			reason = login.Error()
		}
		if by[reason] == nil && len(reasons) >= maxReasons {
			reason = "other errors"
		}
		if by[reason] == nil {
			reasons = append(reasons, reason)
		}
		by[reason] = append(by[reason], c.ID)
	}
	for i, reason := range reasons {
		slices.Sort(by[reason])
		reasons[i] = state.NameBrokers(by[reason]) + ": " + reason
	}
	return strings.Join(reasons, "; ")
}

// checkFitness says why kstate could not do a controller's work: brokers are registered, and none accepts it.
func (s *brokerSurvey) checkFitness() error {
	accepts := func(c brokerContact) bool { return c.err == nil }
	if len(s.contacts) == 0 || slices.ContainsFunc(s.contacts, accepts) {
		return nil
	}
	return fmt.Errorf("no broker accepts kstate (%s). It needs to reach their inter-broker listener using the login from a broker's --properties",
		s.describeFailures())
}

// gracePeriod is how long a controller that is unfit keeps the role.
func (s *brokerSurvey) gracePeriod() time.Duration {
	for _, c := range s.contacts {
		_, login := errors.AsType[*security.LoginError](c.err)
		if login || c.err == errNoClusterAction {
			return rejectedLimit
		}
	}
	return unreachableLimit
}

// warnings name what would not work with self as the controller.
func (s *brokerSurvey) warnings(self model.Broker) (warnings []string) {
	if refusals := s.describeFailures(); refusals != "" && s.checkFitness() == nil {
		warnings = append(warnings, fmt.Sprintf("some brokers do not accept kstate and won't receive its leader updates (%s)", refusals))
	}
	brokers := s.brokers()
	if missing := wire.Missing(brokers, self); len(missing) > 0 {
		warnings = append(warnings, missingListeners(missing))
	}
	for _, own := range self.Endpoints {
		remote := slices.IndexFunc(brokers, func(b model.Broker) bool {
			e, ok := b.Endpoint(own.Listener)
			return ok && !rules.IsLocalHost(e.Host)
		})
		if remote >= 0 && rules.IsLocalHost(own.Host) {
			warnings = append(warnings, fmt.Sprintf("%s is a loopback or link-local address, unlike broker %d's, so brokers "+
				"and clients on other machines cannot reach the controller. Set --listener to a host that they can reach",
				own, brokers[remote].ID))
		}
	}
	return warnings
}

func missingListeners(names []string) string {
	return fmt.Sprintf("clients on these listeners cannot find the controller: %s; pass a --listener for each", strings.Join(names, ", "))
}

// authorizerWarning warns of an authorizer that the reported settings neither show nor rule out; empty if they do.
func (c *Control) authorizerWarning(s *brokerSurvey) string {
	reported, err := s.reportedSettings()
	hasOwn := c.opt.Rules != nil || c.opt.Settings.Authorizer != ""
	if hasOwn || s.noAuthorizer() || reported.Authorizer() != "" || errors.Is(err, errNoBroker) {
		return ""
	}
	return "the brokers may have an authorizer. " + config.NoAuthorizer
}

// freshSurvey is the last survey if ZooKeeper does not answer.
func (c *Control) freshSurvey(ctx context.Context) *brokerSurvey {
	if time.Since(c.settings.survey.Load().at) > surveyLifetime {
		survey, err := surveyBrokers(ctx, &znodeReader{c.admin.Conn}, c.opt.Settings)
		if err == nil {
			c.settings.survey.Store(survey)
		}
	}
	return c.settings.survey.Load()
}

// awaitFitness keeps kstate out of the election for a vacant /controller while no broker accepts it. It returns
// when one does, or when another controller has won, so that kstate's attempt will fail. It is false if kstate quits.
func (c *Control) awaitFitness() bool {
	why := c.settings.survey.Load().checkFitness()
	if why == nil {
		return true
	}
	c.Session().Notify(model.Warn, model.Printable("staying out of the election: "+why.Error()))
	for ; !c.stopping.Load(); time.Sleep(followPeriod) {
		holder, _ := (&znodeReader{c.admin.Conn}).controllerID() // NoController if it cannot be read
		if holder != engine.NoController || c.freshSurvey(c.admin.Ctx).checkFitness() == nil {
			return true
		}
	}
	return false
}

// watchFitness returns when no broker has accepted the controller's requests for too long, or with nil at the end of
// the term.
func (c *Control) watchFitness(term context.Context, channels func() []model.Channel, askBrokers func(context.Context) *brokerSurvey) error {
	for ; term.Err() == nil; time.Sleep(time.Second) {
		failing, denied := c.traffic.failingFor(channels(), time.Now())
		if failing < rejectedLimit {
			continue
		}
		survey := *askBrokers(term) // a broker that is only busy with a large request answers this
		survey.contacts = slices.Clone(survey.contacts)
		for i, contact := range survey.contacts {
			if slices.Contains(denied, contact.ID) {
				survey.contacts[i].err = errNoClusterAction
			}
		}
		if why := survey.checkFitness(); why != nil && failing >= survey.gracePeriod() && term.Err() == nil {
			return why
		}
	}
	return nil
}
