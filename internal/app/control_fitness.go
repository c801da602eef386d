package app

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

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
)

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
