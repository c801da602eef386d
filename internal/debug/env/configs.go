package env

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"

	"kstate/model"
	"kstate/model/znode"
)

// A configFollower watches the config change notifications under /config/changes, because the
// controller must know when unclean leader election is enabled for a topic or for all brokers.
// Kafka: ZkConfigManager, TopicConfigHandler, DynamicLogConfig.
//
// Each notification is a sequential znode, such as config_change_0000000042, that names the topic or
// broker whose config has changed. The follower then rereads that config.
type configFollower struct {
	notifier
	do           zkCaller
	onInput      func(model.Input)
	controllerID int32

	// requestedStatic is set by Live.SetStaticUnclean. The next reload applies it to staticUnclean.
	requestedStatic atomic.Bool

	// The remaining fields are used only by the follower's goroutine.
	hasListed      bool  // the notifications that existed at the start have been skipped
	lastSequence   int64 // sequence number of the newest notification that was handled or skipped
	defaultUnclean bool  // the default that is in effect for the controller
	staticUnclean  bool  // the default that applies if no dynamic broker config overrides it
}

// noSequence is lower than the sequence number of any notification.
const noSequence = -1

func newConfigFollower(do zkCaller, opt *Options) *configFollower {
	c := &configFollower{
		notifier:       newNotifier(),
		do:             do,
		onInput:        opt.OnInput,
		controllerID:   opt.ControllerID,
		lastSequence:   noSequence,
		defaultUnclean: opt.Unclean,
		staticUnclean:  opt.UncleanStatic,
	}
	c.requestedStatic.Store(opt.UncleanStatic)
	c.notify() // so that run sets the first watch
	return c
}

// run checks for config changes until ctx is done. It checks whenever the watch fires or a new
// ZooKeeper session starts.
func (c *configFollower) run(ctx context.Context) { c.onEach(ctx, c.reload) }

func (c *configFollower) watches(path string) bool { return path == znode.ConfigChangesPath }

// reload processes any new config change notifications and sets the watch again.
func (c *configFollower) reload() {
	c.applyRequestedStatic()

	listChanges := model.Op{Kind: model.OpChildren, Path: znode.ConfigChangesPath, Watch: true}
	result := c.do.single("get_config_changes", listChanges)
	switch {
	case hasCode(result, model.CodeOK):
		c.handleNotifications(result.Ops[0].Children)
	case hasCode(result, model.CodeNoNode):
		c.hasListed = true // there are no old notifications to skip
		c.watchForCreation()
	default:
		// The listing failed, so no watch is set. The next session causes another reload.
	}
}

// applyRequestedStatic applies a change of the static default. If a read fails, it leaves the change
// for the next reload.
func (c *configFollower) applyRequestedStatic() {
	previous := c.staticUnclean
	c.staticUnclean = c.requestedStatic.Load()
	if c.staticUnclean == previous {
		return
	}

	ok := c.rereadConfig(znode.ParsePath(znode.BrokerDefaultConfigPath()))
	if !ok {
		c.staticUnclean = previous
	}
}

// watchForCreation sets a watch that fires when /config/changes is created.
func (c *configFollower) watchForCreation() {
	exists := model.Op{Kind: model.OpExists, Path: znode.ConfigChangesPath, Watch: true}
	result := c.do.single("await_config_changes", exists)
	if hasCode(result, model.CodeOK) {
		c.notify() // it has just been created, so list it again
	}
}

// handleNotifications processes the new notifications among the named children of /config/changes.
// If a read fails, the next reload processes all of them again.
func (c *configFollower) handleNotifications(names []string) {
	newest := c.lastSequence
	var newPaths []string
	for _, name := range names {
		digits := name[strings.LastIndexByte(name, '_')+1:]
		sequence, err := strconv.ParseInt(digits, 10, 64)
		if err != nil || sequence <= c.lastSequence {
			continue
		}
		newest = max(newest, sequence)
		newPaths = append(newPaths, znode.ConfigChangesPath+"/"+name)
	}

	// Skip the notifications from before the start. The controller reads those configs anyway.
	if !c.hasListed {
		c.hasListed = true
		c.lastSequence = newest
		return
	}

	slices.Sort(newPaths)
	for _, path := range newPaths {
		if ok := c.handleNotification(path); !ok {
			return
		}
	}
	c.lastSequence = newest
}

// handleNotification processes the notification at path. It returns false if a read failed and
// should be retried.
func (c *configFollower) handleNotification(path string) (ok bool) {
	data, ok := c.readZnode(path)
	if !ok {
		return false
	}

	// Brokers delete old notifications, so it is normal for one to be missing.
	change, present, err := znode.DecodeConfigChange(path, data)
	if err != nil || !present {
		return true
	}
	return c.rereadConfig(znode.ParsePath(znode.ConfigPath + "/" + change.EntityPath))
}

// rereadConfig reads the given topic or broker config and notifies the controller of any relevant
// change to unclean leader election. It returns false if a read failed and should be retried.
func (c *configFollower) rereadConfig(config znode.Ref) (ok bool) {
	readFailed := false
	read := func(path string) []byte {
		data, ok := c.readZnode(path)
		if !ok {
			readFailed = true
		}
		return data
	}
	input := znode.UncleanChange(config, c.controllerID, c.defaultUnclean, c.staticUnclean, read)
	if readFailed {
		return false
	}
	if input == nil {
		return true
	}

	c.onInput(input)
	// A broker config produces an input only if it has flipped the default.
	if config.Entity == znode.ConfigTypeBrokers {
		c.defaultUnclean = !c.defaultUnclean
	}
	return true
}

// readZnode returns the data at path, which is nil if the znode is missing or access is denied. For
// any other error, it returns false.
func (c *configFollower) readZnode(path string) (data []byte, ok bool) {
	result := c.do.single("get_config", model.Op{Kind: model.OpGet, Path: path})
	if !hasCode(result, model.CodeOK, model.CodeNoNode, model.CodeNoAuth) {
		return nil, false
	}
	return result.Ops[0].Data, true
}

// hasCode reports whether a call's single operation has a result with one of the given codes.
func hasCode(result model.Result, codes ...model.Code) bool {
	return len(result.Ops) == 1 && slices.Contains(codes, result.Ops[0].Code)
}

// SetStaticUnclean changes the value given in Options.UncleanStatic. It may be called only if
// Options.Configs was set.
func (o *Live) SetStaticUnclean(on bool) {
	o.configs.requestedStatic.Store(on)
	o.configs.notify()
}
