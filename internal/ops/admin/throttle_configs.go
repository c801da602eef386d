package admin

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"kstate/internal/config/throttle"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// This file reads the config znodes of a throttle, and plans the transactions that change them. A broker's config
// can hold passwords, so no message here may quote a znode's data.

// configZnodes holds configs, and the znodes that they were read from.
type configZnodes struct {
	throttle.Configs
	znodes   map[string]model.Znode
	unusable map[string]model.Code // why a znode can't be edited; CodeOK if it was read, but isn't a valid config
}

// firstUnusable returns the path of a topic's config that kstate doesn't know, or "" if there is none.
func (c *configZnodes) firstUnusable() string {
	for _, path := range slices.Sorted(maps.Keys(c.unusable)) {
		if znode.ParentPath(path) == znode.ConfigTopicsPath {
			return path
		}
	}
	return ""
}

func topicConfigPaths(topics []string) (paths []string) {
	for _, topic := range topics {
		paths = append(paths, znode.TopicConfigPath(topic))
	}
	return paths
}

// readAllConfigs reads the configs of all topics, and of all brokers that have one, even if they are down. It
// leaves out the default for all brokers, which no reassignment tool sets.
func (d *draft) readAllConfigs() *configZnodes {
	// On a protected cluster, only the brokers may list their configs. The edit of a topic's is then denied too.
	listing := d.planner.Source.Do(&model.Call{
		Purpose: "plan",
		Ops:     []model.Op{{Kind: model.OpChildren, Path: znode.ConfigBrokersPath}},
	})

	brokers := model.BrokerIDs(d.brokers())
	for _, result := range listing.Ops {
		for _, name := range result.Children {
			if id, isValid := znode.ParseID(name); isValid && !slices.Contains(brokers, id) {
				brokers = append(brokers, id)
			}
		}
	}
	return d.readConfigs(d.children(znode.TopicsPath), brokers)
}

// readConfigs reads the configs of topics and brokers. One that can't be read doesn't fail the draft, because the
// plan may not need it.
func (d *draft) readConfigs(topics []string, brokers []int32) *configZnodes {
	c := &configZnodes{
		Topics:   map[string]throttle.Config{},
		Brokers:  map[int32]throttle.Config{},
		znodes:   map[string]model.Znode{},
		unusable: map[string]model.Code{},
	}

	// The brokers come first. A throttle that is set meanwhile then changes a version that a removal checks.
	var ops []model.Op
	for _, id := range brokers {
		ops = append(ops, model.Op{Kind: model.OpGet, Path: znode.BrokerConfigPath(id)})
	}
	for _, path := range topicConfigPaths(topics) {
		ops = append(ops, model.Op{Kind: model.OpGet, Path: path})
	}
	if len(ops) == 0 {
		return c
	}

	result := d.planner.Source.Do(&model.Call{Purpose: "plan", Ops: ops})
	decode := func(i int) throttle.Config {
		if len(result.Ops) != len(ops) {
			c.unusable[ops[i].Path] = model.CodeConnectionLoss
			return nil
		}
		return c.add(ops[i].Path, &result.Ops[i])
	}
	for i, id := range brokers {
		c.Brokers[id] = decode(i)
	}
	for i, topic := range topics {
		c.Topics[topic] = decode(len(brokers) + i)
	}
	return c
}

// add records the result of reading a config znode, and returns the config.
func (c *configZnodes) add(path string, result *model.OpResult) throttle.Config {
	isMissing := result.Code == model.CodeNoNode
	if result.Code != model.CodeOK && !isMissing {
		c.unusable[path] = result.Code
		return nil
	}
	c.znodes[path] = model.Znode{Path: path, Data: result.Data, Stat: result.Stat, Missing: isMissing}
	if len(result.Data) == 0 {
		return nil
	}

	// Kafka reads broken JSON as an empty config. Overwriting it would lose what a repair can still bring back.
	var decoded struct{ Config throttle.Config }
	if json.Unmarshal(result.Data, &decoded) != nil || decoded.Config == nil {
		c.unusable[path] = model.CodeOK
		return nil
	}
	config, err := znode.DecodeConfig(path, result.Data)
	if err != nil {
		c.unusable[path] = model.CodeOK
	}
	return config
}

const (
	configsWritableCheck = "kstate can change the throttle's configs"
	refuseInvalidConfig  = "%s is not a valid config, so kstate won't rewrite it. See: kstate audit"
)

// checkConfigsUsable refuses the plan unless kstate knows the configs at the given paths.
func (d *draft) checkConfigsUsable(c *configZnodes, paths []string) {
	for _, path := range paths {
		code, isUnusable := c.unusable[path]
		switch {
		case !isUnusable:
			continue
		case code == model.CodeOK:
			d.refuse(configsWritableCheck, refuseInvalidConfig, path)
		case d.err == nil:
			d.err = &ReadError{Path: path, Code: code}
		}
		return
	}
}

// whyDenied says why kstate may not make the edits, or returns "" if nothing shows that. It looks at one znode of
// each kind, because Kafka gives them all the same ACL.
func (d *draft) whyDenied(c *configZnodes, edits []throttle.Edit) string {
	settings := &d.planner.Settings
	explain := func(path, verb string) string {
		grants, _ := d.planner.Source.Grants(context.Background(), path) // an unreadable ACL proves nothing
		return settings.explainDenial(grants, verb)
	}
	if why := explain(znode.ConfigChangesPath, "create"); why != "" {
		return why
	}

	for _, edit := range slices.CompactFunc(slices.Clone(edits), haveSameEntityType) {
		path := edit.Path()
		if c.unusable[path] == model.CodeNoAuth {
			return "kstate may not read " + path + ". " + howToLogIn(nil, settings.Identity)
		}
		if why := explain(path, "write"); why != "" {
			return why
		}
	}
	return ""
}

func haveSameEntityType(a, b throttle.Edit) bool { return a.EntityType == b.EntityType }

// maxThrottleBytes is the size from which a throttle's edits continue in another transaction. It leaves room for
// one more large config.
const maxThrottleBytes = maxTransactionBytes / 4

// planEdits plans the transactions that make the edits. Each edit shares one with its notification, without which
// a running broker would not see it.
// Kafka: AdminZkClient.changeEntityConfig.
func (d *draft) planEdits(c *configZnodes, edits []throttle.Edit) {
	details := &d.plan.throttle
	details.edits = edits
	details.cluster = d.lastSurvey.cluster
	if len(edits) == 0 {
		return
	}
	if why := d.whyDenied(c, edits); why != "" {
		details.isDenied = true
		d.refuse(configsWritableCheck, "a throttle is written to ZooKeeper, but %s", why)
		return
	}

	var paths []string
	for _, edit := range edits {
		paths = append(paths, edit.Path())
	}
	d.checkConfigsUsable(c, paths)
	if len(d.plan.Writes) == 0 { // otherwise the plan says so already
		d.addNoteOnBypassedGuards()
	}

	for len(edits) > 0 && !d.refused() {
		step := d.newThrottleStep()
		for len(edits) > 0 && transactionBytes(step.plan) < maxThrottleBytes {
			step.editConfig(c.znodes[edits[0].Path()], edits[0])
			edits = edits[1:]
		}
		step.requireSameEpoch()
		step.checkSize(splitTheChange)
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

// editConfig plans the new data of a config znode, and its notification.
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
	d.plan.Writes[len(d.plan.Writes)-1].Op.Sequential = true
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
	for _, write := range step.plan.Writes {
		write.Op.Data = command.MaskedData(write.Op.Path, write.Op.Data)
		write.Before.Data = command.MaskedData(write.Op.Path, write.Before.Data)
		d.plan.ThrottleWrites = append(d.plan.ThrottleWrites, write)
	}
}

// throttleOps returns the plan's changes of configs, without the notifications, which a copy has no use for.
func (p *Plan) throttleOps() (ops []model.Op) {
	for _, step := range p.throttle.steps {
		ops = append(ops, opsOf(step)...)
	}
	return slices.DeleteFunc(ops, func(op model.Op) bool {
		return op.Sequential || op.Path == znode.ConfigChangesPath
	})
}

// writeThrottle records and writes the transactions of a plan's throttle. It reports whether any may have been
// written, even after an error.
func (a *Administrator) writeThrottle(ctx context.Context, p *Plan) (mayBeWritten bool, err error) {
	a.writing.RLock()
	defer a.writing.RUnlock()

	for _, step := range p.throttle.steps {
		step.Number = p.Number
		step.What = p.What
		if p.hasMainAction() {
			step.What = fmt.Sprintf("set a throttle of %s to %s", p.throttle.rate, p.What)
		}

		err := Execute(ctx, a.Conn, step, a.Audit, a.reconnectTimeout)
		mayBeWritten = mayBeWritten || mayHaveWritten(err)
		if err != nil {
			return mayBeWritten, unknownIfUndecided(err)
		}
	}
	return mayBeWritten, nil
}
