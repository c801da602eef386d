package env

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"

	"kstate/model"
)

// settings follows changes of settings, which brokers announce at /config/changes. A
// controller has to know when unclean election is switched on, for a topic or for all
// brokers. Kafka: ZkConfigManager, TopicConfigHandler, DynamicLogConfig.
type settings struct {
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

func newSettings(do func(*model.Call) model.Result, opt *Options) *settings {
	c := &settings{do: do, tell: opt.OnInput, controller: opt.ControllerID, notifier: newNotifier(), last: -1, unclean: opt.Unclean, static: opt.UncleanStatic}
	c.wantStatic.Store(c.static)
	c.notify()
	return c
}

// run checks again after each notification: the watch fired, or a new session has no watch.
func (c *settings) run(ctx context.Context) { c.each(ctx, c.look) }

func (c *settings) watches(path string) bool { return path == model.ConfigChangesPath }

// look reads the new announcements, and sets the watch again.
func (c *settings) look() {
	if was, want := c.static, c.wantStatic.Load(); was != want {
		c.static = want
		if !c.reread(model.ParsePath(model.BrokerDefaultConfigPath())) {
			c.static = was // the next look tries again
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
			return // the next look reads these announcements again
		}
	}
	c.last = newest
}

// changed follows one announcement. It is false if a read has failed that may succeed later.
func (c *settings) changed(path string) (read bool) {
	data, read := c.get(path)
	change, present, err := model.DecodeConfigChange(path, data)
	if err != nil || !present {
		return read // brokers delete old announcements
	}
	return c.reread(model.ParsePath(model.ConfigPath + "/" + change.EntityPath))
}

func (c *settings) get(path string) (data []byte, read bool) {
	r := c.do(&model.Call{Purpose: "get_config", Ops: []model.Op{{Kind: model.OpGet, Path: path}}})
	if len(r.Ops) != 1 || !slices.Contains([]model.Code{model.CodeOK, model.CodeNoNode, model.CodeNoAuth}, r.Ops[0].Code) {
		return nil, false
	}
	return r.Ops[0].Data, true
}

// reread tells the controller if unclean election has changed for a topic or for the brokers.
func (c *settings) reread(of model.ZnodeRef) (read bool) {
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

// SetStaticUnclean changes Options.UncleanStatic. It needs Options.Configs.
func (o *Live) SetStaticUnclean(on bool) {
	o.settings.wantStatic.Store(on)
	o.settings.notify()
}
