package admin

import (
	"context"
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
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

// configNotificationPrefix is the path with which a change notification is created. ZooKeeper appends a number.
var configNotificationPrefix = znode.ConfigChangePath("")

// planEdits plans the transactions that make the edits, or refuses the plan if kstate can't make them.
// Kafka: AdminZkClient.changeEntityConfig.
func (d *draft) planEdits(cluster *state.Cluster, configs *configZnodes, edits []throttle.Edit) {
	d.plan.throttle.edits = edits
	d.plan.throttle.cluster = cluster
	if len(edits) == 0 {
		return
	}

	if why := d.planner.whyEditsDenied(configs, edits); why != "" {
		d.plan.throttle.isDenied = true
		d.refuse(configsWritableCheck, "a throttle is written to ZooKeeper, but %s", why)
		return
	}
	d.checkConfigsUsable(configs, pathsOfEdits(edits))
	if len(d.plan.Writes) == 0 { // a plan with other writes already has this note
		d.addNoteOnBypassedAuthorization()
	}

	for len(edits) > 0 && !d.refused() {
		step, editCount, err := d.planThrottleStep(configs, edits)
		d.err = err
		d.addThrottleStep(step)
		edits = edits[editCount:]
	}
}

func pathsOfEdits(edits []throttle.Edit) (paths []string) {
	for _, edit := range edits {
		paths = append(paths, edit.Path())
	}
	return paths
}

// planThrottleStep plans one transaction with as many of the first edits as fit, and returns their number.
func (d *draft) planThrottleStep(configs *configZnodes, edits []throttle.Edit) (step *Plan, editCount int, err error) {
	step = &Plan{}
	step.Source = d.plan.Source
	step.ClusterID = d.plan.ClusterID
	step.isPartlyWritten = len(d.plan.throttle.steps) > 0

	stepDraft := &draft{planner: d.planner, plan: step}
	stepDraft.checkController()
	stepDraft.createParents(configNotificationPrefix)
	for editCount < len(edits) && transactionBytes(step) < maxThrottleBytes {
		edit := edits[editCount]
		stepDraft.editConfig(configs.znodes[edit.Path()], edit)
		stepDraft.createConfigNotification(edit)
		editCount++
	}
	stepDraft.requireSameEpoch()
	stepDraft.checkTransactionSize(adviceSplitChange)
	return step, editCount, stepDraft.err
}

// editConfig plans the new data of a config znode.
func (d *draft) editConfig(before model.Znode, edit throttle.Edit) {
	old, _ := znode.DecodeConfig(before.Path, before.Data) // checkConfigsUsable has rejected an invalid one
	data := znode.EncodeConfig(edit.Apply(old))
	if before.Missing {
		d.createParents(before.Path)
		d.create(before.Path, data)
	} else {
		d.setKeepingForeignFields(before, data)
	}
}

// createConfigNotification plans the sequential znode without which a running broker would not see an edit.
func (d *draft) createConfigNotification(edit throttle.Edit) {
	d.create(configNotificationPrefix, znode.EncodeConfigChange(edit.EntityType+"/"+edit.Name))
	d.plan.Writes[len(d.plan.Writes)-1].Op.Sequential = true
}

// addThrottleStep adds a transaction to the plan, along with its refusal and its warnings.
func (d *draft) addThrottleStep(step *Plan) {
	if why := step.Refused(); why != "" {
		d.refuse(configsWritableCheck, "%s", why)
	}
	for _, warning := range step.Warnings {
		d.warnOnce("%s", warning.Text)
	}

	d.plan.throttle.steps = append(d.plan.throttle.steps, step)

	// The operator sees a copy of the writes, in which passwords are masked.
	for _, write := range step.Writes {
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
		isNotification := op.Path == configNotificationPrefix
		isNotificationsParent := op.Path == znode.ConfigChangesPath
		return isNotification || isNotificationsParent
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

	for i, step := range p.throttle.steps {
		step.Number = p.Number
		step.What = title
		if err := Execute(ctx, a.Conn, step, a.Audit, a.reconnectTimeout); err != nil {
			wroteEarlierStep := i > 0
			return wroteEarlierStep || mayHaveWritten(err), wrapUnknownWriteError(err)
		}
	}
	return len(p.throttle.steps) > 0, nil
}
