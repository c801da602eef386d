package admin

import (
	"errors"
	"fmt"
	"strings"

	"kstate/model/command"
)

// Skipping the confirmation accepts only a loss that the request itself names, as a deletion does.
// Nobody has read the plan, so any other loss would come as a surprise.

// ErrLossNotAccepted is wrapped by the error of a change that was stopped because it can lose data
// that the operator hasn't agreed to lose.
var ErrLossNotAccepted = errors.New("pass --accept-data-loss")

// checkLossIsNamed returns an error if the plan can lose data that its request doesn't name.
func (p *Plan) checkLossIsNamed() error {
	if p.namesLoss {
		return nil
	}

	switch p.Risk {
	case command.MayLoseData:
		return fmt.Errorf(refuseLoss, p.What, ErrLossNotAccepted)
	case command.NoDataLossAssumed:
		return fmt.Errorf(refuseAssumedLoss, p.What, strings.Join(p.Assumed, ", and that "), ErrLossNotAccepted)
	}
	return nil
}

const (
	refuseLoss = "nothing was written because the plan to %s can cause data loss. " +
		"Read its warnings. To go ahead anyway, %w"
	refuseAssumedLoss = "nothing was written because the plan to %s is only safe assuming that %s. " +
		"To go ahead anyway, %w"
)
