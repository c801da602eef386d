package admin

import (
	"context"
	"fmt"
	"slices"

	"kstate/internal/config/throttle"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// This file turns the config edits of a throttle into ZooKeeper transactions, and writes them. A throttle on many
// topics may not fit into one transaction, so it is split into steps, each of which has a Plan of its own.
// A broker's config can hold passwords, so no message here may quote a znode's data.

// maxThrottleBytes is the size at which a step takes no more edits. It leaves room for the last config to be large.
const maxThrottleBytes = maxTransactionBytes / 4

// planEdits plans the transactions that make the edits, or refuses the plan if kstate can't make them.
// Kafka: AdminZkClient.changeEntityConfig.
func (d *draft) planEdits(configs *configZnodes, edits []throttle.Edit) {
	d.plan.throttle.edits = edits
	d.plan.throttle.cluster = d.lastSurvey.cluster
	if len(edits) == 0 {
		return
	}

	if why := d.whyEditsDenied(configs, edits); why != "" {
		d.plan.throttle.isDenied = true
		d.refuse(configsWritableCheck, "a throttle is written to ZooKeeper, but %s", why)
		return
	}
	var paths []string
	for _, edit := range edits {
		paths = append(paths, edit.Path())
	}
	d.checkConfigsUsable(configs, paths)

	if len(d.plan.Writes) == 0 { // a plan with other writes already has this note
		d.addNoteOnBypassedAuthorization()
	}

	remaining := edits
	for len(remaining) > 0 && !d.refused() {
		step := d.newThrottleStep()
		for len(remaining) > 0 && transactionBytes(step.plan) < maxThrottleBytes {
			edit := remaining[0]
			remaining = remaining[1:]
			step.editConfig(configs.znodes[edit.Path()], edit)
		}
		step.requireSameEpoch()
		step.checkTransactionSize(adviceSplitChange)
		d.addThrottleStep(step)
	}
}

// newThrottleStep begins the plan of one transaction of a throttle.
func (d *draft) newThrottleStep() *draft {
	plan := &Plan{}
	plan.Source = d.plan.Source
	plan.ClusterID = d.plan.ClusterID
	plan.isLaterStep = len(d.plan.throttle.steps) > 0

	step := &draft{planner: d.planner, plan: plan}
	step.checkController()
	step.createParents(znode.ConfigChangePath(""))
	return step
}

// editConfig plans the new data of a config znode. The same transaction creates a change notification, without which
// a running broker would not see the edit.
func (d *draft) editConfig(before model.Znode, edit throttle.Edit) {
	old, _ := znode.DecodeConfig(before.Path, before.Data) // configZnodes.add has checked it
	data := znode.EncodeConfig(edit.Apply(old))
	if before.Missing {
		d.createParents(before.Path)
		d.create(before.Path, data)
	} else {
		d.setKeepingForeignFields(before, data)
	}

	d.create(znode.ConfigChangePath(""), znode.EncodeConfigChange(edit.EntityType+"/"+edit.Name))
	notification := &d.plan.Writes[len(d.plan.Writes)-1]
	notification.Op.Sequential = true
}

// addThrottleStep adds a transaction to the plan, along with its refusal and its warnings.
func (d *draft) addThrottleStep(step *draft) {
	if d.err == nil {
		d.err = step.err
	}
	if why := step.plan.Refused(); why != "" {
		d.refuse(configsWritableCheck, "%s", why)
	}
	for _, warning := range step.plan.Warnings {
		d.warnOnce("%s", warning.Text)
	}

	d.plan.throttle.steps = append(d.plan.throttle.steps, step.plan)

	// The operator sees ThrottleWrites, so mask the passwords in it.
	for _, write := range step.plan.Writes {
		write.Op.Data = command.MaskedData(write.Op.Path, write.Op.Data)
		write.Before.Data = command.MaskedData(write.Op.Path, write.Before.Data)
		d.plan.ThrottleWrites = append(d.plan.ThrottleWrites, write)
	}
}

// throttleOps returns the operations of all steps, for a simulated cluster. It leaves out the change notifications,
// which the simulation doesn't need.
func (p *Plan) throttleOps() (ops []model.Op) {
	for _, step := range p.throttle.steps {
		ops = append(ops, opsOf(step)...)
	}
	return slices.DeleteFunc(ops, func(op model.Op) bool {
		isNotification := op.Sequential
		return isNotification || op.Path == znode.ConfigChangesPath
	})
}

// writeThrottle writes the steps of a plan's throttle, and records each in the audit log. It reports whether any may
// have been written, even after an error.
func (a *Administrator) writeThrottle(ctx context.Context, p *Plan) (mayBeWritten bool, err error) {
	a.writesInProgress.RLock()
	defer a.writesInProgress.RUnlock()

	title := p.What
	if p.hasWritesOrRequest() {
		// For example: "set a throttle of 10 MB/s to replace broker 2".
		title = fmt.Sprintf("set a throttle of %s to %s", p.throttle.rate, p.What)
	}

	for _, step := range p.throttle.steps {
		step.Number = p.Number
		step.What = title

		err := Execute(ctx, a.Conn, step, a.Audit, a.reconnectTimeout)
		mayBeWritten = mayBeWritten || mayHaveWritten(err)
		if err != nil {
			return mayBeWritten, wrapUnknownWriteError(err)
		}
	}
	return mayBeWritten, nil
}
