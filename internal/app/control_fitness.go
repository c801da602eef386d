package app

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"kstate/engine"
	"kstate/internal/kafka/security"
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
	// vacancyPollPeriod is how often an unfit kstate checks whether it may join the election.
	vacancyPollPeriod = 250 * time.Millisecond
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
		time.Sleep(vacancyPollPeriod)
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
	return fmt.Errorf(noBrokerAcceptsFormat, s.describeFailures())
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
