package lab

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"kstate/internal/lab/broker"
	"kstate/internal/zk/server"
	"kstate/model"
)

// injectFailure carries out the commands that break or repair something. An operator
// would not do most of these things, but they happen to real clusters.
func (l *Lab) injectFailure(c model.Command) (string, error) {
	switch c := c.(type) {
	case model.WriteZnode:
		return l.writeZnode(c)
	case model.FailLogDir:
		return l.failLogDir(c)
	case model.RepairLogDirs:
		return l.repairLogDirs(c.Broker)
	case model.CutBroker:
		return l.cut(c)
	case model.HealBroker:
		return l.changeBehavior(c.Broker, "works normally again", func(x *broker.Behavior) { *x = broker.Behavior{} })
	case model.SetBehavior:
		return l.setBehavior(c)
	case model.FillDisk:
		return l.fillDisk(c)
	case model.ExpireSession:
		return l.expireSession(c.Broker)
	case model.MoveController:
		return l.moveController()
	case model.RivalTakesOver:
		return l.rivalTakesOver()
	case model.RivalLeaves:
		return l.rivalLeaves()
	case model.ChangeSetting:
		return l.changeSetting(c)
	}
	return "", fmt.Errorf("the lab cannot do %T", c)
}

// writeZnode writes like any other ZooKeeper client: nothing checks whether the data
// makes sense.
func (l *Lab) writeZnode(c model.WriteZnode) (string, error) {
	if c.Delete {
		if r, _ := l.zk.Apply(0, server.Delete(c.Path, server.AnyVersion)); r.Code != server.OK {
			return "", fmt.Errorf("delete %s: %s", c.Path, r.Code)
		}
		return "deleted " + c.Path, nil
	}
	r, _ := l.zk.Apply(0, server.Set(c.Path, c.Data, server.AnyVersion))
	switch r.Code {
	case server.OK:
		return "set " + c.Path, nil
	case server.NoNode:
		if err := l.ensureZnode(c.Path, c.Data); err != nil {
			return "", err
		}
		return "created " + c.Path, nil
	}
	return "", fmt.Errorf("set %s: %s", c.Path, r.Code)
}

func (l *Lab) broker(id int32) (*broker.Broker, error) {
	b := l.brokers.Broker(id)
	if b == nil {
		return nil, fmt.Errorf("there is no broker %d", id)
	}
	return b, nil
}

func (l *Lab) failLogDir(c model.FailLogDir) (string, error) {
	b, err := l.broker(c.Broker)
	if err != nil {
		return "", err
	}
	dir := c.Dir
	for _, d := range b.Dirs() {
		if dir == "" && !d.Failed {
			dir = d.Path
		}
	}
	if dir == "" {
		return "", fmt.Errorf("broker %d has no working log directory", c.Broker)
	}
	if err := b.FailLogDir(dir); err != nil {
		return "", err
	}
	return fmt.Sprintf("log directory %s of broker %d has failed", dir, c.Broker), nil
}

func (l *Lab) repairLogDirs(id int32) (string, error) {
	b, err := l.broker(id)
	if err != nil {
		return "", err
	}
	n := 0
	for _, d := range b.Dirs() {
		if !d.Failed {
			continue
		}
		if err := b.RepairLogDir(d.Path); err != nil {
			return "", err
		}
		n++
	}
	if n == 0 {
		return "", fmt.Errorf("no log directory of broker %d has failed", id)
	}
	return fmt.Sprintf("disks of broker %d repaired; restart it to use them", id), nil
}

func (l *Lab) cut(c model.CutBroker) (string, error) {
	return l.changeBehavior(c.Broker, model.Symptom(c), func(x *broker.Behavior) {
		x.ZooKeeperCut = x.ZooKeeperCut || c.From == model.ZooKeeperSide
		x.ControllerCut = x.ControllerCut || c.From == model.ControllerSide
	})
}

func (l *Lab) setBehavior(c model.SetBehavior) (string, error) {
	return l.changeBehavior(c.Broker, model.Symptom(c), func(x *broker.Behavior) { x.Mode = c.Behavior })
}

func (l *Lab) fillDisk(c model.FillDisk) (string, error) {
	if c.Percent < 0 || c.Percent > 100 {
		return "", fmt.Errorf("a disk cannot be %d%% full", c.Percent)
	}
	return l.changeBehavior(c.Broker, model.Symptom(c), func(x *broker.Behavior) { x.DiskFilled = c.Percent })
}

func (l *Lab) changeBehavior(id int32, text string, change func(*broker.Behavior)) (string, error) {
	b, err := l.broker(id)
	if err != nil {
		return "", err
	}
	x := b.Behavior()
	change(&x)
	b.SetBehavior(x)
	return fmt.Sprintf("broker %d %s", id, text), nil
}

// behaviorOf says what is wrong with a broker, and which commands cause that. Both are empty if nothing is.
func behaviorOf(id int32, x broker.Behavior) (text string, by []model.Command) {
	var out []string
	if x.ZooKeeperCut {
		out, by = append(out, "cut off from ZooKeeper"), append(by, model.CutBroker{Broker: id, From: model.ZooKeeperSide})
	}
	if x.ControllerCut {
		out, by = append(out, "cut off from the controller"), append(by, model.CutBroker{Broker: id, From: model.ControllerSide})
	}
	if x.Mode != "" && x.Mode != model.Well {
		out, by = append(out, string(x.Mode)), append(by, model.SetBehavior{Broker: id, Behavior: x.Mode})
	}
	if x.DiskFilled > 0 {
		out, by = append(out, fmt.Sprintf("%d%% full", x.DiskFilled)), append(by, model.FillDisk{Broker: id, Percent: x.DiskFilled})
	}
	return strings.Join(out, ", "), by
}

// expireSession ends a session as if its client had been silent for too long. A negative
// id means the controller's session.
func (l *Lab) expireSession(id int32) (string, error) {
	path, who := model.ControllerPath, "the controller"
	if id >= 0 {
		path, who = model.BrokerIDPath(id), fmt.Sprintf("broker %d", id)
	}
	session, code, ended := l.expireOwner(path)
	if !ended && session != 0 && l.opt.Host != nil {
		return "", fmt.Errorf("session 0x%x of %s was not ended: on your ZooKeeper, the lab closes only its own sessions", session, who)
	}
	if !ended {
		return "", fmt.Errorf("%s has no session: exists %s: %s", who, path, code)
	}
	return who + "'s session expired", nil
}

// Expire expires a ZooKeeper session. It returns an error if the session has already ended.
func (l *Lab) Expire(session int64) error {
	if !l.zk.Expire(session) {
		return fmt.Errorf("session 0x%x has already ended", session)
	}
	return nil
}

func (l *Lab) moveController() (string, error) {
	if r, _ := l.zk.Apply(0, server.Delete(model.ControllerPath, server.AnyVersion)); r.Code != server.OK {
		return "", fmt.Errorf("delete %s: %s", model.ControllerPath, r.Code)
	}
	return "deleted " + model.ControllerPath + " to trigger a controller election", nil
}

// rivalTakesOver makes another process the controller. Like a broker that takes over, it
// raises the controller epoch. It uses the lowest id that is registered.
func (l *Lab) rivalTakesOver() (string, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.rivalSession != 0 {
		return "", errors.New("a rival is already the controller")
	}
	id := int32(0)
	if live := l.liveBrokers(); len(live) > 0 {
		id = live[0]
	}
	session, _ := l.zk.CreateSession(0)
	data, st, code := l.zk.Get(model.ControllerEpochPath)
	if code != server.OK {
		l.zk.Expire(session)
		return "", fmt.Errorf("get %s: %s: no controller was there yet to take over from", model.ControllerEpochPath, code)
	}
	epoch, err := model.DecodeControllerEpoch(model.ControllerEpochPath, data)
	if err != nil {
		l.zk.Expire(session)
		return "", err
	}
	var ops []server.Op
	if _, code := l.zk.Exists(model.ControllerPath); code == server.OK {
		ops = append(ops, server.Delete(model.ControllerPath, server.AnyVersion))
	}
	ops = append(ops, server.Create(model.ControllerPath, model.EncodeController(1, id, time.Now().UnixMilli(), model.NoEpoch), server.Ephemeral),
		server.Set(model.ControllerEpochPath, model.EncodeControllerEpoch(epoch+1), st.Version))
	results, _ := l.zk.Multi(session, ops)
	for i, r := range results {
		if r.Code != server.OK {
			l.zk.Expire(session)
			return "", fmt.Errorf("rival: %s: %s", ops[i].Path, r.Code)
		}
	}
	l.rivalSession = session
	return fmt.Sprintf("a rival took over as controller %d with epoch %d; it does nothing", id, epoch+1), nil
}

func (l *Lab) rivalLeaves() (string, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.rivalSession == 0 {
		return "", errors.New("there is no rival")
	}
	l.zk.Expire(l.rivalSession)
	l.rivalSession = 0
	return "the rival has left, and its " + model.ControllerPath + " is gone", nil
}

// changeSetting writes a setting and announces the change, as a broker does when a client
// asks for it.
// Kafka: ZkConfigRepository, AdminZkClient.changeEntityConfig.
func (l *Lab) changeSetting(c model.ChangeSetting) (string, error) {
	kind, name := model.ConfigTypeBrokers, model.DefaultEntity
	if c.Topic != "" {
		if _, code := l.zk.Exists(model.TopicPath(c.Topic)); code != server.OK {
			return "", fmt.Errorf("topic %s does not exist", c.Topic)
		}
		kind, name = model.ConfigTypeTopics, c.Topic
	}
	path := model.ConfigEntityPath(kind, name)
	settings := map[string]string{}
	if data, _, code := l.zk.Get(path); code == server.OK {
		var err error
		if settings, err = model.DecodeConfig(path, data); err != nil {
			return "", err
		}
		if settings == nil {
			settings = map[string]string{}
		}
	}
	if _, had := settings[c.Name]; c.Unset && !had {
		return "", fmt.Errorf("%s does not set %s", path, c.Name)
	}
	settings[c.Name] = c.Value
	if c.Unset {
		delete(settings, c.Name)
	}
	if _, err := l.writeZnode(model.WriteZnode{Path: path, Data: model.EncodeConfig(settings)}); err != nil {
		return "", err
	}
	change := model.EncodeConfigChange(kind + "/" + name)
	if r, _ := l.zk.Apply(0, server.Create(model.ConfigChangePath(""), change, server.Sequential)); r.Code != server.OK {
		return "", fmt.Errorf("announce the change of %s: %s", path, r.Code)
	}
	return model.CommandText(c) + ": written to " + path + " and announced", nil
}

// Disk returns a broker's log directories and their contents, or nil if there is no such broker.
func (l *Lab) Disk(id int32) []model.LogDir {
	b := l.brokers.Broker(id)
	if b == nil {
		return nil
	}
	var out []model.LogDir
	for _, d := range b.Dirs() {
		out = append(out, model.LogDir{Path: d.Path, Failed: d.Failed, Logs: d.Logs, Deleting: d.Deleting})
	}
	return out
}
