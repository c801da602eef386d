package admin

import (
	"errors"
	"fmt"
	"strings"

	"kstate/model/command"
)

// A script can skip the confirmation of a plan, and then nobody reads the plan's warnings. That is fine
// if the command itself names the loss: whoever deletes a topic expects to lose its records. Any other
// loss of data would come as a surprise, so the script must allow it with --accept-data-loss.

// ErrLossNotAccepted is wrapped by the error of a change that was stopped because it can lose data
// that the operator hasn't agreed to lose. Its text is the advice with which that error ends.
var ErrLossNotAccepted = errors.New("pass --accept-data-loss")

// checkLossIsNamed returns an error if the plan can lose data that its command doesn't ask to lose.
func (p *Plan) checkLossIsNamed() error {
	if p.lossIsRequested {
		return nil
	}

	switch p.Risk {
	case command.MayLoseData:
		return fmt.Errorf(
			"nothing was written because the plan to %s can cause data loss. Read its warnings. To go ahead anyway, %w",
			p.What, ErrLossNotAccepted)
	case command.NoDataLossAssumed:
		assumptions := strings.Join(p.Assumed, ", and that ") // each is a clause that follows "assuming that"
		return fmt.Errorf(
			"nothing was written because the plan to %s is only safe assuming that %s. To go ahead anyway, %w",
			p.What, assumptions, ErrLossNotAccepted)
	}
	return nil
}
