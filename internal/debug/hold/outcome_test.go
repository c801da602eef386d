package hold_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/internal/debug/hold"
	"kstate/model"
)

// The claims that an outcome can make.
const (
	saysDropped      = "the step was dropped"
	saysAbandoned    = "is abandoned"
	saysByItself     = "abandoned because"
	saysYouAsked     = "you asked"
	saysRequestLost  = "was discarded"
	saysRecordsStay  = "All records in"
	saysNotPutBack   = "Not restored"
	saysToldYes      = "has already been told"
	saysUncleanOff   = "is now false"
	saysLeftISR      = "left every ISR"
	saysUnprotected  = "can't detect a restart"
	saysUnconfirmed  = "has not confirmed"
	saysMayBeDeleted = "may be deleted"
	saysShrunken     = "may be missing replicas"
)

var claims = []string{saysDropped, saysAbandoned, saysByItself, saysYouAsked, saysRequestLost, saysRecordsStay, saysNotPutBack,
	saysToldYes, saysUncleanOff, saysLeftISR, saysUnprotected, saysUnconfirmed, saysMayBeDeleted, saysShrunken}

func TestOutcomeClaimsWhatHappenedAndNothingElse(t *testing.T) {
	abandon := (*rig).abandon
	timer := func(r *rig) { r.end(hold.Unattended) }
	quit := func(r *rig) { r.end(hold.ByResigning) }
	loseRole := func(r *rig) {
		r.usurp()
		r.end(hold.ByLosingRole)
	}
	loseRoleAfterRestart := func(broker int32) func(*rig) {
		return func(r *rig) {
			r.restart(broker)
			loseRole(r)
		}
	}
	loseRoleInDrop := func(r *rig) {
		r.Release(hold.Unattended)
		r.holdAt(stateWrite)
		r.usurp()
		r.run()
	}
	dropOutdated := func(r *rig) {
		r.kill(2)
		r.notice()
		wantEqual(r.t, "the refusal", r.RequestDrop(model.DropStep{}), nil)
		r.run()
	}
	stepped := func(r *rig) { r.markStepped("t") }
	moveBeforeStepped := func(r *rig) {
		r.create("u", 1)
		askMove(r)
		r.notice()
		r.markStepped("u")
	}
	moveOfLoneLeader := func(r *rig) {
		r.isolateLeader()
		askMove(r)
	}
	for name, c := range map[string]struct {
		cause func(*rig)
		at    string
		end   func(*rig)
		level model.Level
		says  []string
	}{
		"an abandoned election":             {askPreferred, stateWrite, abandon, model.Info, []string{saysAbandoned}},
		"an abandoned unclean failover":     {killLastInSync, stateWrite, abandon, model.Info, []string{saysAbandoned, saysUncleanOff, saysLeftISR}},
		"an abandoned deletion":             {stepped, "begin", abandon, model.Info, []string{saysAbandoned}},
		"an accepted move":                  {askMove, "end", abandon, model.Warn, []string{saysAbandoned, saysToldYes}},
		"a rescue":                          {stepped, beforeLogsGo, abandon, model.Warn, []string{saysAbandoned, saysNotPutBack}},
		"an outdated election":              {askPreferred, stateWrite, dropOutdated, model.Warn, []string{saysDropped, saysRequestLost, saysLeftISR}},
		"timer, unclean election":           {askUnclean, stateWrite, timer, model.Warn, []string{saysDropped, saysRequestLost}},
		"timer, a client is spared":         {moveBeforeStepped, "begin", timer, model.Warn, []string{saysAbandoned, saysByItself}},
		"quit, a client is not spared":      {moveBeforeStepped, "begin", quit, model.Warn, []string{saysAbandoned, saysByItself, saysRequestLost}},
		"quit, request in a znode":          {askPreferredByZnode, stateWrite, quit, model.Warn, []string{saysDropped}},
		"role lost":                         {askMove, "begin", loseRole, model.Warn, []string{saysDropped, saysRequestLost}},
		"role lost, leader restarted":       {askMove, "begin", loseRoleAfterRestart(1), model.Error, []string{saysDropped, saysRequestLost, saysUnprotected}},
		"role lost, empty broker restarted": {askMove, "begin", loseRoleAfterRestart(4), model.Warn, []string{saysDropped, saysRequestLost}},
		"role lost, last in sync restarted": {moveOfLoneLeader, "begin", loseRoleAfterRestart(1), model.Warn, []string{saysDropped, saysRequestLost}},
		"role lost before a rescue":         {stepped, beforeLogsGo, loseRole, model.Error, []string{saysUnconfirmed, saysMayBeDeleted}},
		"role lost during a rescue":         {stepped, beforeLogsGo, loseRoleInDrop, model.Error, []string{saysAbandoned, saysShrunken, saysNotPutBack}},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			c.cause(r)
			r.holdAt(c.at)
			c.end(r)
			if r.outcome == nil {
				t.Fatal("no step was dropped")
			}
			text := r.outcome.Text
			wantEqual(t, "level", r.outcome.Level, c.level)
			for _, claim := range claims {
				wantEqual(t, fmt.Sprintf("%q says %q", text, claim), strings.Contains(text, claim), slices.Contains(c.says, claim))
			}
			if strings.Contains(text+".", ". .") {
				t.Errorf("%q has an empty sentence", text)
			}
		})
	}
}

func TestUnfinishedDropIsNotCalledAbandoned(t *testing.T) {
	timeout := errors.New("timeout")
	r := steppedUpTo(t, beforeLogsGo)
	wantEqual(t, "without a drop", r.UnfinishedDrop(timeout), nil)
	r.Release(hold.ByResigning)
	due := r.UnfinishedDrop(timeout)
	r.BeginDrop()
	for _, o := range []*hold.Outcome{due, r.UnfinishedDrop(timeout)} {
		if o == nil || o.Abandoned || !strings.Contains(o.Text, saysMayBeDeleted) {
			t.Errorf("the outcome is %+v", o)
		}
	}
}

func TestOutcomeIsAbsentIfATermEndsWithoutADrop(t *testing.T) {
	r := newRig(t)
	r.accept(&model.Stopping{})
	r.run()
	wantEqual(t, "outcome", r.outcome, nil)
}

func TestOutcomeDoesNotWarnOfTheISRsOfAClientsDeletion(t *testing.T) {
	r := newRig(t)
	r.create("u", 4)
	r.mark("t")
	r.holdAt(beforeLogsGo)
	r.markStepped("u")
	r.Release(hold.ByResigning)
	text := r.UnfinishedDrop(errors.New("timeout")).Text
	wantPhrase(t, "outcome", text, "so u "+saysMayBeDeleted)
	wantEqual(t, text, strings.Contains(text, saysShrunken), false)
}
