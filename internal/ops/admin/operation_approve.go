package admin

import (
	"fmt"
	"strings"
	"time"
)

// Run writes a plan only once it is approved: either the operator confirms it, or it is safe enough for a script.

// maxUncheckedAge is how old a plan that needs no confirmation may be and still skip the recheck. A
// second plan would be no more current.
const maxUncheckedAge = 250 * time.Millisecond

// approve returns nil if the plan may be written. The audit log is then open, and the plan is current.
func (op *Operation) approve(opt *RunOptions) error {
	if opt.needsConfirmation() {
		return op.approveByOperator(opt)
	}
	return op.approveUnattended(opt)
}

// approveByOperator opens the audit log, has the operator type the plan's confirmation word, and rechecks the plan.
func (op *Operation) approveByOperator(opt *RunOptions) error {
	if err := op.openAuditIfNeeded(opt.AuditLog); err != nil {
		return err
	}

	word := op.plan.Asks()
	typed, err := opt.Ask(word)
	if err != nil {
		return err
	}
	if !op.plan.Accepts(strings.TrimSpace(typed)) {
		return fmt.Errorf("you did not type %s, so nothing was written", word)
	}
	return op.recheck()
}

// approveUnattended is like approveByOperator for a plan that nobody confirms.
func (op *Operation) approveUnattended(opt *RunOptions) error {
	if err := op.CheckUnattended(opt.AcceptDataLoss); err != nil {
		return err
	}
	if err := op.openAuditIfNeeded(opt.AuditLog); err != nil {
		return err
	}

	if time.Since(op.plannedAt) > maxUncheckedAge {
		if err := op.recheck(); err != nil {
			return err
		}
	}
	return op.checkBrokersWereQueried() // again, because the recheck may have failed to reach them
}

func (op *Operation) openAuditIfNeeded(path string) (err error) {
	if op.admin.Audit == nil {
		op.admin.Audit, err = OpenAudit(path)
	}
	return err
}

// CheckUnattended returns the reason why Run would not carry out the plan without a confirmation, or nil.
func (op *Operation) CheckUnattended(acceptDataLoss bool) error {
	if err := op.checkBrokersWereQueried(); err != nil {
		return err
	}
	if acceptDataLoss {
		return nil
	}

	// Checking this plan is enough, although others are made later. The recheck fails if the risk has
	// changed, and a batch skips an unclean election that is not in this plan.
	return op.plan.checkLossIsNamed()
}
