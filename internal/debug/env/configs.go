package env

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"

	"kstate/model"
)

// configFollower watches the config change notifications under /config/changes, because the controller
// must know when unclean leader election is enabled for a topic or for all brokers.
// Kafka: ZkConfigManager, TopicConfigHandler, DynamicLogConfig.
type configFollower struct {
	do         func(*model.Call) model.Result
	tell       func(model.Input)
	controller int32
	notifier
	wantStatic atomic.Bool // see Live.SetStaticUnclean

	// only for the goroutine
	last    int64 // the newest announcement that was read; -1 if none
	started bool
	unclean bool // the controller's default, as last read
	static  bool // its default if ZooKeeper has none
}

func newConfigFollower(do func(*model.Call) model.Result, opt *Options) *configFollower {
	c := &configFollower{do: do, tell: opt.OnInput, controller: opt.ControllerID, notifier: newNotifier(), last: -1, unclean: opt.Unclean, static: opt.UncleanStatic}
	c.wantStatic.Store(c.static)
	c.notify()
	return c
}

// run checks for config changes until ctx is done. It checks whenever the watch fires or a new
// ZooKeeper session starts.
func (c *configFollower) run(ctx context.Context) { c.onEach(ctx, c.reload) }

func (c *configFollower) watches(path string) bool { return path == model.ConfigChangesPath }

// reload processes any new config change notifications and sets the watch again.
func (c *configFollower) reload() {
	if was, want := c.static, c.wantStatic.Load(); was != want {
		c.static = want
		if !c.reread(model.ParsePath(model.BrokerDefaultConfigPath())) {
			c.static = was // the next check retries
		}
	}
	r := c.do(&model.Call{Purpose: "get_config_changes", Ops: []model.Op{{Kind: model.OpChildren, Path: model.ConfigChangesPath, Watch: true}}})
	if len(r.Ops) == 1 && r.Ops[0].Code == model.CodeNoNode {
		c.started = true // there were no announcements before
		r = c.do(&model.Call{Purpose: "await_config_changes", Ops: []model.Op{{Kind: model.OpExists, Path: model.ConfigChangesPath, Watch: true}}})
		if len(r.Ops) == 1 && r.Ops[0].Code == model.CodeOK {
			c.notify() // created meanwhile
		}
		return
	}
	if len(r.Ops) != 1 || r.Ops[0].Code != model.CodeOK {
		return // the next session checks again
	}
	newest := c.last
	var changed []string
	for _, name := range r.Ops[0].Children {
		seq, err := strconv.ParseInt(name[strings.LastIndexByte(name, '_')+1:], 10, 64)
		if err != nil || seq <= c.last {
			continue
		}
		newest = max(newest, seq)
		changed = append(changed, model.ConfigChangesPath+"/"+name)
	}
	if !c.started { // earlier changes are in the settings, which are read anyway
		c.last, c.started = newest, true
		return
	}
	slices.Sort(changed)
	for _, path := range changed {
		if !c.changed(path) {
			return // the next check reads these notifications again
		}
	}
	c.last = newest
}

// changed processes the config change notification at path. It returns false if a read failed and
// should be retried.
func (c *configFollower) changed(path string) (read bool) {
	data, read := c.get(path)
	change, present, err := model.DecodeConfigChange(path, data)
	if err != nil || !present {
		return read // brokers delete old announcements
	}
	return c.reread(model.ParsePath(model.ConfigPath + "/" + change.EntityPath))
}

func (c *configFollower) get(path string) (data []byte, read bool) {
	r := c.do(&model.Call{Purpose: "get_config", Ops: []model.Op{{Kind: model.OpGet, Path: path}}})
	if len(r.Ops) != 1 || !slices.Contains([]model.Code{model.CodeOK, model.CodeNoNode, model.CodeNoAuth}, r.Ops[0].Code) {
		return nil, false
	}
	return r.Ops[0].Data, true
}

// reread reads the given topic or broker config and notifies the controller of any relevant change
// to unclean leader election. It returns false if a read failed and should be retried.
func (c *configFollower) reread(of model.ZnodeRef) (read bool) {
	read = true
	get := func(path string) []byte {
		data, ok := c.get(path)
		read = read && ok
		return data
	}
	news := model.UncleanChange(of, c.controller, c.unclean, c.static, get)
	if news == nil || !read {
		return read
	}
	c.tell(news)
	if of.Entity == model.ConfigTypeBrokers {
		c.unclean = !c.unclean
	}
	return true
}

// SetStaticUnclean changes the value given in Options.UncleanStatic. It may be called only if
// Options.Configs was set.
func (o *Live) SetStaticUnclean(on bool) {
	o.configs.wantStatic.Store(on)
	o.configs.notify()
}
